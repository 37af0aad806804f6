import type { NeighbourChanges } from '../../domain/drift/comparison.js';
import type { Instant } from '../../domain/ids.js';
import type { NodeDescription } from '../../subject/members.js';
import type { CollectDeps } from '../snapshot/collect.js';
import { omitNames } from '../snapshot/node-secrets.js';
import { SECRET_FILE } from '../snapshot/path-facts.js';
import { isVerbatim } from '../snapshot/secrets.js';
import type { Snapshot } from '../snapshot/snapshot.js';
import type { BaselineStore } from '../snapshot/store.js';
import { KEY_FILE } from './contents.js';
import { listFileChanges } from './differences.js';
import type { HostFiles } from './files.js';
import { hasSameStartFiles, isNearby } from './node-view.js';

/* Answers that need no read of a node, because one pass over its host shows that its snapshot still holds. */

interface Deps extends Pick<CollectDeps, 'findIndex' | 'now'> {
  readonly store: BaselineStore;
  /** A pass may be this old, like the cluster state. */
  readonly sampleMs: number;
}

/** A container's settings are not in any file that the index has. */
async function findUnchanged(node: NodeDescription, { findIndex, store, now, sampleMs }: Deps) {
  const index = node.runner.kind === 'systemd' ? findIndex?.(node.host) : undefined;
  if (!index) return null;
  const [baseline, files] = await Promise.all([store.read(node), index.read(now() - sampleMs)]);
  const isSame =
    baseline && files.ok && [baseline.atStart, baseline.latest].every((one) => hasSameStartFiles(one, index));
  return isSame ? { ...baseline, index, files: files.value } : null;
}

/** Returns `null` unless the node still runs the process and has the startup files of its snapshot. */
export async function recallNeighbour(
  node: NodeDescription,
  startedAt: Instant,
  deps: Deps,
): Promise<NeighbourChanges | null> {
  const { process, facts } = (await findUnchanged(node, deps))?.latest ?? {};
  const isSameRun = process?.startedAtMs === Date.parse(startedAt) && facts?.['clock offset'] === 'ok';
  return isSameRun ? { isFailing: false, startedAt, changes: [] } : null;
}

/** Only the edit of a file elsewhere cannot give a node another file to read, as a new drop-in or link can. */
const mayHaveNewFiles = ({ files, latest }: { readonly files: HostFiles; readonly latest: Snapshot }): boolean =>
  listFileChanges(files, Date.parse(latest.at)).some(
    ({ path, before, after }) => before?.entry !== 'file' || after?.entry !== 'file' || isNearby(latest, path),
  );

/** Says which paths a node uses. Returns `null` if it has restarted since its snapshot, or may read other files now. */
export async function recallDependencies(
  node: NodeDescription,
  startedAt: Instant,
  deps: Deps,
): Promise<Snapshot['dependencies'] | null> {
  const found = await findUnchanged(node, deps);
  const isSameRun = found?.latest.process.startedAtMs === Date.parse(startedAt);
  return found && isSameRun && !mayHaveNewFiles(found) ? found.latest.dependencies : null;
}

/** Lists the secrets in a node's folders. Returns `null` if its startup files or its unit may have any more. */
export async function recallSecrets(node: NodeDescription, deps: Deps): Promise<readonly string[] | null> {
  const found = await findUnchanged(node, deps);
  if (!found || mayHaveNewFiles(found)) return null;
  const { lines, facts, inodes, configFolders = [] } = found.latest;
  const isPlain = ([key, value]: [string, string | null]) =>
    value?.startsWith(SECRET_FILE) ? KEY_FILE.test(key.slice(key.indexOf('/'))) : isVerbatim(value ?? '');
  if (!Object.entries(facts).every(isPlain) || !Object.values(lines).flat().every(isVerbatim)) return null;
  return omitNames(await found.index.listSecrets(found.files, configFolders), node, Object.keys(inodes));
}
