import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import { changeMembership, getMemberRole, isJoint, listMembers } from '../../raft/membership.js';
import { QuorumConfig } from '../../raft/quorum.js';
import type { ChangeStep, Membership, NodeId } from '../../raft/types.js';

const add = (id: NodeId): ChangeStep => ({ kind: 'add-voter', id });
const addLearner = (id: NodeId): ChangeStep => ({ kind: 'add-learner', id });
const remove = (id: NodeId): ChangeStep => ({ kind: 'remove', id });

function change(membership: Membership, ...steps: ChangeStep[]): Membership {
  const outcome = changeMembership(membership, steps);
  if (!outcome.ok) throw new Error(outcome.reason);
  return outcome.membership;
}

const step = fc.record({
  kind: fc.constantFrom<ChangeStep['kind']>('add-voter', 'add-learner', 'remove'),
  id: fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f'),
});
const changes = fc.array(fc.array(step, { maxLength: 4 }), { maxLength: 12 });

/**
 * Applies a series of membership changes, skipping any that are refused, and returns every intermediate configuration.
 */
function listConfigurations(all: ChangeStep[][]): Membership[] {
  const configurations: Membership[] = [{ voters: ['a', 'b', 'c'] }];
  for (const steps of all) {
    const outcome = changeMembership(configurations.at(-1)!, steps);
    if (outcome.ok) configurations.push(outcome.membership);
  }
  return configurations;
}

function subsets(ids: readonly NodeId[]): NodeId[][] {
  const numbers = Array.from({ length: 2 ** ids.length }, (_, number) => number);
  return numbers.map((number) => ids.filter((_, at) => (number >> at) & 1));
}

/** Returns the sets of members that can win an election. */
function quorums(membership: Membership): NodeId[][] {
  const electorate = new QuorumConfig(membership);
  const wins = (set: NodeId[]) => electorate.tally(new Map(set.map((id) => [id, true]))) === 'won';
  return subsets(listMembers(membership)).filter(wins);
}

describe('a configuration', () => {
  it('applies a single-member change directly', () => {
    const three = { voters: ['a', 'b', 'c'] };
    expect(change(three, addLearner('d'))).toEqual({ voters: ['a', 'b', 'c'], learners: ['d'] });
    expect(change(change(three, addLearner('d')), add('d'))).toEqual({ voters: ['a', 'b', 'c', 'd'] });
    expect(change(three, remove('b'))).toEqual({ voters: ['a', 'c'] });
    expect(change(three, addLearner('b'))).toEqual({ voters: ['a', 'c'], learners: ['b'] });
  });

  it('is joint while several members change, and a demoted voter votes in the old half until the joint state ends', () => {
    const joint = change({ voters: ['a', 'b', 'c'], learners: ['d'] }, add('d'), addLearner('c'), remove('b'));
    expect(joint).toEqual({ voters: ['a', 'd'], outgoing: ['a', 'b', 'c'], learnersNext: ['c'] });
    expect(['a', 'b', 'c', 'd', 'e'].map((id) => getMemberRole(joint, id))).toEqual([
      'voter',
      'leaving-voter',
      'demoting-voter',
      'incoming-voter',
      null,
    ]);
    expect(listMembers(joint)).toEqual(['a', 'd', 'b', 'c']);
    expect(change(joint)).toEqual({ voters: ['a', 'd'], learners: ['c'] });
  });

  it.each([
    ['joint', { voters: ['a'], outgoing: ['b'] }, [add('c')]],
    ['not-joint', { voters: ['a'] }, []],
    ['no-effect', { voters: ['a'] }, [remove('b')]],
    ['no-effect', { voters: ['a'], learners: ['b'] }, [addLearner('b'), add('c')]],
    ['repeated-member', { voters: ['a'] }, [add('b'), remove('b')]],
    ['no-voter-left', { voters: ['a'] }, [addLearner('a')]],
    ['no-voter-left', { voters: ['a', 'b'] }, [remove('a'), addLearner('b')]],
  ])('refuses with %s when %j is changed by %j', (reason, membership, steps) => {
    expect(changeMembership(membership, steps)).toEqual({ ok: false, reason });
  });

  it('has quorums that intersect every quorum of the previous and next configurations', () => {
    fc.assert(
      fc.property(changes, (all) => {
        const quorumSequence = listConfigurations(all).map(quorums);
        quorumSequence.slice(1).forEach((quorum, at) => {
          for (const old of quorumSequence[at]!)
            for (const next of quorum) expect(old.some((id) => next.includes(id))).toBe(true);
        });
      }),
      { numRuns: 60 },
    );
  });

  it('never makes a member both voter and learner, and never loses its last voter', () => {
    fc.assert(
      fc.property(changes, (all) => {
        for (const membership of listConfigurations(all)) {
          const { voters, outgoing = [], learners = [], learnersNext = [] } = membership;
          expect(voters.length).toBeGreaterThan(0);
          expect([...voters, ...outgoing].filter((id) => learners.includes(id))).toEqual([]);
          expect(learnersNext.filter((id) => voters.includes(id) || !outgoing.includes(id))).toEqual([]);
          expect(isJoint(membership) || learnersNext.length === 0).toBe(true);
        }
      }),
    );
  });
});

describe('quorum counting', () => {
  it('uses the value reached by a majority of both halves, ignoring learners', () => {
    const electorate = new QuorumConfig({ voters: ['a', 'd', 'e'], outgoing: ['a', 'b', 'c'], learners: ['l'] });
    const reached: Record<NodeId, number> = { a: 9, d: 8, e: 7, b: 3, c: 2, l: 9 };
    expect(electorate.getQuorumValue((id) => reached[id] ?? 0)).toBe(3);
  });

  it('wins with a majority of both halves, and loses as soon as one half cannot be won', () => {
    const electorate = new QuorumConfig({ voters: ['a', 'd', 'e'], outgoing: ['a', 'b', 'c'], learners: ['l'] });
    const tally = (yes: NodeId[], no: NodeId[]) =>
      electorate.tally(new Map([...yes.map((id) => [id, true] as const), ...no.map((id) => [id, false] as const)]));
    expect(tally(['a', 'd', 'e', 'l'], [])).toBe('open');
    expect(tally(['a', 'd', 'c'], [])).toBe('won');
    expect(tally(['a', 'd', 'e'], ['b', 'c'])).toBe('lost');
  });

  it('uses a simple majority outside a joint configuration', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(9), { minLength: 1, maxLength: 7 }), (values) => {
        const electorate = new QuorumConfig({ voters: values.map((_, at) => `${at}`) });
        const least = electorate.getQuorumValue((id) => values[Number(id)]!);
        const holders = values.filter((value) => value >= least).length;
        const more = values.filter((value) => value > least).length;
        expect(2 * holders > values.length && 2 * more <= values.length).toBe(true);
      }),
    );
  });
});
