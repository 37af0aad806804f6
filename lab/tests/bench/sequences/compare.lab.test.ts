import { describe, expect, it } from '@jest/globals';
import { compareSequences, listDifferences } from '../../../../bench/lab/sequences/compare.js';
import type { SequenceEvent } from '../../../../bench/lab/sequences/events.js';
import type { EventOccurrence } from '../../../../bench/lab/sequences/sequence.js';

const named = (name: string): SequenceEvent => ({ name, toleranceS: 3, matches: () => true });
const during = (name: string, s: number): EventOccurrence => ({ phase: 'during', event: named(name), s });
const healed = (name: string, s: number): EventOccurrence => ({ ...during(name, s), phase: 'after' });
const differences = (real: EventOccurrence[], standIn: EventOccurrence[]) =>
  listDifferences(compareSequences({ real, standIn }));

describe('a comparison of two sequences', () => {
  it('finds no difference when every event is within its tolerance', () => {
    expect(differences([during('a', 1), healed('a', 9)], [during('a', 4), healed('a', 6)])).toEqual([]);
  });

  it('reports events that came too early or too late', () => {
    const real = [during('a', 10), during('b', 10), healed('c', 10)];
    const standIn = [during('a', 6.9), during('b', 13.1), healed('c', 20)];
    expect(differences(real, standIn)).toEqual(['earlier: a', 'later: b', 'later: healed, c']);
  });

  it('reports events seen on only one side, even if the other side saw them in a different phase', () => {
    expect(differences([during('a', 1)], [healed('a', 1), during('b', 2)])).toEqual([
      'only real: a',
      'only simulated: b',
      'only simulated: healed, a',
    ]);
  });

  it('reports swapped events if they were well apart on the real cluster', () => {
    expect(differences([during('a', 1), during('b', 6)], [during('a', 4), during('b', 3)])).toEqual(['swapped: a < b']);
    expect(differences([during('a', 1), during('b', 5)], [during('a', 4), during('b', 3)])).toEqual([]);
  });

  it('lists events in the order of the real cluster, with the recovery phase last', () => {
    const { events } = compareSequences({
      real: [healed('z', 1), during('b', 2), during('a', 1)],
      standIn: [during('only here', 1.5)],
    });
    expect(events.map(({ event }) => event)).toEqual(['a', 'only here', 'b', 'z']);
  });
});
