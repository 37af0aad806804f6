import { describe, expect, it } from '@jest/globals';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import type { RecallQuery } from '../../../src/knowledge/recall.js';
import { withKnowledge } from './with-knowledge.js';

const violation: Violation = {
  invariant: 'store-reachable',
  target: 'tikv-2',
  severity: 'high',
  message: 'tikv-2 does not answer on its status port (connection refused)',
  fingerprint: 'tikv:store-reachable:tikv-2',
  since: '2026-12-24T09:00:00.000Z',
};

const question: RecallQuery = {
  subject: 'tikv',
  violations: [violation],
  causes: ['process-dead', 'process-frozen', 'disk-full'].map((name) => ({ class: name, title: name })),
  now: '2026-12-24T09:00:00.000Z',
};

/** Builds a post-mortem as Medic writes it. */
const buildPostMortemText = (ticket: number, part: Readonly<Record<string, string>> = {}): string => {
  const facts = {
    title: `tikv-2 was gone (${ticket})`,
    ticket: `tikv/${ticket}`,
    subject: 'tikv',
    date: '2026-12-20T09:00:00.000Z',
    symptoms: '[store-reachable]',
    node: 'tikv-2',
    cause: 'process-dead/tikv-2',
    confirmed: 'by the proof',
    cure: '[start-store]',
    outcome: 'resolved',
    drafted: 'process-dead/tikv-2 0123456789ab',
    ...part,
  };
  return `---\n${Object.entries(facts)
    .map(([key, value]) => `${key}: ${value}`)
    .join('\n')}\n---\n\nIt was started again.\n`;
};

const recall = (files: Readonly<Record<string, string>>) =>
  withKnowledge(files, (knowledge) => knowledge.recall(question));

describe('knowledge recall for a ticket', () => {
  it('finds nothing in an empty or missing directory', async () => {
    expect(await recall({})).toEqual({ hits: [], recurring: [] });
  });

  it('finds an earlier ticket with the same symptom, with its age, outcome and cause', async () => {
    const { hits, likely } = await recall({ 'post-mortems/a.md': buildPostMortemText(1) });
    expect(likely).toBe('process-dead');
    expect(hits).toEqual([
      {
        name: 'post-mortems/a',
        title: 'tikv-2 was gone (1)',
        at: '2026-12-20T09:00:00.000Z',
        age: '4 days ago',
        outcome: 'resolved',
        cause: 'process-dead/tikv-2',
        repair: 'start-store',
        because: 'the same check failed on the same node, but the cause may differ',
        excerpt: 'It was started again.',
      },
    ]);
  });

  it("leaves out a reopened ticket's own post-mortem", async () => {
    const files = { 'a.md': buildPostMortemText(1), 'b.md': buildPostMortemText(2) };
    const { hits } = await withKnowledge(files, (knowledge) => knowledge.recall({ ...question, ticket: 'tikv/2' }));
    expect(hits.map(({ name }) => name)).toEqual(['a']);
  });

  it("recalls an earlier home's tickets, and names them by their files", async () => {
    const files = {
      'a.md': buildPostMortemText(1),
      'b.md': buildPostMortemText(2),
      'c.md': buildPostMortemText(1, { date: '2026-12-24T08:00:00.000Z' }),
      'own.md': buildPostMortemText(2, { date: question.now }),
    };
    const asking = { ...question, ticket: 'tikv/2', openedAt: question.now };
    const { recurring } = await withKnowledge(files, (knowledge) => knowledge.recall(asking));
    expect(recurring.map(({ names }) => names)).toEqual([['a', 'b', 'tikv/1']]);
  });

  it('masks a password in an excerpt that leaves out its heading', async () => {
    const { hits } = await recall({ 'a.md': `${buildPostMortemText(1)}\n## Password\n\nhunter22\n` });
    expect(hits[0]?.excerpt).toBe('It was started again. [redacted]');
  });

  it('shows the error, claim and repair of an unlisted cause, and does not expect that cause again', async () => {
    const cause = 'mode-changed/tikv-2';
    const details = { claim: 'its program was not executable', error: 'exit status 203', cure: 'set the mode' };
    const text = buildPostMortemText(1, { cause, drafted: `${cause} 0123456789ab`, ...details });
    const { hits, likely, recurring } = await recall({ 'a.md': text, 'b.md': text, 'c.md': text });
    expect(hits[0]).toMatchObject({ cause, claim: details.claim, error: details.error, repair: details.cure });
    expect(likely).toBeUndefined();
    expect(recurring).toMatchObject([{ cause: { class: 'mode-changed' } }]);
  });

  it('finds a runbook with similar text, but infers no likely cause from it', async () => {
    const text = '# When a store does not answer on its status port\n\nLook at the host first.\n';
    const { hits, likely } = await recall({ 'runbooks/store.md': text, 'backup.md': '# Nightly backup\n\ncron\n' });
    expect(hits.map(({ name, because }) => [name, because])).toEqual([
      ['runbooks/store', expect.stringMatching(/^only words in common: \w/)],
    ]);
    expect(likely).toBeUndefined();
  });

  it('leaves out a ticket that has only words in common', async () => {
    const title = 'tikv-1 does not answer on its status port (connection refused)';
    const text = buildPostMortemText(1, { title, symptoms: '[disk-space]', node: 'tikv-1' });
    expect((await recall({ 'a.md': text })).hits).toEqual([]);
  });

  it('leaves out a document that shares only common words and the name of the node', async () => {
    expect((await recall({ 'a.md': '# TiKV backups\n\nIts status is not kept on tikv-2.\n' })).hits).toEqual([]);
  });

  it('finds a runbook for the most likely cause', async () => {
    const runbook = '---\ncause: process-dead\n---\n# Dead processes\n\nRead the journal.\n';
    const { hits } = await recall({ 'a.md': buildPostMortemText(1), 'runbooks/dead.md': runbook });
    expect(hits.map(({ name, because }) => [name, because])).toContainEqual(['runbooks/dead', 'the same cause']);
    expect((await recall({ 'runbooks/dead.md': runbook })).hits).toEqual([]);
  });

  it('marks a post-mortem that a later one contradicts, and no longer treats its cause as likely', async () => {
    const { hits, likely } = await recall({
      'a.md': buildPostMortemText(1),
      'b.md': buildPostMortemText(2, {
        cause: 'disk-full/tikv-2',
        drafted: 'disk-full/tikv-2 0123456789ab',
        contradicts: '[a]',
      }),
    });
    expect(Object.fromEntries(hits.map(({ name, contradicted }) => [name, contradicted]))).toEqual({
      a: 'tikv/2',
      b: undefined,
    });
    expect(likely).toBe('disk-full');
  });

  it("prefers a manual correction to Medic's draft", async () => {
    const { hits, likely } = await recall({ 'a.md': buildPostMortemText(1, { cause: 'disk-full', confirmed: 'no' }) });
    expect(hits[0]).toMatchObject({
      cause: 'disk-full/tikv-2',
      corrected: 'corrected by a person; Medic had diagnosed process-dead/tikv-2',
    });
    expect(likely).toBe('disk-full');
  });

  it('names no likely cause if it was never verified, or if half of the tickets had another cause', async () => {
    expect((await recall({ 'a.md': buildPostMortemText(1, { confirmed: 'no' }) })).likely).toBeUndefined();
    const other = buildPostMortemText(2, { cause: 'disk-full/tikv-2', drafted: 'disk-full/tikv-2 0123456789ab' });
    expect((await recall({ 'a.md': buildPostMortemText(1), 'b.md': other })).likely).toBeUndefined();
  });

  it('reports a cause verified three times this week as recurring, with the repairs that were used', async () => {
    const files = {
      'a.md': buildPostMortemText(1),
      'b.md': buildPostMortemText(2),
      'c.md': buildPostMortemText(3),
      'old.md': buildPostMortemText(4, { date: '2026-11-01' }),
    };
    expect((await recall(files)).recurring).toEqual([
      {
        cause: { class: 'process-dead', target: 'tikv-2' },
        names: ['tikv/1', 'tikv/2', 'tikv/3'],
        cures: ['start-store'],
      },
    ]);
    expect((await recall({ 'a.md': buildPostMortemText(1), 'b.md': buildPostMortemText(2) })).recurring).toEqual([]);
    const elsewhere = { node: 'tikv-3', cause: 'process-dead/tikv-3', drafted: 'process-dead/tikv-3 0123456789ab' };
    const others = Object.fromEntries(
      [1, 2, 3].map((ticket) => [`${ticket}.md`, buildPostMortemText(ticket, elsewhere)]),
    );
    expect((await recall(others)).recurring).toEqual([]);
  });

  it('ignores tickets from another cluster', async () => {
    expect((await recall({ 'a.md': buildPostMortemText(1, { subject: 'other' }) })).hits).toEqual([]);
  });
});
