import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { stringify } from 'yaml';
import type { DockerEngine } from '../../support/docker/engine.js';
import { redisLayer } from '../../support/images/layers.js';
import { runIsolatedCli, startIsolatedMedic } from '../../support/isolated-host/medic.js';
import { until } from '../../support/until.js';

const IMAGE = 'localhost/cache:1';
const SENTINEL_CONFIG = 'sentinel resolve-hostnames yes\nsentinel monitor main primary 6379 2\n';

/**
 * The Compose services. As in a default Redis setup, the nodes address each other partly by service name and partly by
 * IP address.
 */
const SERVICES = {
  primary: { image: IMAGE, command: ['redis-server', '--protected-mode', 'no', '--repl-diskless-sync-delay', '0'] },
  replica: {
    image: IMAGE,
    command: ['redis-server', '--protected-mode', 'no', '--replicaof', 'primary', '6379'],
    depends_on: ['primary'],
  },
  sentinel: { image: IMAGE, command: ['redis-sentinel', '/conf/sentinel.conf'], scale: 3, depends_on: ['replica'] },
};

/** Has Medic find Redis with Sentinel by the name of its Compose project, and start a killed replica. */
export async function repairComposeRedis(engine: DockerEngine): Promise<void> {
  const folder = join(engine.host.folder, 'cache');
  const compose = (...args: string[]) => engine.compose('--file', join(folder, 'compose.yaml'), ...args);
  mkdirSync(folder);
  const files = { '/conf/sentinel.conf': SENTINEL_CONFIG };
  await engine.loadImage({ name: IMAGE, layers: [await redisLayer(), { files }] });
  writeFileSync(join(folder, 'compose.yaml'), stringify({ services: SERVICES }));
  try {
    await compose('up', '--detach', '--pull', 'never');
    const isWatched = async () => {
      const info = await engine.docker('exec', 'cache-sentinel-1', 'redis-cli', '-p', '26379', 'info', 'sentinel');
      return info.includes('slaves=1,sentinels=3') || undefined;
    };
    await until('the Sentinels to know all nodes', isWatched, { deadlineMs: 120_000, everyMs: 500 });
    await repairReplica(engine, folder);
  } finally {
    await compose('down', '--timeout', '0');
  }
}

async function repairReplica({ host, docker }: DockerEngine, folder: string): Promise<void> {
  const { stderr } = await runIsolatedCli(host, folder, ['init', '--compose', 'cache']);
  expect(stderr).toContain('cache: 2 servers, 3 Sentinels, 5 hosts');
  const config = join(folder, 'medic.yaml');
  writeFileSync(config, readFileSync(config, 'utf8').replace('autonomy: observe', 'autonomy: ask'));
  const medic = await startIsolatedMedic(host, folder, { profile: 'real' });
  try {
    await medic.waitForSnapshot('cache', 'replica:6379');
    expect((await medic.cli('diff', 'replica:6379')).stdout).toContain('snapshot of');

    await host.run('kill', ['-KILL', await docker('inspect', '--format', '{{.State.Pid}}', 'cache-replica-1')]);

    const ticket = await medic.waitForProposal('cache', { class: 'process-dead', target: 'replica:6379' });
    await medic.approveUntil(ticket, 'resolved');
    expect(await docker('exec', 'cache-replica-1', 'redis-cli', 'info')).toContain('master_link_status:up');
  } finally {
    await medic.stop();
  }
}
