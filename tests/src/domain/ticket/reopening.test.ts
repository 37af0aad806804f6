import { describe, expect, it } from '@jest/globals';
import { updateHypotheses } from '../../../../src/domain/diagnosis/hypotheses.js';
import { instant } from '../../../../src/domain/ids.js';
import { mergeViolations, toSymptomId, type Violation } from '../../../../src/domain/monitor/violation.js';
import { buildOverview } from '../../../../src/domain/render/overview.js';
import {
  hasNewSymptoms,
  listLeftOut,
  markHandled,
  triageSymptoms,
  withoutSymptoms,
} from '../../../../src/domain/ticket/reopening.js';
import { openTicket, type Ticket } from '../../../../src/domain/ticket/ticket.js';
import { getCheckScope, isInTicketScope } from '../../../../src/domain/ticket/ticket-scope.js';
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
  ...triageSymptoms(ticket, { added: [added], cleared: [] }),
  violations: mergeViolations(ticket.violations, [added]),
});

const PENDING = { proposal: { hypothesis: 'H1', cause: { class: 'packet-filter', target: 'tikv-2' } } };
const diagnose = (known: Violation, part = {}): Ticket => ({
  ...TICKET,
  violations: [known],
  symptomLog: markHandled(TICKET, [known]),
  ...part,
});

describe.each([5, 3_000])('a symptom that begins %d s after the diagnosed one', (second) => {
  const [DOWN, STOPPED, YAML] = [{ isDown: true }, { isDown: true, isStopped: true }, { measure: 'lag' }];
  it.each([
    ['ranks higher', {}, { priority: 0 }, true],
    ['ranks lower', {}, { priority: 3 }, false],
    ['ranks lower, on another node', {}, { priority: 3, target: 'tikv-3' }, true],
    ['is a known consequence on another node', {}, { target: 'tikv-3', causedBy: FIRST.fingerprint }, false],
    ['is an alert', {}, { invariant: 'alert:ReportStale', priority: 3 }, true],
    ['is an alert about a stopped process', STOPPED, { invariant: 'alert:DbDown' }, false],
    ['is an alert about a node that only fails requests', DOWN, { invariant: 'alert:ReportStale' }, true],
    ['is a check of the whole service, while a process is stopped', STOPPED, { target: null, ...YAML }, false],
    ['is the end of a process that was hanging', DOWN, STOPPED, true],
    ['measures the same value', YAML, YAML, false],
    ['measures another value', YAML, { measure: 'errors' }, true],
    ['measures the same value on another node', YAML, { ...YAML, target: 'tikv-3' }, true],
  ])('tells whether it needs a look if it %s', (_, known, part, expected) => {
    const added = { ...symptom('second', 2, second), ...part };
    expect(hasNewSymptoms(addViolation(diagnose({ ...FIRST, ...known }), added))).toBe(expected);
  });
});

describe('a ticket with a plan', () => {
  it('needs no look at a symptom that has only become worse, unlike one without a plan', () => {
    const worse = { ...FIRST, severity: 'critical' } as const;
    const tickets = [diagnose(FIRST, { pending: PENDING }), diagnose(FIRST)].map((one) => addViolation(one, worse));
    expect(tickets.map(hasNewSymptoms)).toEqual([false, true]);
  });

  it.each([
    ['a check that the block explains', {}, false],
    ['that check on another node', { target: 'tikv-3' }, true],
    ['that check on a stopped process', { isStopped: true }, true],
    ["that check for the node's removal", { explains: ['leaders-spread'] }, true],
    ['another check', { invariant: 'store-reachable' }, true],
  ])('to unblock a node tells whether %s needs a look', (_, part, expected) => {
    const pending = { ...PENDING, expectedChecks: ['store-up'] };
    const waiting = diagnose({ ...violation('probe-ok', null), priority: 7 }, { pending });
    expect(hasNewSymptoms(addViolation(waiting, { ...symptom('store-up', 0, 30), ...part }))).toBe(expected);
  });

  const ALERT = { ...symptom('alert:ReportStale', undefined, 0), severity: 'critical' } as const;
  const EFFECT = { ...symptom('lags', 9, 0), causedBy: FIRST.fingerprint };

  it.each([
    ['some of its symptoms', [toSymptomId(FIRST)], [ALERT]],
    ['all of them', [FIRST, ALERT].map(toSymptomId), []],
    ['none of them', ['s000000'], []],
  ])('leaves out what is unexplained if its diagnosis names %s', (_, explains, expected) => {
    const part = { pending: PENDING, hypotheses: [{ id: 'H1', explains }], violations: [FIRST, ALERT, EFFECT] };
    expect(listLeftOut(diagnose(FIRST, part))).toEqual(expected);
  });

  it('is neither rated nor verified by a symptom that has gone to another ticket, until that comes back to it', () => {
    const both = addViolation(diagnose(FIRST, { pending: PENDING }), ALERT);
    const after = { ...both, ...withoutSymptoms(both, [ALERT]) };
    const isInScope = (ticket: Ticket) => isInTicketScope({ targets: ['tikv-2'], ...getCheckScope(ticket) }, ALERT);
    expect([both.severity, after.severity, after.symptom]).toEqual(['critical', FIRST.severity, FIRST.message]);
    expect([hasNewSymptoms(after), isInScope(after), isInScope(addViolation(after, ALERT))]).toEqual([
      false,
      false,
      true,
    ]);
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
      triageSymptoms({ ...TICKET, hypotheses, violations: [FIRST, left] }, { added: [], cleared: [FIRST] }).symptomLog
        ?.unhandled;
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
