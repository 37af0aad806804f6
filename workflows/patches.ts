import { patched } from '@temporalio/workflow';

/**
 * The patches that `ticket-baseline-1` implies. Version 0.3.0 records that baseline, so this list must not grow: its runs
 * were recorded without any later change. Guard a later change with Temporal's own `patched()`, or with a second baseline.
 */
type BaselinePatch =
  | 'a-row-of-a-proof-ends'
  | 'abort-lets-a-step-end'
  | 'act-limit-before-approval'
  | 'alerts-must-clear'
  | 'all-objections-at-once'
  | 'amended-changes-roll-back'
  | 'amendments-are-weighed'
  | 'answers-are-weighed'
  | 'archived-before-the-next-run'
  | 'archived-when-handed-over'
  | 'card-codes'
  | 'current-symptom-in-memo'
  | 'duplicates-are-merged'
  | 'first-looks'
  | 'half-a-plan-is-taken-back'
  | 'headline-in-memo'
  | 'hint-read-by-the-turn'
  | 'interrupted-step-is-escalated'
  | 'late-recovery-is-verified'
  | 'learns'
  | 'malformed-signals-are-rejected'
  | 'manual-fixes-are-verified'
  | 'next-approver-is-told'
  | 'one-repair-is-one-act'
  | 'plan-outlasts-symptoms'
  | 'proof-waits-out-an-outage'
  | 'recovery-is-verified'
  | 'remembers'
  | 'resumed-plan-is-taken-back'
  | 'retry-starts-over'
  | 'severity-in-memo'
  | 'shown-in-each-run'
  | 'started-plan-skips-upstream-check'
  | 'told-to-lists'
  | 'turns-name-their-reset-event'
  | 'uncertain-change-is-escalated'
  | 'undo-runs-inverses'
  | 'unproven-change-is-decided-again'
  | 'unproven-is-decided-again'
  | 'unstarted-step-is-tried-again'
  | 'upstream-check-with-probe'
  | 'verification-ends-early'
  | 'waits-go-on-in-a-new-run'
  | 'what-never-began-is-no-act'
  | 'working-repairs-are-kept'
  | 'worse-symptoms-reopen';

/** Temporal gives each workflow run its own copy of module state. */
let hasBaseline = false;

/**
 * Records one marker in place of one for each patch, because every marker is a row in the Temporal UI. Call it first in
 * a run: a run that began on older code must not gain the baseline halfway.
 */
export function recordBaseline(): void {
  hasBaseline = patched('ticket-baseline-1');
}

/** Like Temporal's `patched()`. A run without the baseline records and replays each patch separately. */
export const hasPatch = (id: BaselinePatch): boolean => hasBaseline || patched(id);
