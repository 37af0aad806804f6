import { describe, expect, it } from '@jest/globals';
import { startLeaderChecks } from '../../pd/leader-checks.js';
import { RegionCache } from '../../pd/regions.js';
import { applyCommand, type Command, type PdState } from '../../pd/state.js';
import { buildClusterState } from './leader-view.js';

/** Runs each periodic task of `pd-0` once. */
function runLeaderChecks(known: PdState | null) {
  const rounds: (() => void)[] = [];
  const suggested: Command[] = [];
  const transfers: string[] = [];
  startLeaderChecks({
    self: 'pd-0',
    times: { storeHeartbeatMs: 1, pdPriorityCheckMs: 2 },
    regions: new RegionCache(),
    state: () => known,
    listOtherMembers: () => ['pd-1', 'pd-2'],
    tryPropose: (command) => void suggested.push(command),
    transfer: (to) => void transfers.push(to),
    every: (_ms, run) => void rounds.push(run),
  });
  for (const round of rounds) round();
  return { suggested, transfers };
}

const buildStateAfter = (...commands: Command[]): PdState =>
  commands.reduce((state, command) => applyCommand(state, command).state, buildClusterState(4));

describe("the leader's periodic tasks", () => {
  it('mark an empty Offline store as Tombstone, and transfer leadership to a member with higher priority', () => {
    const state = buildStateAfter(
      { kind: 'change-store', storeId: 4, change: { state: 'Offline', nodeState: 'Removing' } },
      { kind: 'prioritize', member: 'pd-2', priority: 3 },
    );
    expect(runLeaderChecks(state)).toEqual({
      suggested: [{ kind: 'change-store', storeId: 4, change: { state: 'Tombstone', nodeState: 'Removed' } }],
      transfers: ['pd-2'],
    });
  });

  it('do nothing in a stable cluster', () => {
    expect(runLeaderChecks(buildClusterState(4))).toEqual({ suggested: [], transfers: [] });
  });

  it('do nothing on a member that is not the leader', () => {
    expect(runLeaderChecks(null)).toEqual({ suggested: [], transfers: [] });
  });
});
