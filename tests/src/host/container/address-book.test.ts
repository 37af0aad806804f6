import { describe, expect, it } from '@jest/globals';
import { createAddressBook } from '../../../../src/host/container/address-book.js';
import { EMPTY_OUTCOME, type Host } from '../../../../src/host/host.js';

function openBook(output: string) {
  const world = { output, nowMs: 0, isAlive: true, queries: 0 };
  const machine: Host = {
    name: 'here',
    async run({ sink }) {
      world.queries += 1;
      sink?.(Buffer.from(world.output));
      return { ...EMPTY_OUTCOME, exitCode: 0, head: world.output, bytes: world.output.length };
    },
  };
  const addressBook = createAddressBook({
    engine: 'docker',
    machine,
    isAlive: () => world.isAlive,
    clock: () => world.nowMs,
  });
  for (const name of ['a', 'b']) addressBook.add(name);
  return { addressBook, world };
}

const settle = () => new Promise(setImmediate);

describe('the addresses of containers', () => {
  it('are read with one query, and not again while the processes stay the same', async () => {
    const { addressBook, world } = openBook('address /a 41 172.18.0.2\naddress b 42 172.18.0.3 172.19.0.3\n');
    expect(await Promise.all([addressBook.find('a'), addressBook.find('b')])).toMatchObject([
      { ips: ['172.18.0.2'] },
      { ips: ['172.18.0.3', '172.19.0.3'] },
    ]);
    world.nowMs = 20_000;
    await addressBook.find('a');
    expect(world.queries).toBe(1);
  });

  it('are updated when a container restarts with the former address of another', async () => {
    const { addressBook, world } = openBook('address /a 41 172.18.0.2\naddress /b 42 172.18.0.3\n');
    await addressBook.find('a');
    Object.assign(world, { output: 'address /a 50 172.18.0.3\naddress /b 0 \n', nowMs: 1_000, isAlive: false });
    await addressBook.find('a');
    await settle();
    expect([await addressBook.find('a'), await addressBook.find('b')]).toMatchObject([
      { ips: ['172.18.0.3'] },
      { kind: 'stopped' },
    ]);
    expect(addressBook.findOwner('172.18.0.3')).toBe('a');
  });

  it('are kept while the engine is down', async () => {
    const { addressBook, world } = openBook('address /a 41 172.18.0.2\naddress /b 0 \n');
    await addressBook.find('a');
    Object.assign(world, { output: 'Cannot connect to the Docker daemon\n', nowMs: 120_000 });
    expect([await addressBook.find('a'), await addressBook.find('b')]).toMatchObject([
      { ips: ['172.18.0.2'] },
      { kind: 'unknown', why: 'Cannot connect to the Docker daemon' },
    ]);
  });

  it('are unknown, not stopped, for a container that is missing or has no address', async () => {
    const { addressBook } = openBook('address /a 41 invalid IP\nError: No such container: b\n');
    expect([await addressBook.find('a'), await addressBook.find('b')]).toMatchObject([
      { kind: 'unknown' },
      { kind: 'unknown' },
    ]);
  });
});
