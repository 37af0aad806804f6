import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts } from '../../../src/subject/protocol.js';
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

/** The link that goes on flapping at the host of this node; `undefined`: none does, or nobody can tell. */
export const findFlappingLink = (state: TikvState, node: Target): UnstableLink | undefined =>
  getHostState(state, node)?.links.find(isFlapping);

/** The host of a node loses its network again and again. What takes the interface down there is looked for only then. */
export function buildLinkFlappingCandidate({ node, host, sudo }: Service, state: TikvState): CandidateCause<TikvState> {
  const look = buildHostStateQuery({ host, sudo }, PROGRAMS);
  const origin = buildLinkResetsQuery(host);
  const isFound = findFlappingLink(state, node) !== undefined;
  return {
    cause: { class: 'link-flapping', target: node },
    claim: `the host of ${node} loses its link again and again`,
    looks: [look, ...(isFound ? [origin] : [])],
    assess(facts) {
      const seen = facts.answer(look);
      if (!seen) return open(0.3, 'its host was not queried yet');
      const ids = [seen.evidence.id, facts.pictureId];
      const flapping = findFlappingLink(facts.picture, node);
      if (!flapping) return assessLinkStability(facts, node, ids);
      const owner = facts.answer(origin);
      const [reset] = owner ? parseLinkResets(owner.body) : [];
      const by = reset === undefined ? '' : `; ${reset}`;
      const errors = parseInterfaceErrors(owner?.body ?? '', flapping.device);
      const words = `${describeUnstableLink(node, flapping)}${errors > 0 ? `; errors on it: ${errors}` : ''}${by}`;
      return {
        ...supported(0.97, words, { for: [...ids, owner?.evidence.id ?? null] }),
        returnsWithinMs: getStableAfterMs(facts.picture, flapping),
      };
    },
  };
}

/** Heartbeat limits of PD for which a host that cannot be asked is waited for: a link that flaps comes back. */
const HOST_WAIT_FACTOR = 2;
/** And for which a link that was lost has to hold before it counts as steady. */
const STABLE_LINK_FACTOR = 5;

/** A link of that host that was lost so lately that it may go again; `undefined`: none was, or nobody can tell. */
const findUnstableLink = (state: TikvState, node: Target): UnstableLink | undefined =>
  getHostState(state, node)?.links.find((link) => link.steadyS * 1_000 < getStableAfterMs(state, link));

/** Its link went lately, or may have gone just now: the host does not answer since a moment ago. */
export const isPossiblyFlapping = (state: TikvState, node: Target): boolean =>
  getHostState(state, node) === null
    ? getUnresponsiveMs(state, node) < HOST_WAIT_FACTOR * getTimings(state).disconnectedMs
    : findUnstableLink(state, node) !== undefined;

const getStableAfterMs = (state: TikvState, link: UnstableLink): number =>
  Math.max(STABLE_LINK_FACTOR * getTimings(state).disconnectedMs, getStableAfterSeconds(link) * 1_000);

function assessLinkStability({ picture }: Facts<TikvState>, node: Target, ids: Assessment['for']): Assessment {
  const links = getHostState(picture, node)?.links;
  const { disconnectedMs } = getTimings(picture);
  if (!links)
    return isPossiblyFlapping(picture, node)
      ? assessAsIntermittent(`the host of ${node} does not answer now`, STABLE_LINK_FACTOR * disconnectedMs)
      : undecided(`the host of ${node} does not answer`, `\`ip -s link\` on ${node}`);
  const lost = findUnstableLink(picture, node);
  return lost
    ? assessAsIntermittent(
        `${describeUnstableLink(node, lost)}: it may do so again`,
        getStableAfterMs(picture, lost),
        ids,
      )
    : refuted(`the host of ${node} keeps its link`, { against: ids });
}

const assessAsIntermittent = (because: string, returnsWithinMs: number, ids: Assessment['for'] = []): Assessment => ({
  ...tooEarly(0.35, because, { for: ids }),
  returnsWithinMs,
});
