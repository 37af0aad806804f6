import { expect, it } from '@jest/globals';
import { isStrongClue } from '../../../src/domain/drift/recorded.js';
import { selectErrors } from '../../../src/drift/snapshot/log-messages.js';
import { parseLogTime } from '../../../src/drift/snapshot/log-time.js';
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
  '[Fri Jan 02 05:04:05.678123 2026] [proxy:error] [pid 7] AH00957',
  '02-Jan-2026 05:04:05.678 general: error: zone',
  '[02-Jan-2026 03:04:05.678 UTC] PHP Warning: x',
  'E [02/Jan/2026:04:04:05.678 +0100] no printer',
  '1767323045.678 12 192.0.2.1 TCP_MISS/503',
  'Jan  2 05:04:05.678 mail-1 imap: expires 2030-01-01 00:00:00',
])('reads the time of %s', (line) => {
  expect(parseLogTime(line, '+0200', Date.parse('2026-03-01'))).toBe(Date.parse('2026-01-02T03:04:05.678Z'));
});

it('keeps the fields of a fatal line once, however often the process restarted', () => {
  const run = (second: number) => `[2026/01/02 03:04:0${second}.000 +00:00] [INFO] [a.rs:1] ["no error so far"]
[2026/01/02 03:04:0${second}.100 +00:00] [FATAL] [a.rs:2] ["cannot open"] [path=/data/db]`;

  expect(select(`${run(1)}\n${run(2)}`)).toEqual([
    {
      text: '[2026/01/02 03:04:02.100 +00:00] [FATAL] [a.rs:2] ["cannot open"] [path=/data/db]',
      isFatal: true,
      count: 2,
    },
  ]);
});

it('keeps a panic of several lines together', () => {
  const panic = "thread 'main' panicked at src/main.rs:4:\nno such directory /data\nnote: run with a backtrace";

  expect(select(`${panic}\n${panic}`)).toEqual([{ text: panic, isFatal: true, count: 2 }]);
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

it('puts a time without a year in the past, and does not guess a named zone', () => {
  expect(parseLogTime('Dec 31 23:59:00.000 x', 'Z', Date.parse('2027-01-01'))).toBe(Date.parse('2026-12-31T23:59Z'));
  expect(parseLogTime('[02-Jan-2026 03:04:05 Europe/Berlin] PHP Warning', 'Z')).toBeNull();
});

it.each([
  ['open(/tmp/sess_ID) failed', 'k3j9vq0hbl7o2mfe8rt5u1cdna', 'pqobnvlrhtkeugmsdijcafbqlo'],
  ['imap-login: SSL_accept() failed, session=<ID>', 'Zk3+/xFHAIkKUwAL', 'qPrWxRFHbIkKUwAL'],
  ['lmtp(sales)<41><ID>: save failed', 'Zk3+/xFHAIkKUwAL', 'qPrWxRFHbIkKUwAL'],
  ['ID: to=<a@corp.test>, connection refused', '4F2A31C0D3', 'B71E0AA92C'],
])('counts the repeats of `%s` as one error', (line, ...ids) => {
  expect(select(ids.map((id) => line.replace('ID', id)).join('\n'), false)).toMatchObject([{ count: 2 }]);
});

it.each([
  ['postgres15', 'mariadb10'],
  ['<ConnectionPool>', '<SessionManager>'],
])('keeps the errors about %s and %s apart', (...names) => {
  expect(select(names.map((name) => `1767323045: ${name} failed`).join('\n'), false)).toHaveLength(2);
});
