import { describe, expect, it } from '@jest/globals';
import { compareSequences, listDifferences } from '../../../../bench/lab/sequences/compare.js';
import type { SequenceEvent } from '../../../../bench/lab/sequences/events.js';
import type { EventOccurrence } from '../../../../bench/lab/sequences/sequence.js';

const buildEvent = (name: string): SequenceEvent => ({ name, toleranceS: 3, matches: () => true });
const duringFault = (name: string, s: number): EventOccurrence => ({ phase: 'during', event: buildEvent(name), s });
const afterHealing = (name: string, s: number): EventOccurrence => ({ ...duringFault(name, s), phase: 'after' });
const differences = (real: EventOccurrence[], simulated: EventOccurrence[]) =>
  listDifferences(compareSequences({ real, standIn: simulated }));

describe('a comparison of two sequences', () => {
  it('finds no difference when every event is within its tolerance', () => {
    expect(
      differences([duringFault('a', 1), afterHealing('a', 9)], [duringFault('a', 4), afterHealing('a', 6)]),
    ).toEqual([]);
  });

  it('reports events that came too early or too late', () => {
    const real = [duringFault('a', 10), duringFault('b', 10), afterHealing('c', 10)];
    const simulated = [duringFault('a', 6.9), duringFault('b', 13.1), afterHealing('c', 20)];
    expect(differences(real, simulated)).toEqual(['earlier: a', 'later: b', 'later: healed, c']);
  });

  it('reports events seen on only one side, even if the other side saw them in a different phase', () => {
    expect(differences([duringFault('a', 1)], [afterHealing('a', 1), duringFault('b', 2)])).toEqual([
      'only real: a',
      'only simulated: b',
      'only simulated: healed, a',
    ]);
  });

  it('reports swapped events if they were well apart on the real cluster', () => {
    expect(differences([duringFault('a', 1), duringFault('b', 6)], [duringFault('a', 4), duringFault('b', 3)])).toEqual(
      ['swapped: a < b'],
    );
    expect(differences([duringFault('a', 1), duringFault('b', 5)], [duringFault('a', 4), duringFault('b', 3)])).toEqual(
      [],
    );
  });

  it('lists events in the order of the real cluster, with the recovery phase last', () => {
    const { events } = compareSequences({
      real: [afterHealing('z', 1), duringFault('b', 2), duringFault('a', 1)],
      standIn: [duringFault('only here', 1.5)],
    });
    expect(events.map(({ event }) => event)).toEqual(['a', 'only here', 'b', 'z']);
  });
});
