import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { applyCommand, type Command, EMPTY_STATE, type PdState } from '../../pd/state.js';
import { buildStoreMeta } from './samples.js';

const stateAfter = (...commands: Command[]): PdState =>
  commands.reduce((state, command) => applyCommand(state, command).state, EMPTY_STATE);

describe("PD's replicated state", () => {
  it('sets the cluster ID only once', () => {
    const state = stateAfter({ kind: 'name-cluster', clusterId: '1' });
    expect(applyCommand(state, { kind: 'name-cluster', clusterId: '2' })).toEqual({ state, applied: 'conflict' });
  });

  it('gives the leader key to the first requester, until that same lease is released', () => {
    const [first, second] = [
      { member: 'pd-0', lease: 'a' },
      { member: 'pd-1', lease: 'b' },
    ];
    const held = stateAfter({ kind: 'take-lead', key: first });
    expect(applyCommand(held, { kind: 'take-lead', key: second }).applied).toBe('conflict');
    expect(applyCommand(held, { kind: 'leave-lead', key: { ...first, lease: 'old' } }).applied).toBe('conflict');
    const free = applyCommand(held, { kind: 'leave-lead', key: first }).state;
    expect(applyCommand(free, { kind: 'take-lead', key: second }).state.leaderKey).toEqual(second);
  });

  it('is bootstrapped once', () => {
    const region = { id: 2, startKey: '', endKey: '', epoch: { confVer: 1, version: 1 }, peers: [] };
    const state = stateAfter({ kind: 'bootstrap', store: buildStoreMeta({ id: 1 }), region, atNs: '5' });
    const again = applyCommand(state, { kind: 'bootstrap', store: buildStoreMeta({ id: 9 }), region, atNs: '6' });
    expect(again.applied).toBe('conflict');
    expect(Object.keys(again.state.stores)).toEqual(['1']);
    expect(state.clusterVersion).toBe('0.0.0');
  });

  it('uses the lowest store version as the cluster version, even if that is a downgrade', () => {
    const state = stateAfter({ kind: 'put-store', store: buildStoreMeta({ id: 1, version: '8.5.5' }) });
    expect(state.clusterVersion).toBe('8.5.5');
    expect(
      applyCommand(state, { kind: 'put-store', store: buildStoreMeta({ id: 2, version: '8.5.0' }) }).state
        .clusterVersion,
    ).toBe('8.5.0');
  });

  it('keeps PD-managed fields and existing labels when a store registers again', () => {
    const state = stateAfter(
      {
        kind: 'put-store',
        store: buildStoreMeta({
          id: 1,
          labels: [
            { key: 'zone', value: 'z1' },
            { key: 'host', value: 'h1' },
          ],
        }),
      },
      { kind: 'store-node-state', storeId: 1, nodeState: 'Serving' },
      { kind: 'store-heard', storeId: 1, lastHeartbeatNs: '77' },
      { kind: 'put-store', store: buildStoreMeta({ id: 1, address: 'new:1', labels: [{ key: 'zone', value: 'z2' }] }) },
    );
    expect(state.stores[1]).toMatchObject({
      address: 'new:1',
      nodeState: 'Serving',
      lastHeartbeatNs: '77',
      labels: [
        { key: 'host', value: 'h1' },
        { key: 'zone', value: 'z2' },
      ],
    });
  });

  it('never lowers a reserved ID or time, in any order of commands', () => {
    const reserve = fc.oneof(
      fc.nat(10_000).map((end): Command => ({ kind: 'reserve-ids', end })),
      fc.nat(10_000).map((endMs): Command => ({ kind: 'reserve-time', endMs })),
    );
    fc.assert(
      fc.property(fc.array(reserve), (commands) => {
        let state = EMPTY_STATE;
        for (const command of commands) {
          const next = applyCommand(state, command).state;
          expect(next.idEnd).toBeGreaterThanOrEqual(state.idEnd);
          expect(next.tsoEndMs).toBeGreaterThanOrEqual(state.tsoEndMs);
          state = next;
        }
      }),
    );
  });
});
