import type { Target } from '../../src/domain/ids.js';
import { negateVerdict } from '../../src/domain/monitor/reading.js';
import type { CheckVerdict, HealthCheck } from '../../src/subject/health-check.js';
import type { CauseClass } from '../../src/subject/released.js';
import { checkStatus, isRunning } from '../shared/processes/actions.js';
import { allOf, ifAvailable, no, unknown, yes } from '../shared/verdicts/verdict.js';
import { isChanged } from './actions/restore-setting.js';
import { acceptsWritesCheck, evictionCheck, persistenceCheck } from './checks/data.js';
import { buildModeCheck } from './checks/failure-modes/failure-mode.js';
import { FAILURE_MODES } from './checks/failure-modes.js';
import { acceptsClientsCheck, hasPrimaryCheck, latencyCheck, respondsCheck } from './checks/nodes.js';
import { fullSyncLoopCheck, replicationCheck } from './checks/replication.js';
import { slotsCoveredCheck } from './checks/slots.js';
import { ADVICE } from './rules/advice.js';
import { getTargetServer } from './state/changes.js';
import { findNode, findServer, getProcessStatus } from './state/lookup.js';
import type { RedisState } from './state.js';

type RedisCause = CauseClass<RedisState>;

/** The names of the cause classes in {@link CAUSES}, except those that are defined in `checks/failure-modes`. */
export type CauseName = keyof typeof ADVICE;

/** Checks that the server responds, and that its host shows the process running if Medic has access to that host. */
const checkServing: RedisCause['isGone'] = (state, node) =>
  allOf(
    ...ifAvailable(getProcessStatus(state, node), checkStatus(node, getProcessStatus(state, node), isRunning)),
    evaluateCheck(state, node, respondsCheck),
  );

/** Builds a check that considers a fault resolved once all the given health checks pass for the affected server. */
const buildRecoveryCheck =
  (...healthChecks: readonly HealthCheck<RedisState>[]): RedisCause['isGone'] =>
  (state, target) =>
    allOf(...healthChecks.map((healthCheck) => evaluateCheck(state, getTargetServer(target), healthCheck)));

function evaluateCheck(state: RedisState, target: Target, healthCheck: HealthCheck<RedisState>): CheckVerdict {
  const { known, broken, unjudged = [] } = healthCheck.check(state);
  const found = broken.find((one) => one.target === target);
  if (found) return no(found.message);
  const exists = target === 'cluster' || findNode(state, target) !== null;
  return known && exists && !unjudged.includes(target)
    ? yes(`${target}: ${healthCheck.title}`)
    : unknown(`${target}: it is not known whether ${healthCheck.title}`);
}

/**
 * Checks whether a setting was restored. The result is unknown while the server is not responding, because the cluster
 * state then contains only the server's last known settings.
 */
function checkSettingRestored(state: RedisState, target: Target): CheckVerdict {
  const info = findServer(state, getTargetServer(target))?.info;
  if (info && !info.known) return unknown(`${target} cannot be read: ${info.reason}`);
  return negateVerdict(isChanged(state, target));
}

const checkSyncedOnce = buildRecoveryCheck(fullSyncLoopCheck, replicationCheck);

const defineCause = (name: CauseName, title: string, isGone: RedisCause['isGone']): RedisCause => ({
  class: name,
  title,
  advice: ADVICE[name],
  isGone,
});

/** Every kind of root cause that Medic can diagnose for Redis. */
export const CAUSES: readonly RedisCause[] = [
  defineCause('process-dead', 'a server process exited unexpectedly', checkServing),
  defineCause('process-frozen', 'the process is frozen', checkServing),
  defineCause('crash-loop', 'a process exits soon after each start', checkServing),
  defineCause('stopped-by-request', 'the server was stopped on purpose', checkServing),
  defineCause('cut-off', 'a server is running, but its port is not responding to Medic', checkServing),
  defineCause('access-refused', "a server rejects Medic's username or password", buildRecoveryCheck(respondsCheck)),
  defineCause('primary-lost', 'the primary is down and no replica took over', buildRecoveryCheck(hasPrimaryCheck)),
  defineCause('setting-changed', 'a setting was changed', checkSettingRestored),
  defineCause(
    'memory-full',
    'the data has outgrown the memory limit',
    buildRecoveryCheck(acceptsWritesCheck, evictionCheck),
  ),
  defineCause('clients-full', 'all client connections are in use', buildRecoveryCheck(acceptsClientsCheck)),
  defineCause(
    'replicas-missing',
    'too few replicas are connected to allow writes',
    buildRecoveryCheck(acceptsWritesCheck),
  ),
  defineCause('replica-cut-off', 'a replica cannot reach its primary', buildRecoveryCheck(replicationCheck)),
  defineCause('resync-loop', 'a replica keeps repeating full syncs', checkSyncedOnce),
  defineCause(
    'replica-buffer-limit',
    "writes overflow a replica's output buffer during each full sync",
    checkSyncedOnce,
  ),
  defineCause('replica-auth', "the primary rejects a replica's password", buildRecoveryCheck(replicationCheck)),
  defineCause('sync-stuck', 'a full sync does not finish', buildRecoveryCheck(replicationCheck)),
  defineCause('still-loading', 'a server is loading its data from disk', buildRecoveryCheck(respondsCheck)),
  defineCause(
    'disk-refuses',
    'snapshots or the AOF cannot be written',
    buildRecoveryCheck(persistenceCheck, acceptsWritesCheck),
  ),
  defineCause('slow-commands', 'slow commands are blocking other clients', buildRecoveryCheck(latencyCheck)),
  defineCause('slots-lost', 'some cluster slots have no owner', buildRecoveryCheck(slotsCoveredCheck)),
  ...FAILURE_MODES.map((mode) => ({
    class: mode.cause.name,
    title: mode.cause.title,
    isGone: buildRecoveryCheck(buildModeCheck(mode)),
  })),
];
