import { describe, expect, it } from '@jest/globals';
import { openEpisodes } from '../../../../src/domain/episodes/episodes.js';
import { toSymptomId } from '../../../../src/domain/monitor/violation.js';
import { decidePage } from '../../../../src/domain/paging/decide.js';
import { describePage } from '../../../../src/domain/paging/facts.js';
import { getNextPageDecision, listEntries, recordPage } from '../../../../src/domain/paging/record.js';

const at = (minutes: number) => new Date(Date.UTC(2026, 0, 5, 0, minutes)).toISOString();
const symptom = (invariant: string, part = {}) => ({
  fingerprint: `web:${invariant}:web-1`,
  invariant,
  target: 'web-1',
  severity: 'high',
  since: at(0),
  ...part,
});
const [ERRORS, SLOW] = [symptom('errors'), symptom('slow')];
const ALERT = symptom('alert:Errors', { severity: 'critical' });

const diagnose = (name: string, ...explained) => ({
  hypotheses: [{ status: 'supported', cause: { class: name, target: 'web-1' }, explains: explained.map(toSymptomId) }],
});
const ask = (action: string, approvals = []) => ({
  phase: 'awaiting-approval',
  pending: { approvals, proposal: { steps: [{ action, target: 'web-1' }] } },
});
const withEffect = (part = {}) => ({ incident: { effects: [{ ticket: 'shop/1', state: 'waiting', ...part }] } });
const withEvent = (event) => ({
  trail: {
    events: [
      { ...event, at: at(2) },
      { type: 'moved', at: at(4) },
    ],
  },
});
const APPROVED = withEvent({ type: 'decided', answer: 'approve' });
const HANDOVER = { phase: 'escalated', pending: null };

const TICKET = {
  subject: 'web',
  environment: 'production',
  severity: 'high',
  openedAt: at(0),
  violations: [ERRORS],
  cleared: [],
  episodes: openEpisodes(at(0)),
  trail: { events: [] },
  ...diagnose('bad-config', ERRORS),
  ...ask('restart'),
};
const PAGED = { ...TICKET, paged: recordPage(TICKET, describePage(TICKET), at(1)) };

function decide(ticket, minute = 5) {
  const decision = decidePage(describePage(ticket), listEntries(ticket), at(minute));
  return decision.kind === 'page' ? decision.reason : `spared by ${decision.entry.by}`;
}

describe('a ticket that has paged for a plan', () => {
  const both = { violations: [ERRORS, SLOW] };
  const returned = { episodes: { ...TICKET.episodes, since: at(4), longestMs: 60_000 } };
  const closed = { ...returned, paged: { ...PAGED.paged, isClosed: true } };

  it.each([
    ['the same request', {}, 5, 'spared by page'],
    ['a handover when the plan expires', HANDOVER, 31, 'spared by page'],
    ['a symptom that its cause explains', { ...both, ...diagnose('bad-config', ERRORS, SLOW) }, 5, 'spared by page'],
    ['a symptom that it does not', both, 5, 'new-symptom'],
    ['a symptom that another cause explains', { ...both, ...diagnose('full-disk', ERRORS, SLOW) }, 5, 'new-symptom'],
    ['a further effect', withEffect(), 5, 'spared by page'],
    ['a higher severity', { severity: 'critical' }, 5, 'more-severe'],
    ['another environment', { environment: 'staging' }, 5, 'other-people'],
    ['another cause', diagnose('full-disk', ERRORS), 5, 'new-cause'],
    ['another plan', ask('roll-back'), 5, 'new-request'],
    ['the second approver', { ...APPROVED, ...ask('restart', [{ by: 'ana' }]) }, 5, 'new-request'],
    ['a plan after an answer', APPROVED, 5, 'spared by answer'],
    ['that plan, two minutes later', APPROVED, 6, 'expired'],
    ['a failed repair', { ...APPROVED, ...HANDOVER }, 5, 'new-request'],
    [
      'a handover after a denial',
      { ...withEvent({ type: 'decided', answer: 'deny' }), ...HANDOVER },
      5,
      'spared by denial',
    ],
    ['a handover after a hint', { ...withEvent({ type: 'hint' }), ...HANDOVER }, 5, 'new-request'],
    ['a short return', returned, 13, 'spared by page'],
    ['a long return', returned, 14, 'expired'],
    ['a short return after it had closed', closed, 8, 'spared by page'],
    ['a longer one', closed, 9, 'expired'],
    ['a node that is down after it had closed', { ...closed, violations: [{ ...ERRORS, isDown: true }] }, 4, 'expired'],
    ['anything, once a person has taken it', { taken: { by: 'ana' } }, 5, 'nobody-told'],
  ])('decides on %s', (_, change, minute, expected) => {
    expect(decide({ ...PAGED, ...change }, minute)).toBe(expected);
  });

  it.each([
    ['nothing has changed', {}, null],
    ['its severity has risen', { severity: 'critical' }, at(0)],
    ['its next plan waits', APPROVED, at(6)],
    ['its symptom is back', returned, at(14)],
  ])('knows when to decide again if %s', (_, change, time) => {
    expect(getNextPageDecision({ ...PAGED, ...change })).toBe(time);
  });

  it('forgets, with its next page, what people have heard to be over', () => {
    const other = { ...PAGED, ...closed, violations: [SLOW] };
    const paged = recordPage(other, describePage(other), at(5));
    expect(decide({ ...other, paged, ...both, ...diagnose('bad-config', SLOW) })).toBe('new-symptom');
  });
});

describe.each([
  ['planned', TICKET],
  ['planned', PAGED],
  ['amended', PAGED],
])('a plan that a person has %s', (type, before) => {
  const sent = {
    ...before,
    ...withEvent({ type }),
    pending: { approvals: [], proposal: { steps: [{ action: 'reload', target: 'web-1' }], by: 'ana' } },
  };

  it('pages only once they have left it for two minutes', () => {
    expect([decide(sent, 5), decide(sent, 6)]).toEqual(['spared by answer', 'expired']);
    expect(getNextPageDecision(sent)).toBe(at(6));
  });
});

it("does not repeat the request for an amended plan of an agent's task", () => {
  const pending = { approvals: [], proposal: { ...TICKET.pending.proposal, by: 'ana' } };
  expect(getNextPageDecision({ ...TICKET, ...withEvent({ type: 'amended' }), pending, agentRun: {} })).toBeNull();
});

it("pages for an assistant's plan on a ticket that had left its page to an alert", () => {
  const proposal = { ...TICKET.pending.proposal, by: 'laptop', isAssistant: true };
  const planned = withEvent({ type: 'planned', isAssistant: true });
  expect(decide({ ...TICKET, ...planned, pending: { approvals: [], proposal } })).toBe('nobody-told');
});

it('pages for a handover after a page in the middle of a repair', () => {
  const repairing = { ...TICKET, phase: 'remediating' };
  const paged = recordPage(repairing, describePage(repairing), at(1));
  expect(decide({ ...TICKET, ...HANDOVER, paged })).toBe('new-request');
});

it('does not repeat a page that version 0.5 sent', () => {
  // As that version recorded them for TICKET.
  const [cause, symptom] = ['07487112437c1d94', '3ccdfa0833293fc2'];
  const told = { topics: [cause, symptom, `handover ${cause}`], at: at(1), severity: 'high', cause };
  expect(decide({ ...TICKET, ...HANDOVER, episodes: { ...TICKET.episodes, told } })).toBe('spared by page');
});

describe('an alert', () => {
  const warning = { ...ALERT, severity: 'medium' };
  const oneCause = { violations: [ERRORS, ALERT], ...diagnose('bad-config', ERRORS, ALERT) };

  it.each([
    ['its own symptom', { violations: [warning], hypotheses: [] }, 'spared by alert'],
    ['a check with the same cause', oneCause, 'spared by alert'],
    ['a check that only began with it', { ...oneCause, hypotheses: [] }, 'new-symptom'],
    ['a check with another cause', { ...oneCause, ...diagnose('bad-config', ERRORS) }, 'new-symptom'],
    ['a check, if it is a warning', { ...oneCause, violations: [ERRORS, warning] }, 'new-symptom'],
    ["its lead's check", withEffect({ isAlert: true, pagedAt: at(0) }), 'spared by alert'],
    ["its lead's check, once it has ended", withEffect({ isAlert: true, pagedAt: null }), 'new-symptom'],
    ['an effect, if it is a warning', { violations: [warning], ...withEffect() }, 'new-symptom'],
    ['a request for approval', { ...oneCause, ...ask('restart') }, 'new-request'],
    ["Medic's own repair", { ...oneCause, firstActAt: at(1) }, 'nobody-told'],
  ])('decides on %s', (_, change, expected) => {
    expect(decide({ ...TICKET, ...HANDOVER, ...change })).toBe(expected);
  });
});
