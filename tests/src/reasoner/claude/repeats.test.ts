import { expect, it } from '@jest/globals';
import { ALERT_QUERY } from '../../../../src/domain/diagnosis/alert-reading.js';
import type { ReasonerInput } from '../../../../src/domain/diagnosis/reasoner-input.js';
import { fitConversationContext } from '../../../../src/reasoner/claude/context.js';
import { EMPTY_TRANSCRIPT, markSeen } from '../../../../src/reasoner/claude/transcript.js';
import { buildQueryEvidence, buildReasonerInput } from './fixtures.js';

/** Returns what each turn adds to the conversation. */
function converse(...parts: Partial<ReasonerInput>[]): string[] {
  let transcript = EMPTY_TRANSCRIPT;
  return parts.map((part, turn) => {
    const input = buildReasonerInput(part);
    const options = { contextTokens: 100_000, prefixBytes: 0, reserveTokens: 0, guides: ['use sudo'] };
    const { turns, opening: messages } = fitConversationContext(input, transcript, options);
    transcript = {
      ...transcript,
      ...markSeen(transcript, input),
      turns: [...turns, { turn, ended: 'look', messages }],
    };
    return JSON.stringify(messages);
  });
}

const count = (turns: readonly string[], text: string) => turns.map((one) => one.split(text).length - 1);
const pad = (word: string) => `${'a'.repeat(300)} ${word} ${'z'.repeat(300)}`;
const ask = (n: number, command: string, output: string) =>
  buildQueryEvidence(n, { call: { kind: 'shell', host: `h${n}`, command: pad(command) }, head: pad(output) });

it('sends a long command, and an unchanged output, once', () => {
  const evidence = [
    ask(2, 'COMMAND', 'OLD'),
    ask(3, 'COMMAND', 'OLD'),
    ask(4, 'COMMAND', 'OLD'),
    ask(5, 'COMMAND', 'CHANGED'),
  ];
  const turns = converse({ evidence: evidence.slice(0, 2) }, { evidence });
  for (const text of ['COMMAND', 'OLD', '- e2 ']) expect(count(turns, text)).toEqual([1, 0]);
  for (const text of ['CHANGED', 'e4 has the same output as e2']) expect(count(turns, text)).toEqual([0, 1]);
});

it('spells out commands that differ only in the middle', () => {
  const evidence = [ask(2, 'ONE', ''), ask(3, 'TWO', ''), ask(4, 'ONE', '')];
  expect(count(converse({ evidence }), 'ONE')).toEqual([2]);
});

it("shortens an alert's URL, and no other query to Prometheus", () => {
  const call = { ...ALERT_QUERY, path: ALERT_QUERY.path + encodeURIComponent('{"alert":"WHOLE_ALERT"}') };
  const graph = { ...ALERT_QUERY, path: '/api/v1/query?query=up' };
  const evidence = [buildQueryEvidence(2, { call }), buildQueryEvidence(3, { call: graph })];
  const turns = converse({ running: [{ id: evidence[0]!.id, call }] }, { evidence });
  expect(count(turns, '/alert?…')).toEqual([1, 1]);
  expect(count(turns, 'WHOLE_ALERT')).toEqual([0, 0]);
  expect(count(turns, graph.path)).toEqual([0, 1]);
});

it('sends a result that arrives after later ones', () => {
  const [early, all] = [[3], [3, 2]].map((numbers) => ({ evidence: numbers.map((n) => buildQueryEvidence(n)) }));
  expect(count(converse(early!, early!, all!, all!), 'answer 2')).toEqual([0, 0, 1, 0]);
});

it('names a running query, and does not spell it out again with its result', () => {
  const slow = ask(2, 'COMMAND', '');
  const turns = converse({ running: [{ id: slow.id, call: slow.call! }] }, { evidence: [slow] });
  for (const text of ['STILL RUNNING', 'COMMAND']) expect(count(turns, text)).toEqual([1, 0]);
});

it('lists a neighbour again only when it changes, even back', () => {
  const turns = converse(...['up', 'up', 'down', 'up'].map((state) => ({ neighbours: [`shop: ${state}`] })));
  expect(count(turns, 'shop: ')).toEqual([1, 0, 1, 1]);
});

it('sends a guide once', () => {
  expect(count(converse({}, {}), 'use sudo')).toEqual([1, 0]);
});

it("names only the programs of Medic's own long read", () => {
  const command = ['sudo -n iptables-save -c', '/sbin/tc qdisc', 'ss -tin', `grep ${pad('X')}`, 'ls', 'df -Pk'].join(
    '; ',
  );
  const [text] = converse({ evidence: [buildQueryEvidence(2, { call: { kind: 'shell', host: 'a', command } })] });
  expect(text).toContain('with iptables-save tc ss grep ls df]');
  expect(text).not.toContain(pad('X'));
});
