import type { Message } from '../raft/messages.js';
import type { RegionReport } from './model.js';
import type { LeaderKey } from './state.js';

/** A message between members, sent over one connection per direction. Any message may be lost. */
export type PeerMessage = { readonly from: string } & PeerBody;

export type PeerBody =
  | { readonly kind: 'raft'; readonly message: Message }
  /** Asks the Raft leader to append a log entry that releases this leader key. */
  | { readonly kind: 'leave-lead'; readonly key: LeaderKey }
  /**
   * The Raft leader's request to all members to confirm its leadership, and the reply from members in the same term.
   */
  | { readonly kind: 'confirm'; readonly round: number; readonly term: number }
  | { readonly kind: 'confirmed'; readonly round: number; readonly term: number }
  /** A follower's linearizable read request, and the reply with the index to wait for. */
  | { readonly kind: 'read'; readonly id: number }
  | { readonly kind: 'read-at'; readonly id: number; readonly index: number }
  /** Notifies a member that it has been removed from the group. */
  | { readonly kind: 'removed' }
  /** Region reports replicated from the PD leader to its followers. */
  | { readonly kind: 'regions'; readonly reports: readonly RegionReport[] };

const KINDS = ['raft', 'leave-lead', 'confirm', 'confirmed', 'read', 'read-at', 'removed', 'regions'];

/** Checks whether a value is a peer message. Only `from` and `kind` are validated, because members trust each other. */
export function isPeerMessage(value: unknown): value is PeerMessage {
  if (typeof value !== 'object' || value === null) return false;
  const { from, kind } = value as { from?: unknown; kind?: unknown };
  return typeof from === 'string' && typeof kind === 'string' && KINDS.includes(kind);
}
