import { describe, expect, it } from '@jest/globals';
import { buildTicketMessage } from '../../../app/slack/messages.js';
import type { RelatedChange } from '../../../src/domain/change-log/related-changes.js';
import type { TicketChanges } from '../../../src/domain/change-log/ticket-changes.js';
import { instant } from '../../../src/domain/ids.js';
import { buildOverview } from '../../../src/domain/render/overview.js';
import { buildTicketGraph } from '../../../src/domain/summary/graph.js';
import { getIncidentStart, type Ticket } from '../../../src/domain/ticket/ticket.js';
import { draftPostMortem } from '../../../src/knowledge/post-mortem.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { flatten, listButtons } from '../../support/slack.js';
import { buildWaitingTicket } from '../slack/fixtures.js';
import { withTestWeb } from './test-web.js';

const createWeb = withTestWeb();
const RECORD = buildArchivedTicket();
const symptomAt = getIncidentStart(RECORD.ticket);
const URL = 'https://ci.example.com/runs/7?a=1&b=2';
const HOSTILE = '<script>x</script> <!channel> [click](https://evil.example.com) because of e99';

const change = (minutes: number, summary: string, more: Partial<RelatedChange> = {}): RelatedChange => ({
  id: summary,
  at: instant(Date.parse(symptomAt) - minutes * 60_000),
  kind: 'reported',
  source: 'report',
  hosts: [],
  summary,
  ...more,
});

const RELEASE = { kind: 'release', source: 'Medic', service: 'tikv', hosts: ['kv-1'], hasRestart: true } as const;
const LIST = [
  change(5, 'release 102 -> 104', RELEASE),
  change(3, 'gift-notes on', { service: 'flags', author: 'ana', url: URL }),
  change(4, HOSTILE, { url: 'javascript:alert(1)' }),
  change(600, 'old'),
  change(2, 'far'),
];

const withChanges = (part: Partial<TicketChanges> = {}, ticket: Ticket = RECORD.ticket): Ticket => ({
  ...ticket,
  changes: { list: LIST, omitted: 2, symptomAt, ...part },
});

const readRow = (ticket: Ticket, showsAll = false) =>
  buildOverview(ticket, { now: symptomAt, showsAll })
    .find(([name]) => name === 'Changes')?.[1]
    .map((line) => line.replace(/^.*? UTC /, ''));

describe("a ticket's changes", () => {
  it('are a row of the closest leads, newest first, with the number left out', () => {
    expect(readRow(withChanges())).toEqual([
      `(3 min before)  flags: gift-notes on (reported by ana) ${URL}`,
      `(4 min before)  ${HOSTILE} (reported)`,
      '(5 min before)  tikv on kv-1: release 102 -> 104, and a restart',
      '(10 h before)  old (reported)',
      'and 3 more',
    ]);
    expect(readRow(withChanges(), true)?.slice(-2)).toEqual(['(10 h before)  old (reported)', 'and 2 more']);
  });

  it('have no row if none is logged, and say so if the log could not be read', () => {
    expect(readRow(withChanges({ list: [], omitted: 0 }))).toBeUndefined();
    expect(readRow(withChanges({ list: [], omitted: 0, gap: 'no store' }))).toEqual(['Not all known: no store']);
  });

  it('are text on the page and in the API, and only a web address is a link', async () => {
    const web = await createWeb();
    await web.archive.save({ ...RECORD, ticket: withChanges() });
    const { text } = await web.get(`/tickets/${RECORD.ticket.id}`);
    expect(text).toContain('&lt;script&gt;x&lt;/script&gt;');
    expect(text).toContain(`<a href="${URL.replace('&', '&amp;')}" rel="noreferrer nofollow">ci.example.com</a>`);
    expect(text).not.toMatch(/<script>x|javascript:|href="https:\/\/evil/);
    const { changes } = (await web.get(`/api/v1/tickets/${RECORD.ticket.id}`)).json.structuredSummary;
    expect(changes).toMatchObject({ list: [{ isMain: false }, { url: URL }, { url: null }, {}, {}], omitted: 2 });
  });

  it('are text in Slack, where a link shows its own address', () => {
    const elements = flatten(buildTicketMessage(withChanges(), undefined).full?.blocks ?? []);
    expect(elements.filter(({ type }) => type === 'link')).toEqual([{ type: 'link', url: URL }]);
    expect(elements.filter(({ text }) => String(text).includes(HOSTILE))).toMatchObject([{ type: 'text' }]);
  });

  it('never cost a plan its Approve button', () => {
    const list = [1, 2, 3, 4].map((minutes) => change(minutes, '界'.repeat(240), { author: '界'.repeat(200) }));
    const { full } = buildTicketMessage(
      withChanges({ list }, buildWaitingTicket(`echo ${'x'.repeat(3_000)}`)),
      undefined,
    );
    expect(listButtons(full ?? { blocks: [] })[0]).toMatchObject({ action_id: 'approve' });
    expect(JSON.stringify(full)).not.toContain('界');
  });

  it("open a post-mortem's timeline, as quoted text", () => {
    const lines = draftPostMortem({ ...withChanges(), hypotheses: [] })
      .text.split('## Timeline\n\n')[1]
      ?.split('\n');
    expect(lines?.slice(0, 4).map((line) => line.replace(/^- \S+ /, ''))).toEqual([
      'change: `old (reported)`',
      'change: `tikv on kv-1: release 102 -> 104, and a restart`',
      `change: \`${HOSTILE} (reported)\``,
      `change: \`flags: gift-notes on (reported by ana)\` <${URL}>`,
    ]);
  });

  it('are marked on the graph, if they are close enough to the symptom', () => {
    const times = [-60_000, 0].map((ms) => Date.parse(symptomAt) + ms);
    const series = [{ title: 'errors', unit: '', target: null, checks: 'any', values: [0, 9] } as const];
    const marks = buildTicketGraph(withChanges(), { times, series }, Date.parse(symptomAt))?.marks;
    expect(marks?.flatMap(({ label }) => label ?? [])).toEqual(['flags', 'reported', 'release']);
  });
});
