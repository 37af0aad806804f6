import type { Comparison } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import { isUnder } from '../host-index/files.js';
import type { Collection } from '../snapshot/collect.js';
import { HOST_FILES } from '../snapshot/snapshot.js';

const MAX_CONFIG_FILES = 40;

/** Without a snapshot from before the fault, a file's age is the only sign of an edit. */
export function listConfigFiles({ snapshot, clock, hostFiles }: Collection): Comparison['configFiles'] {
  const read = Object.entries(snapshot.inodes).filter(([path]) => snapshot.lines[path] && !HOST_FILES.includes(path));
  const indexed = Object.entries(hostFiles?.ok ? hostFiles.value.current : {}).filter(
    ([path, { entry }]) => entry === 'file' && !snapshot.lines[path] && isUnder(path, snapshot.configFolders ?? []),
  );
  return [...read, ...indexed]
    .sort(([, a], [, b]) => b.modifiedAtMs - a.modifiedAtMs)
    .slice(0, MAX_CONFIG_FILES)
    .map(([path, { modifiedAtMs }]) => ({ path, writtenAt: instant(modifiedAtMs - clock.offsetMs) }));
}
