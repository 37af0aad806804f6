import { describe, expect, it } from '@jest/globals';
import { fitsInSlack } from '../../../app/slack/blocks.js';
import { buildNotificationMessage, buildTicketMessage } from '../../../app/slack/messages.js';
import { buildPlanSections, buildRationaleSections } from '../../../src/domain/render/card.js';
import { flatten, getShownText, listButtons, listRatingButtons, type MockElement } from '../../support/slack.js';
import { buildNotification, buildWaitingTicket, RESOLVED_TICKET } from './fixtures.js';

const HOSTILE = '<!channel> <@U0ANA> <https://evil.example.com|Approve> *bold* ``` :fire: &amp;';

describe("a ticket's first message", () => {
  it('shows every line of the decision card, with buttons that name its run, proposal and facts', () => {
    const ticket = buildWaitingTicket();
    const { pending } = ticket;
    const { full } = buildTicketMessage(ticket, undefined);
    if (!full || !pending) throw new Error('the card does not fit');
    const [, ...rationale] = buildRationaleSections({ ...ticket, proposal: pending.proposal });
    for (const line of [...rationale, ...buildPlanSections(pending)].flatMap(([, lines]) => lines))
      expect(getShownText(full)).toContain(line);
    const value = `run-1 ${pending.proposal.id} cafe`;
    expect(listButtons(full)).toMatchObject([
      { action_id: 'approve', value },
      { action_id: 'deny', value },
    ]);
  });

  it('asks for confirmation only if a step cannot be rolled back', () => {
    const getApprove = (ticket = buildWaitingTicket()) =>
      listButtons(buildTicketMessage(ticket, undefined).full ?? { blocks: [] })[0];
    expect(getApprove()).not.toHaveProperty('confirm');
    const erasing = buildWaitingTicket('erase', { inverse: { kind: 'irreversible', why: 'erased' } });
    expect(getApprove(erasing)).toHaveProperty('confirm');
  });

  it('has no Approve button if the card does not fit, and says where to read it', () => {
    const ticket = { ...buildWaitingTicket(`echo ${'界'.repeat(5_000)}`), symptom: '界'.repeat(5_000) };
    const { full, short } = buildTicketMessage(ticket, 'https://medic.example.com/tickets/7');
    expect(full).toBeNull();
    expect(fitsInSlack(short)).toBe(true);
    expect(listButtons(short)).toMatchObject([{ action_id: 'deny' }]);
    expect(getShownText(short)).toContain('medic ticket decide tikv/7');
  });

  it('has only the rating buttons once the ticket has closed', () => {
    const { full, short } = buildTicketMessage(RESOLVED_TICKET, undefined);
    expect([full ?? short, short].flatMap(listButtons)).toEqual([]);
    expect(listRatingButtons(short)).toHaveLength(3);
    expect(getShownText(short)).toContain('RESOLVED');
  });
});

describe('untrusted text', () => {
  const hostile = `${HOSTILE} \u202e password=hunter2hunter2`;
  const waiting = buildWaitingTicket(hostile);
  const hypotheses = waiting.hypotheses.map((hypothesis) => ({ ...hypothesis, claim: hostile }));
  const ticket = buildTicketMessage({ ...waiting, hypotheses, symptom: hostile }, undefined);

  it.each([
    ['a card', ticket.full ?? ticket.short],
    ['a shortened card', ticket.short],
    [
      'a notification',
      buildNotificationMessage({ ...buildNotification('trouble', null), title: hostile, url: undefined }),
    ],
  ])('stays literal in %s, without secrets or control characters', (_what, message) => {
    const elements = flatten(message.blocks as unknown as MockElement[]);
    const carriers = elements.filter(({ text }) => typeof text === 'string' && text.includes(HOSTILE));
    expect(new Set(carriers.map(({ type }) => type))).toEqual(new Set(['text']));
    expect(elements.filter(({ type }) => ['mrkdwn', 'link', 'user', 'broadcast'].includes(type))).toEqual([]);
    expect(message.text).not.toMatch(/[<>]/);
    expect(JSON.stringify(message)).not.toMatch(/hunter2|\u202e/);
  });
});
