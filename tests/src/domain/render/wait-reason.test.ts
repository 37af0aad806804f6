import { describe, expect, it } from '@jest/globals';
import { describeWaitReason } from '../../../../src/domain/render/wait-reason.js';
import type { Ticket } from '../../../../src/domain/ticket/ticket.js';
import { appendTimelineEvent, EMPTY_TIMELINE, type TimelineEventData } from '../../../../src/domain/ticket/timeline.js';
import { buildArchivedTicket, KILLED_STORE } from '../../../support/killed-store.js';

/** Builds a ticket in the remediating phase, with the given timeline events. */
function buildRemediatingTicket(...events: readonly TimelineEventData[]): Ticket {
  const timeline = events.reduce(
    (sum, next) => appendTimelineEvent(sum, KILLED_STORE.filedAt, next).trail,
    EMPTY_TIMELINE,
  );
  return { ...buildArchivedTicket().ticket, phase: 'remediating', trail: timeline };
}

const leaseDenied: TimelineEventData = { type: 'gate', granted: false, reason: 'frozen by ana: new racks' };
const leaseGranted: TimelineEventData = { type: 'gate', granted: true, reason: 'lease on tikv-0' };
const permitted: TimelineEventData = {
  type: 'moved',
  from: 'proposing',
  to: 'remediating',
  why: 'permitted',
  because: 'pre-approved',
};

describe('a ticket that is running its plan', () => {
  it('reports that it is waiting for clearance while the next step is blocked, and gives the reason', () => {
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseDenied))).toBe(
      'clearance to run the next step: frozen by ana: new racks',
    );
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseGranted, leaseDenied))).toBe(
      'clearance to run the next step: frozen by ana: new racks',
    );
  });

  it('reports that it is waiting for a command once the lease is granted, or when a blocked repair restarts', () => {
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseDenied, leaseGranted))).toBe(
      'a command to finish',
    );
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseDenied, permitted))).toBe('a command to finish');
  });
});
