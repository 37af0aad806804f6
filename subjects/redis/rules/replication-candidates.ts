import type { Target } from '../../../src/domain/ids.js';
import type { CandidateCause } from '../../../src/subject/candidate.js';
import { getProcessCommands } from '../processes.js';
import {
  describeBufferLimit,
  getBytesPerSync,
  getLowestLimitBytes,
  getRaisedBufferLimit,
  getReplicaBufferLimit,
} from '../state/buffer-limit.js';
import { formatBytes } from '../state/format.js';
import { findServer, getLastInfo, listPrimaries } from '../state/lookup.js';
import { explainStuckSync, findUpstream, isInFullSync, isLinkDown, listFollowers } from '../state/replication.js';
import type { RedisState, Server } from '../state.js';
import { buildRaiseBufferRepair } from './repairs.js';
import { getNodeLog } from './responses.js';
import { buildServerCandidate, listChangedSettingCandidates, type ServerSignal } from './server-candidate.js';

type RedisCandidate = CandidateCause<RedisState>;

/**
 * Lists the candidate causes for a replica that is not replicating or keeps repeating full syncs. The sync counts and
 * the relevant settings are read from its upstream server. `target` is the replica, or the upstream server if all of
 * that server's replicas are affected.
 */
export function listReplicationCandidates(target: Target, state: RedisState): readonly RedisCandidate[] {
  const { replica, source } = findLinkEnds(target, state);
  const sourceServer = findServer(state, source);
  const raised = sourceServer && getRaisedBufferLimit(sourceServer);
  return [
    ...listChangedSettingCandidates(source, state, ['client-output-buffer-limit', 'repl-backlog-size']),
    {
      ...buildServerCandidate(
        { cause: 'replica-buffer-limit', target, by: source, section: 'stats' },
        assessBufferLimit,
      ),
      ...(raised && { repair: buildRaiseBufferRepair(source, raised) }),
    },
    withLastError(
      buildServerCandidate({ cause: 'resync-loop', target, by: source, section: 'stats' }, assessLoop),
      replica,
      state,
    ),
    buildServerCandidate({ cause: 'replica-auth', target, by: replica, section: 'replication' }, assessAuth),
    buildServerCandidate({ cause: 'sync-stuck', target, by: replica, section: 'replication' }, assessStuckSync),
    withLastError(
      buildServerCandidate({ cause: 'replica-cut-off', target, by: replica, section: 'replication' }, assessCutOff),
      replica,
      state,
    ),
  ];
}

function findLinkEnds(target: Target, state: RedisState): { readonly replica: Target; readonly source: Target } {
  const server = findServer(state, target);
  if (!server) return { replica: target, source: target };
  const followers = listFollowers(state, server);
  const follower = followers.find(isLinkDown) ?? (server.upstream === undefined ? followers[0] : undefined);
  if (follower && !isLinkDown(server)) return { replica: follower.name, source: target };
  return {
    replica: target,
    source: (findUpstream(state, server) ?? listPrimaries(state, server.set)[0])?.name ?? target,
  };
}

const MAX_MESSAGE_CHARS = 200;

/** Extends a candidate cause so that its explanation quotes the last error in the replica's log. */
const withLastError = (candidate: RedisCandidate, replica: Target, state: RedisState): RedisCandidate => ({
  ...candidate,
  queries: [...candidate.queries, getProcessCommands(state, replica).log],
  assess(facts) {
    const assessed = candidate.assess(facts);
    const line = getNodeLog(facts, replica).value?.lines.findLast((one) => /can't|error|fail|closed/i.test(one));
    if (!line) return assessed;
    return { ...assessed, because: `${assessed.because}; the replica's log says: ${line.slice(0, MAX_MESSAGE_CHARS)}` };
  },
});

const isRepeatingSyncs = (source: Server | null): boolean => (source?.recent?.fullSyncs ?? 0) > 1;

/**
 * A buffer overflow is assumed once the bytes written per full sync reach this fraction of the buffer limit. The
 * fraction is below 1 because the measurement can be too low: its time window seldom contains a whole number of syncs.
 */
const MEASUREMENT_MARGIN = 0.6;

/** Checks whether the writes during each full sync are enough to overflow the replica's output buffer. */
function overflowsBuffer(source: Server): boolean {
  const limit = getReplicaBufferLimit(source);
  return (
    limit !== null &&
    isRepeatingSyncs(source) &&
    getBytesPerSync(source) >= MEASUREMENT_MARGIN * getLowestLimitBytes(limit)
  );
}

function describeSyncs(source: Server): string {
  const limit = getReplicaBufferLimit(source);
  const syncs = `${source.name} recently served ${source.recent?.fullSyncs ?? 0} full syncs`;
  if (!isRepeatingSyncs(source)) return syncs;
  return `${syncs} and received about ${formatBytes(getBytesPerSync(source))} of writes per sync; its client-output-buffer-limit for replicas is ${limit ? describeBufferLimit(limit) : 'unknown'}`;
}

const assessBufferLimit = (source: Server): ServerSignal => ({
  isPresent: overflowsBuffer(source),
  description: describeSyncs(source),
});

const assessLoop = (source: Server): ServerSignal => ({
  isPresent: isRepeatingSyncs(source) && !overflowsBuffer(source),
  description: describeSyncs(source),
});

const hasReplicationPassword = ({ settings }: Server): string | undefined =>
  settings.known ? settings.value.masterauth : undefined;

/** Describes the password problem that keeps a replica from connecting, or returns `null` if there is no sign of one. */
function explainAuthFailure(replica: Server, state: RedisState): string | null {
  const source = findUpstream(state, replica);
  if (!source || !isLinkDown(replica) || isInFullSync(state, replica) || isRepeatingSyncs(source)) return null;
  const rejected = source.recent?.authFailures ?? 0;
  if (rejected === 0) return null;
  const passwords = { no: 'has no masterauth', yes: 'has masterauth set, possibly to the wrong password' };
  const password = passwords[hasReplicationPassword(replica) as 'yes' | 'no'] ?? 'cannot connect';
  return `${replica.name} ${password}, and ${source.name} recently rejected ${rejected} commands for a missing or wrong password`;
}

function assessAuth(replica: Server, state: RedisState): ServerSignal {
  const why = explainAuthFailure(replica, state);
  return {
    isPresent: why !== null,
    description: why ?? `there is no sign that ${replica.name} is failing to authenticate`,
  };
}

function assessStuckSync(replica: Server, state: RedisState): ServerSignal {
  const why = explainStuckSync(state, replica);
  const received = formatBytes(getLastInfo(replica)?.details?.receivedBytes ?? 0);
  return {
    isPresent: why !== null && !isRepeatingSyncs(findUpstream(state, replica)),
    description: why
      ? `the full sync of ${replica.name} ${why} (${received} received so far)`
      : 'no full sync is stuck',
  };
}

function assessCutOff(replica: Server, state: RedisState): ServerSignal {
  const link = getLastInfo(replica)?.primary;
  if (!link) return { isPresent: false, description: 'the server is not a replica' };
  const source = findUpstream(state, replica) ?? listPrimaries(state, replica.set)[0] ?? null;
  const hasOtherCause =
    isRepeatingSyncs(source) || isInFullSync(state, replica) || explainAuthFailure(replica, state) !== null;
  return {
    isPresent: !link.isUp && !hasOtherCause,
    description: `the replication link to ${link.address} is ${link.isUp ? 'up' : 'down'}`,
  };
}
