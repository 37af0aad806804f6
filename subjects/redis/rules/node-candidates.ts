import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause } from '../../../src/subject/candidate.js';
import {
  assessCrashLoop,
  assessDead,
  assessFrozen,
  assessStopped,
  assessUnreachable,
  buildPlannedStopOutcome,
} from '../../shared/processes/assess.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import type { CauseName } from '../causes.js';
import { buildRedisCall } from '../commands.js';
import { getProcessCommands } from '../processes.js';
import { findBestReplica, getFailoverStatus, isPromotable } from '../state/failover.js';
import { findNode, findServer, listSentinelViews } from '../state/lookup.js';
import { explainUnsafeStart } from '../state/persistence.js';
import type { Reachability, RedisState, Server } from '../state.js';
import { buildFailoverRepair, buildResumeRepair, buildStartRepair } from './repairs.js';
import { getEvidenceId, getNodeFacts, type RedisFacts } from './responses.js';

type RedisCandidate = CandidateCause<RedisState>;

/** Lists the mutually exclusive reasons why a server or Sentinel may not be responding, most likely first. */
export function listNodeCandidates(node: Target, state: RedisState): readonly RedisCandidate[] {
  const { status, log } = getProcessCommands(state, node);
  const candidate = (name: CauseName, claim: string, assess: RedisCandidate['assess']): RedisCandidate => ({
    cause: { class: name, target: node },
    claim,
    queries: [status, buildRedisCall(node, 'PING')],
    assess: (facts) => assessWithoutHost(facts, node, name, assess(facts)),
  });
  return [
    {
      ...candidate('process-dead', `the ${node} process died`, (facts) =>
        adjustForFailover(facts, node, assessDead(getNodeFacts(facts, node))),
      ),
      repair: buildStartRepair(node),
    },
    ...(findServer(state, node) ? [buildPrimaryLostCandidate(node, state)] : []),
    {
      ...candidate('stopped-by-request', `${node} was stopped on purpose`, (facts) =>
        assessStopped(getNodeFacts(facts, node)),
      ),
      outcome: buildPlannedStopOutcome(node),
    },
    {
      ...candidate('process-frozen', `the ${node} process is frozen`, (facts) =>
        adjustForFailover(facts, node, assessFrozen(getNodeFacts(facts, node))),
      ),
      repair: buildResumeRepair(node),
    },
    {
      ...candidate('crash-loop', `${node} exits soon after each start`, (facts) =>
        assessCrashLoop(getNodeFacts(facts, node)),
      ),
      queries: [status, log],
    },
    candidate('cut-off', `${node} is running, but is not responding to Medic`, (facts) =>
      assessUnreachable(getNodeFacts(facts, node)),
    ),
    candidate('access-refused', `${node} denies Medic access`, (facts) => assessAccess(facts, node)),
    candidate('slow-commands', `a script is blocking clients of ${node}`, (facts) => assessBusy(facts, node)),
    ...(getLoadedPercent(state, node) === null
      ? []
      : [candidate('still-loading', `${node} is loading its data`, (facts) => assessLoading(facts, node))]),
  ];
}

/**
 * Adjusts the diagnosis of an unresponsive server. Defers the diagnosis while an automatic failover is expected, so
 * that no repair disrupts the failover. Lowers the confidence if starting the server would destroy data that only its
 * replicas hold.
 */
function adjustForFailover({ state }: RedisFacts, node: Target, assessed: Assessment): Assessment {
  const server = findServer(state, node);
  if (assessed.status !== 'supported' || !server) return assessed;
  const citedEvidence = { for: assessed.for };
  const failover = getFailoverStatus(state, server.set);
  if (failover.kind === 'awaited') return tooEarly(0.6, `${assessed.because}; ${failover.why}`, citedEvidence);
  const why = assessed.because.includes('paused') ? null : explainUnsafeStart(state, server);
  return why ? supported(0.7, `${assessed.because}; ${why}`, citedEvidence) : assessed;
}

function buildPrimaryLostCandidate(node: Target, state: RedisState): RedisCandidate {
  const set = findServer(state, node)?.set ?? node;
  const sentinel = state.sentinels.find(
    (one) => one.watched.known && one.watched.value.some((seen) => seen.set === set),
  );
  const query = sentinel ? buildRedisCall(sentinel.name, 'SENTINEL', 'MASTERS') : buildRedisCall(node, 'PING');
  const replica = findBestReplica(state, set);
  return {
    cause: { class: 'primary-lost', target: node },
    claim: `${node} was the primary, and no replica took over`,
    queries: [query],
    ...(replica && { advice: describeManualFailover(state, replica) }),
    assess: (facts) => {
      const evidenceIds = [facts.stateId, getEvidenceId(facts, query)];
      const failover = getFailoverStatus(facts.state, set);
      if (failover.kind === 'none') return refuted('a primary is accepting writes', { against: evidenceIds });
      if (failover.kind === 'awaited') return tooEarly(0.5, failover.why, { for: evidenceIds });
      const holder = findBestReplica(facts.state, set);
      if (!holder) return refuted("no replica has the primary's data", { against: evidenceIds });
      const server = findServer(facts.state, node);
      const mayStart = failover.kind === 'by-hand' && server && explainUnsafeStart(facts.state, server) === null;
      if (mayStart)
        return open(0.3, `${failover.why}, and ${node} would still have its data if restarted`, { for: evidenceIds });
      return supported(0.97, `no server accepts writes, and ${holder.name} has the data; ${failover.why}`, {
        for: evidenceIds,
      });
    },
    ...(replica && isPromotable(replica) && listSentinelViews(state, set).length > 0
      ? { repair: buildFailoverRepair(node, replica.name) }
      : {}),
  };
}

/** Says how a person can promote a replica. */
function describeManualFailover(state: RedisState, replica: Server): string {
  if (state.cluster !== null)
    return `Restore the primary, or run CLUSTER FAILOVER FORCE on ${replica.name} (TAKEOVER if most primaries are down).`;
  const [view] = listSentinelViews(state, replica.set);
  if (!view)
    return `Run REPLICAOF NO ONE on ${replica.name}, and point the clients and the other replicas at that server.`;
  const first = isPromotable(replica) ? '' : `Run CONFIG SET replica-priority 100 on ${replica.name}. `;
  return `${first}Force a failover with SENTINEL FAILOVER ${view.name} on a Sentinel.`;
}

function getLoadedPercent(state: RedisState, node: Target): number | null {
  const info = findServer(state, node)?.info;
  return info?.known && info.value.isLoading ? (info.value.details?.loadedPercent ?? 0) : null;
}

function assessLoading({ state, stateId }: RedisFacts, node: Target): Assessment {
  const percent = getLoadedPercent(state, node);
  if (percent === null) return refuted('the server is not loading data', { against: [stateId] });
  return supported(0.97, `${node} has loaded ${percent}% of its data and rejects commands with LOADING`, {
    for: [stateId],
  });
}

function assessAccess({ state, stateId }: RedisFacts, node: Target): Assessment {
  const reach = findNode(state, node)?.reach;
  if (!reach?.known) return open(0.1, 'the node was not queried');
  if (reach.value.kind !== 'refuses' || getBusyError(reach.value))
    return refuted('the node returned no access error', { against: [stateId] });
  return supported(0.97, `the node responds with: ${reach.value.why}`, { for: [stateId] });
}

function assessBusy({ state, stateId }: RedisFacts, node: Target): Assessment {
  const reach = findNode(state, node)?.reach;
  if (!reach?.known) return open(0.1, 'the node was not queried');
  const busyError = getBusyError(reach.value);
  if (!busyError) return refuted('the node does not report being busy', { against: [stateId] });
  return supported(0.97, `the node responds with: ${busyError}`, { for: [stateId] });
}

/**
 * Returns the `BUSY` error, which a server sends to all clients once a script has run for 5 s (`busy-reply-threshold`).
 */
const getBusyError = (reach: Reachability): string | null =>
  reach.kind === 'refuses' && reach.why.startsWith('BUSY ') ? reach.why : null;

/** Causes that are possible only while a process is listening on the node's port. */
const CAUSES_WHILE_LISTENING: readonly CauseName[] = ['process-frozen', 'cut-off'];

/**
 * Assesses a possible cause of a node's outage when Medic cannot access the node's host. A refused connection rules out
 * some causes, and a person has to check the rest.
 */
function assessWithoutHost(
  { state, stateId }: RedisFacts,
  node: Target,
  name: CauseName,
  assessed: Assessment,
): Assessment {
  if (assessed.status !== 'open' || !assessed.because.includes(NOT_AVAILABLE)) return assessed;
  const reach = findNode(state, node)?.reach;
  const isListening = reach?.known && reach.value.kind !== 'silent';
  if (isListening) return refuted(`${node} responds to Medic`, { against: [stateId] });
  const isRefused = reach?.known && reach.value.kind === 'silent' && reach.value.why === 'connection refused';
  if (isRefused && CAUSES_WHILE_LISTENING.includes(name))
    return refuted(`${node} refuses connections, so no process is listening on its port`, { against: [stateId] });
  const removal = describeRemoval(state);
  return undecided("this cause can only be checked on the node's host", {
    checkNext: `the process and log of ${node} on its host${removal}`,
  });
}

/**
 * Returns advice on how to make the cluster or the Sentinels forget a node that is permanently gone. Until they do,
 * Medic keeps discovering the node in their member lists.
 */
function describeRemoval({ cluster, sentinels }: RedisState): string {
  if (cluster !== null) return ' (if the node is gone for good, run CLUSTER FORGET on every other node)';
  return sentinels.length > 0 ? ' (if the node is gone for good, run SENTINEL RESET on each Sentinel)' : '';
}
