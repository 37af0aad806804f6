import { describe, expect, it } from '@jest/globals';
import { computeTrackRecords, type PastTicket } from '../../../../app/eval/scoring/trust.js';

type End = 'healthy' | 'unhealthy' | 'denied' | 'unanswered';

/** A ticket whose only plan starts a store. */
function ticket(end: End, ruling = 'needs-approval'): PastTicket {
  const ran = end === 'healthy' || end === 'unhealthy';
  const trail = [
    { type: 'proposed', proposal: { number: 1, steps: [{ action: 'start-store' }, { action: 'start-store' }] } },
    { type: 'ruled', proposal: 1, ruling: { kind: ruling } },
    ...(end === 'denied' ? [{ type: 'decided', proposal: 1, answer: 'deny' }] : []),
    ...(ran
      ? [
          { type: 'acted', proposal: 1, outcome: 'ok' },
          { type: 'proof', result: end },
        ]
      : []),
  ];
  return { subject: 'tikv', agent: 'on-call-triage', trail: trail as unknown as PastTicket['trail'] };
}

const times = (count: number, end: End, ruling?: string) => Array.from({ length: count }, () => ticket(end, ruling));
const adviceFor = (tickets: readonly PastTicket[]) => computeTrackRecords(tickets, 0.8)[0]?.advice;

describe('trust in an action', () => {
  it('is earned by sixteen repairs in a row that helped, and not by fifteen', () => {
    expect([adviceFor(times(15, 'healthy')), adviceFor(times(16, 'healthy'))]).toEqual(['ask', 'pre-approve']);
  });

  it('shrinks with each plan that people changed, and not with those that nobody answered', () => {
    expect(adviceFor([...times(16, 'healthy'), ...times(2, 'denied')])).toBe('ask');
    expect(computeTrackRecords([...times(16, 'healthy'), ...times(9, 'unanswered')], 0.8)[0]).toMatchObject({
      right: 16,
      changed: 0,
    });
  });

  it('is gone after one repair that did not help, until it is earned anew', () => {
    const once = [...times(30, 'healthy'), ticket('unhealthy')];
    expect([adviceFor(once), adviceFor([...once, ...times(16, 'healthy')])]).toEqual(['ask', 'pre-approve']);
    expect(adviceFor([...times(30, 'healthy', 'pre-approved'), ticket('unhealthy', 'pre-approved')])).toBe('take back');
    expect(adviceFor(times(3, 'healthy', 'pre-approved'))).toBe('keep');
  });
});
