import { describe, expect, it } from '@jest/globals';
import { checkQuorum } from '../../../src/policy/quorum.js';
import type { QuorumState } from '../../../src/policy/quorum-state.js';
import { NOW, OBSERVED_AT } from './cluster.js';

/**
 * Possible states of a member. `behind` is alive but has no up-to-date replica. `leaving` is alive and being removed.
 */
const STATES = ['well', 'dead', 'unknown', 'behind', 'leaving'] as const;
type State = (typeof STATES)[number];

const IDS = ['a', 'b', 'c', 'd', 'e'];

/** Yields every combination of states for `size` members. */
function* generateAllStates(size: number): Generator<readonly State[]> {
  for (let code = 0; code < STATES.length ** size; code += 1)
    yield Array.from(
      { length: size },
      (_, at) => STATES[Math.floor(code / STATES.length ** at) % STATES.length] as State,
    );
}

/** Returns one group with all members, plus every group of three. */
const buildGroups = (ids: readonly string[]): readonly (readonly string[])[] => [
  ids,
  ...ids.flatMap((a, i) => ids.slice(i + 1).flatMap((b, j) => ids.slice(i + j + 2).map((c) => [a, b, c]))),
];

const majority = (voters: readonly string[]): number => Math.floor(voters.length / 2) + 1;

interface World {
  readonly states: ReadonlyMap<string, State>;
  readonly groups: readonly (readonly string[])[];
  readonly touches: readonly string[];
  readonly takesAway: readonly string[];
}

/** Checks whether an action breaks the quorum rules in docs/safety.md. Every member's state must be known. */
function isHarmful({ states, groups, touches, takesAway }: World): boolean {
  const votes = (id: string) => !takesAway.includes(id) && ['well', 'leaving'].includes(states.get(id) ?? '');
  const losesMajority = groups.some((voters) => voters.filter(votes).length < majority(voters));
  const isSick = (id: string) => ['dead', 'leaving'].includes(states.get(id) ?? '') && !touches.includes(id);
  return (takesAway.length > 0 && losesMajority) || takesAway.length > 1 || [...states.keys()].some(isSick);
}

/**
 * Returns `broken` if the action is harmful whatever state the unknown members are in, and `holds` if it is never
 * harmful. An extra live member never makes things worse, so it is enough to check two cases: all unknown members
 * alive, and all of them dead.
 */
function getModelVerdict(world: World): string {
  const whereUnknown = (state: State): World => ({
    ...world,
    states: new Map([...world.states].map(([id, seen]) => [id, seen === 'unknown' ? state : seen])),
  });
  if (isHarmful(whereUnknown('well'))) return 'broken';
  return isHarmful(whereUnknown('dead')) ? 'unproven' : 'holds';
}

const buildQuorumState = ({ states, groups }: World): QuorumState => ({
  observedAt: OBSERVED_AT,
  gap: null,
  members: [...states].map(([id, state]) => ({
    id,
    alive: state === 'unknown' ? 'unknown' : state === 'dead' ? 'no' : 'yes',
    impaired: state === 'leaving' ? 'being removed' : null,
  })),
  groups: groups.map((voters) => ({
    id: voters.join(''),
    voters,
    need: majority(voters),
    behind: voters.filter((id) => states.get(id) === 'behind'),
  })),
});

describe('the quorum check, compared with a model of every small cluster', () => {
  it.each([3, 4, 5])('agrees for %i members in every state, whichever are touched or taken down', (size) => {
    const ids = IDS.slice(0, size);
    const acts = [
      { touches: ['a'], takesAway: [] },
      { touches: ['a'], takesAway: ['a'] },
      { touches: ['a', 'b'], takesAway: ['a', 'b'] },
    ];
    const differ: string[] = [];
    const seen = new Map<string, number>();
    for (const states of generateAllStates(size)) {
      for (const groups of [[ids], buildGroups(ids)]) {
        for (const act of acts) {
          const world = { states: new Map(ids.map((id, at) => [id, states[at] as State])), groups, ...act };
          const model = getModelVerdict(world);
          const { kind } = checkQuorum({
            quorumState: buildQuorumState(world),
            influence: act,
            now: NOW,
            maxStateAgeMs: 5_000,
          });
          seen.set(model, (seen.get(model) ?? 0) + 1);
          if (kind !== model)
            differ.push(
              `${states.join(' ')}, ${groups.length} groups, takes ${act.takesAway.join(' ')}: ${kind}, not ${model}`,
            );
        }
      }
    }
    expect(differ).toEqual([]);
    expect([...seen.keys()].sort()).toEqual(['broken', 'holds', 'unproven']);
  });
});
