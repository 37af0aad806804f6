import { resolve } from 'node:path';
import type { ProfileName } from '../../src/domain/profile.js';
import { type LaunchedDaemon, launchDaemon } from '../labd/daemon.js';
import { connectLimiter, type LimiterLab } from './client.js';

export interface LimiterLaunchOptions {
  readonly dir: string;
  /**
   * The lab's timing profile.
   *
   * @default 'fast'
   */
  readonly profile?: ProfileName;
  /**
   * Lifetime of the lab. With `pipe`, it exits with this process. With `none`, it runs until it is explicitly stopped.
   *
   * @default 'pipe'
   */
  readonly parentLink?: 'pipe' | 'none';
}

/** Starts the daemon (labd) that runs a rate limiter lab. */
export function launchLimiter({
  dir: folder,
  profile,
  parentLink = 'pipe',
}: LimiterLaunchOptions): LaunchedDaemon<LimiterLab> {
  const dir = resolve(folder);
  const args = ['--dir', dir, ...(profile ? ['--profile', profile] : [])];
  return launchDaemon({ dir, script: 'lab/limiter/main.ts', args, parentLink, connect: connectLimiter });
}
