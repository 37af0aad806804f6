import { type CondaArchive, downloadFromConda } from '../conda.js';

/** The last release line that is unambiguously free software (BSD licence). */
export const REDIS_VERSION = '7.2.11';

/** All packages that the server needs apart from the C library. */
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

/** Downloads Redis into `folder` using `downloadFromConda`. */
export async function downloadRedis(folder: string): Promise<void> {
  const platform = `${process.platform}-${process.arch}`;
  const archives = ARCHIVES[platform];
  if (!archives) throw new Error(`conda-forge has no Redis ${REDIS_VERSION} for ${platform}`);
  await downloadFromConda(archives, folder);
}
