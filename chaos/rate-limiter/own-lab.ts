import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connectLimiter, type LimiterLab } from '../../lab/limiter/client.js';
import { getNodePort } from '../../lab/limiter/topology.js';
import { openOwnLab } from '../own-lab.js';
import type { ChaosLab } from '../protocol.js';

export type VerifiedLimiterLab = ChaosLab<LimiterLab>;

/** Opens a rate limiter lab. Throws the same errors as `openOwnLab`. */
export const openLimiterLab = (dir: string): Promise<VerifiedLimiterLab> => openOwnLab(dir, connectLimiter);

const execute = promisify(execFile);

/**
 * Runs a command on one of the lab's Redis servers and returns the reply, one line per element. Throws if the server is
 * not responding.
 */
export async function runRedisCommand(
  lab: LimiterLab,
  server: string,
  ...commandArgs: readonly string[]
): Promise<readonly string[]> {
  const node = lab.topology().nodes.find(({ name }) => name === server);
  const args = ['-p', String(node ? getNodePort(node) : 0), ...commandArgs];
  const { stdout } = await execute(join(lab.dir, 'bin', 'redis-cli'), args, { timeout: 5_000 });
  return stdout.trimEnd().split('\n');
}
