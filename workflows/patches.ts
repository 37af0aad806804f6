import { patched } from '@temporalio/workflow';

/*
 * Every version switch of Medic's workflows is listed here. The code that only old histories need is in
 * `workflows/old/` and `src/domain/old/`.
 *
 * Besides the patches below, these recorded values act as switches. An old history lacks them, and so needs no patch.
 *
 * | Value | Recorded in | Switches on |
 * |---|---|---|
 * | `joinsIncidents` | A ticket's settings | Incidents |
 * | `listsChanges` | A ticket's settings | The change log |
 * | `ownerQueue` | A ticket's settings, a report | Activities on the service's owner |
 * | `dependsOn` | A ticket's settings, only in 0.3 | The wait for an upstream service |
 * | `episodes` | The result of `admit` | Episodes, and one ticket for a pod and its replacements |
 * | `isAtGate` | The result of `gate` | Repair slots |
 * | `isSearchable` | The result of `recall` | Runbooks for later symptoms |
 * | `asksEarly` | The result of `lookAtPicture` | Reasoning before slow queries end |
 * | `joinsPrevious` | The result of `judge` | Steps that run together |
 * | `needsSymptoms` | The signal `reopened` | Current symptoms for a reset ticket |
 * | `symptoms` | The gate's update `join` | Grouping by the diagnosis |
 * | `facts` | The gate's update `page` | Paging by `decidePage` |
 */

/**
 * The patches that `ticket-baseline-1` implies. Version 0.3.0 records that baseline, so this list must not grow: its runs
 * were recorded without any later change. Add a later change to the latest list.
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

/** The patches that `ticket-baseline-2` adds. Version 0.5.0 records that baseline, so this list must not grow either. */
const SECOND_BASELINE = [
  'alternative-is-optional',
  'blames-in-memo',
  'episodes',
  'futile-rollback-is-skipped',
  'lost-reads-are-repeated',
  'plan-outlasts-thresholds',
  'repaired-cause-is-kept',
  'repairs-in-git',
  'unseen-returns-are-episodes',
] as const;

/** The patches that `ticket-baseline-3` adds. This list may grow until a release records that baseline. */
const THIRD_BASELINE = [
  'alerts-are-awaited-quietly',
  'alerts-are-read-before-closing',
  'alerts-get-one-poll',
  'failures-lead-with-the-symptom',
  'gate-retries-slow-down',
  'handovers-are-checked',
  'leaves-todos',
  'only-changed-attributes',
  'removed-causes-stay-removed',
  'retry-interrupts-reasoning',
  'runs-are-short',
  'work-resumes-with-the-store',
] as const;

/** The patches of the other workflows, and of the code that all share. No baseline implies them. */
const SEPARATE_PATCHES = [
  'cleared-risks-stay-apart',
  'consequences-are-merged',
  'dispatcher-history-is-short',
  'involved-nodes-stay-together',
  'later-freezes-stay',
  'leftovers-are-dropped',
  'messages-are-checked',
  'opening-is-weighed',
  'returned-changes-reopen',
  'silences-hold-other-tickets',
  'storms-stay-apart',
  'symptoms-are-refreshed',
  'worse-symptoms-are-routed',
] as const;

type Patch =
  | BaselinePatch
  | (typeof SEPARATE_PATCHES)[number]
  | (typeof SECOND_BASELINE)[number]
  | (typeof THIRD_BASELINE)[number];

/** The run's baseline, or 0. Temporal gives each workflow run its own copy of module state. */
let baseline = 0;

/**
 * Records one marker in place of one for each patch, because every marker is a row in the Temporal UI. Call it first in
 * a run: a run that began on older code must not gain the baseline halfway.
 */
export function recordBaseline(): void {
  if (patched('ticket-baseline-3')) baseline = 3;
  else if (patched('ticket-baseline-2')) baseline = 2;
  else if (patched('ticket-baseline-1')) baseline = 1;
}

/**
 * True for a run that began on version 0.5 or earlier. It keeps that version's rules for incidents, plans and pages,
 * which are in the folders named `old`, until the ticket continues in a new run. A patch would change them halfway.
 */
export const followsOldRules = (): boolean => baseline < 3;

/** Like Temporal's `patched()`. A run without the baseline records and replays each patch separately. */
export function hasPatch(id: Patch): boolean {
  const isIn = (patches: readonly Patch[]) => patches.includes(id);
  if (isIn(SEPARATE_PATCHES)) return patched(id);
  const impliedBy = isIn(THIRD_BASELINE) ? 3 : isIn(SECOND_BASELINE) ? 2 : 1;
  return baseline >= impliedBy || patched(id);
}
