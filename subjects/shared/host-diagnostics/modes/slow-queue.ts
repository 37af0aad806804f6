import { allOf, no } from '../../verdicts/verdict.js';
import { describeNetworkQuality, getNetworkQuality, isDegraded } from '../network-quality.js';
import { buildQueuesQuery } from '../state.js';
import { findUnit, type NetworkMode } from '../view.js';
import {
  checkCleared,
  defineRemoval,
  diagnoseObstacle,
  listForRepair,
  type ObstacleKind,
  searchHost,
} from './obstacle.js';

export const TRAFFIC_SHAPER: ObstacleKind = {
  id: 'slow-queue',
  what: 'traffic shaper',
  action: 'delete-queue',
  listedBy: '`tc -s qdisc show`',
  byHand:
    'Medic will not delete this traffic shaper because the deletion could not be rolled back: raise the rate limit, or delete the shaper with `tc`',
  reverts: ['qdisc', 'iptables', 'nftables'],
  // A shaper counts only while it is delaying packets and the host's round trips are worse than those of other hosts.
  find({ queues, rulesGap }, state, node) {
    if (queues === null)
      return { obstacles: [], doubt: `the traffic shapers on the host of ${node} could not be read` };
    const quality = getNetworkQuality(state, node);
    if (quality && !isDegraded(quality)) return { obstacles: [], doubt: null };
    const obstacles = queues.flatMap(({ name, activity, removal }) => {
      if (activity === null || !quality) return [];
      const evidence = `the shaper ${activity}, and ${describeNetworkQuality(node, quality)}`;
      return { node, name, evidence, affects: [node], removal, isIntermittent: true };
    });
    if (obstacles.length > 0) return { obstacles, doubt: null };
    const [queue] = queues;
    const doubt = queue
      ? `the traffic shaper \`${queue.name}\` is on the route to other members, but there is no evidence that it delays traffic`
      : quality && rulesGap;
    return { obstacles, doubt };
  },
};

export const slowQueue: NetworkMode = {
  id: TRAFFIC_SHAPER.id,
  title: 'a traffic shaper on a host slows all of its outbound traffic',
  advice: 'List the traffic shapers with `tc qdisc show`, and delete the one that is not intended.',
  actions: [defineRemoval(TRAFFIC_SHAPER)],
  diagnose(view, state, suspect) {
    // The answer has to pass through the shaper, so the diagnosis must not depend on a large one.
    const unit = listForRepair(TRAFFIC_SHAPER, state, suspect).length > 0 && findUnit(state, suspect.node);
    const large = diagnoseObstacle(TRAFFIC_SHAPER, view, state, suspect);
    if (!unit) return large;
    const small = diagnoseObstacle(TRAFFIC_SHAPER, view, state, { ...suspect, hostQuery: buildQueuesQuery(unit) });
    return {
      ...small,
      assess: (facts) =>
        (typeof facts.getResponse(suspect.hostQuery)?.evidence.exit === 'number' ? large : small).assess(facts),
    };
  },
  isGone(state, node) {
    const quality = getNetworkQuality(state, node);
    return allOf(
      checkCleared(TRAFFIC_SHAPER, node, searchHost(TRAFFIC_SHAPER, state, node)),
      ...(quality && isDegraded(quality) ? [no(describeNetworkQuality(node, quality))] : []),
    );
  },
};
