import { changeMembership } from '../raft/membership.js';
import { QuorumConfig } from '../raft/quorum.js';
import type { ChangeStep } from '../raft/types.js';
import type { PdCommand } from './pd-commands.js';
import { planChange } from './region-change.js';
import type { RegionPeer } from './region-peer.js';

/**
 * Result of executing a PD command. `why` uses TiKV's error text where TiKV has one. PD resends commands that it still
 * needs.
 */
export type PdCommandResult = { readonly ok: true } | { readonly ok: false; readonly why: string };

type PdCommandOfKind<K extends PdCommand['kind']> = Extract<PdCommand, { kind: K }>;

export interface ExecutePdCommandOptions {
  readonly region: RegionPeer | undefined;
  readonly order: PdCommand;
  /** Checks whether there is a connection to the store. */
  readonly isReachable: (storeId: number) => boolean;
}

/**
 * Executes a scheduling command from PD, such as a leader transfer. Refuses the command if this store is not the
 * region's leader or PD's view of the region is stale.
 */
export function executePdCommand({ region, order, isReachable }: ExecutePdCommandOptions): PdCommandResult {
  if (!region?.isInitialized) return refuse('region not found');
  if (!region.isLeader) return refuse('not leader');
  if (order.leader !== region.peerId) return refuse('mismatch peer id');
  const { confVer, version } = region.meta;
  if (order.confVer !== confVer || order.version !== version) return refuse('epoch not match');
  if (order.kind === 'change peer') return changePeers(region, order);
  return transferLeader(region, order, isReachable);
}

/**
 * Transfers leadership to the candidate with the most complete log, as TiKV does. Skips unresponsive candidates, since
 * a transfer to one would only block writes.
 */
function transferLeader(
  { node }: RegionPeer,
  { targets }: PdCommandOfKind<'transfer leader'>,
  isReachable: ExecutePdCommandOptions['isReachable'],
): PdCommandResult {
  const progress = node.progress();
  const ready = targets
    .filter(({ storeId }) => isReachable(storeId))
    .map(({ id }) => ({ id: String(id), peer: progress.get(String(id)) }))
    .filter(({ id, peer }) => peer?.recentActive && peer.state === 'replicate' && node.membership.voters.includes(id))
    .sort((a, b) => (b.peer?.match ?? 0) - (a.peer?.match ?? 0));
  const [best] = ready;
  if (best === undefined) return refuse('no target is reachable');
  const result = node.transferLeader(best.id);
  return result.ok ? result : refuse(result.reason);
}

function changePeers(region: RegionPeer, { changes }: PdCommandOfKind<'change peer'>): PdCommandResult {
  const plan = planChange({ meta: region.meta, leader: region.peerId, changes });
  if (!plan.ok) return plan;
  if (!isSafeConfChange(region, plan.change.steps)) return refuse('unsafe to perform conf change');
  const result = region.node.proposeChange(plan.change);
  return result.ok ? { ok: true } : refuse(result.reason);
}

/**
 * Checks whether a membership change is safe. A majority of the new configuration's voters must already have the
 * entries that were truncated from the leader's log. Otherwise, nothing could be committed until the lagging peers
 * caught up. (TiKV compares `maximal_committed_index` with the truncated index.)
 */
function isSafeConfChange({ node, peerId }: RegionPeer, steps: readonly ChangeStep[]): boolean {
  const after = changeMembership(node.membership, steps);
  if (!after.ok || steps.length === 0) return true;
  const progress = node.progress();
  const held = (id: string) => (id === String(peerId) ? node.lastIndex : (progress.get(id)?.match ?? 0));
  return new QuorumConfig(after.membership).getQuorumValue(held) >= node.truncatedIndex;
}

function refuse(why: string): PdCommandResult {
  return { ok: false, why };
}
