import { resolve } from 'node:path';
import type { ProfileName } from '../../src/domain/profile.js';
import { connectLab, type Lab } from './client.js';
import { type LaunchedDaemon, launchDaemon } from './daemon.js';
import { type LabFile, readLabFile } from './files.js';
import type { NodeScripts } from './node-arguments.js';
import { isAlive } from './process-status.js';

/** Lab launch options. Only `dir` is required. The rest use labd's defaults (`fast`, 3 PDs, 4 stores, 24 regions). */
export interface LaunchOptions {
  readonly dir: string;
  readonly profile?: ProfileName;
  readonly pds?: number;
  readonly stores?: number;
  readonly regions?: number;
  readonly regionMib?: number;
  readonly basePort?: number;
  /**
   * Lifetime of the lab. With `pipe`, it exits with this process. With `none`, it runs until it is explicitly stopped.
   *
   * @default 'pipe'
   */
  readonly parentLink?: 'pipe' | 'none';
  /** Scripts to run in place of the PD and TiKV simulators, for testing the lab daemon. */
  readonly scripts?: Partial<NodeScripts>;
}

export type LaunchedLab = LaunchedDaemon<Lab>;

/** Starts the daemon (labd) that runs a TiKV lab. */
export function launchLab({ parentLink = 'pipe', ...options }: LaunchOptions): LaunchedLab {
  const dir = resolve(options.dir);
  return launchDaemon({
    dir,
    script: 'lab/labd/main.ts',
    args: buildLabdArguments({ ...options, dir }),
    parentLink,
    connect: connectLab,
  });
}

/**
 * Finds a running lab (local test cluster) that outlives the process that launched it (`parentLink: 'none'`). A lab
 * that exits with its parent is ignored, because it may still respond even though it is already shutting down.
 */
export function findStandaloneLab(dir: string): Pick<LabFile, 'subject' | 'profile'> | null {
  const lab = readLabFile(dir);
  return lab?.parentLink === 'none' && isAlive(lab.labd) ? { subject: lab.subject, profile: lab.profile } : null;
}

function buildLabdArguments({
  dir,
  profile,
  pds,
  stores,
  regions,
  regionMib,
  basePort,
  scripts,
}: Omit<LaunchOptions, 'parentLink'>): string[] {
  const valued = {
    dir,
    profile,
    pds,
    stores,
    regions,
    'region-mib': regionMib,
    'base-port': basePort,
    'pd-main': scripts?.pd,
    'store-main': scripts?.store,
  };
  const given = Object.entries(valued).filter(([, value]) => value !== undefined);
  return given.flatMap(([name, value]) => [`--${name}`, String(value)]);
}
