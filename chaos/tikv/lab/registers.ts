import type { LabClients, LoadPattern } from '../../lab.js';

/** A key-value client for the service, used to check availability and that acknowledged writes survive. */
export interface Registers {
  /**
   * Returns one key from each part of the service that can fail independently, such as each region. Each value of
   * `name` gives a different set of keys.
   */
  keys(name: string): readonly string[];
  /** Writes a value. Returns `false` if the write was not acknowledged, although it may still have been applied. */
  write(key: string, value: string): Promise<boolean>;
  /** Returns a key's value, or `null` if the key was never written. Throws if there is no response. */
  read(key: string): Promise<string | null>;
  close(): void;
}

/**
 * Interval between batches of requests. Requests are batched because waking every store for each request takes twice
 * the CPU time.
 */
const TICK_MS = 500;
const MAX_IN_FLIGHT = 200;
const MAX_READ_ATTEMPTS = 5;

/** Requests per second for each load pattern, as a function of elapsed seconds. */
const RATES: Readonly<Record<LoadPattern, (seconds: number) => number>> = {
  steady: () => 20,
  light: () => 4,
  'hot-key': () => 50,
  growing: (seconds) => 20 + 180 * Math.min(1, seconds / 60),
};

/** The state of a test key. The key has a single writer, and its value only increases. */
interface RegisterState {
  key: string;
  isWriting: boolean;
  /** The last acknowledged value, or 0 if there is none. */
  kept: number;
}

/**
 * Starts clients that write and read keys. When stopped, they read back every key that had an acknowledged write, to
 * detect lost writes.
 */
export function startRegisterClients(registers: Registers, demand: LoadPattern): LabClients {
  const registerStates: RegisterState[] = registers.keys('0').map((key) => ({ key, isWriting: false, kept: 0 }));
  const given: { readonly key: string; readonly kept: number }[] = [];
  const inFlight = new Set<Promise<void>>();
  const began = performance.now();
  let [due, started, written] = [0, 0, 0];
  let window = { asked: 0, failed: 0, times: [] as number[] };

  function startDue(): void {
    due += (RATES[demand]((performance.now() - began) / 1000) * TICK_MS) / 1000;
    for (; started < due; started += 1) {
      window.asked += 1;
      const register = registerStates[demand === 'hot-key' && started % 4 > 0 ? 0 : started % registerStates.length];
      // Each key is written in one round and read in the next.
      const isRead = Math.floor(started / registerStates.length) % 2 === 1;
      if (!register || inFlight.size >= MAX_IN_FLIGHT) window.failed += 1;
      else follow(register.isWriting || isRead ? read(register) : write(register));
    }
  }

  function follow(request: Promise<boolean>): void {
    const at = performance.now();
    const sentIn = window;
    const done = request.then((ok) => {
      if (ok) sentIn.times.push(performance.now() - at);
      else sentIn.failed += 1;
    });
    inFlight.add(done);
    void done.finally(() => inFlight.delete(done));
  }

  const read = ({ key }: RegisterState): Promise<boolean> =>
    registers.read(key).then(
      () => true,
      () => false,
    );

  async function write(register: RegisterState): Promise<boolean> {
    written += 1;
    const value = written;
    register.isWriting = true;
    const ok = await registers.write(register.key, String(value));
    register.isWriting = false;
    if (ok) register.kept = value;
    // An unacknowledged write may still arrive at any time, so later writes must use another key.
    else moveOn(register);
    return ok;
  }

  function moveOn(register: RegisterState): void {
    given.push({ key: register.key, kept: register.kept });
    register.key = registers.keys(String(given.length))[registerStates.indexOf(register)] ?? register.key;
    register.kept = 0;
  }

  const timer = setInterval(startDue, TICK_MS);
  let lost: Promise<readonly string[]> | undefined;
  return {
    async takeStats() {
      const ended = window;
      window = { asked: 0, failed: 0, times: [] };
      // A request counts in the period in which it was sent, even if it fails after that period has ended.
      await Promise.all(inFlight);
      const { asked, failed, times } = ended;
      const p99Ms = times.sort((a, b) => a - b)[Math.ceil(0.99 * times.length) - 1];
      return { asked, failed, p99Ms: p99Ms === undefined ? null : Math.round(p99Ms) };
    },
    stop() {
      lost ??= end();
      return lost;
    },
  };

  async function end(): Promise<readonly string[]> {
    clearInterval(timer);
    await Promise.all(inFlight);
    const kept = [...given, ...registerStates].filter((register) => register.kept > 0);
    const lostWrites = await Promise.all(kept.map((register) => checkLostWrite(registers, register)));
    registers.close();
    return lostWrites.flatMap((line) => line ?? []);
  }
}

async function checkLostWrite(
  registers: Registers,
  { key, kept }: Pick<RegisterState, 'key' | 'kept'>,
): Promise<string | null> {
  for (let tried = 1; ; tried += 1)
    try {
      const value = Number(await registers.read(key));
      return value >= kept ? null : `an acknowledged write was lost: ${key} is ${value}, expected ${kept}`;
    } catch (error) {
      if (tried === MAX_READ_ATTEMPTS) return (error as Error).message;
    }
}
