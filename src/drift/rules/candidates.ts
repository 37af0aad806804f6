import type { Change } from '../../domain/changes/change.js';
import { describeChange } from '../../domain/changes/describe.js';
import { buildDiffCall, buildFactCall } from '../../domain/drift/comparison.js';
import type { RecordedComparison } from '../../domain/drift/recorded.js';
import type { Target } from '../../domain/ids.js';
import type { CandidateCause, RepairPlan } from '../../subject/diagnosis-rule.js';
import { describeLink, describeSuspect, getCauseClass } from './describe.js';
import { listSuspects, type Suspect } from './explain.js';
import { planRevert } from './revert.js';

/** Above a cause that only describes the symptom, and below a playbook that a person has accepted. */
export const DIFFERENCE_CONFIDENCE = 0.96;

/** Builds the candidate cause for the change that explains a node's failure, or returns `null` if no change does. */
export function buildDifferenceCandidate<P>(
  { comparison, id }: RecordedComparison,
  symptoms: readonly string[],
): CandidateCause<P> | null {
  const { node } = comparison;
  const suspects = listSuspects(comparison, symptoms);
  const [suspect] = suspects;
  if (!suspect) return null;
  const build = (name: string, claim: string, because: string): CandidateCause<P> => ({
    cause: { class: name, target: node },
    claim,
    queries: [buildDiffCall(node)],
    explainsOthers: true,
    assess: () => ({ status: 'supported', confidence: DIFFERENCE_CONFIDENCE, for: [id], against: [], because }),
  });
  if (suspects.length > 1)
    return {
      ...build(
        'several-changes',
        `one of ${suspects.length} changes broke ${node}`,
        `each of these could explain the failure: ${suspects.map(describeSuspect).join('; ')}`,
      ),
      advice: `Run \`medic diff ${node}\`, and revert the change that was not intended.`,
    };
  const claim = describeSuspect(suspect);
  const candidate = build(getCauseClass(suspect[0].difference), claim, `${claim}; ${describeLink(suspect)}`);
  const revert = planRevert(suspect, comparison);
  return 'whyNot' in revert
    ? {
        ...candidate,
        advice: `Medic does not revert this, because ${revert.whyNot}. \`medic diff ${node}\` has the details.`,
      }
    : { ...candidate, repair: buildRepair(suspect, node, revert.changes) };
}

function buildRepair(suspect: Suspect, node: Target, changes: readonly Change[]): RepairPlan {
  const [{ difference }] = suspect;
  const source = difference.basis === 'peers' ? 'its healthy peers' : 'its last healthy state';
  const stopsHolder = changes.some((change) => change.kind === 'control-unit' && change.operation === 'stop');
  return {
    title: `revert the change on ${node}: ${describeSuspect(suspect)}`,
    wouldHaveRefuted: `a comparison in which ${difference.name} is as it was when ${node} was healthy`,
    effect: `${node} matches ${source} in this respect; other differences are left alone`,
    risk: stopsHolder
      ? 'another unit is stopped, so check with its owner first'
      : 'the change may have been deliberate; every step records the prior state and can be rolled back',
    probe: { call: buildFactCall(node, difference), faultWhen: { result: 'contains', text: 'differs' } },
    steps: changes.map((change) => ({ kind: 'change', describe: describeChange(change, node), change, target: node })),
  };
}
