import type { Core } from './core.js';
import type { Ready } from './member.js';
import { applyMembership, listMembershipChanges } from './reconfigure.js';
import { advanceCommit, sendAppends } from './replication.js';

/**
 * Local references to the `Math` functions. Looking up a global is slow in the sandbox that runs the simulation tests.
 */
const { max, min } = Math;

/**
 * Collects all new work into a batch (`Ready`). Returns `null` if there is no work or the caller has not finished the
 * previous batch.
 */
export function takeReady(core: Core): Ready | null {
  if (core.inFlight) return null;
  sendAppends(core);
  const ready = buildReady(core);
  if (isReadyEmpty(ready)) return null;
  core.inFlight = { durable: core.log.handed, applied: core.log.delivered, changes: ready.changes };
  return ready;
}

/**
 * Records that the caller has finished the current batch of work (`Ready`): its state is persisted, its messages are
 * sent and its committed entries are applied.
 */
export function finishReady(core: Core): void {
  if (!core.inFlight) throw new Error('advance() without a Ready');
  const { log } = core;
  // A new leader may have overwritten entries while this batch was being written to disk. The replacement entries have
  // not been written yet, so do not mark their indexes as durable.
  log.durable = max(log.durable, min(core.inFlight.durable, log.handed));
  const { applied, changes } = core.inFlight;
  log.applied = applied;
  core.inFlight = null;
  for (const change of changes) applyMembership(core, change);
  if (core.role === 'leader') advanceCommit(core);
}

function buildReady(core: Core): Ready {
  const { log } = core;
  const entries = log.slice({ from: log.handed + 1, to: log.lastIndex });
  const committed = log.slice({ from: log.delivered + 1, to: log.commit });
  const hardState = getChangedHardState(core);
  const changes = listMembershipChanges(core, committed);
  const mustSync = entries.length > 0 || core.pending !== null || changes.length > 0 || hasTermOrVoteChanged(core);
  const ready: Ready = { entries, committed, changes, messages: core.outbox, mustSync };
  if (hardState) ready.hardState = hardState;
  if (core.pending?.kind === 'install') ready.snapshot = core.pending.snapshot;
  if (core.pending?.kind === 'own') ready.compacted = core.pending.snapshot;
  log.handed = log.lastIndex;
  log.delivered = max(log.delivered, log.commit);
  core.outbox = [];
  core.pending = null;
  core.lastHardState = core.hardState;
  return ready;
}

function getChangedHardState(core: Core): Ready['hardState'] {
  const changed = hasTermOrVoteChanged(core) || core.lastHardState.commit !== core.log.commit;
  return changed ? core.hardState : undefined;
}

function hasTermOrVoteChanged({ lastHardState, term, vote }: Core): boolean {
  return lastHardState.term !== term || lastHardState.vote !== vote;
}

function isReadyEmpty({ hardState, entries, snapshot, compacted, messages, committed }: Ready): boolean {
  return !hardState && !snapshot && !compacted && !entries.length && !messages.length && !committed.length;
}
