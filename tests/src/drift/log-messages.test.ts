import { expect, it } from '@jest/globals';
import { isStrongClue } from '../../../src/domain/drift/recorded.js';
import { parseLogTime, selectErrors } from '../../../src/drift/snapshot/log-messages.js';
import { buildTraceback } from '../../support/tracebacks.js';

const select = (log: string, hasExited = true) =>
  selectErrors(
    log.split('\n').map((text) => ({ text, atMs: null, startsMessage: parseLogTime(text, 'Z') !== null })),
    { exit: hasExited ? 'failed' : 'none' },
  );

it.each([
  '[2026/01/02 04:04:05.678 +01:00] [INFO] [server.rs:1] ["ready"]',
  '2026-01-02  5:04:05.678 0 [Note] ready',
  '41:M 02 Jan 2026 05:04:05.678 * Ready',
  '{"level":"info","ts":"2026-01-02T03:04:05.678Z"}',
  '2026-01-02 03:04:05.678 UTC [7] LOG:  ready',
])('reads the time of %s', (line) => {
  expect(parseLogTime(line, '+0200')).toBe(Date.parse('2026-01-02T03:04:05.678Z'));
});

it('keeps the fields of a fatal line once, however often the process restarted', () => {
  const run = (second: number) => `[2026/01/02 03:04:0${second}.000 +00:00] [INFO] [a.rs:1] ["no error so far"]
[2026/01/02 03:04:0${second}.100 +00:00] [FATAL] [a.rs:2] ["cannot open"] [path=/data/db]`;

  expect(select(`${run(1)}\n${run(2)}`)).toEqual([
    { text: '[2026/01/02 03:04:02.100 +00:00] [FATAL] [a.rs:2] ["cannot open"] [path=/data/db]', isFatal: true },
  ]);
});

it('keeps a panic of several lines together', () => {
  const panic = "thread 'main' panicked at src/main.rs:4:\nno such directory /data\nnote: run with a backtrace";

  expect(select(`${panic}\n${panic}`)).toEqual([{ text: panic, isFatal: true }]);
});

it('counts the last error as fatal only if the process exited', () => {
  expect(select('starting\nusage: app [--port N]')).toEqual([{ text: 'usage: app [--port N]', isFatal: true }]);
  expect(select('starting\nusage: app [--port N]', false)).toMatchObject([{ isFatal: false }]);
});

it('keeps a fatal line when many other errors follow it', () => {
  const errors = [...'abcdefghij'].map((letter) => `2026-01-02T03:04:05Z ERROR ${letter}`);

  expect(select(['2026-01-02T03:04:05Z FATAL x', ...errors].join('\n'), false)[0]?.isFatal).toBe(true);
});

const selectSince = (log: string, since: string) =>
  selectErrors(
    log.split('\n').map((text) => ({ text, atMs: parseLogTime(text, 'Z'), startsMessage: true })),
    { exit: 'failed', failingSinceMs: Date.parse(since) },
  );

it('keeps the routine lines that explain a fatal one', () => {
  const lines = [
    '2026-01-02 03:04:05.100 UTC [7] LOG:  listening on port 5432',
    '2026-01-02 03:04:05.101 UTC [7] LOG:  invalid authentication method "trsut"',
    '2026-01-02 03:04:05.101 UTC [7] CONTEXT:  line 105 of configuration file "/etc/db/hba.conf"',
    '2026-01-02 03:04:05.102 UTC [7] FATAL:  could not load hba.conf',
  ];
  expect(selectSince(lines.join('\n'), '2026-01-02T03:04:00Z')).toEqual([
    {
      text: lines[3],
      isFatal: true,
      atMs: Date.parse('2026-01-02T03:04:05.102Z'),
      context: `${lines[1]}\n${lines[2]}`,
    },
  ]);
});

it('never takes an error from before the failure for the fatal one', () => {
  const text = '2026-01-02 03:02:05.102 UTC [7] FATAL:  password authentication failed';
  expect(selectSince(text, '2026-01-02T03:04:00Z')).toEqual([
    { text, isFatal: false, isEarlier: true, atMs: Date.parse('2026-01-02T03:02:05.102Z') },
  ]);
});

it.each([
  [
    ["[ERROR] mariadbd: unknown variable 'max_conections=5'", '[ERROR] Aborting'],
    [false, true],
  ],
  [['[Note] mariadbd: ready for connections.'], [false]],
  [['[ERROR] Aborting'], [true]],
])('tells whether an error that is followed by %j ended the process', (later, verdicts) => {
  const lines = ['[ERROR] Could not open mysql.plugin table', ...later].map((text) => `2026-01-02  3:04:05 0 ${text}`);
  const errors = select(lines.join('\n'));
  expect(errors.map(({ isFatal }) => isFatal)).toEqual(verdicts);
  expect(errors.every(isStrongClue)).toBe(true);
});

it("keeps the application's frames of each different traceback", () => {
  const log = [...buildTraceback(), ...buildTraceback('orders'), ...buildTraceback()].join('\n');
  expect(select(log, false).map(({ text }) => text.match(/in (products|orders|render)|flask|TypeError/g))).toEqual([
    ['in orders', 'in render', 'TypeError'],
    ['in products', 'in render', 'TypeError'],
  ]);
});
