import type { Step } from '../domain/approval/proposal.js';
import { describeChange } from '../domain/changes/describe.js';
import type { OperationChange } from '../domain/changes/prepared.js';
import type { Target } from '../domain/ids.js';
import { failure, type Result, success } from '../domain/result.js';
import { forbid, type Refusal, reject } from '../policy/changes/refusal.js';
import type { NodeOperation } from '../subject/operations.js';
import type { OpenSubject } from '../subject/type.js';
import { chainCommands } from '../util/quote.js';
import { buildHostStep, getHostInput } from './step.js';

interface OperationTarget extends Pick<OpenSubject, 'subject'> {
  readonly state: unknown;
  readonly target: Target;
}

/** The prior state of a node that is not running. Its configuration is not validated, because it has nothing to lose. */
const DOWN = 'down';

function resolve(change: OperationChange, { subject, state, target }: OperationTarget): NodeOperation | Refusal {
  if (change.kind === 'run-statement')
    return subject.resolveStatement?.(state, target, change) ?? forbid(`${subject.name} declares no \`console\``);
  const found =
    subject.findOperation?.(state, target, change.name) ?? failure(`${subject.name} declares no operations`);
  return found.ok ? found.value : reject(found.why);
}

export function findOperation(change: OperationChange, at: OperationTarget): Result<NodeOperation> {
  const found = resolve(change, at);
  return 'code' in found ? failure(found.reason) : success(found);
}

export function prepareOperation(change: OperationChange, at: OperationTarget): Step | Refusal {
  const found = findOperation(change, at);
  return buildOperationStep(change, found.ok && found.value.isDown ? DOWN : null, at);
}

/** Derives the step from the service's own declaration, so that the plan cannot choose the program. */
export function buildOperationStep(
  change: OperationChange,
  before: string | null,
  at: OperationTarget,
): Step | Refusal {
  const found = resolve(change, at);
  if ('code' in found) return found;
  const { node, host, command, description, irreversible, timeoutMs } = found;
  const validation = before === DOWN ? undefined : found.validation;
  return {
    describe: describeChange(change, node),
    action: null,
    target: node,
    call: { kind: 'shell', host, command: validation ? chainCommands(validation, command) : command },
    inverse: irreversible
      ? { kind: 'irreversible', why: irreversible }
      : { kind: 'none', why: 'the operation leaves nothing to roll back' },
    timeoutMs,
    change: { change, before, diff: description ? [description] : [] },
  };
}

/** Makes a restart of a running node's unit wait for the service's `validate` operation, if it has one. */
export function addValidation(step: Step, at: Omit<OperationTarget, 'target'>): Step {
  const input = step.change && getHostInput(step.change);
  const { member, status } = input?.site.unit ?? {};
  if (input?.change.kind !== 'control-unit' || input.change.operation !== 'restart') return step;
  const found = member && status === 'running' ? at.subject.findOperation?.(at.state, member, 'validate') : undefined;
  if (!found?.ok) return step;
  const validation = found.value.command;
  const diff = [...(step.change?.diff ?? []), `only if this succeeds: ${validation}`];
  return buildHostStep({ ...input, site: { ...input.site, validation } }, step.target, diff);
}
