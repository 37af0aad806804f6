import { checkLevel, checkPermission, mayUseRootShell } from '../src/changes/permission.js';
import type { Step, StepPolicyDecision } from '../src/domain/approval/proposal.js';
import type { DataOwner } from '../src/domain/changes/prepared.js';
import { failure, type Result, success } from '../src/domain/result.js';
import type { Host } from '../src/host/host.js';
import { asRoot, withRootShell } from '../src/host/root-shell.js';
import type { SubjectContext } from './subject-context.js';

type Hosts = SubjectContext['hosts'];

/** At the level `repair`, a free-form command runs as root. A query does not, because it may need no approval. */
export function withRunsAs(step: Step, hosts: Hosts): Step {
  const control = step.call.kind === 'shell' ? hosts.get(step.call.host)?.control : undefined;
  return control?.access === 'repair' && control.sudo && !step.isCheck ? { ...step, runsAs: 'root' } : step;
}

/** Forbids a step that its host would not run, so that nobody is asked to approve it. */
export async function withPermission(
  hosts: Hosts,
  { step, ruled }: { readonly step: Step; readonly ruled: StepPolicyDecision },
  signal?: AbortSignal,
): Promise<StepPolicyDecision> {
  const { ruling } = ruled;
  if (ruling.kind === 'forbidden' || ruling.code === 'MEDIC_POLICY_OBSERVE') return ruled;
  const found = await checkPermission(step, hosts, signal);
  if ('refusal' in found) return { ...ruled, ruling: { kind: 'forbidden', ...found.refusal } };
  return found.warning ? { ...ruled, ruling: { ...ruling, reason: `${ruling.reason}; ${found.warning}` } } : ruled;
}

/** Returns the command line that runs a step. The level is checked again, because it may have been lowered. */
export function buildStepCommand(step: Step, command: string, host: Host, hosts: Hosts): Result<string> {
  const refusal = checkLevel(step, hosts);
  if (refusal) return failure(refusal.reason);
  if (step.runsAs) return success(asRoot(command, step.timeoutMs));
  return success(mayUseRootShell(step, host) ? withRootShell(command) : command);
}

/** Lists the data of the other services on a service's host. Private services and other environments count too. */
export function listNeighbourData(
  contexts: readonly SubjectContext[],
  { service, host }: { readonly service: string; readonly host: string },
  signal?: AbortSignal,
): Promise<readonly DataOwner[]> {
  const machine = contexts.find(({ subject }) => subject.name === service)?.machines?.get(host);
  return Promise.all(
    contexts.flatMap(({ subject, machines = [], listData }) => {
      const names = [...machines].flatMap(([name, address]) => (address === machine ? name : []));
      if (subject.name === service || names.length === 0) return [];
      return listData?.(names, signal) ?? Promise.resolve({ service: subject.name, dataDirs: [], isUnknown: true });
    }),
  );
}
