import { expect, it } from '@jest/globals';
import { isStrayFile, parseStrayFiles, parseVolumes } from '../../../../subjects/shared/host-diagnostics/volume.js';

const HOST_OUTPUT = `bin/tikv-server --addr=0.0.0.0:20160 --data-dir=/data/tikv-20160 --log-file=/deploy/tikv.log
Filesystem     1024-blocks    Used Available Capacity Mounted on
overlay           25000000 5000000  20000000      20% /
tmpfs               262144  249000     13144      95% /data
`;

it('finds the volume that holds the data directory in a command line', () => {
  const [root, data] = parseVolumes(HOST_OUTPUT);
  expect(root).toMatchObject({ mount: '/', data: [] });
  expect(data).toEqual({ mount: '/data', size: 262_144 * 1024, free: 13_144 * 1024, data: ['/data/tikv-20160'] });
});

it.each([
  ['/data/core.4711', true],
  ['/data/backup-1.tar', true],
  ['/data/tikv-20160/space_placeholder_file', false],
  ['/data/old/000012.sst', false],
  ['/data/old/0000000000000003.raftlog', false],
  ['/data/old/MANIFEST-000004', false],
  ['/data/two words', false],
  ['/data/$(reboot)', false],
])('classifies %s as stray: %s', (path, is) => {
  expect(isStrayFile(path, ['/data/tikv-20160'])).toBe(is);
  const volume = { mount: '/data', size: 1, free: 0, data: ['/data/tikv-20160'] };
  expect(parseStrayFiles(`700 ${path}\n`, volume)).toEqual(is ? [{ path, bytes: 700 }] : []);
});
