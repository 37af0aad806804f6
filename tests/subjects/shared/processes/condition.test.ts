import { describe, expect, it } from '@jest/globals';
import { instant } from '../../../../src/domain/ids.js';
import { getProcessCondition, type ProcessContext } from '../../../../subjects/shared/processes/condition.js';
import type { ProcessStatus } from '../../../../subjects/shared/processes/status.js';

const ago = (seconds: number) => instant(Date.parse('2026-01-01T12:00:00Z') - seconds * 1_000);

/** A process that has run for `seconds`, after the given number of starts. */
const running = (seconds: number, starts: number): ProcessStatus => ({
  state: 'running',
  stoppedByRequest: false,
  pid: 100 + starts,
  startedAt: ago(seconds),
  finishedAt: null,
  exitCode: null,
  signal: null,
  starts,
});

const exited = (seconds: number, starts: number, more: Partial<ProcessStatus> = {}): ProcessStatus => ({
  ...running(seconds, starts),
  state: 'exited',
  pid: null,
  finishedAt: ago(0),
  exitCode: 1,
  ...more,
});

const KILLED = { exitCode: 137, signal: 'SIGKILL' };
const sampled = (status: ProcessStatus | null): ProcessContext => ({ sampled: { status, at: ago(0) } });

describe('the condition of a process', () => {
  it.each<[string, string, ProcessStatus, ProcessContext]>([
    ['running', 'two queries show the same old process', running(600, 79), sampled(running(600, 79))],
    ['running', 'a new process responds', running(1, 3), { ...sampled(running(20, 2)), doesAnswer: true }],
    ['crash-loop', 'each query shows another process', running(20, 79), sampled(running(22, 78))],
    ['crash-loop', 'the state is newer than the query', running(25, 40), sampled(running(0, 79))],
    ['crash-loop', 'the state saw the same process crash', running(2, 5), sampled(exited(2, 5))],
    ['crash-loop', 'it is killed after every start', running(0, 9), sampled(exited(9, 5, KILLED))],
    ['crash-loop', 'the monitor counted three restarts', running(1, 4), { recentRestarts: 3, doesAnswer: true }],
    ['crash-loop', 'only its log counts the starts', exited(30, 1, { starts: null }), { loggedRestarts: 2 }],
    ['starting', 'it replaced a process that ran for long', running(1, 8), sampled(exited(900, 7))],
    ['starting', "the host's clock makes a new process look old", running(90, 2), sampled(running(900, 1))],
    ['starting', 'it was started by hand after a crash loop', running(1, 1), sampled(exited(5, 79))],
    ['starting', 'its manager still waits for it', { ...running(80, 1), isStarting: true }, sampled(null)],
    ['failed-to-start', 'it exited at once', exited(1, 1), {}],
    ['failed-to-start', 'its manager could not start it', exited(900, 1, { failedToStart: true }), {}],
    ['dead', 'it crashed after a long run', exited(900, 7), {}],
    ['dead', 'it was killed once, soon after a start', exited(1, 2, KILLED), {}],
    ['restarting', 'its manager will start it again', exited(900, 1, { startsAgain: true }), {}],
    ['stopped', 'a crash loop was ended by a stop', exited(1, 9, { stoppedByRequest: true }), { recentRestarts: 8 }],
    ['frozen', 'it is paused', { ...running(1, 9), state: 'paused' }, {}],
  ])('is %s if %s', (kind, _, status, context) => {
    expect(getProcessCondition(status, context).kind).toBe(kind);
  });
});
