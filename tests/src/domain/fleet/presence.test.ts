import { describe, expect, it } from '@jest/globals';
import { describePresence } from '../../../../src/domain/fleet/presence.js';
import { buildHandedOverTicket } from '../../../support/handover.js';

describe('a diagnosis that has found two causes', () => {
  const ticket = buildHandedOverTicket();
  const hypotheses = ['H1', 'H2'].map((id) => ({
    ...ticket.hypotheses[0],
    id,
    status: 'supported',
    explains: [`symptom of ${id}`],
  }));
  const pending = { proposal: { hypothesis: 'H2', title: 'restart', steps: [] }, ruling: { kind: 'needs-approval' } };

  it.each([
    ['awaiting-approval', { pending }, ['symptom of H2']],
    ['verifying', { repairedCause: hypotheses[1] }, ['symptom of H2']],
    ['escalated', { repairedCause: hypotheses[1] }, ['symptom of H1', 'symptom of H2']],
  ])('claims only the symptoms that its ticket deals with while it is %s', (phase, part, explains) => {
    const { diagnosis } = describePresence({ ...ticket, hypotheses, phase, ...part }, 60_000);
    expect(diagnosis?.explains).toEqual(explains);
  });
});

it("shares a plan's changes while it is being verified, and no longer", () => {
  const step = { target: 'mail-1', call: { kind: 'shell', host: 'mail-1', command: 'doveadm reload' } };
  const ticket = { ...buildHandedOverTicket(), applied: [step], proposals: [{ title: 'reload', end: 'ran' }] };
  const plans = ['verifying', 'escalated'].map((phase) => describePresence({ ...ticket, phase }, 60_000).plan);
  expect(plans).toEqual([
    { title: 'reload', changes: [expect.objectContaining({ host: 'mail-1' })], isPermitted: true },
    undefined,
  ]);
});

it('shares a repair that did not last while its fault is back, until a person asks for another try', () => {
  const step = { target: 'mail-1', call: { kind: 'shell', host: 'mail-1', command: 'doveadm reload' } };
  const undone = { undone: [step], returned: { at: '2026-01-05T00:00:00.000Z' } };
  const ticket = { ...buildHandedOverTicket(), ...undone, proposals: [{ title: 'reload', end: 'ran' }] };
  const titles = [{}, { violations: [] }, { hints: [{ at: '2026-01-05T00:01:00.000Z' }] }].map(
    (change) => describePresence({ ...ticket, ...change }, 60_000).plan?.title,
  );
  expect(titles).toEqual(['reload (it did not last)', undefined, undefined]);
});
