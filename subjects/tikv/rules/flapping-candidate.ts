import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts } from '../../../src/subject/candidate.js';
import {
  describeUnstableLink,
  getStableAfterSeconds,
  isFlapping,
  parseInterfaceErrors,
  parseLinkResets,
  type UnstableLink,
} from '../../shared/host-diagnostics/link.js';
import { buildHostStateQuery, buildLinkResetsQuery } from '../../shared/host-diagnostics/state.js';
import type { Service } from '../../shared/processes/manager.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { PROGRAMS } from '../processes.js';
import { getTimings } from '../state/lookup.js';
import { getUnresponsiveMs } from '../state/trends.js';
import { getHostState } from '../state/volumes.js';
import type { TikvState } from '../state.js';

/** Returns the flapping link on this node's host, or `undefined` if there is none or the host state is unknown. */
export const findFlappingLink = (state: TikvState, node: Target): UnstableLink | undefined =>
  getHostState(state, node)?.links.find(isFlapping);

/**
 * Candidate cause for a host that repeatedly loses its network link. Medic searches for what takes the interface down
 * only after it has seen flapping.
 */
export function buildLinkFlappingCandidate({ node, host, sudo }: Service, state: TikvState): CandidateCause<TikvState> {
  const hostQuery = buildHostStateQuery({ host, sudo }, PROGRAMS);
  const origin = buildLinkResetsQuery(host);
  const isFound = findFlappingLink(state, node) !== undefined;
  return {
    cause: { class: 'link-flapping', target: node },
    claim: `the network link on the host of ${node} is flapping`,
    queries: [hostQuery, ...(isFound ? [origin] : [])],
    assess(facts) {
      const seen = facts.getResponse(hostQuery);
      if (!seen) return open(0.3, "the node's host has not been queried yet");
      const ids = [seen.evidence.id, facts.stateId];
      const flapping = findFlappingLink(facts.state, node);
      if (!flapping) return assessLinkStability(facts, node, ids);
      const owner = facts.getResponse(origin);
      const [reset] = owner ? parseLinkResets(owner.body) : [];
      const by = reset === undefined ? '' : `; ${reset}`;
      const errors = parseInterfaceErrors(owner?.body ?? '', flapping.device);
      const message = `${describeUnstableLink(node, flapping)}${errors > 0 ? `; interface errors: ${errors}` : ''}${by}`;
      return {
        ...supported(0.97, message, { for: [...ids, owner?.evidence.id ?? null] }),
        returnsWithinMs: getStableAfterMs(facts.state, flapping),
      };
    },
  };
}

/**
 * Time to wait for an unreachable host in case its link is only flapping, in multiples of the heartbeat timeout after
 * which PD marks a store Disconnected.
 */
const HOST_WAIT_FACTOR = 2;
/** Time that a link must stay up after a drop to count as stable, in multiples of PD's Disconnected threshold. */
const STABLE_LINK_FACTOR = 5;

/**
 * Returns a network link on the node's host that went down recently and has not yet stayed up long enough to count as
 * stable. Returns `undefined` if there is none or the host state is unknown.
 */
export const findUnstableLink = (state: TikvState, node: Target): UnstableLink | undefined =>
  getHostState(state, node)?.links.find((link) => link.steadyS * 1_000 < getStableAfterMs(state, link));

/**
 * Checks whether the host's network link dropped recently. A host that has only just become unreachable also counts.
 */
export const isPossiblyFlapping = (state: TikvState, node: Target): boolean =>
  getHostState(state, node) === null
    ? getUnresponsiveMs(state, node) < HOST_WAIT_FACTOR * getTimings(state).disconnectedMs
    : findUnstableLink(state, node) !== undefined;

const getStableAfterMs = (state: TikvState, link: UnstableLink): number =>
  Math.max(STABLE_LINK_FACTOR * getTimings(state).disconnectedMs, getStableAfterSeconds(link) * 1_000);

function assessLinkStability({ state }: Facts<TikvState>, node: Target, ids: Assessment['for']): Assessment {
  const links = getHostState(state, node)?.links;
  const { disconnectedMs } = getTimings(state);
  if (!links)
    return isPossiblyFlapping(state, node)
      ? assessAsIntermittent(`the host of ${node} is not responding right now`, STABLE_LINK_FACTOR * disconnectedMs)
      : undecided(`the host of ${node} is not responding`, { checkNext: `\`ip -s link\` on ${node}` });
  const lost = findUnstableLink(state, node);
  return lost
    ? assessAsIntermittent(
        `${describeUnstableLink(node, lost)}: the link may drop again`,
        getStableAfterMs(state, lost),
        ids,
      )
    : refuted(`the network link on the host of ${node} is stable`, { against: ids });
}

const assessAsIntermittent = (because: string, returnsWithinMs: number, ids: Assessment['for'] = []): Assessment => ({
  ...tooEarly(0.35, because, { for: ids }),
  returnsWithinMs,
});
