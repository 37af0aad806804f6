import type { Core } from './core.js';
import type { TransferResult } from './member.js';
import { appendNoOp } from './roles.js';
import type { NodeId } from './types.js';

/**
 * Starts transferring leadership to `to`. Proposals and lease reads are refused until the transfer completes or is
 * abandoned.
 */
export function startTransfer(core: Core, to: NodeId): TransferResult {
  if (core.role !== 'leader') return { ok: false, reason: 'not-leader' };
  if (to === core.id) return { ok: false, reason: 'already-leader' };
  if (!core.peers.has(to)) return { ok: false, reason: 'unknown-member' };
  if (!core.electorate.membership.voters.includes(to)) return { ok: false, reason: 'not-voter' };
  if (core.transfer && core.transfer.to !== to) return { ok: false, reason: 'transfer-in-progress' };
  core.transfer ??= { to, startedAt: core.now, sent: false };
  continueTransfer(core, to);
  return { ok: true };
}

/**
 * Tells the target of a leadership transfer to start an election once its log has caught up. The request is repeated on
 * every response from the target, because messages can be lost.
 */
export function continueTransfer(core: Core, sender: NodeId): void {
  const { transfer } = core;
  if (transfer?.to !== sender) return;
  const { lastIndex } = core.log;
  if (core.peers.get(sender)?.match !== lastIndex) return;
  core.send({ type: 'timeout-now', to: sender, lastIndex });
  transfer.sent = true;
}

/** Abandons a transfer after one election timeout. */
export function expireTransfer(core: Core): void {
  if (core.transfer && core.now - core.transfer.startedAt >= core.electionTicks) cancelTransfer(core);
}

/**
 * Cancels a leadership transfer. The request that tells the target to start an election may still be in flight, and
 * voters would take part in that election despite the leader's lease. The leader therefore appends a no-op entry, and
 * does not rely on its lease until that entry is committed. From then on, the delayed request refers to an outdated log
 * and cannot get the target elected.
 */
export function cancelTransfer(core: Core): void {
  const { transfer } = core;
  core.transfer = null;
  if (transfer?.sent) appendNoOp(core);
}
