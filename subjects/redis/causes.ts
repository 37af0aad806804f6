import type { Target } from '../../src/domain/ids.js';
import { negateVerdict } from '../../src/domain/monitor/reading.js';
import type { CauseClass, CheckVerdict, HealthCheck } from '../../src/subject/health-check.js';
import { allOf, ifAvailable, no, unknown, yes } from '../shared/verdicts/verdict.js';
import { checkProcessRunning } from './actions/process-status.js';
import { isChanged } from './actions/restore-setting.js';
import {
  acceptsWritesCheck,
  evictionCheck,
  fullSyncLoopCheck,
  persistenceCheck,
  replicationCheck,
} from './checks/data.js';
import { acceptsClientsCheck, hasPrimaryCheck, latencyCheck, respondsCheck } from './checks/nodes.js';
import { slotsCoveredCheck } from './checks/slots.js';
import { getTargetServer } from './state/changes.js';
import { findNode, findServer, getProcessStatus } from './state/lookup.js';
import type { RedisState } from './state.js';

type RedisCause = CauseClass<RedisState>;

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
const checkServing: RedisCause['isGone'] = (state, node) =>
  allOf(
    ...ifAvailable(getProcessStatus(state, node), checkProcessRunning(state, node)),
    evaluateCheck(state, node, respondsCheck),
  );

/** Builds the recovery check for a cause whose only symptom is that these health checks fail for the target. */
const buildRecoveryCheck =
  (...invariants: readonly HealthCheck<RedisState>[]): RedisCause['isGone'] =>
  (state, target) =>
    allOf(...invariants.map((invariant) => evaluateCheck(state, getTargetServer(target), invariant)));

function evaluateCheck(state: RedisState, target: Target, invariant: HealthCheck<RedisState>): CheckVerdict {
  const { known, broken, unjudged = [] } = invariant.check(state);
  const found = broken.find((one) => one.target === target);
  if (found) return no(found.message);
  const exists = target === 'cluster' || findNode(state, target) !== null;
  return known && exists && !unjudged.includes(target)
    ? yes(`${target}: ${invariant.title}`)
    : unknown(`${target}: not known whether ${invariant.title}`);
}

/**
 * Checks whether a setting was restored. The last known settings are kept while a server is down, so they count only
 * while it responds.
 */
function checkSettingRestored(state: RedisState, target: Target): CheckVerdict {
  const info = findServer(state, getTargetServer(target))?.info;
  if (info && !info.known) return unknown(`${target} cannot be read: ${info.reason}`);
  return negateVerdict(isChanged(state, target));
}

const defineCause = (name: CauseName, title: string, isGone: RedisCause['isGone']): RedisCause => ({
  class: name,
  title,
  isGone,
});

/** The complete list of cause classes. */
export const CAUSES: readonly RedisCause[] = [
  defineCause('process-dead', 'the process of a server ended without being asked to', checkServing),
  defineCause('process-frozen', 'the process is there but does not run', checkServing),
  defineCause('crash-loop', 'a process ends by itself soon after each start', checkServing),
  defineCause('stopped-by-request', 'somebody stopped the server on purpose', checkServing),
  defineCause('cut-off', 'a server runs, but its port does not answer here', checkServing),
  defineCause(
    'access-refused',
    'a server does not take the user or the password of Medic',
    buildRecoveryCheck(respondsCheck),
  ),
  defineCause('primary-lost', 'the primary is gone and no replica took over', buildRecoveryCheck(hasPrimaryCheck)),
  defineCause('setting-changed', 'somebody changed a setting', checkSettingRestored),
  defineCause('memory-full', 'the data has outgrown its memory', buildRecoveryCheck(acceptsWritesCheck, evictionCheck)),
  defineCause('clients-full', 'clients hold all connections', buildRecoveryCheck(acceptsClientsCheck)),
  defineCause('replicas-missing', 'too few replicas follow for a write', buildRecoveryCheck(acceptsWritesCheck)),
  defineCause('replica-cut-off', 'a replica does not reach its primary', buildRecoveryCheck(replicationCheck)),
  defineCause(
    'resync-loop',
    'a replica copies everything again and again',
    buildRecoveryCheck(fullSyncLoopCheck, replicationCheck),
  ),
  defineCause(
    'disk-refuses',
    'snapshots or the log of changes cannot be written',
    buildRecoveryCheck(persistenceCheck, acceptsWritesCheck),
  ),
  defineCause('slow-commands', 'slow commands keep all others waiting', buildRecoveryCheck(latencyCheck)),
  defineCause('slots-lost', 'slots of a cluster have no owner', buildRecoveryCheck(slotsCoveredCheck)),
];
