import type { PeerRef, Step } from './step.js';

/** Formats one step of a scheduling task, such as a leader transfer, with PD's wording. */
export function formatStep(step: Step): string {
  switch (step.kind) {
    case 'transfer-leader':
      return `transfer leader from store ${step.from} to store ${step.to}`;
    case 'add-learner':
      return `add learner peer ${step.peerId} on store ${step.storeId}`;
    case 'promote-learner':
      return formatPromotion(step);
    case 'enter-joint':
      return ['use joint consensus', ...step.promote.map(formatPromotion), ...step.demote.map(formatDemotion)].join(
        ', ',
      );
    case 'leave-joint':
      return ['leave joint state', ...step.promote.map(formatPromotion), ...step.demote.map(formatDemotion)].join(', ');
    case 'remove-peer':
      return `remove peer on store ${step.storeId}`;
  }
}

function formatPromotion({ peerId, storeId }: PeerRef): string {
  return `promote learner peer ${peerId} on store ${storeId} to voter`;
}

function formatDemotion({ peerId, storeId }: PeerRef): string {
  return `demote voter peer ${peerId} on store ${storeId} to learner`;
}
