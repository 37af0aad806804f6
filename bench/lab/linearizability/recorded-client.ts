import { type FailureKind, MAX_RECORDED_FAILURES, type StoreClient } from '../../../lab/store/client.js';
import type { Operation } from './operation.js';

export interface RecordedClientOptions {
  readonly client: Pick<StoreClient, 'get' | 'put'>;
  /** Clock shared by all clients in a history. */
  readonly now: () => number;
  readonly record: (operation: Operation) => void;
}

/** A client that records its operations. Each promise resolves when the outcome is known or the client gives up. */
export interface RecordedClient {
  get(key: string): Promise<void>;
  put(key: string, value: string): Promise<void>;
}

/**
 * Failures after which a write may have taken effect or may still do so, because the store may have received the
 * request without confirming the result.
 */
const UNKNOWN_OUTCOME: ReadonlySet<FailureKind> = new Set(['timeout', 'closed', 'StaleCommand']);

/**
 * Wraps a lab store client to record its operations.
 *
 * The client retries automatically, so a write can take effect twice. Each attempt with an unknown outcome is therefore
 * recorded as a separate write. The client reports only a limited number of failed attempts. A write that reaches that
 * limit throws, because its history could be incomplete.
 */
export function createRecordedClient({ client, now, record }: RecordedClientOptions): RecordedClient {
  return {
    async get(key) {
      const calledAt = now();
      const result = await client.get(key);
      if (result.ok) record({ kind: 'read', key, value: result.value, calledAt, returnedAt: now() });
    },
    async put(key, value) {
      const calledAt = now();
      const { ok, failures } = await client.put(key, value);
      const write = { kind: 'write' as const, key, value, calledAt };
      if (ok) record({ ...write, returnedAt: now() });
      if (failures.length >= MAX_RECORDED_FAILURES)
        throw new Error(`a write to ${key} had too many failures to record them all`);
      for (const { kind } of failures) if (UNKNOWN_OUTCOME.has(kind)) record({ ...write, returnedAt: null });
    },
  };
}
