import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { getBinaryCacheDir } from '../../lab/conda.js';

const TIMEOUT_MS = 600_000;

/** Arguments: the prefix, then the packages. The marker file tells a complete prefix from an interrupted install. */
const INSTALL_SCRIPT = `prefix=$1; shift
[ -e "$prefix/.installed" ] && exit
rm -rf "$prefix"
micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$prefix" "$@"
touch "$prefix/.installed"`;

/**
 * Installs conda-forge packages into the user's cache with `micromamba`, unless they are already there.
 *
 * @param versions - The exact version of each package, by name.
 * @returns The prefix, whose `bin` folder holds the programs.
 */
export async function installCondaPackages(versions: Readonly<Record<string, string>>): Promise<string> {
  const cache = getBinaryCacheDir('conda', process.env);
  const specs = Object.entries(versions).map(([name, version]) => `${name}==${version}`);
  const prefix = join(cache, specs.join('_').replaceAll('==', '-'));
  mkdirSync(cache, { recursive: true });
  await execa('flock', [`${prefix}.lock`, 'sh', '-ec', INSTALL_SCRIPT, 'install', prefix, ...specs], {
    env: { MAMBA_ROOT_PREFIX: join(cache, 'root') },
    timeout: TIMEOUT_MS,
  });
  return prefix;
}

export const installCondaPackage = (name: string, version: string): Promise<string> =>
  installCondaPackages({ [name]: version });
