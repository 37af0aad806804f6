import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { resolveRedisProgram } from '../../../lab/redis/program.js';
import { unpackDebianPackage } from '../debian.js';
import type { Layer } from './image.js';

/** A shell and the usual tools in `/bin`, with `/tmp` and the user `root`. */
export async function busyboxLayer(): Promise<Layer> {
  const root = await unpackDebianPackage('busybox-static');
  const busybox = join(root, existsSync(join(root, 'bin')) ? 'bin' : 'usr/bin', 'busybox');
  const applets = (await execa(busybox, ['--list'])).stdout.split('\n').filter((name) => name !== 'busybox');
  return {
    copies: { '/bin/busybox': busybox },
    links: Object.fromEntries(applets.map((name) => [`/bin/${name}`, 'busybox'])),
    files: { '/etc/passwd': 'root:x:0:0::/root:/bin/sh\n', '/etc/group': 'root:x:0:\n' },
    folders: ['/tmp'],
  };
}

export async function redisLayer(): Promise<Layer> {
  const { server, cli } = await resolveRedisProgram();
  return {
    programs: { '/usr/bin/redis-server': server, '/usr/bin/redis-cli': cli },
    links: { '/usr/bin/redis-sentinel': 'redis-server' },
  };
}

/** A layer with the Node.js binary that is running the tests. */
export const nodeLayer = (): Layer => ({ programs: { '/usr/local/bin/node': process.execPath } });
