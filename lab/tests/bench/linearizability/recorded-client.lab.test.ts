import { describe, expect, it } from '@jest/globals';
import type { Operation } from '../../../../bench/lab/linearizability/operation.js';
import { createRecordedClient } from '../../../../bench/lab/linearizability/recorded-client.js';
import type { Failure, FailureKind, RequestResult } from '../../../store/client.js';

const failed = (...kinds: FailureKind[]): Failure[] => kinds.map((kind) => ({ kind, address: 'a store' }));

/** Records one client call that returns `result`. */
async function recordedOf(call: 'get' | 'put', result: RequestResult<string | null>): Promise<Operation[]> {
  const operations: Operation[] = [];
  let time = 0;
  const client = { get: async () => result, put: async () => result as RequestResult<null> };
  const now = () => {
    time += 1;
    return time;
  };
  const recorded = createRecordedClient({ client, now, record: (operation) => operations.push(operation) });
  await (call === 'get' ? recorded.get('k') : recorded.put('k', 'v'));
  return operations;
}

const done = { kind: 'write', key: 'k', value: 'v', calledAt: 1, returnedAt: 2 };
const maybe = { ...done, returnedAt: null };
const served = { ok: true, value: null, address: 'a store' } as const;
const gaveUp = { ok: false, reason: 'gave-up' } as const;

describe('a recording client', () => {
  it('records a read with its value, and ignores a read that got no response', async () => {
    const answer = { ok: true, value: 'v', address: 'a store', failures: failed('timeout') } as const;
    expect(await recordedOf('get', answer)).toEqual([{ ...done, kind: 'read' }]);
    expect(await recordedOf('get', { ...gaveUp, failures: failed('timeout') })).toEqual([]);
  });

  it('records a write that succeeded after rejected attempts as one write', async () => {
    const failures = failed('refused', 'NotLeader', 'ServerIsBusy', 'RegionNotFound', 'KeyNotInRegion', 'no-region');
    expect(await recordedOf('put', { ...served, failures })).toEqual([done]);
  });

  it('records each attempt with an unknown outcome as an additional possible write', async () => {
    const failures = failed('timeout', 'NotLeader', 'closed', 'StaleCommand');
    expect(await recordedOf('put', { ...served, failures })).toEqual([done, maybe, maybe, maybe]);
  });

  it('records an abandoned write only if one of its attempts may have taken effect', async () => {
    expect(await recordedOf('put', { ...gaveUp, failures: failed('refused') })).toEqual([]);
    expect(await recordedOf('put', { ...gaveUp, failures: failed('refused', 'timeout') })).toEqual([maybe]);
  });

  it('throws when the list of failures may be truncated', async () => {
    const failures = failed(...Array.from({ length: 64 }, () => 'NotLeader' as const));
    await expect(recordedOf('put', { ...gaveUp, failures })).rejects.toThrow(
      'a write to k had too many failures to record them all',
    );
  });
});
