import { describe, expect, it } from '@jest/globals';
import { findFatalError, labelError } from '../../../src/domain/drift/recorded.js';
import { renderComparison, summarizeComparison } from '../../../src/drift/compare/render.js';
import { markOlderErrors } from '../../../src/drift/signs.js';
import { listErrors, listReadLogs } from '../../../src/drift/snapshot/errors.js';
import { Records } from '../../../src/drift/snapshot/records.js';
import { comparisonWith, minutesAgo, NOW } from './comparisons.js';
import { buildSnapshot } from './snapshots.js';

const JOURNAL = [
  [4, 'app.service: Main process exited, code=killed, status=9/KILL'],
  [3, 'Started app.service.'],
  [3, 'app.service: Main process exited, code=exited, status=2/INVALIDARGUMENT'],
  [1, 'Started app.service.'],
  [1, 'app.service: Main process exited, code=exited, status=1/FAILURE'],
].map(([minutes, text]) => `${minutesAgo(minutes)} host-1 systemd[1]: ${text}`);

/** Each log is its path, how many minutes ago it was written, its tail, and the last fatal line before the tail. */
function read(...logs: (readonly [string, number, string, string?])[]) {
  const fields = logs.flatMap(([path, , tail, earlier = '']) => [
    'real',
    path,
    path,
    'tail',
    path,
    `${tail}\n.`,
    'fatal',
    path,
    earlier,
  ]);
  const records = new Records(`${['out', 'journal', JOURNAL.join('\n'), ...fields].join('\0')}\0`);
  const inodes = logs.map(([path, minutes]) => [
    path,
    { type: 'file', number: '7', modifiedAtMs: Date.parse(minutesAgo(minutes)) },
  ]);
  const snapshot = buildSnapshot({ inodes: Object.fromEntries(inodes) });
  const options = { sinceMs: 0, healthy: null, isFailing: true, secrets: [] };
  return listErrors({ records, snapshot, report: { failure: null }, clock: { zone: 'Z', offsetMs: 0 } }, options);
}

it.each([
  ['oom app\ndie app', true, 'oom-kill (out of memory)'],
  ['die app\ndie app', true, undefined],
  ['oom app\ndie app', false, undefined],
])('explains a container that is running again by the events %j (failing: %s)', (events, isFailing, expected) => {
  const records = new Records(`out\0exits\0${events}\0`);
  const collection = {
    records,
    snapshot: buildSnapshot({}),
    report: { failure: null },
    clock: { zone: 'Z', offsetMs: 0 },
  };
  const errors = listErrors(collection, { sinceMs: 0, healthy: null, isFailing, secrets: [] });
  expect(findFatalError({ errors })?.text).toBe(expected);
});

describe('a node that cannot start', () => {
  const latest = `${minutesAgo(1)} [FATAL] label zone is required`;

  it('is not explained by the kill that ended an earlier run', () => {
    expect(read().filter(({ isFatal }) => isFatal)).toMatchObject([{ text: expect.stringContaining('status=1/') }]);
  });

  it('is explained by the latest start, whichever log has its line', () => {
    const errors = read(['/app.log', 1, latest], ['/stderr.log', 3, 'panic: an earlier fault']);
    expect(findFatalError({ errors })?.text).toBe(latest);
    const swapped = read(
      ['/stderr.log', 1, 'panic: this fault'],
      ['/app.log', 3, `${minutesAgo(3)} [FATAL] earlier err=x`],
    );
    expect(findFatalError({ errors: swapped })?.source).toBe('/stderr.log');
  });

  it('is explained by a fatal line that the next start has pushed out of the tail', () => {
    const errors = read(['/app.log', 0, `${minutesAgo(0)} [INFO] starting\n`.repeat(2_000), latest]);
    expect(findFatalError({ errors })?.text).toBe(latest);
  });
});

describe.each(['journal', 'container log'])('a message in the %s', (source) => {
  const FAILED = 'exited with status 1';
  const REFUSED = 'FATAL:  sorry, too many clients already';

  /** Each line has its age in seconds. The failure began a minute ago. `ending` is `null` after a clean exit. */
  function label(ending: string | null, lines: readonly (readonly [number, string])[]) {
    const writer = source === 'journal' ? ' host-1 app[7]:' : '';
    const log = lines.map(([seconds, text]) => `${minutesAgo(seconds / 60)}${writer} ${text}`).join('\n');
    const isFailing = ending !== 'running';
    const process = { state: isFailing ? 'stopped' : 'running', startedAtMs: NOW - 3_600_000 };
    return listErrors(
      {
        records: new Records(`out\0${source}\0${log}\0`),
        snapshot: { ...buildSnapshot(), process },
        report: { failure: isFailing ? ending : null },
        clock: { offsetMs: 0 },
      },
      { sinceMs: 0, failingSinceMs: NOW - 60_000, healthy: null, isFailing, secrets: [] },
    )
      .filter((error) => error.source === source)
      .map(labelError);
  }

  it.each([
    ['"GET /catalog HTTP/1.1" 200 -', FAILED, []],
    ['Redis is now ready to exit, bye bye...', null, []],
    ['processed job 7', 'killed by signal SIGKILL, result signal', []],
    ['processed job 7', FAILED, ['last output']],
    ['WARNING a save may fail', FAILED, ['warning']],
    ['cannot reach the cache', FAILED, ['fatal']],
    ['cannot reach the cache', null, ['error']],
    ['cannot reach the cache', 'exited with status 137, oom-kill (out of memory)', ['error']],
    ['cannot parse the file', 'killed by signal SIGKILL, result exit-code', ['fatal']],
    [REFUSED, 'running', ['error']],
    [REFUSED, 'killed by signal SIGKILL, result signal', ['error']],
  ])('%s, and then %s, is %j', (text, ending, labels) => expect(label(ending, [[1, text]])).toEqual(labels));

  it('is not fatal if the process went on working', () => {
    expect(
      label(FAILED, [
        [50, REFUSED],
        [5, 'LOG:  checkpoint complete'],
      ]),
    ).toEqual(['error']);
  });

  it('is from before the failure only if it is no longer logged', () => {
    const first = [90, 'request for ana failed: Too many connections'] as const;
    expect(label('running', [first])).toEqual(['error before this failure']);
    expect(label('running', [first, [2, 'request for ben failed: Too many connections']])).toEqual(['error']);
    expect(label('running', [first, [2, 'cannot write']])).toEqual(['error before this failure', 'error']);
  });
});

it("does not blame a failed start on what the previous run's clients did", () => {
  const time = Math.floor(Date.parse(minutesAgo(5)) / 1000);
  const error = `${time}: Client <unknown> disconnected due to protocol error.`;
  const errors = read(['/broker.log', 5, `${error}\n${time}: New connection from 192.0.2.1:4000 on port 1883.`]);
  expect(errors.filter(({ source }) => source === '/broker.log')).toMatchObject([{ text: error, isFatal: false }]);
});

describe('the logs of a running node', () => {
  const LIMITS = { errors: 6, differences: 6, processes: 0, linesPerFile: 6, lineLength: 600 };
  const file = (tail: string) => ['real', '/app.log', '/app.log', 'tail', '/app.log', `${tail}.`];

  function compare(fields: readonly string[], newBytes = 1_000_000) {
    const getInodes = (sizeBytes: number) => ({
      '/app.log': { type: 'file', number: '7', sizeBytes, modifiedAtMs: Date.parse(minutesAgo(0)) },
    });
    const collection = {
      records: new Records(`${fields.join('\0')}\0`),
      snapshot: buildSnapshot({ inodes: getInodes(10 + newBytes) }),
      report: { failure: null },
      clock: { zone: 'Z', offsetMs: 0 },
    };
    const options = {
      sinceMs: Date.parse(minutesAgo(15)),
      healthy: { inodes: getInodes(10) },
      isFailing: false,
      secrets: [],
    };
    const read = { errors: listErrors(collection, options), logs: listReadLogs(collection, options) };
    return { ...comparisonWith(read), differences: [] };
  }

  it('give whole lines, however much the log grew between the reads of its size and its end', () => {
    const line = 'stream_socket_client(): Unable to connect to café';
    for (let newBytes = 1; newBytes <= Buffer.byteLength(line) + 1; newBytes++)
      expect(compare(file(`an old error\n${line}\n`), newBytes).errors).toMatchObject([{ text: line }]);
  });

  it("drop the cut first line of a container's log", () => {
    const log = `nt(): Unable to connect\n${`${minutesAgo(1)} [INFO] ok\n`.repeat(2_000)}`;
    expect(compare(['out', 'container log', log]).errors).toEqual([]);
  });

  it.each([
    ['no log was read', []],
    ['no error recognised in /app.log (last 15 min)', file('ok\n')],
    ['no error recognised in /app.log (last 99 lines)', file(`${'x'.repeat(1_000)}\n`.repeat(100))],
    [
      "no error recognised in its unit's journal (last 3 min)",
      ['out', 'journal', `${minutesAgo(3)} h app[1]: ok\n`.repeat(150)],
    ],
  ])('are named with an absence: %s', (text, fields) => {
    expect(summarizeComparison(compare(fields))).toContain(text);
    expect(renderComparison(compare(fields), LIMITS).errors).toEqual([text]);
  });

  it('do not bring back the errors of an incident that has ended', () => {
    const log = `${minutesAgo(12)} ERROR socket\n${minutesAgo(6)} ERROR noise\n${minutesAgo(1)} ERROR inodes\n`;
    const comparison = JSON.parse(markOlderErrors(JSON.stringify(compare(file(log))), minutesAgo(2), minutesAgo(10)));
    expect(summarizeComparison(comparison)).toMatch(/ 1 error$/);
    expect(renderComparison(comparison, LIMITS).errors).toEqual([
      expect.stringMatching(/^error \(.*inodes$/),
      expect.stringMatching(/^error before this failure \(.*6 min ago.*noise$/),
      expect.stringMatching(/^left out: 1 error/),
      expect.stringMatching(/^logs read/),
    ]);
  });
});
