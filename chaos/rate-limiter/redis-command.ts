import { join } from 'node:path';
import { execa } from 'execa';
import type { LimiterLab } from '../../lab/limiter/client.js';
import { getNodePort } from '../../lab/limiter/topology.js';

/** Runs a command on one of the lab's Redis servers, and returns the lines of the reply. Throws if there is none. */
export async function runRedisCommand(lab: LimiterLab, server: string, ...args: readonly string[]): Promise<string[]> {
  const node = lab.topology().nodes.find(({ name }) => name === server);
  const port = String(node ? getNodePort(node) : 0);
  const { stdout } = await execa(join(lab.dir, 'bin', 'redis-cli'), ['-p', port, ...args], { timeout: 5_000 });
  return stdout.trimEnd().split('\n');
}
