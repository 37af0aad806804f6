import { describe, expect, it } from '@jest/globals';
import { findFatalError, labelError } from '../../../src/domain/drift/recorded.js';
import { listErrors } from '../../../src/drift/snapshot/errors.js';
import { Records } from '../../../src/drift/snapshot/records.js';
import { minutesAgo, NOW } from './comparisons.js';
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
