import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, it } from '@jest/globals';
import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { disconnectClient, findBufferProblems } from '../../../subjects/redis/modes/client-buffers.js';
import { resetSentinel } from '../../../subjects/redis/modes/sentinel-quorum.js';
import type { RedisState } from '../../../subjects/redis/state.js';
import { until } from '../../support/until.js';
import { type TestServer, withServers } from './servers.js';

const TIMEOUT_MS = 120_000;

const follow = ({ address }: TestServer) => ({ replicaof: address.replace(':', ' '), 'repl-diskless-sync-delay': '0' });

/** Samples the deployment until its state satisfies the predicate. */
const observeUntil = (
  what: string,
  observe: (tier: 'placement') => Promise<RedisState>,
  test: (state: RedisState) => boolean,
) =>
  until(what, () => observe('placement').then((state) => (test(state) ? state : undefined)), {
    everyMs: 200,
    deadlineMs: 45_000,
  });

it(
  'finds the replica of a replica, counts a server with two addresses once, and keeps no password',
  () =>
    withServers(async ({ start, createObserver }) => {
      const primary = await start({ 'repl-diskless-sync-delay': '0', masterauth: 'not-to-be-kept' });
      const middle = await start(follow(primary));
      const last = await start(follow(middle));
      const { observe } = createObserver([primary.address.replace('127.0.0.1', 'localhost'), primary.address]);
      const state = await observeUntil(
        'the chain is found',
        observe,
        ({ servers }) => servers.length === 3 && servers.every(({ info, settings }) => info.known && settings.known),
      );
      expect(Object.fromEntries(state.servers.map(({ name, upstream }) => [name, upstream ?? null]))).toEqual({
        [primary.address]: null,
        [middle.address]: primary.address,
        [last.address]: middle.address,
      });
      expect(state.servers.find(({ name }) => name === primary.address)?.settings).toMatchObject({
        value: { masterauth: 'yes' },
      });
      expect(JSON.stringify(state)).not.toContain('not-to-be-kept');

      // A replica that died while Medic was not running still belongs to its replica set.
      last.process.kill('SIGKILL');
      await once(last.process, 'exit');
      const kept = state.servers.map(({ address, before }) => ({
        address,
        before,
        kind: 'server' as const,
        settings: null,
      }));
      const { servers } = await createObserver([primary.address], { kept }).observe('vitals');
      expect(servers.map(({ set }) => set)).toEqual([primary.address, primary.address, primary.address]);
    }),
  TIMEOUT_MS,
);

it(
  'does not count a dead Sentinel that it never saw as a node, and forgets one that a reset removed',
  () =>
    withServers(async ({ start, startSentinel, createObserver }) => {
      const primary = await start();
      const [kept, dead] = [await startSentinel(primary), await startSentinel(primary)];
      const early = createObserver([kept.address]);
      await observeUntil(
        'both Sentinels respond',
        early.observe,
        ({ sentinels }) => sentinels.filter(({ watched }) => watched.known).length === 2,
      );
      dead.process.kill('SIGKILL');

      const late = createObserver([kept.address]);
      const target = `${kept.address} cache`;
      const stale = await observeUntil(
        'a reset is safe',
        late.observe,
        (state) => resetSentinel.precondition(state, target).verdict === 'yes',
      );
      expect([stale.servers.length, stale.sentinels.length]).toEqual([1, 1]);
      expect((await early.observe('vitals')).sentinels).toHaveLength(2);

      expect(await late.http(resetSentinel.call(target, stale) as HttpCall)).toMatchObject({ status: 200, body: '1' });
      await observeUntil('the dead Sentinel is forgotten', early.observe, ({ sentinels }) => sentinels.length === 1);
    }),
  TIMEOUT_MS,
);

it(
  'sees an open slot, and stops monitoring a cluster node that was removed',
  () =>
    withServers(async ({ start, createObserver }) => {
      const settings = { 'cluster-enabled': 'yes' };
      const [owner, peer, removed] = [await start(settings), await start(settings), await start(settings)];
      await owner.send('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
      for (const { address } of [peer, removed]) await owner.send('CLUSTER', 'MEET', ...address.split(':'));
      const { observe } = createObserver([owner.address]);
      await observeUntil(
        'all nodes know each other',
        observe,
        ({ servers }) => servers.filter(({ clusterView }) => clusterView?.knownNodes === 3).length === 3,
      );

      await owner.send('CLUSTER', 'SETSLOT', '7', 'MIGRATING', String(await peer.send('CLUSTER', 'MYID')));
      const id = String(await removed.send('CLUSTER', 'MYID'));
      for (const node of [owner, peer]) await node.send('CLUSTER', 'FORGET', id);
      await removed.send('CLUSTER', 'RESET');
      const state = await observeUntil(
        'the node is forgotten',
        observe,
        ({ servers }) => servers.length === 2 && servers.every(({ clusterView }) => clusterView),
      );
      expect(state.servers.flatMap(({ clusterView }) => clusterView?.openSlots)).toEqual([
        { slot: 7, direction: 'migrating', peer: peer.address },
      ]);
    }),
  TIMEOUT_MS,
);

it(
  'names and disconnects a MONITOR client that has stopped reading',
  () =>
    withServers(async ({ start, createObserver }) => {
      const { address, send } = await start({ maxmemory: '8mb', 'maxmemory-policy': 'allkeys-lru' });
      const socket = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => {});
      try {
        socket.write('MONITOR\r\n');
        await once(socket, 'data');
        socket.pause();
        const { observe, http } = createObserver([address]);
        const full = await until('the buffer is large', async () => {
          await send('EXISTS', 'x'.repeat(1_000_000));
          const state = await observe('vitals');
          return state.servers.flatMap(findBufferProblems).some(({ message }) => message.includes('MONITOR'))
            ? state
            : undefined;
        });
        const [problem] = full.servers.flatMap(findBufferProblems);
        expect(problem?.message).toContain(`127.0.0.1:${socket.localPort}`);
        const [step] = problem?.repair?.steps ?? [];
        const target = step?.kind === 'action' ? step.target : '';
        expect(disconnectClient.precondition(full, target).verdict).toBe('yes');
        expect(await http(disconnectClient.call(target, full) as HttpCall)).toMatchObject({ status: 200, body: '1' });
        await observeUntil(
          'the memory is free',
          observe,
          (state) => disconnectClient.isDone(state, target).verdict === 'yes',
        );
      } finally {
        socket.destroy();
      }
    }),
  TIMEOUT_MS,
);
