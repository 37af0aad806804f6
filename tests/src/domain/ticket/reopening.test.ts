import { describe, expect, it } from '@jest/globals';
import { updateHypotheses } from '../../../../src/domain/diagnosis/hypotheses.js';
import { instant } from '../../../../src/domain/ids.js';
import { mergeViolations, type Violation } from '../../../../src/domain/monitor/violation.js';
import { buildOverview } from '../../../../src/domain/render/overview.js';
import {
  discardDiagnosis,
  hasNewSymptoms,
  isSameFaultWorse,
  markHandled,
  triageSymptoms,
} from '../../../../src/domain/ticket/reopening.js';
import { openTicket, type Ticket } from '../../../../src/domain/ticket/ticket.js';
import { appendTimelineEvent } from '../../../../src/domain/ticket/timeline.js';
import { buildHypothesisUpdate, ticketInput, violation } from '../../../workflows/ticket-double.js';

const at = (second: number) => instant(Date.parse('2026-01-01T00:00:00Z') + second * 1000);
const symptom = (name: string, priority: number | undefined, second: number): Violation => ({
  ...violation(name),
  priority,
  since: at(second),
});

const { filing, admission } = ticketInput();
const FIRST = symptom('replicates', 2, 0);
const TICKET = openTicket({ ...filing, at: at(0), violations: [FIRST] }, admission);

const addViolation = (ticket: Ticket, added: Violation): Ticket => ({
  ...ticket,
  ...triageSymptoms(ticket, { at: added.since, added: [added], cleared: [] }),
  violations: mergeViolations(ticket.violations, [added]),
});
const reopen = (ticket: Ticket, second: number): Ticket => ({
  ...ticket,
  ...discardDiagnosis(ticket, at(second), admission.limits),
});

describe('a symptom that is no more severe than its ticket', () => {
  it.each([
    ['has a higher priority', symptom('answers', 0, 5), true],
    ['has a lower priority and follows within seconds', symptom('persists', 3, 5), false],
    ['has a lower priority and starts minutes later', symptom('persists', 3, 300), true],
    ['starts minutes later under the same rule', symptom('syncs-once', 2, 300), false],
  ])('reopens the ticket only if it is a separate fault (the symptom %s)', (_, added, reopens) => {
    expect(hasNewSymptoms(addViolation(TICKET, added))).toBe(reopens);
  });

  it.each([
    ['high', 300, true],
    ['high', 5, false],
    ['medium', 300, false],
  ])('reopens for a %s consequence on another node after %d s: %s', (severity, second, reopens) => {
    const added = { ...symptom('disk', 3, second), target: 'another', severity, causedBy: FIRST.fingerprint };
    expect(hasNewSymptoms(addViolation(TICKET, added))).toBe(reopens);
  });

  it('stops reopening for a stream of alerts, but still reopens for a higher priority', () => {
    let ticket = TICKET;
    for (let second = 100; second < 2_000; second += 100) {
      ticket = addViolation(ticket, symptom(`alert-${second}`, undefined, second));
      if (hasNewSymptoms(ticket)) ticket = reopen(ticket, second);
    }
    expect(ticket.symptomLog?.reopenCount).toBe(3);
    expect(hasNewSymptoms(addViolation(ticket, symptom('answers', 0, 2_000)))).toBe(true);
  });

  it('reopens the ticket again only after it had recovered for an hour', () => {
    const dead = symptom('answers', 0, 5);
    const cleared = [{ violation: dead, at: at(60) }];
    const recovered = { ...reopen(addViolation(TICKET, dead), 5), violations: [FIRST], cleared };
    expect(hasNewSymptoms(addViolation(recovered, { ...dead, since: at(600) }))).toBe(false);
    expect(hasNewSymptoms(addViolation(recovered, { ...dead, since: at(4_000) }))).toBe(true);
  });
});

describe('the overview of a ticket that has been waiting', () => {
  it('shows the age of old facts, and marks a recovered symptom', () => {
    const { trail } = appendTimelineEvent(TICKET.trail, at(0), {
      type: 'picture',
      evidence: 'e1',
      lines: ['2 of 2 servers answer'],
    });
    const cleared = [{ violation: symptom('persists', 3, 0), at: at(60) }];
    expect(
      Object.fromEntries(buildOverview({ ...TICKET, phase: 'escalated', trail, cleared }, { now: at(360) })),
    ).toEqual({
      Symptom: [
        'tikv-2: replicates (since 00:00:00 UTC; as of 6 min ago)',
        'recovered at 00:01:00 UTC: tikv-2: persists',
      ],
      Impact: ['2 of 2 servers answer (as of 6 min ago)'],
    });
  });
});

describe('symptoms that share a cause', () => {
  it('reopen the ticket for the cause, but not for a late consequence', () => {
    const cause = symptom('gc-held', 9, 5);
    expect(
      hasNewSymptoms(addViolation({ ...TICKET, violations: [{ ...FIRST, causedBy: cause.fingerprint }] }, cause)),
    ).toBe(true);
    expect(hasNewSymptoms(addViolation(TICKET, { ...symptom('answers', 0, 300), causedBy: FIRST.fingerprint }))).toBe(
      false,
    );
  });

  it('reopen the ticket if the diagnosed node recovers and another node stays down', () => {
    const other = violation('answers', 'tikv-3');
    const update = buildHypothesisUpdate('process-dead', 'open');
    const { hypotheses } = updateHypotheses([], [update], { turn: 1, known: new Set() });
    const recover = (left: Violation) =>
      triageSymptoms({ ...TICKET, hypotheses, violations: [FIRST, left] }, { at: at(9), added: [], cleared: [FIRST] })
        .symptomLog?.unhandled;
    expect(recover(other)).toEqual([other]);
    expect(recover(violation('pending-peers', null))).toEqual([]);
  });
});

describe('an escalated ticket', () => {
  const getSections = (one: Violation) =>
    Object.fromEntries(buildOverview({ ...TICKET, phase: 'escalated', brief: 'no fix', violations: [one] }));

  it('shows the advice under its own label', () => {
    expect(getSections({ ...FIRST, advice: 'Add a disk.' }).Advice).toEqual(['Add a disk.']);
  });

  it('does not call it a risk if its deadline may have passed', () => {
    expect(getSections({ ...FIRST, risk: 'deadline' }).Next).toEqual([expect.not.stringContaining('risk')]);
  });

  it('says where to look if there is no advice, and that a risk can be closed as intended', () => {
    expect(getSections(FIRST).Next).toEqual([expect.stringContaining('logs of tikv-2')]);
    expect(getSections({ ...FIRST, risk: 'latent' }).Next).toEqual([expect.stringContaining('If you accept the risk')]);
  });
});

it.each([
  ['the same check', FIRST, true],
  ['a second check of the same value', { measure: 'lag' }, true],
  ['an effect of the fault', { causedBy: FIRST.fingerprint }, true],
  ['a check of another value', { measure: 'errors' }, false],
  ['the same value on another node', { measure: 'lag', target: 'tikv-3' }, false],
  ['a dead node', { priority: 0 }, false],
])('tells whether a critical failure of %s is the diagnosed fault', (_, part, expected) => {
  const diagnosed = { ...TICKET, violations: [{ ...FIRST, measure: 'lag' }], symptomLog: markHandled(TICKET, [FIRST]) };
  const worse = addViolation(diagnosed, { ...symptom('second', 2, 30), ...part, severity: 'critical' });
  expect([hasNewSymptoms(worse), isSameFaultWorse(worse)]).toEqual([true, expected]);
});

it.each([
  ['a check that the block explains', {}, true],
  ['that check on another node', { target: 'tikv-3' }, false],
  ['that check on a stopped process', { isStopped: true }, false],
  ["that check for the node's removal", { explains: ['leaders-spread'] }, false],
  ['another check', { invariant: 'store-reachable' }, false],
])('tells whether a plan to unblock a node outlasts %s', (_, part, expected) => {
  const pending = { proposal: { cause: { class: 'packet-filter', target: 'tikv-2' } }, expectedChecks: ['store-up'] };
  const waiting = { ...TICKET, pending, violations: [{ ...violation('probe-ok', null), priority: 7 }] };
  const worse = addViolation(waiting, { ...symptom('store-up', 0, 30), ...part });
  expect([hasNewSymptoms(worse), isSameFaultWorse(worse)]).toEqual([true, expected]);
});
