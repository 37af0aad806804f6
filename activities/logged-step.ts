import { describeBatch } from '../src/domain/approval/batch.js';
import { getActionSubject } from '../src/domain/ids.js';
import type { ChangeLog } from '../src/evidence/change-log.js';
import { beginStep } from '../src/evidence/seen-changes.js';
import type { ActionInput, ActionOutcome } from '../workflows/activity-contract.js';

export interface StepLogDeps {
  readonly changeLog?: ChangeLog;
  readonly warn?: (why: string) => void;
  readonly now: () => number;
}

/** Runs a step at most once. The function that it resolves to throws if the outcome is uncertain. */
export type Command = () => Promise<() => ActionOutcome>;

/** Runs a step, and adds it to the change log unless it certainly changed nothing. */
export async function runAndLog(
  command: Command,
  input: ActionInput,
  { journal, environment }: { readonly journal: string; readonly environment: string | undefined },
  deps: StepLogDeps,
): ReturnType<Command> {
  const { plan, ticket, approvedBy, undoes } = input;
  if (!deps.changeLog || plan.isCheck || plan.patch) return command();
  const step = {
    key: `step ${journal}`,
    environment,
    service: plan.service ?? getActionSubject(input),
    host: plan.call.kind === 'shell' ? plan.call.host : undefined,
    author: approvedBy ?? undefined,
    ticket,
  };
  const end = beginStep(deps.changeLog, step, deps);
  let getOutcome: (() => ActionOutcome) | undefined;
  try {
    getOutcome = await command();
    return getOutcome;
  } finally {
    const suffix = describeOutcome(getOutcome);
    await end(
      suffix === null
        ? null
        : `${undoes ? 'rollback' : 'repair'}: ${describeBatch(plan.describe, input.followers)}${suffix}`,
    );
  }
}

function describeOutcome(getOutcome: (() => ActionOutcome) | undefined): string | null {
  const uncertain = ' (its outcome is not known)';
  try {
    return getOutcome ? { ok: '', failed: ' (it failed)', refused: null }[getOutcome().outcome] : uncertain;
  } catch {
    return uncertain;
  }
}
