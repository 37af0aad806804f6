import type { Target } from '../../src/domain/ids.js';
import { opposite } from '../../src/domain/monitor/reading.js';
import type { CauseClass, HealthCheck, CheckVerdict } from '../../src/subject/protocol.js';
import { allOf, ifAvailable, no, unknown, yes } from '../shared/verdicts/judged.js';
import { isChanged } from './actions/restore-setting.js';
import { processRuns } from './actions/witnessed.js';
import { keepsKeys, persists, replicates, syncsOnce, takesWrites } from './invariants/data.js';
import { answers, answersQuick, hasPrimary, takesClients } from './invariants/nodes.js';
import { slotsCovered } from './invariants/slots.js';
import { serverIn } from './picture/changes.js';
import { nodeNamed, serverNamed, getProcessStatus } from './picture/look-up.js';
import type { RedisState } from './picture.js';

type Redis = CauseClass<RedisState>;

/** The complete set of names in {@link CAUSES}. */
export type CauseName =
  | 'process-dead'
  | 'process-frozen'
  | 'crash-loop'
  | 'stopped-by-request'
  | 'cut-off'
  | 'access-refused'
  | 'primary-lost'
  | 'setting-changed'
  | 'memory-full'
  | 'clients-full'
  | 'replicas-missing'
  | 'replica-cut-off'
  | 'resync-loop'
  | 'disk-refuses'
  | 'slow-commands'
  | 'slots-lost';

/** Checks that the server responds, and that its host shows the process running if Medic has access to that host. */
const serves: Redis['isGone'] = (picture, node) =>
  allOf(...ifAvailable(getProcessStatus(picture, node), processRuns(picture, node)), holds(picture, node, answers));

/** Builds the recovery check for a cause whose only symptom is that these health checks fail for the target. */
const shownBy =
  (...invariants: readonly HealthCheck<RedisState>[]): Redis['isGone'] =>
  (picture, target) =>
    allOf(...invariants.map((invariant) => holds(picture, serverIn(target), invariant)));

function holds(picture: RedisState, target: Target, invariant: HealthCheck<RedisState>): CheckVerdict {
  const { known, broken, unjudged = [] } = invariant.check(picture);
  const found = broken.find((one) => one.target === target);
  if (found) return no(found.message);
  const exists = target === 'cluster' || nodeNamed(picture, target) !== null;
  return known && exists && !unjudged.includes(target)
    ? yes(`${target}: ${invariant.title}`)
    : unknown(`${target}: not known whether ${invariant.title}`);
}

/**
 * Checks whether a setting was restored. The last known settings are kept while a server is down, so they count only
 * while it responds.
 */
function settingRestored(picture: RedisState, target: Target): CheckVerdict {
  const info = serverNamed(picture, serverIn(target))?.info;
  if (info && !info.known) return unknown(`${target} cannot be read: ${info.reason}`);
  return opposite(isChanged(picture, target));
}

const cause = (name: CauseName, title: string, isGone: Redis['isGone']): Redis => ({ class: name, title, isGone });

/** The complete list of cause classes. */
export const CAUSES: readonly Redis[] = [
  cause('process-dead', 'the process of a server ended without being asked to', serves),
  cause('process-frozen', 'the process is there but does not run', serves),
  cause('crash-loop', 'a process ends by itself soon after each start', serves),
  cause('stopped-by-request', 'somebody stopped the server on purpose', serves),
  cause('cut-off', 'a server runs, but its port does not answer here', serves),
  cause('access-refused', 'a server does not take the user or the password of Medic', shownBy(answers)),
  cause('primary-lost', 'the primary is gone and no replica took over', shownBy(hasPrimary)),
  cause('setting-changed', 'somebody changed a setting', settingRestored),
  cause('memory-full', 'the data has outgrown its memory', shownBy(takesWrites, keepsKeys)),
  cause('clients-full', 'clients hold all connections', shownBy(takesClients)),
  cause('replicas-missing', 'too few replicas follow for a write', shownBy(takesWrites)),
  cause('replica-cut-off', 'a replica does not reach its primary', shownBy(replicates)),
  cause('resync-loop', 'a replica copies everything again and again', shownBy(syncsOnce, replicates)),
  cause('disk-refuses', 'snapshots or the log of changes cannot be written', shownBy(persists, takesWrites)),
  cause('slow-commands', 'slow commands keep all others waiting', shownBy(answersQuick)),
  cause('slots-lost', 'slots of a cluster have no owner', shownBy(slotsCovered)),
];
