import { describe, expect, it } from '@jest/globals';
import { buildAssumedViolations } from '../../../../app/ask/assumed-violations.js';
import type { Evidence } from '../../../../src/domain/diagnosis/evidence.js';
import { getHeadAndTail } from '../../../../src/domain/text/plain-text.js';
import { widenExcerpts } from '../../../../src/reasoner/claude/excerpts.js';
import { readEvidence } from '../../../../src/reasoner/claude/exchange.js';
import { renderReasonerInput } from '../../../../src/reasoner/claude/input-text.js';
import { buildTraceback } from '../../../support/tracebacks.js';
import { buildQueryEvidence, buildReasonerInput } from './fixtures.js';

async function show(body: string, ...paths: string[]) {
  const evidence = paths.map((path, at) =>
    buildQueryEvidence(at + 2, {
      call: { kind: 'http', api: 'kubernetes', method: 'GET', path },
      ...getHeadAndTail(body, 1_024),
      bytes: body.length,
    }),
  );
  const input = await widenExcerpts(buildReasonerInput({ evidence }), { seenUpTo: 0, body: async () => body });
  return renderReasonerInput(input, { detail: 'excerpts', seenUpTo: 0 }).observations;
}

it('shows a repeated log, and its repeated lines, once', async () => {
  const log = `${'starting '.repeat(20)}\n${'Not the leader\n'.repeat(500)}`;
  const text = await show(log, '/kubectl?command=logs web', '/api/v1/namespaces/a/pods/web/log?previous=true');
  expect(text.match(/Not the leader.*/g)).toEqual(['Not the leader [500 times]']);
});

const LOG = '/kubectl?command=logs web';

it('shows each traceback once, whole and in order', async () => {
  const log = [...buildTraceback(), ...buildTraceback('orders', 'KeyError: 7'), ...buildTraceback()].join('\n');
  const text = await show(log, LOG, `${LOG} --previous`);
  expect(text.match(/in (products|orders|render)\b|KeyError|flask/g)).toEqual([
    ...['in orders', 'in render', 'KeyError', 'in products', 'in render'],
    'KeyError',
  ]);
  expect(text).toMatch(/frames are in e2\] ↵ TypeError: .* \[2 times\]/);
});

it('folds lines that differ only in numbers, but not in a status or an address', async () => {
  const request = (n: number, status = 200, client = 1) =>
    `10.0.0.${client} "GET /order HTTP/1.1" ${status} took ${n} ms`;
  const log = [request(7, 500), request(7, 200, 2), ...Array.from({ length: 50 }, (_, n) => request(n + 1))];
  expect((await show(log.join('\n'), LOG)).match(/^10\..*/gm)).toEqual([
    ...log.slice(0, 2),
    `${request(50)} [50 times, numbers 1..50]`,
  ]);
});

it("removes a table's padding, but not a file's spaces", async () => {
  expect(await show('NAME      READY\nweb       1/1', '/kubectl?command=get pods')).toContain('web 1/1');
  expect(await show('key    = value', '/kubectl?command=get cm')).toContain('key    = value');
});

it('lists a symptom that has gone apart from the current ones', () => {
  const [since, severity] = [buildReasonerInput().at, 'high'] as const;
  const violations = [{ invariant: 'lit', fingerprint: 'f', target: 'lamp-1', severity, message: 'it is dark', since }];
  const input = buildReasonerInput({ violations: violations as never, passing: ['f'] });
  const { observations } = renderReasonerInput(input, { detail: 'excerpts', seenUpTo: 0 });
  expect(observations).toMatch(/^VIOLATED NOW\n- nothing\n\nNOT FAILING.*\n.*it is dark/);
});

it('does not call a check violated because someone asked about its node', () => {
  const service = { name: 'web', checkAliases: () => [{ check: 'process-running' }] };
  const violations = buildAssumedViolations(service, { text: 'why is web-0 slow?', target: 'web-0', clusterState: {} });
  const { observations } = renderReasonerInput(buildReasonerInput({ violations }), { detail: 'excerpts', seenUpTo: 0 });
  expect(observations).toMatch(/^VIOLATED NOW\n- nothing\n\nASKED ABOUT.*\n- web-0: a user asked: why is web-0 slow/);
  expect(observations).not.toContain('process-running');
});

it('shows a described object whole and unchanged', async () => {
  const body = `${'  a: b\n'.repeat(700)}spec:\n  emptyDir: {}${'\n  c: d'.repeat(700)}`;
  expect(await show(body, '/kubectl?command=describe pod logs -n a')).toContain(body);
});

it('shows the last of the health checks that had the same result', async () => {
  const log = ['ok', '"no"', '"no"', '"no"'].map((Output, at) => ({ Start: `t${at}`, End: '', ExitCode: 1, Output }));
  const text = await show(JSON.stringify(log), '/x');
  expect(text.match(/"t\d"|\d times/g)).toEqual(['"t0"', '"t3"', '3 times']);
});

it.each([
  [{ kind: 'http', api: 'redis', method: 'GET', path: '/info' }, 'a\nb\n'],
  [{ kind: 'shell', host: 'web', command: 'cat run.sh' }, 'a\\u000d\nb\\u000d\n'],
] as const)('hides CRLF in a response, but not in a file: %j', async (call, head) => {
  const evidence = [buildQueryEvidence(2, { call, ...getHeadAndTail('a\r\nb\r\n', 99), bytes: 6 })];
  const input = await widenExcerpts(buildReasonerInput({ evidence }), { seenUpTo: 0, body: async () => '' });
  expect(input.evidence[0]?.head).toBe(head);
});

it('does not call a summary truncated', () => {
  const input = buildReasonerInput({ evidence: [buildQueryEvidence(2, { bytes: 453 })] });
  expect(renderReasonerInput(input, { detail: 'excerpts', seenUpTo: 0 }).observations).not.toContain('truncated');
});

describe('a long result', () => {
  const call = { kind: 'http', api: 'lamps', method: 'GET', path: '/all' } as const;
  const bury = (line: string, usual: (n: number) => string, count = 2_000) =>
    Array.from({ length: count }, (_, n) => (n === count / 2 ? line : usual(n))).join('\n');
  const served = (n: number) => `served /item/${n} to ${(n * 7_919).toString(36)}`;
  const client = (n: number, bytes = 0) => `id=${n} ${'shared-field=1 '.repeat(20)}omem=${bytes} cmd=get`;
  async function shorten(body: string, part: Partial<Evidence> = {}, summary = '') {
    const evidence = [
      buildQueryEvidence(2, { call, ...getHeadAndTail(summary || body, 1_024), bytes: body.length, ...part }),
    ];
    const sources = { seenUpTo: 0, body: async () => body, condense: () => summary };
    const head = (await widenExcerpts(buildReasonerInput({ evidence }), sources)).evidence[0]?.head ?? '';
    expect(Buffer.byteLength(head)).toBeLessThanOrEqual(4_096);
    return head;
  }

  it.each([
    ['an error', 'FATAL', served],
    ['the broken node', 'served /item/1 to lamp-1', served],
    ['a rare line', 'now in read-only mode', served],
    ['a rare line among errors', 'now in read-only mode', (n: number) => `error: ${served(n)}`],
    ['a rare error among errors', 'error: the log is gone', (n: number) => `error: ${served(n)}`],
    ['a large value', 'queue 1000 holds 98765432', (n: number) => `queue ${n} holds ${n % 50}`],
  ])('keeps %s from its middle', async (_, line, usual) => {
    expect((await shorten(bury(line, usual, 20_000))).split('\n')).toContain(line);
  });

  it('keeps the odd element of a JSON list', async () => {
    const list = Array.from({ length: 900 }, (_, id) => ({ id, state: id === 400 ? 'Down' : 'Up' }));
    for (const indent of [0, 2])
      expect(await shorten(JSON.stringify(list, null, indent))).toMatch(/400,"state": ?"Down"/);
  });

  it('keeps every record if the fields that differ fit, and otherwise the odd one', async () => {
    expect((await shorten(bury(client(1, 9e8), client, 100))).match(/^id=/gm)).toHaveLength(100);
    expect(await shorten(bury(client(1, 9e8), client))).toContain('id=1 omem=900000000');
  });

  it("keeps an error that the service's own summary lost", async () => {
    const log = bury('FATAL', served);
    expect(await shorten(JSON.stringify({ log }), {}, log)).toContain('\nFATAL\n');
    const end = { call: buildQueryEvidence(2).call, head: log.slice(-900), tail: '' };
    expect(await shorten(log, end)).toContain('\nFATAL\n');
  });

  it('numbers a gap as read_evidence does', async () => {
    const log = bury('FATAL', served);
    const [, last, next] = /lines \d+-(\d+)\]\n(.*)/.exec(await shorten(log)) ?? [];
    const range = { from: Number(last) + 1, to: Number(last) + 1 };
    expect(await readEvidence({ id: buildQueryEvidence(2).id, range, grep: null }, async () => log)).toContain(
      `: ${next}\n`,
    );
  });
});
