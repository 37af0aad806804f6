import type { Target } from '../../../src/domain/ids.js';
import { defineAction, getTargetNode } from '../../../src/subject/action.js';
import type { RepairPlan } from '../../../src/subject/candidate.js';
import type { Inquiry } from '../../../src/subject/failure-mode.js';
import { broken, checkEach, PASSED, unknownWithout } from '../../shared/verdicts/check.js';
import { no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { replicationCheck } from '../checks.js';
import { buildRedisCall } from '../commands.js';
import { askServer, type RedisCheck, type RedisMode, whenPassing } from '../diagnosis.js';
import {
  describeBufferLimit,
  formatBufferLimit,
  getBytesPerSync,
  getLowestLimitBytes,
  getRaisedBufferLimit,
  getReplicaBufferLimit,
  type ReplicaBufferLimit,
  wasBufferLimitRaised,
} from '../state/buffer-limit.js';
import { formatBytes } from '../state/format.js';
import { findServer, getLastInfo } from '../state/lookup.js';
import { findLinkEnds, getLoopTarget, isInResyncLoop, isRepeatingSyncs, listFollowers } from '../state/replication.js';
import type { RedisState, Server } from '../state.js';
import { quoteReplicaLog } from './replica-link.js';

/**
 * Detects a replica that keeps dropping out of the replication stream and repeats full syncs without catching up. The
 * number of syncs is read from the primary. If only one replica is affected, the violation targets that replica.
 */
export const fullSyncLoopCheck: RedisCheck = {
  name: 'syncs-once',
  title: 'replicas are not repeating full syncs',
  failsWhen: 'A server has served more than two full syncs per replica in 5 minutes.',
  use: 'files',
  check: (state) =>
    checkEach(
      'syncs-once',
      state.servers
        .filter((server) => getLastInfo(server)?.role === 'primary' || listFollowers(state, server).length > 0)
        .map((source) => ({
          name: isInResyncLoop(state, source) ? getLoopTarget(state, source) : source.name,
          source,
        })),
      ({ source }) => {
        const { name, info, recent } = source;
        if (!info.known || recent === null) return unknownWithout(info);
        if (!isInResyncLoop(state, source)) return PASSED;
        return broken('high', `${name} recently served ${recent.fullSyncs} full syncs to replicas`);
      },
    ),
};

/** Raises the output buffer limit for replicas. The target looks like `redis-1 client-output-buffer-limit`. */
const raiseBufferLimit = defineAction<RedisState>({
  name: 'raise-replica-buffer',
  usage: 'raise the output buffer limit for replicas; the target is "NODE client-output-buffer-limit"',
  describe: (target) => `raise the output buffer limit for replicas on ${getTargetNode(target)}`,
  cures: ['replica-buffer-limit'],
  precondition(state, target) {
    const server = findServer(state, getTargetNode(target));
    if (!server?.info.known) return unknown(`${getTargetNode(target)} is not responding`);
    if (!isInResyncLoop(state, server)) return no(`${server.name} is not repeating full syncs`);
    return getRaisedBufferLimit(server)
      ? yes(`${server.name} keeps repeating full syncs, and its host has memory for a larger buffer`)
      : no(`the replica buffer limit on ${server.name} is unknown or disabled, or the host lacks memory to raise it`);
  },
  call: (target, state) => buildSetLimitCall(state, target, getRaisedBufferLimit),
  inverse(state, target) {
    const call = buildSetLimitCall(state, target, getReplicaBufferLimit);
    return call
      ? { kind: 'restore', describe: 'restore the previous limit', call }
      : { kind: 'irreversible', why: 'the previous limit is not known' };
  },
  isDone(state, target) {
    const server = findServer(state, getTargetNode(target));
    if (!server?.info.known) return unknown(`${getTargetNode(target)} is not responding`);
    return wasBufferLimitRaised(server) ? yes('the limit was raised') : no('the limit was not raised');
  },
});

export const replicaBufferLimit: RedisMode = {
  id: 'replica-buffer-limit',
  title: "writes overflow a replica's output buffer during each full sync",
  advice: "Raise the primary's client-output-buffer-limit for replicas to hold all writes made during one full sync.",
  explains: ['replication-broken'],
  actions: [raiseBufferLimit],
  diagnose(inquiry) {
    const source = findServer(inquiry.state, findLinkEnds(inquiry.target, inquiry.state).source);
    const raised = source && getRaisedBufferLimit(source);
    const claim = `writes overflow the replica buffer on ${source?.name ?? inquiry.target}, so full syncs keep repeating`;
    return {
      ...askSource(inquiry, claim, overflowsBuffer),
      ...(raised && { repair: buildRaiseBufferRepair(source.name, raised) }),
    };
  },
  isGone: whenPassing(fullSyncLoopCheck, replicationCheck),
};

export const resyncLoop: RedisMode = {
  id: 'resync-loop',
  title: 'a replica keeps repeating full syncs',
  advice:
    "Read the logs of both servers to find out why each sync fails. Check the replica's disk and memory, the primary's ability to fork, client-output-buffer-limit, repl-timeout and repl-backlog-size.",
  explains: ['replication-broken'],
  diagnose: (inquiry) =>
    quoteReplicaLog(
      inquiry,
      askSource(
        inquiry,
        `full syncs keep repeating on ${inquiry.target}`,
        (source) => isRepeatingSyncs(source) && !overflowsBuffer(source),
      ),
    ),
  isGone: replicaBufferLimit.isGone,
};

/** The sync counts and the relevant settings are read from the replica's upstream server. */
const askSource = (inquiry: Inquiry<RedisState>, claim: string, isPresent: (source: Server) => boolean) =>
  askServer(inquiry, {
    claim,
    section: 'stats',
    by: findLinkEnds(inquiry.target, inquiry.state).source,
    settings: ['client-output-buffer-limit', 'repl-backlog-size'],
    detect: (source) => ({ isPresent: isPresent(source), description: describeSyncs(source) }),
  });

/**
 * A buffer overflow is assumed once the bytes written per full sync reach this fraction of the buffer limit. The
 * fraction is below 1 because the measurement can be too low: its time window seldom contains a whole number of syncs.
 */
const MEASUREMENT_MARGIN = 0.6;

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

const buildRaiseBufferRepair = (name: Target, limit: ReplicaBufferLimit): RepairPlan => ({
  title: `raise the output buffer limit for replicas on ${name} to ${describeBufferLimit(limit)}`,
  wouldHaveRefuted:
    'evidence that the replica is not stuck in a resync loop, or that writes do not overflow its output buffer',
  effect: 'the writes during a full sync fit in the buffer, so the sync can finish',
  risk: `${name} can use up to ${formatBytes(limit.hardBytes)} more memory for a slow replica; the configuration file is not modified`,
  steps: [{ kind: 'action', action: 'raise-replica-buffer', target: `${name} client-output-buffer-limit` }],
});

function buildSetLimitCall(state: RedisState, target: Target, getLimit: (server: Server) => ReplicaBufferLimit | null) {
  const server = findServer(state, getTargetNode(target));
  const limit = server && getLimit(server);
  if (!limit) return null;
  return buildRedisCall(getTargetNode(target), 'CONFIG', 'SET', 'client-output-buffer-limit', formatBufferLimit(limit));
}
