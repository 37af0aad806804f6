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
  it('waits for the gate while it blocks the next step, and gives the reason', () => {
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseDenied))).toBe(
      'clearance to run the next step: frozen by ana: new racks',
    );
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseGranted, leaseDenied))).toBe(
      'clearance to run the next step: frozen by ana: new racks',
    );
  });

  it('waits for a command once the gate opens, or when remediation restarts after being blocked', () => {
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseDenied, leaseGranted))).toBe(
      'a command to finish',
    );
    expect(describeWaitReason(buildRemediatingTicket(permitted, leaseDenied, permitted))).toBe('a command to finish');
  });
});
