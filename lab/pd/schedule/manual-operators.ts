import type { PeerRole } from '../model.js';
import { addPeer, type DraftBase, movePeer, removePeer, transferLeader } from './build.js';
import type { OperatorKind } from './kind.js';
import type { OperatorDraft } from './operator.js';
import { selectNextLeader } from './placement.js';
import type { SchedulingRound } from './scheduler.js';

/** A scheduling task that a user requests with `POST /operators`. */
export type ManualOperatorRequest =
  | { readonly kind: 'transfer-leader'; readonly regionId: number; readonly to: number }
  | { readonly kind: 'add-peer'; readonly regionId: number; readonly to: number; readonly role: 'Voter' | 'Learner' }
  | { readonly kind: 'remove-peer'; readonly regionId: number; readonly from: number }
  | { readonly kind: 'move-peer'; readonly regionId: number; readonly from: number; readonly to: number };

/** A user's request to start or cancel a PD scheduling task. */
export type OperatorRequest =
  | { readonly kind: 'start'; readonly request: ManualOperatorRequest }
  | { readonly kind: 'cancel'; readonly regionId: number };

/**
 * Builds the operator (PD scheduling task) for a manual request, without starting it. Returns `null` if the region is
 * unknown, no peer ID is available, or no other peer can take over leadership.
 */
export function buildManualDraft(round: SchedulingRound, request: ManualOperatorRequest): OperatorDraft | null {
  const report = round.survey.scene.regions.get(request.regionId);
  if (report === undefined) return null;
  const named = (desc: string, kinds: readonly OperatorKind[] = ['admin']): DraftBase => ({
    desc,
    kinds,
    report,
    priority: 'admin',
  });
  switch (request.kind) {
    case 'transfer-leader':
      return transferLeader(named('admin-transfer-leader', ['admin', 'leader']), request);
    case 'add-peer': {
      const peerId = round.allocatePeerId();
      if (peerId === null) return null;
      return addPeer(named(getAddPeerDesc(request.role)), { storeId: request.to, peerId, role: request.role });
    }
    case 'remove-peer':
      return removePeer(named('admin-remove-peer'), {
        from: request.from,
        newLeader: selectNextLeader(round, report, request.from),
      });
    case 'move-peer': {
      const peerId = round.allocatePeerId();
      if (peerId === null) return null;
      return movePeer(named('admin-move-peer'), {
        from: request.from,
        to: { storeId: request.to, peerId },
        newLeader: selectNextLeader(round, report, request.from),
        joint: round.survey.isEnabled('enable-joint-consensus') ? 'on' : 'off',
      });
    }
  }
}

function getAddPeerDesc(role: PeerRole): string {
  return role === 'Learner' ? 'admin-add-learner' : 'admin-add-peer';
}
