import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type CondaArchive, downloadFromConda, getBinaryCacheDir } from '../../lab/conda.js';

/** Downloads conda-forge packages into the user's cache, unless they are already there. Returns their `bin` folder. */
export async function installCondaPrograms(...archives: readonly CondaArchive[]): Promise<string> {
  const folder = join(getBinaryCacheDir('conda', process.env), archives.map(({ name }) => name).join('+'));
  if (!existsSync(folder)) await downloadFromConda(archives, folder);
  return join(folder, 'bin');
}
