import { describe, expect, it } from '@jest/globals';
import fc from 'fast-check';
import type { Message } from '../../raft/messages.js';
import { RaftNode } from '../../raft/node.js';
import { createEmptyRestored, persist } from '../../raft/restored.js';

const IDS = ['a', 'b', 'c'];
const RECOVERY_TICKS = 100;

/** Three members with instant disks. Fails if a term has two leaders, or if two members apply different entries. */
function createGroup(timeouts: Iterator<number>) {
  const boot = (id: string, disk = createEmptyRestored()) => {
    const options = { id, voters: IDS, electionTicks: 10, heartbeatTicks: 2, random: () => timeouts.next().value };
    return { disk, node: new RaftNode(options, structuredClone(disk)) };
  };
  const members = IDS.map((id) => boot(id));
  const leaders = new Map<number, string>();
  const applied = new Map<number, string>();
  let wire: Message[] = [];

  function tick(isCut: (message: Message) => boolean): void {
    const arriving = wire.filter((message) => !isCut(message));
    wire = [];
    for (const { node, disk } of members) {
      node.tick();
      for (const message of arriving) node.step(message);
      if (node.role === 'leader') {
        expect(leaders.get(node.term) ?? node.id).toBe(node.id);
        leaders.set(node.term, node.id);
      }
      for (let ready = node.ready(); ready; ready = node.ready()) {
        persist(disk, ready);
        wire.push(...ready.messages);
        for (const { index, data } of ready.committed) {
          expect(applied.get(index) ?? data).toBe(data);
          applied.set(index, data);
        }
        node.advance();
      }
    }
  }

  return {
    members,
    applied,
    tick,
    propose: (data: string) => members.map(({ node }) => node.propose(data)),
    restart: (at: number) => members.splice(at, 1, boot(IDS[at]!, members[at]!.disk)),
  };
}

const faults = fc.record({
  kind: fc.constantFrom('isolate', 'mute', 'restart'),
  member: fc.nat(IDS.length - 1),
  ticks: fc.integer({ min: 1, max: 40 }),
});

describe('a Raft group whose members are cut off and restarted', () => {
  it('has one leader in a term, applies the same entries everywhere, and recovers', () => {
    const timeouts = fc.noBias(fc.infiniteStream(fc.noBias(fc.nat(999)).map((number) => number / 1000)));
    const property = fc.property(fc.array(faults, { minLength: 8 }), timeouts, (schedule, random) => {
      const group = createGroup(random);
      for (const [step, { kind, member, ticks }] of schedule.entries()) {
        const id = IDS[member];
        if (kind === 'restart') group.restart(member);
        for (let at = 0; at < ticks; at++) {
          if (at % 4 === 0) group.propose(`${step}.${at}`);
          group.tick(({ from, to }) => (kind !== 'restart' && from === id) || (kind === 'isolate' && to === id));
        }
      }
      for (let at = 0; at < RECOVERY_TICKS; at++) group.tick(() => false);
      group.propose('last');
      for (let at = 0; at < 10; at++) group.tick(() => false);

      expect(group.members.map(({ node }) => group.applied.get(node.appliedIndex))).toEqual(['last', 'last', 'last']);
    });
    fc.assert(property, { seed: 1, numRuns: 50 });
  });
});
