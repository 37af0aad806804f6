import type { Target } from '../../../../src/domain/ids.js';
import type { Assessment } from '../../../../src/subject/candidate.js';
import type { FailureMode, ModeCandidate } from '../../../../src/subject/failure-mode.js';
import { getNodeLabel } from '../../node-view.js';
import { supported } from '../../verdicts/assessment.js';
import { unknown } from '../../verdicts/verdict.js';
import type { ProcessCondition } from '../condition.js';
import { unanswered } from '../reported.js';
import {
  gatherNodeFacts,
  listLogQueries,
  type NodeFacts,
  type ProcessFailure,
  type ProcessRole,
  type Sampled,
} from '../role.js';

export interface ProcessMode {
  readonly key: ProcessFailure;
  readonly id: string;
  readonly title: string;
  readonly advice: string;
  claim(node: Target, label: string): string;
  /** The queries that are needed besides the process status. */
  readonly reads: readonly ('logs' | 'contact')[];
  /** The confidence until the host has reported a status. */
  readonly prior: number;
  /** See `FailureMode`. */
  readonly isClearCut?: true;
  /** @param shown - Says what the host shows. */
  assess(facts: NodeFacts & { readonly condition: ProcessCondition }, shown: string): Assessment;
  /** Returns the repair, or the outcome if the cause needs none. */
  plan?<P>(role: ProcessRole<P>, state: P, node: Target, label: string): Pick<ModeCandidate<P>, 'repair' | 'outcome'>;
}

/** Returns `the tikv-2 process`, or a label such as `mosquitto on core-1`, which names a process already. */
export const nameProcess = (node: Target, label = node): string => (label === node ? `the ${node} process` : label);

export const getCauseId = <P>({ key, id }: ProcessMode, role: ProcessRole<P>): string => role[key]?.cause?.id ?? id;

export const findRole = <P>(roles: readonly ProcessRole<P>[], state: P, node: Target) =>
  roles.find((role) => role.find(state, node));

/** Turns a process mode into a service's failure modes: one for each name that its roles give to the cause. */
export function applyProcessMode<P extends Sampled>(
  mode: ProcessMode,
  roles: readonly ProcessRole<P>[],
): FailureMode<P>[] {
  const getSymptoms = (role: ProcessRole<P>) => role[mode.key]?.explains ?? role.explains;
  const affected = roles.filter((role) => getSymptoms(role).length > 0);
  return [...new Set(affected.map((role) => getCauseId(mode, role)))].map((id) => {
    const own = affected.filter((role) => getCauseId(mode, role) === id);
    const refinements = own.flatMap((role) => role[mode.key] ?? []);
    return {
      id,
      title: refinements[0]?.cause?.title ?? mode.title,
      advice: [mode.advice, ...refinements.flatMap(({ advice }) => advice ?? [])].join(' '),
      explains: [...new Set(own.flatMap(getSymptoms))],
      ...(refinements.some(({ isUpstream }) => isUpstream) && { isUpstream: true }),
      ...(mode.isClearCut && { isClearCut: true }),
      diagnose({ state, target, symptom }) {
        const role = findRole(own, state, target);
        return role && getSymptoms(role).includes(symptom) ? buildCandidate(mode, role, state, target) : [];
      },
      isGone: (state, node) =>
        findRole(roles, state, node)?.checkServing(state, node) ??
        unknown(`${node} is not among the nodes that Medic observed`),
    };
  });
}

function buildCandidate<P extends Sampled>(
  mode: ProcessMode,
  role: ProcessRole<P>,
  state: P,
  node: Target,
): ModeCandidate<P> {
  const refinement = role[mode.key];
  const status = role.getManager(state).commands(node)?.status;
  const label = getNodeLabel(role, state, node);
  const { repair, outcome } = mode.plan?.(role, state, node, label) ?? {};
  const veto = repair && role.mustStayDown?.(state, node);
  return {
    claim: mode.claim(node, label),
    queries: [
      ...(status ? [status] : []),
      ...(mode.reads.includes('logs') ? listLogQueries(role, state, node) : []),
      ...((mode.reads.includes('contact') && role.listContactQueries?.(state, node)) || []),
      ...((status && refinement?.listQueries?.(state, node)) ?? []),
    ],
    ...(veto ? { isNeeded: true, advice: veto.advice } : { ...(repair && { repair }), ...(outcome && { outcome }) }),
    assess(facts) {
      const seen = gatherNodeFacts(role, facts, node);
      const { condition } = seen;
      if (!condition) return unanswered(mode.prior, seen.host);
      const fromHost = mode.assess({ ...seen, condition }, `the host shows ${label} ${condition.description}`);
      const found = refinement?.assess?.(fromHost, seen, facts) ?? fromHost;
      return veto && found.status === 'supported'
        ? supported(found.confidence, `${veto.reason}; ${found.because}`, { for: [...found.for, facts.stateId] })
        : found;
    },
  };
}
