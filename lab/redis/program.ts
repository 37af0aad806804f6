import { execFile } from 'node:child_process';
import { accessSync, constants, existsSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { cacheOf } from '../conda.js';
import { downloadRedis, REDIS_VERSION } from './download.js';

/** A real Redis installation that can run on this machine. `server --sentinel` runs Sentinel. */
export interface RedisProgram {
  /** Absolute path of `redis-server`. */
  readonly server: string;
  /** Path of `redis-cli`, in the same directory as the server. */
  readonly cli: string;
  readonly version: string;
}

/** Options for locating Redis. */
export interface RedisSearch {
  readonly env?: NodeJS.ProcessEnv;
  /**
   * Controls whether Redis is downloaded when none is found.
   *
   * @default 'if-missing'
   */
  readonly fetch?: 'if-missing' | 'never';
  /** Receives a progress message when a download starts. */
  readonly tell?: (what: string) => void;
}

/**
 * Minimum Redis version. The lab depends on how Sentinel announces its nodes, and how scripts take keys, from this
 * version on.
 */
const FLOOR = '6.2.0';

/**
 * Finds or downloads Redis. Tries `REDIS_SERVER_PATH`, PATH, an earlier download and conda-forge, in that order. An
 * unusable `REDIS_SERVER_PATH` is an error, with no fallback.
 *
 * @throws MedicError `MEDIC_LAB_FAILED`, listing everything that was tried.
 */
export async function redisProgram({ env = process.env, fetch = 'if-missing', tell }: RedisSearch = {}) {
  const named = env.REDIS_SERVER_PATH;
  if (named) return usable(named).catch((error: Error) => missing(`REDIS_SERVER_PATH=${named}: ${error.message}`));
  const folder = join(cacheOf('redis', env), REDIS_VERSION);
  const tried: string[] = [];
  for (const server of [onPath(env), join(folder, 'bin', 'redis-server')]) {
    if (server === null || !existsSync(server)) continue;
    const found = await usable(server).catch((error: Error) => error);
    if (!(found instanceof Error)) return found;
    tried.push(found.message);
  }
  if (fetch === 'never') return missing(['none here', ...tried].join('; '));
  tell?.(`fetching Redis ${REDIS_VERSION} from conda-forge into ${folder}`);
  await downloadRedis(folder).catch((error: Error) => missing([...tried, error.message].join('; ')));
  return usable(join(folder, 'bin', 'redis-server'));
}

function missing(why: string): never {
  const next = 'Install redis-server (Debian: `apt-get install redis-server`), or set REDIS_SERVER_PATH to one.';
  throw new MedicError('MEDIC_LAB_FAILED', `no Redis ${FLOOR} or newer to be had: ${why}`, next);
}

async function usable(server: string): Promise<RedisProgram> {
  const said = await versionWords(server);
  const version = /\bv=(\d+\.\d+\.\d+)/.exec(said)?.[1];
  if (!version) throw new Error(`${server} --version does not answer like a Redis`);
  if (version.localeCompare(FLOOR, 'en', { numeric: true }) < 0)
    throw new Error(`${server} is ${version}, older than ${FLOOR}`);
  const cli = join(dirname(server), 'redis-cli');
  if (!existsSync(cli)) throw new Error(`no redis-cli lies beside ${server}`);
  return { server, cli, version };
}

const versionWords = (server: string): Promise<string> =>
  new Promise((resolve) => {
    execFile(server, ['--version'], { timeout: 10_000 }, (error, stdout) => resolve(error ? error.message : stdout));
  });

function onPath({ PATH = '' }: NodeJS.ProcessEnv): string | null {
  const files = PATH.split(delimiter)
    .filter(isAbsolute)
    .map((folder) => join(folder, 'redis-server'));
  return files.find(isExecutable) ?? null;
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
