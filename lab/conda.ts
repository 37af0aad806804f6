import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { promisify } from 'node:util';
import { decompress } from 'fzstd';
import { packageRoot } from '../src/util/package-root.js';

/** A conda-forge package for Linux x64 and the files to extract from it. */
export interface CondaArchive {
  readonly name: string;
  /** Older packages are only available as `tar.bz2`. @default 'conda' */
  readonly format?: 'conda' | 'tar.bz2';
  readonly sha256: string;
  readonly files: readonly string[];
}

const CHANNEL = 'https://conda.anaconda.org/conda-forge/linux-64';
const DOWNLOAD_TIMEOUT_MS = 180_000;

/**
 * Downloads packages and installs their files into `folder` atomically. Verifies each hash before unpacking, and throws
 * on any failure.
 */
export async function downloadFromConda(archives: readonly CondaArchive[], folder: string): Promise<void> {
  mkdirSync(dirname(folder), { recursive: true, mode: 0o700 });
  const work = mkdtempSync(`${folder}-`);
  try {
    await Promise.all(archives.map((archive) => unpack(archive, work)));
    moveIntoPlace(join(work, 'out'), folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * Downloads and extracts one package. A `.conda` package is a zip file whose `pkg-...` member is a zstd-compressed tar.
 */
async function unpack(archive: CondaArchive, work: string): Promise<void> {
  const { name, files } = archive;
  const [conda, parts, out] = [join(work, `${name}.conda`), join(work, name), join(work, 'out')];
  writeFileSync(conda, await fetchVerified(archive));
  mkdirSync(out, { recursive: true });
  if (archive.format === 'tar.bz2') return run('tar', ['-xjf', conda, '-C', out, ...files]);
  await run('python3', ['-m', 'zipfile', '-e', conda, parts]);
  const tar = join(parts, 'tar');
  writeFileSync(tar, decompress(await readFile(join(parts, `pkg-${name}.tar.zst`))));
  await run('tar', ['-xf', tar, '-C', out, ...files]);
}

async function fetchVerified({ name, format = 'conda', sha256 }: CondaArchive): Promise<Buffer> {
  const url = `${CHANNEL}/${name}.${format}`;
  const { Agent, fetch } = await import('undici');
  // Trust the same certificate authorities as npm. When tests run behind a proxy, `npm_config_cafile` is the only
  // setting through which they receive the proxy's certificate.
  const caFile = process.env.npm_config_cafile;
  const dispatcher = new Agent({ connect: caFile ? { ca: await readFile(caFile) } : {} });
  const signal = AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS);
  const response = await fetch(url, { dispatcher, signal }).catch((error: Error) => {
    throw new Error(`${url}: ${(error.cause as Error | undefined)?.message ?? error.message}`);
  });
  if (!response.ok) throw new Error(`${url} responded with HTTP ${response.status}`);
  const bytes = Buffer.from(await response.arrayBuffer());
  const found = createHash('sha256').update(bytes).digest('hex');
  if (found !== sha256) throw new Error(`${url} has sha256 ${found}, expected ${sha256}`);
  return bytes;
}

const execute = promisify(execFile);

const run = async (program: string, args: readonly string[]): Promise<void> => {
  await execute(program, args, { timeout: DOWNLOAD_TIMEOUT_MS });
};

/** Renames the download into place, unless another process has already installed it. */
function moveIntoPlace(from: string, folder: string): void {
  if (!existsSync(folder)) renameSync(from, folder);
}

/**
 * Returns the cache directory for a kind of binary. Uses the XDG user cache, or a directory in the checkout if the user
 * has no home directory.
 */
export function getBinaryCacheDir(kind: string, { XDG_CACHE_HOME = '', HOME = '' }: NodeJS.ProcessEnv): string {
  if (isAbsolute(XDG_CACHE_HOME)) return join(XDG_CACHE_HOME, 'medic', kind);
  return isAbsolute(HOME) ? join(HOME, '.cache', 'medic', kind) : join(packageRoot(), '.cache', kind);
}
