import { execFile } from 'node:child_process';
import { accessSync, constants, existsSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { type CondaArchive, downloadFromConda, getBinaryCacheDir } from '../conda.js';

/** The Redis version to download. 7.2 is the last release line that is unambiguously free software (BSD licence). */
const REDIS_VERSION = '7.2.11';

/** The conda-forge packages that the Redis server needs apart from the C library, by platform. */
const ARCHIVES: Readonly<Record<string, readonly CondaArchive[]>> = {
  'linux-x64': [
    {
      name: `redis-server-${REDIS_VERSION}-h26f9b46_0`,
      sha256: 'b3c7deed195bd314ae452ba917863039351946188284667556ecdd102e2cf704',
      files: ['bin/redis-server', 'bin/redis-cli'],
    },
    {
      name: 'openssl-3.5.6-h35e630c_0',
      sha256: '02f1c302bb0014fa24194243238714dfa657975079a0385dc6cc4912475e7cdc',
      files: ['lib/libssl.so.3', 'lib/libcrypto.so.3'],
    },
  ],
};

/** A real Redis installation that can run on this machine. `server --sentinel` runs Sentinel. */
export interface RedisProgram {
  /** Absolute path of `redis-server`. */
  readonly server: string;
  /** Path of `redis-cli`, in the same directory as the server. */
  readonly cli: string;
  readonly version: string;
}

/** Options for locating Redis. */
export interface RedisSearchOptions {
  readonly env?: NodeJS.ProcessEnv;
  /**
   * Controls whether Redis is downloaded when none is found.
   *
   * @default 'if-missing'
   */
  readonly fetch?: 'if-missing' | 'never';
  /** Receives a progress message when a download starts. */
  readonly onProgress?: (what: string) => void;
}

/**
 * Minimum Redis version. The lab relies on two behaviours of this version and later: how Sentinel announces its nodes,
 * and how keys are passed to scripts.
 */
const MIN_REDIS_VERSION = '6.2.0';

/**
 * Finds or downloads Redis. Tries `REDIS_SERVER_PATH`, PATH, an earlier download and conda-forge, in that order. An
 * unusable `REDIS_SERVER_PATH` is an error, with no fallback.
 *
 * @throws MedicError `MEDIC_LAB_FAILED`, listing everything that was tried.
 */
export async function resolveRedisProgram({
  env = process.env,
  fetch = 'if-missing',
  onProgress,
}: RedisSearchOptions = {}) {
  const named = env.REDIS_SERVER_PATH;
  if (named)
    return validateRedisProgram(named).catch((error: Error) =>
      throwRedisMissing(`REDIS_SERVER_PATH=${named}: ${error.message}`),
    );
  const folder = join(getBinaryCacheDir('redis', env), REDIS_VERSION);
  const tried: string[] = [];
  for (const server of [findRedisOnPath(env), join(folder, 'bin', 'redis-server')]) {
    if (server === null || !existsSync(server)) continue;
    const found = await validateRedisProgram(server).catch((error: Error) => error);
    if (!(found instanceof Error)) return found;
    tried.push(found.message);
  }
  if (fetch === 'never') return throwRedisMissing(['none is installed', ...tried].join('; '));
  onProgress?.(`downloading Redis ${REDIS_VERSION} from conda-forge into ${folder}`);
  await downloadRedis(folder).catch((error: Error) => throwRedisMissing([...tried, error.message].join('; ')));
  return validateRedisProgram(join(folder, 'bin', 'redis-server'));
}

function throwRedisMissing(why: string): never {
  const next =
    'Install redis-server (Debian: `apt-get install redis-server`), or set REDIS_SERVER_PATH to a redis-server binary.';
  throw new MedicError('MEDIC_LAB_FAILED', `Redis ${MIN_REDIS_VERSION} or newer is not available: ${why}`, next);
}

async function validateRedisProgram(server: string): Promise<RedisProgram> {
  const versionText = await readVersionOutput(server);
  const version = /\bv=(\d+\.\d+\.\d+)/.exec(versionText)?.[1];
  if (!version) throw new Error(`${server} --version did not print a Redis version`);
  if (version.localeCompare(MIN_REDIS_VERSION, 'en', { numeric: true }) < 0)
    throw new Error(`${server} is version ${version}, older than ${MIN_REDIS_VERSION}`);
  const cli = join(dirname(server), 'redis-cli');
  if (!existsSync(cli)) throw new Error(`redis-cli was not found in the same directory as ${server}`);
  return { server, cli, version };
}

const readVersionOutput = (server: string): Promise<string> =>
  new Promise((resolve) => {
    execFile(server, ['--version'], { timeout: 10_000 }, (error, stdout) => resolve(error ? error.message : stdout));
  });

function findRedisOnPath({ PATH = '' }: NodeJS.ProcessEnv): string | null {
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

/** Downloads Redis from conda-forge into `folder`. */
async function downloadRedis(folder: string): Promise<void> {
  const platform = `${process.platform}-${process.arch}`;
  const archives = ARCHIVES[platform];
  if (!archives) throw new Error(`conda-forge has no Redis ${REDIS_VERSION} for ${platform}`);
  await downloadFromConda(archives, folder);
}
