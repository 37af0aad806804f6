import { describe, expect, it } from '@jest/globals';
import type { ProbeCondition } from '../../../../src/domain/diagnosis/probe.js';
import { showsFault } from '../../../../src/domain/diagnosis/probe-verdict.js';
import type { Call } from '../../../../src/domain/diagnosis/query.js';

const SHELL: Call = { kind: 'shell', host: 'h', command: 'x' };
const HTTP: Call = { kind: 'http', api: 'a', method: 'GET', path: '/' };
const CONTAINS: ProbeCondition = { result: 'contains', text: 'bad' };
const LACKS: ProbeCondition = { result: 'lacks', text: 'good' };
const SUCCEEDS: ProbeCondition = { result: 'succeeds' };
const FAILS: ProbeCondition = { result: 'fails' };

const judge = (condition: ProbeCondition, exit: number | null, body: string, call = SHELL) =>
  showsFault(condition, { evidence: { call, exit, bytes: body.length }, body });

describe('the verdict of a probe', () => {
  it.each([
    ['the text is there', CONTAINS, 0, 'a bad line', 'yes'],
    ['the text is not there', CONTAINS, 0, 'fine', 'no'],
    ['grep finds nothing', CONTAINS, 1, '', 'no'],
    ['the file is gone', CONTAINS, 1, 'cat: /x: No such file or directory', 'no'],
    ['the file cannot be read', CONTAINS, 1, 'cat: /x: Permission denied', 'unknown'],
    ['a client fails silently', CONTAINS, 7, '', 'unknown'],
    ['the output was cut off', CONTAINS, 0, 'x'.repeat(256 * 1024), 'unknown'],
    ['a required text is missing', LACKS, 0, 'other', 'yes'],
    ['a required text is there', LACKS, 0, 'good', 'no'],
    ['a test fails', SUCCEEDS, 1, '', 'no'],
    ['a listing is denied', SUCCEEDS, 2, 'ls: /x: Permission denied', 'unknown'],
    ['access is denied, and that is the fault', FAILS, 2, 'ls: /x: Permission denied', 'yes'],
    ['the command works again', FAILS, 0, '', 'no'],
  ] as const)('is correct when %s', (...[, condition, exit, body, expected]) => {
    expect(judge(condition, exit, body)).toBe(expected);
  });

  it.each([CONTAINS, LACKS, SUCCEEDS, FAILS])('is unknown for %j if the query did not run', (condition) => {
    const verdicts = [
      judge(condition, null, ''),
      judge(condition, 127, ''),
      judge(condition, 1, 'bash: line 1: nft: command not found\n'),
      judge(condition, 1, 'sh: 1: nft: not found\n'),
      judge(condition, 1, 'sudo: a password is required\n'),
    ];
    expect(new Set(verdicts)).toEqual(new Set(['unknown']));
  });

  it('does not treat a server error as proof that the text is absent', () => {
    expect([judge(CONTAINS, 503, 'no leader', HTTP), judge(CONTAINS, 200, 'ok', HTTP)]).toEqual(['unknown', 'no']);
  });
});

it.each([
  ['curl -s http://a/', 7, '', 'unknown'],
  ['curl -s http://a/', 28, '', 'unknown'],
  ['curl -fsS http://a/', 22, 'curl: (22) The requested URL returned error: 503', 'unknown'],
  ['curl -fsS http://a/', 22, 'curl: (22) The requested URL returned error: 404', 'no'],
  ['curl -sS http://a/ | grep bad', 1, 'curl: (52) Empty reply from server', 'unknown'],
  ['grep bad /x', 2, 'grep: /x: Input/output error', 'unknown'],
  ['grep bad /x', 2, 'grep: /x: No such file or directory', 'no'],
  ['systemctl is-active other', 3, 'inactive', 'no'],
  ['test -e /x', 1, '', 'no'],
])('judges `%s` with exit code %i and the output "%s" as %s', (command, exit, body, expected) => {
  const verdicts = [SUCCEEDS, CONTAINS].map((condition) => judge(condition, exit, body, { ...SHELL, command }));
  expect(verdicts).toEqual([expected, expected]);
});
