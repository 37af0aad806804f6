import { describe, expect, it } from '@jest/globals';
import { printCard } from '../../../app/cli/decision-card.js';
import { printTicket } from '../../../app/cli/show.js';
import { buildTicketMessage } from '../../../app/slack/messages.js';
import { buildPlanSections } from '../../../src/domain/render/card.js';
import type { Ticket } from '../../../src/domain/ticket/ticket.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { getShownText } from '../../support/slack.js';
import { buildWaitingTicket } from '../slack/fixtures.js';
import { withTestWeb } from '../web/test-web.js';
import { CARD } from './cards.js';
import { createMockScreen } from './mock-screen.js';

const createWeb = withTestWeb();
const FORGED = 'step 9    FORGED';

/** Returns a waiting ticket that has `text` in every field that a model or a person can write. */
function buildTicket(text: string): Ticket {
  const ticket = buildWaitingTicket(text, { describe: text, inverse: { kind: 'irreversible', why: text } });
  const pending = ticket.pending!;
  const { test, alternative } = pending.proposal;
  return {
    ...ticket,
    symptom: text,
    hypotheses: ticket.hypotheses.map((hypothesis) => ({ ...hypothesis, because: text })),
    pending: {
      ...pending,
      changes: [text],
      approvalFacts: [{ fact: 'process', value: text, compare: 'equal' }],
      steps: [{ commands: [text, text], ruling: { kind: 'needs-approval', reason: text }, trial: [text] }],
      proposal: {
        ...pending.proposal,
        ...{ title: text, by: text, effect: text, risk: text },
        test: test && { ...test, wouldHaveRefuted: text },
        alternative: alternative && { ...alternative, why: text },
      },
    },
  };
}

function printOnScreen(ticket: Ticket, columns?: number): string[] {
  const { screen, out } = createMockScreen({ columns });
  const status = { ...CARD.status, symptom: ticket.symptom, pending: { ...CARD.status.pending, ...ticket.pending } };
  printCard({ ...CARD, status, hypotheses: ticket.hypotheses }, screen);
  printTicket({ status, ticket, home: '.medic', now: CARD.now }, screen);
  return out();
}

async function readWebCard(ticket: Ticket): Promise<string[]> {
  const web = await createWeb();
  await web.archive.save({ ...buildArchivedTicket(), ticket, phase: ticket.phase });
  const { card } = (await web.get(`/api/v1/tickets/${ticket.id}`)).json;
  return [...card.changes, ...[...card.plan, ...card.rationale].flatMap(({ lines }) => lines)];
}

const DISPLAYS: Record<string, (ticket: Ticket) => string[] | Promise<string[]>> = {
  'a pipe': (ticket) => printOnScreen(ticket),
  'a terminal': (ticket) => printOnScreen(ticket, 120),
  'the web page': readWebCard,
  Slack: (ticket) => [getShownText({ blocks: buildTicketMessage(ticket, undefined).full?.blocks ?? [] })],
};

describe.each(Object.entries(DISPLAYS))('the approval card in %s', (_, display) => {
  it.each(['\n', '\n\n  ', '\r\n', '\r', '\v', '\f', '\u0085', '\u2028', '\u2029', '\u001b[1E'])(
    'shows the text after %j, but not as a line of its own',
    async (separator) => {
      const shown = (await display(buildTicket(`ok${separator}${FORGED}`))).join('\n');
      const lines = shown.split(/[\n\r\v\f\u0085\u2028\u2029]|\p{Cc}\[1E/u);
      expect(shown).toContain('FORGED');
      expect(lines.filter((line) => /^\s*step 9/.test(line))).toEqual([]);
    },
  );
});

it('hashes the unmarked text, so that a pending approval with a line break stays valid after an upgrade', () => {
  expect(buildPlanSections(buildTicket('a\nb').pending!)).toContainEqual(['effect', ['a\nb']]);
});
