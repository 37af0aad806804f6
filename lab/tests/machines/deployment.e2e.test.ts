import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type ConnectedClient, connectClient } from '../../../app/client/connection.js';
import { readWatchers, type Watcher } from '../../../app/client/watchers.js';
import { TASK_QUEUE } from '../../../app/instance/start-worker.js';
import { until } from '../../../tests/support/until.js';
import { planNetwork } from '../../machines/network.js';
import { type Deployment, startDeployment, WORKERS, type Worker } from './deployment.js';
import { describeMachines, START_TIMEOUT_MS } from './describe-machines.js';
import { isOnPostgres } from './temporal-plans.js';

const CACHES = [6379, 6380, ...(isOnPostgres ? [6381] : [])];

/** Maximum time for the remaining workers to take over monitoring of a lost worker's Redis servers. */
const TAKEOVER_TIMEOUT_MS = 30_000;

describeMachines(
  `three workers, their store and Temporal (${isOnPostgres ? 'on PostgreSQL' : 'its dev server'}), each on a machine`,
  () => {
    const dir = mkdtempSync(join(tmpdir(), 'medic-deployment-'));
    let medic: Deployment;
    let temporal: ConnectedClient;

    /** Resolves once each Redis server is monitored by a worker and its monitoring status satisfies `predicate`. */
    const allWatched = (deadlineMs: number, predicate: (watcher: Watcher) => boolean = () => true) => {
      let seen: readonly Watcher[] = [];
      const pollWatchers = async () => {
        seen = await readWatchers(temporal.client, TASK_QUEUE);
        return (seen.length === CACHES.length && seen.every((one) => one.by !== null && predicate(one))) || undefined;
      };
      return until('each subject to be watched', () => pollWatchers().catch(() => undefined), {
        deadlineMs,
        everyMs: 250,
        seen: () => seen,
      });
    };
    const loseCache = (port: number) =>
      medic.runScript('caches', `systemctl kill --signal=KILL redis-server@${port} || true`);
    const countStarts = async (port: number) =>
      (await medic.runScript('caches', 'cat /var/lib/starts')).split('\n').filter((line) => line === `${port}`).length;
    const repairBegins = (port: number) =>
      until('the repair to begin', async () => (await countStarts(port)) === 2 || undefined, { deadlineMs: 240_000 });
    /** Returns the worker whose SSH session is running the repair. Other workers may be connected for queries. */
    async function repairer(): Promise<Worker> {
      const peers = await medic.runScript(
        'caches',
        `for pid in $(pgrep -f 'systemctl star[t]'); do grep -sz ^SSH_CLIENT= /proc/$pid/environ; done; true`,
      );
      const names = await medic.runScript('caches', 'cat /etc/hosts');
      const found = WORKERS.find((name) => peers.includes(`=${new RegExp(`^(\\S+) ${name}$`, 'm').exec(names)?.[1]} `));
      if (!found) throw new Error(`no worker is running the repair: ${peers}`);
      return found;
    }
    /** Asserts that the Redis server was repaired with exactly one restart and that operators were notified. */
    async function expectRepairedOnce(port: number): Promise<void> {
      const ticket = `cache-${port}/1`;
      const listTicketNotices = () => medic.listNotifications().filter((notice) => notice.ticket === ticket);
      const closed = await until(
        `${ticket} to be closed`,
        () => listTicketNotices().find(({ kind }) => kind === 'closed'),
        {
          deadlineMs: 360_000,
          seen: () => listTicketNotices().map(({ title }) => title),
        },
      );
      expect(closed.text).toBe('resolved');
      expect(await countStarts(port)).toBe(2);
    }
    const waitForStoreNotice = (over: boolean) =>
      until(
        `people to hear ${over ? 'that the store is back' : 'of the store'}`,
        () => medic.listNotifications().find((notice) => notice.about === 'store' && (notice.over ?? false) === over),
        { deadlineMs: 120_000, seen: () => medic.listNotifications().map(({ title }) => title) },
      );

    beforeAll(async () => {
      medic = await startDeployment({ dir, network: planNetwork(dir), caches: CACHES });
      const connect = () => connectClient({ address: medic.address, namespace: 'medic' }).catch(() => undefined);
      temporal = await until('Temporal to answer', connect, { deadlineMs: 60_000 });
      await allWatched(180_000);
    }, START_TIMEOUT_MS);
    afterAll(async () => {
      await temporal?.connection.close();
      await medic?.stop();
      rmSync(dir, { recursive: true, force: true });
    }, 60_000);

    it('keep working when one worker is partitioned during a repair, one is killed, and the last has a full disk', async () => {
      await loseCache(6379);
      await repairBegins(6379);
      const lost = await repairer();
      const [killed, left] = WORKERS.filter((name) => name !== lost) as [Worker, Worker];
      await medic.fillDisk(left);
      const lostMs = Date.now();
      await Promise.all([medic.partition(lost), medic.kill(killed)]);
      const isNew = ({ by, since }: Watcher) => by?.endsWith(`@${left}`) || Date.parse(since ?? '') > lostMs;
      await allWatched(TAKEOVER_TIMEOUT_MS, isNew);
      await expectRepairedOnce(6379);
      const postMortems = await Promise.all(
        WORKERS.map((name) => medic.runScript(name, 'find /etc/medic/knowledge -type f')),
      );
      expect(postMortems.join('\n')).toContain('cache-6379');
      await Promise.all([medic.reconnect(lost), medic.freeDisk(left)]);
    }, 900_000);

    it("keep working when Temporal and the store run out of space, are killed and are partitioned, and notify operators of the store's outage and recovery", async () => {
      const both = ['temporal', 'store'] as const;
      await loseCache(6380);
      await Promise.all(both.map(medic.fillDisk));
      await sleep(10_000);
      await Promise.all(both.map(medic.freeDisk));
      // Kill the services so that systemd restarts them. Once its disk has filled up, SeaweedFS (the object store)
      // accepts no writes until it is restarted.
      await Promise.all(both.map(medic.kill));
      await repairBegins(6380);
      await Promise.all(both.map(medic.partition));
      await sleep(15_000);
      await medic.reconnect('temporal');
      await waitForStoreNotice(false);
      await medic.reconnect('store');
      await waitForStoreNotice(true);
      await expectRepairedOnce(6380);
    }, 900_000);

    if (!isOnPostgres)
      return void process.stderr.write(
        'NOT RUN: the loss of PostgreSQL (TEMPORAL_SERVER_DIR and POSTGRES_DIR are not set)\n',
      );

    it('keep working when the database runs out of space, is killed, and is partitioned during a repair', async () => {
      await loseCache(6381);
      await medic.fillDisk('postgres');
      await sleep(20_000);
      await medic.freeDisk('postgres');
      await medic.kill('postgres');
      await repairBegins(6381);
      await medic.partition('postgres');
      await sleep(15_000);
      await medic.reconnect('postgres');
      await expectRepairedOnce(6381);
    }, 900_000);
  },
);
