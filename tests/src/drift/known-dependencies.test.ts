import { expect, it } from '@jest/globals';
import { listKnownDependencies } from '../../../src/drift/compare/known-dependencies.js';
import type { Snapshot } from '../../../src/drift/snapshot/snapshot.js';

const PATHS = ['/data', '/etc', '/etc/app.conf', '/etc/other.conf'];
const facts = Object.fromEntries(PATHS.map((path) => [`entry ${path}`, 'present']));
const snapshot = { facts, inodes: {}, outliers: [], dependencies: {} } as unknown as Snapshot;

it.each([
  [{ kind: 'file', name: '/etc/app.conf' }, ['/etc', '/etc/app.conf']],
  [{ kind: 'iptables', name: 'INPUT -j DROP' }, []],
  [undefined, PATHS],
] as const)('sends a host only the paths that the fact %j needs', (fact, expected) => {
  const { paths } = listKnownDependencies({ atStart: snapshot, latest: snapshot }, { isOwn: true, fact });
  expect([...paths.keys()].sort()).toEqual(expected);
});
