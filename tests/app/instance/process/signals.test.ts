import { EventEmitter } from 'node:events';
import { describe, expect, it } from '@jest/globals';
import { installSignalHandlers } from '../../../../app/instance/process/signals.js';
import { until } from '../../../support/until.js';

describe('the shutdown signal handler', () => {
  it.each([
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ])('shuts down gracefully on %s, and then exits with %i', async (signal, code) => {
    const { target, exits, finish, asked } = setUpSignalHandling();
    target.emit(signal);
    expect(asked).toEqual([signal]);
    expect(exits).toEqual([]);
    finish();
    await until('the exit', () => exits[0]);
    expect(exits).toEqual([code]);
  });

  it('exits immediately on a second signal', () => {
    const { target, exits, asked, clock } = setUpSignalHandling();
    target.emit('SIGINT');
    clock.ms += 500;
    target.emit('SIGINT');
    expect(asked).toHaveLength(1);
    expect(exits).toEqual([130]);
  });

  it('counts a Ctrl-C that npm also forwards as one signal', () => {
    const { target, exits, asked, clock } = setUpSignalHandling();
    target.emit('SIGINT');
    clock.ms += 499;
    target.emit('SIGINT');
    expect(asked).toHaveLength(1);
    expect(exits).toEqual([]);
  });

  it('does nothing after it is removed', () => {
    const { target, asked, remove } = setUpSignalHandling();
    remove();
    target.emit('SIGINT');
    expect(asked).toEqual([]);
  });
});

function setUpSignalHandling() {
  const target = new EventEmitter();
  const clock = { ms: 0 };
  const exits: number[] = [];
  const stopRequests: string[] = [];
  let finish: () => void = () => undefined;
  const remove = installSignalHandlers({
    target,
    now: () => clock.ms,
    exit: (code) => exits.push(code),
    onSignal: (signal) => {
      stopRequests.push(signal);
      return new Promise((resolve) => {
        finish = resolve;
      });
    },
  });
  return { target, exits, asked: stopRequests, clock, remove, finish: () => finish() };
}
