import { z } from 'zod';
import type { Step } from '../../domain/approval/proposal.js';
import { DATABASE_NAME } from '../../domain/changes/change.js';
import { describeChange } from '../../domain/changes/describe.js';
import type { OperationChange } from '../../domain/changes/prepared.js';
import { failure, type Result, success } from '../../domain/result.js';
import { forbid, type Refusal, reject } from '../../policy/changes/refusal.js';
import type { NodeOperation } from '../../subject/operations.js';
import { chainCommands } from '../../util/quote.js';
import { name, oneLine } from './fields.js';
import type { ChangeOf, ServiceKind, ServiceTarget } from './kind.js';

const MAX_STATEMENT_LENGTH = 1_000;

type OperationTarget = Omit<ServiceTarget, 'observer'>;

const runOperation: ServiceKind<ChangeOf<'run-operation'>> = {
  schema: z.strictObject({ kind: z.literal('run-operation'), name }),
  needs: 'operations',
  usage: "runs one of the service's listed operations.",
  readBefore,
  build,
};

const runStatement: ServiceKind<ChangeOf<'run-statement'>> = {
  schema: z.strictObject({
    kind: z.literal('run-statement'),
    statement: oneLine(MAX_STATEMENT_LENGTH).min(1),
    database: z
      .string()
      .refine((value) => DATABASE_NAME.test(value) || /^\{\{\w+\}\}$/.test(value), 'must be the name of a database')
      .optional(),
  }),
  needs: 'console',
  usage: "sends one statement to the service's console. It needs two approvers, and has no rollback.",
  readBefore,
  build,
};

export const OPERATION_KINDS = { 'run-operation': runOperation, 'run-statement': runStatement };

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

function readBefore(change: OperationChange, at: OperationTarget) {
  const found = findOperation(change, at);
  return { value: found.ok && found.value.isDown ? DOWN : null };
}

/** Derives the step from the service's own declaration, so that the plan cannot choose the program. */
function build(change: OperationChange, before: string | null, at: OperationTarget): Step | Refusal {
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
