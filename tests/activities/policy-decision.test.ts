import { describe, expect, it } from '@jest/globals';
import { decideOnFreshState } from '../../activities/policy-decision.js';
import type { SubjectContext } from '../../activities/subject-context.js';
import type { PolicyDecisionKind } from '../../src/domain/approval/proposal.js';
import { gap } from '../../src/domain/monitor/reading.js';
import { TIKV } from '../../subjects/tikv/lab.js';
import type { TikvState } from '../../subjects/tikv/state.js';
import { AT, healthy } from '../subjects/tikv/states.js';

const COMPLETE_STATE = healthy();
const WITH_GAP: TikvState = { ...COMPLETE_STATE, placement: gap('no answer within 900 ms', { at: AT, source: 'pd' }) };

/**
 * Runs `decideOnFreshState` with a mock policy that always returns `kind`. Each observation returns the next cluster
 * state and advances the clock by two seconds. Returns the states that the policy was given.
 */
async function decideOnStates(kind: PolicyDecisionKind, clusterStates: readonly TikvState[]): Promise<unknown[]> {
  const left = [...clusterStates];
  let now = 0;
  const observe = async () => {
    now += 2_000;
    return left.shift();
  };
  const context = { subject: TIKV, observer: { observe } } as unknown as SubjectContext;
  const seen: unknown[] = [];
  const last = await decideOnFreshState(context, { now: () => now }, async ({ clusterState }) => {
    seen.push(clusterState);
    return { ruling: { kind, reason: 'the test' }, clusterState };
  });
  expect(last.clusterState).toBe(seen.at(-1));
  return seen;
}

describe('a policy decision on fresh facts', () => {
  it.each(['needs-approval', 'unproven'] as const)(
    'is retried when a slow response left a missing reading and an operator would be asked (%s)',
    async (kind) => {
      expect(await decideOnStates(kind, [WITH_GAP, COMPLETE_STATE])).toEqual([WITH_GAP, COMPLETE_STATE]);
    },
  );

  it('is final when the reading is still missing after a few seconds', async () => {
    expect(await decideOnStates('unproven', [WITH_GAP, WITH_GAP, COMPLETE_STATE])).toEqual([WITH_GAP, WITH_GAP]);
  });

  it.each([
    ['no reading is missing', 'needs-approval', COMPLETE_STATE],
    ['the action is pre-approved', 'pre-approved', WITH_GAP],
    ['the action is forbidden anyway', 'forbidden', WITH_GAP],
  ] as const)('uses a single observation when %s', async (_, kind, state) => {
    expect(await decideOnStates(kind, [state, COMPLETE_STATE])).toEqual([state]);
  });
});
