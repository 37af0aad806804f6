import { AsyncResource } from 'node:async_hooks';
import timers from 'node:timers';
import timerPromises from 'node:timers/promises';
import { replaceDate } from '../../support/virtual-temporal/clock.js';
import { clock } from './clock.js';

type Callback = (...args: unknown[]) => void;

class Timer extends AsyncResource {
  dueAtMs = 0;

  constructor(
    private readonly callback: () => void,
    private readonly delayMs: number,
    private readonly repeats = false,
  ) {
    super('Timer');
    this.refresh();
  }

  fire(): void {
    if (this.repeats) this.refresh();
    // An activity's timer must see that activity's context.
    this.runInAsyncScope(this.callback);
  }

  refresh(): this {
    this.dueAtMs = clock.nowMs + Math.max(1, Math.ceil(this.delayMs));
    clock.alarms.add(this);
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

const clear = (timer: Timer) => void clock.alarms.delete(timer);

const sleep = (ms = 0, value?: unknown, { signal }: { signal?: AbortSignal } = {}) =>
  new Promise((resolve, reject) => {
    const timer = new Timer(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    }, ms);
    function abort(): void {
      clear(timer);
      reject(new DOMException('The operation was aborted', 'AbortError'));
    }
    if (signal?.aborted) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });

/** Puts every way to read the time or to wait on the simulation's clock. */
export function replaceTimers(): void {
  for (const owner of [globalThis, timers])
    Object.assign(owner, {
      setTimeout: (run: Callback, ms = 0, ...args: unknown[]) => new Timer(() => run(...args), ms),
      setInterval: (run: Callback, ms = 0, ...args: unknown[]) => new Timer(() => run(...args), ms, true),
      setImmediate: (run: Callback, ...args: unknown[]) => new Timer(() => run(...args), 0),
      clearTimeout: clear,
      clearInterval: clear,
      clearImmediate: clear,
    });
  Object.assign(timerPromises, { setTimeout: sleep, setImmediate: (value: unknown) => sleep(0, value) });
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(new DOMException('The operation timed out', 'TimeoutError')), ms);
    return controller.signal;
  };
  replaceDate(() => clock.nowMs);
  performance.now = () => clock.monotonicMs;
}
