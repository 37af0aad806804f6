import { checkLevel, checkPermission, mayUseRootShell } from '../src/changes/permission.js';
import type { Step, StepPolicyDecision } from '../src/domain/approval/proposal.js';
import type { DataOwner } from '../src/domain/changes/prepared.js';
import { isOperationChange } from '../src/domain/changes/prepared.js';
import type { ShellCall } from '../src/domain/diagnosis/query.js';
import { failure, type Result, success } from '../src/domain/result.js';
import type { Host } from '../src/host/host.js';
import type { HttpJournal } from '../src/host/http-journal.js';
import { createJournal, type Journal } from '../src/host/journal.js';
import { createPodJournal } from '../src/host/pod.js';
import { asRoot, withRootShell } from '../src/host/root-shell.js';
import { forbid } from '../src/policy/changes/refusal.js';
import type { SubjectContext } from './subject-context.js';

type Hosts = SubjectContext['hosts'];

/** At the level `repair`, a free-form command runs as root. A query does not, because it may need no approval. */
export function withRunsAs(step: Step, hosts: Hosts): Step {
  const control = step.call.kind === 'shell' ? hosts.get(step.call.host)?.control : undefined;
  return control?.access === 'repair' && control.sudo && !step.isCheck ? { ...step, runsAs: 'root' } : step;
}

const isSettled = ({ ruling }: StepPolicyDecision): boolean =>
  ruling.kind === 'forbidden' || ruling.code === 'MEDIC_POLICY_OBSERVE';

/** Forbids a step that its host would not run, so that nobody is asked to approve it. */
export async function withPermission(
  hosts: Hosts,
  { step, ruled }: { readonly step: Step; readonly ruled: StepPolicyDecision },
  signal?: AbortSignal,
): Promise<StepPolicyDecision> {
  const { ruling } = ruled;
  if (isSettled(ruled)) return ruled;
  const found = await checkPermission(step, hosts, signal);
  if ('refusal' in found) return { ...ruled, ruling: { kind: 'forbidden', ...found.refusal } };
  return found.warning ? { ...ruled, ruling: { ...ruling, reason: `${ruling.reason}; ${found.warning}` } } : ruled;
}

type Places = Pick<SubjectContext, 'hosts' | 'enterPod'>;

/** Refuses a command whose text the plan chose. */
export const getPodCommand = ({ action, change }: Step, { command }: ShellCall): Result<string> =>
  (change ? isOperationChange(change.change) : action !== null)
    ? success(command)
    : failure("in a pod, Medic runs only the service's declared operations, repairs and console");

/** Forbids a step that could not run in its pod. */
export async function withPodPermission(
  { hosts, enterPod }: Places,
  step: Step,
  ruled: StepPolicyDecision,
): Promise<StepPolicyDecision> {
  const { call } = step;
  if (!enterPod || call.kind !== 'shell' || hosts.has(call.host) || isSettled(ruled)) return ruled;
  const command = getPodCommand(step, call);
  const found = command.ok ? await enterPod(call.host) : command;
  return found.ok ? ruled : { ...ruled, ruling: { kind: 'forbidden', ...forbid(found.why) } };
}

export function findJournal(
  { hosts, enterPod }: Places,
  call: ShellCall,
  { journalDir: dir, httpJournal }: { readonly journalDir: string; readonly httpJournal: HttpJournal },
): Journal | undefined {
  const host = hosts.get(call.host);
  return host ? createJournal({ host, dir }) : enterPod && createPodJournal(enterPod, call, httpJournal);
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
