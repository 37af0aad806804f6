import { posix } from 'node:path';
import { NETWORK_KINDS } from '../../domain/drift/comparison.js';
import { parseAddress } from '../../subject/address.js';
import type { KnownDependencies } from '../snapshot/script/build-script.js';
import { CHURNING_NAME, type FactId, isBelow, PATH_KINDS, parseFactKey, type Snapshot } from '../snapshot/snapshot.js';
import type { Baseline } from '../snapshot/store.js';

const union = <T>(...lists: readonly (readonly T[] | undefined)[]): T[] => [
  ...new Set(lists.flatMap((list) => list ?? [])),
];

/**
 * Lists what Medic must read on a host to compare a node with a healthy snapshot (`baseline`).
 *
 * @param options.isOwn - False if the snapshot is of another node, whose inode numbers mean nothing on this host.
 * @param options.fact - A property, such as a file's owner, to read even if the snapshot does not include it.
 * @param options.text - A file whose text is needed too.
 */
export function listKnownDependencies(
  baseline: Baseline | undefined,
  { isOwn, fact, text }: { readonly isOwn: boolean; readonly fact?: FactId; readonly text?: string },
): KnownDependencies {
  const snapshots = baseline ? [baseline.atStart, baseline.latest] : [];
  const paths = new Map(fact && [...PATH_KINDS, 'mount'].includes(fact.kind) ? [[fact.name, '']] : []);
  // These facts do not depend on the node's other paths, which can be hundreds, and a verification reads them often.
  const alone = isOwn && fact && ['file', ...NETWORK_KINDS].includes(fact.kind) ? fact.name : null;
  for (const { facts, inodes, outliers } of snapshots)
    for (const { kind, name } of Object.keys(facts).map(parseFactKey)) {
      if (kind !== 'entry' || (outliers.includes(name) && CHURNING_NAME.test(posix.basename(name)))) continue;
      if (alone !== null && name !== alone && !isBelow(alone, name)) continue;
      paths.set(name, paths.get(name) || (isOwn && inodes[name]?.number) || '');
    }
  const all = snapshots.map(({ dependencies }) => dependencies);
  return {
    user: baseline?.latest.dependencies.user ?? null,
    workingDirectory: baseline?.latest.dependencies.workingDirectory ?? null,
    startFiles: union(...all.map(({ startFiles }) => startFiles)),
    // Up to 0.5.0, a snapshot had the text of its nearby files itself.
    texts: union(text ? [text] : [], ...all.map(({ nearbyFiles }) => nearbyFiles)),
    dataDirs: union(...all.map(({ dataDirs }) => dataDirs)),
    logFiles: union(...snapshots.map(({ logFiles }) => logFiles)),
    ports: union(...all.map(({ ports }) => ports)),
    paths,
    ...(baseline && isOwn && { healthyAtMs: Date.parse(baseline.atStart.at) }),
  };
}

export function mergeDependencies(current: Snapshot, healthy: Snapshot | undefined): Snapshot['dependencies'] {
  const [now, before] = [current.dependencies, healthy?.dependencies];
  const { facts } = healthy ?? current;
  const user = before?.user ?? now.user;
  const uid = current.facts[`account ${user?.split(':')[0]}`]?.split(':')[0];
  const devices = Object.keys(facts)
    .filter((key) => now.addresses.some((address) => key.startsWith(`address ${parseAddress(address).host}/`)))
    .flatMap((key) => key.split(' dev ').slice(1));
  return {
    ...now,
    user,
    ...(uid && { uid }),
    ...(devices.length > 0 && { devices }),
    workingDirectory: before?.workingDirectory ?? now.workingDirectory,
    paths: union(before?.paths, now.paths),
  };
}
