import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { getBinaryCacheDir } from '../../lab/conda.js';

const run = promisify(execFile);
const TIMEOUT_MS = 180_000;

/**
 * Returns a program from a Debian package, which is downloaded once into the user's cache and not installed. Works for
 * any user on Debian, and fetches its own package lists if the system has none.
 *
 * @returns The absolute path of the program, or of an installed copy if there is one.
 */
export async function resolveDebianProgram({
  name,
  file,
}: {
  readonly name: string;
  readonly file: string;
}): Promise<string> {
  return existsSync(`/${file}`) ? `/${file}` : join(await unpackDebianPackage(name), file);
}

/**
 * Downloads and unpacks a Debian package into the user's cache, unless it is already there. Returns the root directory
 * of the unpacked files.
 */
export async function unpackDebianPackage(name: string): Promise<string> {
  const cache = getBinaryCacheDir('debian', process.env);
  const folder = join(cache, name);
  if (!existsSync(folder)) await unpack(name, { cache, folder });
  return folder;
}

async function unpack(
  name: string,
  { cache, folder }: { readonly cache: string; readonly folder: string },
): Promise<void> {
  mkdirSync(cache, { recursive: true });
  const work = mkdtempSync(`${folder}-`);
  try {
    const own = ['state/lists/partial', 'cache/archives/partial'];
    for (const part of own) mkdirSync(join(work, part), { recursive: true });
    const apart = ['-o', `Dir::State::Lists=${join(work, 'state/lists')}`, '-o', `Dir::Cache=${join(work, 'cache')}`];
    await download(name, work, []).catch(async () => {
      await run('apt-get', [...apart, 'update'], { timeout: TIMEOUT_MS });
      await download(name, work, apart);
    });
    const [archive = ''] = readdirSync(work).filter((entry) => entry.endsWith('.deb'));
    await run('dpkg-deb', ['-x', join(work, archive), join(work, 'out')], { timeout: TIMEOUT_MS });
    // Another process may have downloaded the same package in the meantime.
    if (!existsSync(folder)) renameSync(join(work, 'out'), folder);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

const download = (name: string, cwd: string, options: readonly string[]) =>
  run('apt-get', [...options, 'download', name], { cwd, timeout: TIMEOUT_MS });
