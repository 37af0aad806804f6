import { type Change, isFirewallSet } from '../../domain/changes/change.js';
import { MAX_KEY_FACTS } from '../../domain/diagnosis/hypothesis.js';
import { buildDiffCall, buildFactCall, type Difference, FURTHER_NODES } from '../../domain/drift/comparison.js';
import type { RecordedComparison } from '../../domain/drift/recorded.js';
import type { Target } from '../../domain/ids.js';
import type { Assessment, CandidateCause, RepairPlan } from '../../subject/candidate.js';
import { isInert } from '../compare/hunks.js';
import {
  type Finding,
  groupByChange,
  listBlocks,
  listCertainCauses,
  listOtherNodes,
  listUnreadNodes,
  overlaps,
  type SharedChange,
  type Surroundings,
} from './causes.js';
import { describeLink, describeRelated, describeSuspect, getCauseClass } from './describe.js';
import type { Suspect } from './explain.js';
import { nameNodes, writeHeadline } from './headline.js';
import { listKeyFacts, stateSpread } from './key-facts.js';
import { findObjection } from './objections.js';
import { planReverts, type RevertPlan } from './plan.js';

/** Ranks above a cause that only describes the symptom, and below one from an accepted playbook. */
export const DIFFERENCE_CONFIDENCE = 0.96;

/** Blames the suspected change on a node, with any further causes that are certain, wherever else they also are. */
export function buildDifferenceCandidate<P>(
  recorded: RecordedComparison,
  suspects: readonly Suspect[],
  surroundings: Surroundings = {},
): CandidateCause<P> | null {
  const { comparison, id } = recorded;
  const { node } = comparison;
  const [suspect, ...rivals] = suspects;
  if (!suspect) return null;
  const certain = listCertainCauses(comparison, suspect).filter(
    ([{ difference }]) => !surroundings.isClaimed?.(difference, node),
  );
  const findings = [...suspects, ...certain].map((one) => ({ ...recorded, suspect: one }));
  const causes = groupByChange(
    [...findings, ...listBlocks(recorded, surroundings)],
    listOtherNodes(recorded, surroundings),
  );
  // Suspects that explain the failure equally well are all causes only if each would break the node without the others.
  const isDecided = rivals.every(
    (rival, at) =>
      certain.some((one) => overlaps(one, rival)) && !suspects.slice(0, at + 1).some((one) => overlaps(one, rival)),
  );
  const isOwnCertain = certain.some((one) => overlaps(one, suspect));
  const candidate =
    rivals.length === 0 || (isDecided && isOwnCertain) ? buildCandidate<P>(causes, recorded, surroundings) : null;
  if (rivals.length === 0 || candidate?.repair) return candidate;
  const because = `each of these could explain the failure: ${suspects.map(describeSuspect).join('; ')}`;
  return {
    cause: { class: 'several-changes', target: node },
    claim: `one of ${suspects.length} changes broke ${comparison.label ?? node}`,
    ...support(node, { for: [id], because, facts: listKeyFacts(suspects, recorded, false) }),
    advice: `Run \`medic service diff ${node}\`, and revert the change that was not intended.`,
  };
}

/** Blames the changes on other hosts that block the traffic of a node or, if none is given, of any member. */
export function buildBlockCandidate<P>(
  affected: RecordedComparison | null,
  surroundings: Surroundings,
): CandidateCause<P> | null {
  const blocks = listBlocks(affected, surroundings);
  const blocking = listOtherNodes(affected, surroundings).filter((one) =>
    blocks.some(({ comparison }) => comparison === one.comparison),
  );
  return buildCandidate(groupByChange(blocks, blocking), affected, surroundings);
}

const support = <P>(
  node: Target,
  found: Pick<Assessment, 'for' | 'because' | 'facts'>,
): Pick<CandidateCause<P>, 'queries' | 'explainsOthers' | 'assess'> => ({
  queries: [buildDiffCall(node)],
  explainsOthers: true,
  assess: () => ({ status: 'supported', confidence: DIFFERENCE_CONFIDENCE, against: [], ...found }),
});

function buildCandidate<P>(
  [change, ...further]: readonly SharedChange[],
  affected: RecordedComparison | null,
  surroundings: Surroundings,
): CandidateCause<P> | null {
  if (!change) return null;
  const causes = [change, ...further] as const;
  const [lead] = change;
  const { suspect, comparison } = lead;
  const victim = affected?.comparison === comparison ? undefined : affected?.comparison.node;
  const plan = planReverts(causes);
  const state = (finding: Finding) => listKeyFacts([finding.suspect], finding, 'steps' in plan);
  const [own, spread] = [state(lead), stateSpread(change)];
  const facts = [...own.slice(0, 2), ...spread, ...further.flatMap(([one]) => state(one).slice(0, 1)), ...own.slice(2)];
  const because = [
    describeSuspect(suspect),
    describeLink(suspect, comparison),
    ...describeRelated(suspect),
    findObjection(suspect, comparison) ?? [],
    ...spread.map(({ text }) => text),
    ...further.map(([one]) => `also, on ${one.comparison.node}, ${describeSuspect(one.suspect)}`),
  ];
  const node = (change.length > 1 && victim) || comparison.node;
  const cited = [...new Set(causes.flat().map(({ id }) => id))];
  const candidate = {
    cause: { class: getCauseClass(suspect[0].difference), target: node },
    claim: writeHeadline(causes, victim),
    // The comparison of the failing node has those of the related nodes in it.
    ...support<P>(affected?.id === lead.id ? affected.comparison.node : comparison.node, {
      for: cited,
      because: because.flat().join('; '),
      facts: facts.slice(0, MAX_KEY_FACTS),
    }),
  };
  return 'whyNot' in plan
    ? {
        ...candidate,
        advice: `Medic does not revert this change, because ${plan.whyNot}. \`medic service diff ${comparison.node}\` has the details.`,
      }
    : { ...candidate, repair: buildRepair(lead, plan, listUnchecked(affected, surroundings)) };
}

function listUnchecked(affected: RecordedComparison | null, surroundings: Surroundings): readonly string[] {
  const unread = listUnreadNodes(affected, surroundings);
  const limit = affected?.comparison.notChecked.find(({ what }) => what === FURTHER_NODES);
  return [
    ...(unread.length > 0 ? [`${nameNodes(unread)} could not be read in time`] : []),
    ...(limit ? [limit.why] : []),
  ];
}

function buildRepair(
  { suspect, comparison }: Finding,
  { title, steps, left }: RevertPlan,
  unchecked: readonly string[],
): RepairPlan {
  const { node } = comparison;
  const [{ difference }] = suspect;
  const changes = steps.map(({ change }) => change);
  const source = difference.basis === 'peers' ? 'its healthy peers' : 'its last healthy state';
  const listLeft = (reason: string) => [
    ...new Set(left.flatMap(({ finding, whyNot }) => (whyNot === reason ? finding.comparison.node : []))),
  ];
  const staysRunning =
    comparison.dependencies.startFiles.includes(difference.name) &&
    !changes.some((change) => change.kind === 'control-unit' && change.operation === 'restart');
  const risks = [
    describeRisk(changes, difference),
    ...(staysRunning
      ? [`${comparison.label ?? node} is not restarted, and may still need a restart to load the restored file`]
      : []),
    ...[...new Set(left.map(({ whyNot }) => whyNot))].map(
      (why) => `a change stays on ${nameNodes(listLeft(why))}, because ${why}`,
    ),
    ...(unchecked.length > 0 ? [`other nodes may have the change too: ${unchecked.join(', and ')}`] : []),
  ];
  return {
    title,
    wouldHaveRefuted: `a comparison showing that ${difference.name} has not changed since ${node} was healthy`,
    effect: `this change is reverted, so that ${node} matches ${source}; other differences are left alone`,
    risk: risks.join('; '),
    probe: {
      call: buildFactCall(
        node,
        difference,
        difference.kind === 'mount' ? chooseProbedOption(changes) : chooseProbedLine(suspect),
      ),
      faultWhen: { result: 'contains', text: 'differs' },
    },
    steps,
  };
}

function describeRisk(changes: readonly Change[], { managedBy: owner, filledBy }: Difference): string {
  if (filledBy?.isDeleted) return 'the deleted file is lost for good, and nothing may start the ended process again';
  if (changes.some(({ kind }) => kind === 'signal-process'))
    return 'this ends another process, which may be a backup or a recovery that someone started';
  if (owner?.stop) return `${owner.name} stays off, with any other work that it does, until someone turns it on again`;
  if (changes.some((change) => change.kind === 'control-unit' && change.operation === 'stop'))
    return 'someone may need the other systemd unit, so check with its owner first';
  if (
    changes.some((change) => change.kind === 'network' && isFirewallSet(change.table) && change.operation === 'delete')
  )
    return 'the ban may have been deliberate, and a tool such as fail2ban will repeat it unless the address is exempt';
  if (owner?.madeChange) return 'the change may have been deliberate';
  const opensFirewall = changes.some((change) => change.kind === 'network' && change.table.endsWith('tables'));
  const exposure = opensFirewall ? ', and reverting it also lets other blocked traffic through' : '';
  return `the change may have been deliberate, and Medic cannot tell who made it${exposure}`;
}

/** Verification checks only one option, because the rest of the mount may still differ after the repair. */
function chooseProbedOption([change]: readonly Change[]): string | undefined {
  if (change?.kind !== 'mount' || change.options === undefined) return undefined;
  return change.options.includes('rw') ? 'ro' : 'noexec';
}

const MAX_PROBED_CHARS = 60;

/** Verification checks one reverted line, because the file still differs if the repair leaves other edits. */
function chooseProbedLine([{ difference, lines }]: Suspect): string | undefined {
  const { healthy, current, hunks = [] } = difference;
  const isWhole = hunks.every((hunk) => lines.some((change) => change.hunk === hunk && change.isWholeHunk));
  if (isWhole || healthy === null || current === null) return undefined;
  const changed = hunks.flatMap((hunk) => [...hunk.healthy, ...hunk.current]);
  // List restored lines last, so that `findLast` prefers them. Checking that a line was restored is a stricter test
  // than checking that a line was removed.
  const reverted = [...lines.flatMap((one) => one.current), ...lines.flatMap((one) => one.healthy)];
  const kept = changed.filter((one) => !reverted.includes(one));
  const line = reverted
    .filter((one) => !isInert(one) && changed.includes(one))
    .map((one) => [...one].slice(0, MAX_PROBED_CHARS).join(''))
    .findLast((start) => !kept.some((one) => one.startsWith(start)));
  // Prefer a key, because the same line can occur in several sections. A repeated key has to be told apart by its line.
  const others = hunks.filter((hunk) => !lines.some((change) => change.hunk === hunk)).flatMap(({ keys = [] }) => keys);
  const key = lines.flatMap(({ hunk }) => hunk.keys ?? []).find((one) => !one.includes('[') && !others.includes(one));
  return key ?? line;
}
