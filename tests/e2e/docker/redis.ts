import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { stringify } from 'yaml';
import type { DockerEngine } from '../../support/docker/engine.js';
import { redisLayer } from '../../support/images/layers.js';
import { type IsolatedMedic, runIsolatedCli, startIsolatedMedic } from '../../support/isolated-host/medic.js';
import { until } from '../../support/until.js';

const IMAGE = 'localhost/cache:1';
const SENTINEL_CONFIG = 'sentinel resolve-hostnames yes\nsentinel monitor main primary 6379 2\n';
const TIMEOUT_MS = 600_000;

/**
 * The Compose services. As in a default Redis setup, the nodes address each other partly by service name and partly by
 * IP address.
 */
const SERVICES = {
  primary: { image: IMAGE, command: ['redis-server', '--protected-mode', 'no'] },
  replica: {
    image: IMAGE,
    command: ['redis-server', '--protected-mode', 'no', '--replicaof', 'primary', '6379'],
    depends_on: ['primary'],
  },
  sentinel: { image: IMAGE, command: ['redis-sentinel', '/conf/sentinel.conf'], scale: 3, depends_on: ['replica'] },
};

export function describeComposeRedis(getEngine: () => DockerEngine): void {
  describe('Redis with Sentinel in a Compose project', () => {
    let folder: string;
    let medic: IsolatedMedic | undefined;
    const compose = (...args: string[]) => getEngine().compose('--file', join(folder, 'compose.yaml'), ...args);

    beforeAll(async () => {
      const engine = getEngine();
      folder = join(engine.host.folder, 'cache');
      mkdirSync(folder);
      const files = { '/conf/sentinel.conf': SENTINEL_CONFIG };
      await engine.loadImage({ name: IMAGE, layers: [await redisLayer(), { files }] });
      writeFileSync(join(folder, 'compose.yaml'), stringify({ services: SERVICES }));
      await compose('up', '--detach', '--pull', 'never');
      const isWatched = async () => {
        const info = await engine.docker('exec', 'cache-sentinel-1', 'redis-cli', '-p', '26379', 'info', 'sentinel');
        return info.includes('slaves=1,sentinels=3') || undefined;
      };
      await until('the Sentinels to know all nodes', isWatched, { deadlineMs: 120_000, everyMs: 500 });
    }, TIMEOUT_MS);
    afterAll(async () => {
      await medic?.stop();
      await compose('down', '--timeout', '0');
    }, TIMEOUT_MS);

    it(
      'is found by its project name, and a killed replica is started again',
      async () => {
        const { host, docker } = getEngine();
        const { stderr } = await runIsolatedCli(host, folder, ['init', '--compose', 'cache']);
        expect(stderr).toContain('cache: 2 servers, 3 Sentinels, 5 hosts');
        const config = join(folder, 'medic.yaml');
        writeFileSync(config, readFileSync(config, 'utf8').replace('autonomy: observe', 'autonomy: ask'));
        const started = await startIsolatedMedic(host, folder);
        medic = started;
        const isSampled = async () => (await started.cli('diff', 'replica:6379')).stdout.includes('snapshot of');
        await until('a snapshot of the replica', async () => (await isSampled()) || undefined, { deadlineMs: 120_000 });

        await host.run('kill', ['-KILL', await docker('inspect', '--format', '{{.State.Pid}}', 'cache-replica-1')]);

        const ticket = await started.waitForProposal('cache', { class: 'process-dead', target: 'replica:6379' });
        await started.approveUntil(ticket, 'resolved');
        expect(await docker('exec', 'cache-replica-1', 'redis-cli', 'info')).toContain('master_link_status:up');
      },
      TIMEOUT_MS,
    );
  });
}
