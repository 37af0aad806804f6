import { setTimeout as pause } from 'node:timers/promises';
import type { Operation } from '../../../bench/lab/linearizability/operation.js';
import { createRecordedClient } from '../../../bench/lab/linearizability/recorded-client.js';
import { createStoreClient } from '../../store/client.js';

export interface BusyClientsOptions {
  readonly pd: readonly string[];
  readonly clients: number;
  readonly keys: readonly string[];
}

/**
 * Clients that loop over a few keys until stopped. Half write and half read. Each has its own connections and leader
 * cache.
 */
export interface BusyClients {
  /** Operations recorded so far. */
  readonly operations: readonly Operation[];
  /** Stops the clients and waits for in-flight requests. */
  stop(): Promise<void>;
}

/** Pause between a client's operations, so that a two-core machine has CPU left for the stores. */
const OPERATION_PAUSE_MS = 8;

/** Starts the clients. Every value is written only once, so each read identifies the write that it saw. */
export function startBusyClients({ pd, clients, keys }: BusyClientsOptions): BusyClients {
  const operations: Operation[] = [];
  let stopped = false;

  async function work(number: number): Promise<void> {
    const client = createStoreClient({ pd, attemptMs: 300, giveUpMs: 3_000 });
    const recorded = createRecordedClient({
      client,
      now: () => performance.now(),
      record: (operation) => operations.push(operation),
    });
    for (let turn = number; !stopped; turn += 1) {
      const key = keys[turn % keys.length]!;
      await (number % 2 === 0 ? recorded.put(key, `${number}-${turn}`) : recorded.get(key));
      await pause(OPERATION_PAUSE_MS);
    }
    client.close();
  }

  const all = Promise.all(Array.from({ length: clients }, (_, number) => work(number)));
  // Avoid an unhandled rejection. `stop()` reports the error later.
  all.catch(() => undefined);
  return {
    operations,
    async stop() {
      stopped = true;
      await all;
    },
  };
}
