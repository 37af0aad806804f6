import { describe, expect, it } from '@jest/globals';
import { toScoredTicket } from '../../../app/score/scored-ticket.js';
import { buildTicketMessage } from '../../../app/slack/messages.js';
import { buildOverview, formatSectionsAsText } from '../../../src/domain/render/overview.js';
import { summariseOutcome } from '../../../src/domain/summary/outcome.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { parseKnowledgeDocument } from '../../../src/knowledge/document.js';
import { draftPostMortem } from '../../../src/knowledge/post-mortem.js';
import { buildArchivedTicket } from '../../support/killed-store.js';

const RECORD = buildArchivedTicket();
const { openedAt: at, cleared } = RECORD.ticket;
const NOTHING = { differences: [], restarts: [], ended: [], resumed: [], commands: [], notChecked: [] };

/** An effect whose own nodes did not change. */
const buildEffect = (part: object = {}) =>
  ({
    ...RECORD.ticket,
    phase: 'self-cleared',
    proof: null,
    hypotheses: [],
    proposals: [],
    applied: [],
    trail: { events: [], nextSeq: 1 },
    incident: { lead: { ticket: 'mail/1', repair: 'reload Dovecot' }, path: [], effects: [] },
    recovery: { at, nodes: [{ service: 'tikv', node: 'tikv-2', host: 'kv', brokenAt: at, ...NOTHING }] },
    ...part,
  }) as Ticket;

describe.each(['self-cleared', 'no-fault'])("a ticket that closed as %s after its lead's repair", (phase) => {
  const ticket = buildEffect({ phase });

  it('credits the repair on its screen and in its notification', () => {
    const text = formatSectionsAsText(buildOverview(ticket)).join('\n');
    expect(text).toContain('recovered after the repair in mail/1: reload Dovecot');
    expect(text).not.toContain('no change seen');
  });

  it('is remembered with the repair, and leaves the open questions to its lead', () => {
    const { text } = draftPostMortem(ticket);
    expect(parseKnowledgeDocument('a.md', text).facts).toMatchObject({
      outcome: ['repaired in mail/1'],
      cure: ['reload Dovecot'],
    });
    expect(text).not.toMatch(/Find the cause|no change seen/);
  });

  it('is not a second incident', () => {
    expect(toScoredTicket({ ...RECORD, ticket })?.isIncident).toBe(false);
  });
});

it('heads a cured ticket as recovered', () => {
  const { short } = buildTicketMessage(buildEffect({ recovery: undefined }), undefined);
  expect(short.text).toContain('RECOVERED');
});

it.each([
  ['its lead ran no repair', { incident: { lead: { ticket: 'mail/1' }, path: [], effects: [] } }],
  ['a person closed it while it still failed', { phase: 'closed-by-person', violations: [cleared[0]?.violation] }],
])('credits no repair if %s', (_, part) => {
  expect(summariseOutcome(buildEffect(part))?.text).not.toContain('after the repair');
});

it.each([
  ['when its symptoms cleared', 50, 96],
  ['by its verification, if a sample failed after they had cleared', 150, 180],
])('dates a recovery %s', (_, failedAt, seconds) => {
  const { violation } = cleared[0]!;
  const after = (count: number) => new Date(Date.parse(violation.since) + count * 1000).toISOString();
  const events = [
    { type: 'sampled', at: after(failedAt), inRow: 0, sample: { healthy: 'no' } },
    { type: 'sampled', at: after(180), inRow: 1, sample: { healthy: 'yes' } },
  ];
  const ticket = buildEffect({
    proof: RECORD.ticket.proof,
    cleared: [{ violation, at: after(96) }],
    trail: { events },
  });
  expect(summariseOutcome(ticket)?.recoveredInMs).toBe(seconds * 1000);
});
