import { describe, expect, it } from '@jest/globals';
import type { Operation } from '../../../../bench/lab/linearizability/operation.js';
import { createRecordedClient } from '../../../../bench/lab/linearizability/recorded-client.js';
import type { Failure, FailureKind, RequestResult } from '../../../store/client.js';

const buildFailures = (...kinds: FailureKind[]): Failure[] => kinds.map((kind) => ({ kind, address: 'a store' }));

/** Records one client call that returns `result`. */
async function recordCall(call: 'get' | 'put', result: RequestResult<string | null>): Promise<Operation[]> {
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

const completedWrite = { kind: 'write', key: 'k', value: 'v', calledAt: 1, returnedAt: 2 };
const indeterminateWrite = { ...completedWrite, returnedAt: null };
const served = { ok: true, value: null, address: 'a store' } as const;
const gaveUp = { ok: false, reason: 'gave-up' } as const;

describe('a recording client', () => {
  it('records a read with its value, and ignores a read that got no response', async () => {
    const answer = { ok: true, value: 'v', address: 'a store', failures: buildFailures('timeout') } as const;
    expect(await recordCall('get', answer)).toEqual([{ ...completedWrite, kind: 'read' }]);
    expect(await recordCall('get', { ...gaveUp, failures: buildFailures('timeout') })).toEqual([]);
  });

  it('records a write that succeeded after rejected attempts as one write', async () => {
    const failures = buildFailures(
      'refused',
      'NotLeader',
      'ServerIsBusy',
      'RegionNotFound',
      'KeyNotInRegion',
      'no-region',
    );
    expect(await recordCall('put', { ...served, failures })).toEqual([completedWrite]);
  });

  it('records each attempt with an unknown outcome as an additional possible write', async () => {
    const failures = buildFailures('timeout', 'NotLeader', 'closed', 'StaleCommand');
    expect(await recordCall('put', { ...served, failures })).toEqual([
      completedWrite,
      indeterminateWrite,
      indeterminateWrite,
      indeterminateWrite,
    ]);
  });

  it('records an abandoned write only if one of its attempts may have taken effect', async () => {
    expect(await recordCall('put', { ...gaveUp, failures: buildFailures('refused') })).toEqual([]);
    expect(await recordCall('put', { ...gaveUp, failures: buildFailures('refused', 'timeout') })).toEqual([
      indeterminateWrite,
    ]);
  });

  it('throws when the list of failures may be truncated', async () => {
    const failures = buildFailures(...Array.from({ length: 64 }, () => 'NotLeader' as const));
    await expect(recordCall('put', { ...gaveUp, failures })).rejects.toThrow(
      'a write to k had too many failures to record them all',
    );
  });
});
