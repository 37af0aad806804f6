import { describe, expect, it } from '@jest/globals';
import { extractEventSequence, type Phase } from '../../../../bench/lab/sequences/sequence.js';
import { readRows } from './recordings.js';

const listEventLines = (fault: string, phase: Phase) =>
  extractEventSequence(readRows(fault))
    .filter((seen) => seen.phase === phase)
    .map(({ s, event }) => `${s} ${event.name}`);

describe('the event sequence of a real cluster', () => {
  it('is extracted for a killed store', () => {
    expect(listEventLines('node_kill', 'during')).toEqual([
      '1 process of T exits',
      '1 status port of T refuses connections',
      '1 clients are refused',
      '1 clients are sent to another store',
      '8 the first leader moves off T',
      '8 first pending peer',
      '10 leaders move',
      '15 T Disconnected',
      '16 clients give up',
      '17 the last leader moves off T',
    ]);
    expect(listEventLines('node_kill', 'after')).toEqual([
      '1.8 status port of T responds',
      '3.8 no peer is pending',
      '11.8 T Up',
      '11.8 T Up and busy',
      '11.8 all stores Up',
      '35.8 leaders return to T',
    ]);
  });

  it('shows that peers rate a frozen store as slow before it loses its first leader', () => {
    const lines = listEventLines('process_pause', 'during');
    expect(lines).toEqual(
      expect.arrayContaining([
        '2 status port of T times out',
        '3 client requests time out',
        '7 first network score about T',
        '9 network scores about T from all others',
        '17 T Disconnected',
      ]),
    );
    expect(lines).not.toContainEqual(expect.stringContaining('refused'));
  });

  it('shows that a killed PD leader affects no client and that its successor starts with no store state', () => {
    expect(listEventLines('pd_leader_kill', 'during')).toEqual([
      '1 PD lists no stores',
      '1 a PD member refuses connections',
      '1 PD says "redirect failed"',
      '1 PD reports a member as unhealthy',
      '13 PD has another leader',
      '13 all stores Disconnected',
      '13 no store has a slow_score',
      '24 all stores Up again',
    ]);
    expect(listEventLines('pd_leader_kill', 'after')).toEqual(['1.7 PD reports all members as healthy']);
  });

  it('shows that store state is reported again only after the two killed PD members restart', () => {
    expect(listEventLines('two_pds_killed', 'after')).toEqual([
      '2.9 PD reports all members as healthy',
      '3.9 PD has a leader',
      '3.9 all stores Disconnected',
      '16.9 all stores Up',
      '16.9 every store has a slow_score',
    ]);
  });

  it('ignores high network scores left by an earlier fault', () => {
    const names = extractEventSequence(readRows('pd_leader_kill')).map(({ event }) => event.name);
    expect(names.filter((name) => name.includes('network'))).toEqual([]);
  });
});
