import { expect, it } from '@jest/globals';
import { getHeadAndTail } from '../../../../src/domain/text/plain-text.js';
import { widenExcerpts } from '../../../../src/reasoner/claude/excerpts.js';
import { renderReasonerInput } from '../../../../src/reasoner/claude/input-text.js';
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
