import { expect, it } from '@jest/globals';
import { EMPTY_KNOWLEDGE } from '../../../src/domain/diagnosis/memory.js';
import { parseQuery } from '../../../src/domain/diagnosis/query.js';
import type { RunbookUse } from '../../../src/domain/diagnosis/runbook.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { buildOverview } from '../../../src/domain/render/overview.js';
import { summariseRunbooks } from '../../../src/domain/summary/runbooks.js';
import { summariseTicket } from '../../../src/domain/summary/summary.js';
import { openTicket, type Ticket } from '../../../src/domain/ticket/ticket.js';
import type { TimelineEventData } from '../../../src/domain/ticket/timeline.js';
import { draftPostMortem } from '../../../src/knowledge/post-mortem.js';
import { ticketInput } from '../../workflows/ticket-double.js';
import { AGENT, buildQueryEvidence } from '../reasoner/claude/fixtures.js';

const note = 'Step 3 fails because the unit was renamed';
const RULES = { type: 'thought', reasoner: 'rules', model: null, board: [], next: '', usd: 0 } as const;
const AMENDED = { type: 'proposed', proposal: { number: 2 } } as TimelineEventData;
const judge = (verdict?: RunbookUse['verdict']): TimelineEventData => ({
  ...RULES,
  model: 'claude-test',
  runbook: verdict && { evidence: evidenceId(2), verdict, note },
});

function buildTicket(events: readonly TimelineEventData[]): Ticket {
  const opened = openTicket(ticketInput().filing, { environment: 'lab', agent: '', limits: AGENT.limits, causes: [] });
  const cause = { class: 'lag', target: 'a' };
  return {
    ...opened,
    memory: { ...EMPTY_KNOWLEDGE, runbooks: [{ name: 'lag', namedBy: 'alert' }] },
    evidence: [buildQueryEvidence(2, { document: 'lag', call: parseQuery('knowledge GET /open?name=lag') })],
    proposals: [{ number: 2, by: 'ana', title: '', cause, ruling: null, end: null, note: '' }],
    trail: { events: events.map((event, seq) => ({ ...event, seq, at: opened.openedAt })), nextSeq: 9 },
  };
}

it.each([
  ['the rules decide', 'named', [RULES]],
  ['the rules take over', 'named', [judge('follows'), RULES]],
  ['the model gives no verdict', 'opened', [judge()]],
  ['a person amends the plan', 'opened', [judge('follows'), AMENDED]],
  ['a second plan departs from it', 'departs', [judge('follows'), judge('departs')]],
  ['an earlier turn found it out of date', 'outdated', [judge('outdated'), judge()]],
])('if %s, the runbook has the status %s', (_, status, events) =>
  expect(summariseRunbooks(buildTicket(events))).toMatchObject([{ name: 'lag', status }]),
);

it('does not list a document as something that was observed', () =>
  expect(summariseTicket(buildTicket([judge()])).facts).toEqual([]));

it('shows the departure in the overview and the post-mortem', () => {
  const ticket = buildTicket([judge('outdated')]);
  expect(JSON.stringify(buildOverview(ticket))).toContain(note);
  expect(draftPostMortem(ticket).text).toContain(note);
});
