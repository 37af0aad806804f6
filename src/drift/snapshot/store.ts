import { gunzipSync, gzipSync } from 'node:zlib';
import { getDifferenceKey } from '../../domain/drift/comparison.js';
import type { Instant, Target } from '../../domain/ids.js';
import type { ObjectStore } from '../../evidence/object-store.js';
import type { Host } from '../../host/host.js';
import type { NodeDescription } from '../../subject/members.js';
import { openKeyedHash } from './keyed-hash.js';
import { indexFacts, isChangedSinceStart, PATH_KINDS, type Snapshot } from './snapshot.js';
import { redactStored, withholdClosedFiles } from './stored-masks.js';

export interface Baseline {
  /** The first snapshot of the latest healthy run. It has the files and permissions that the run started with. */
  readonly atStart: Snapshot;
  /** The latest snapshot after which the node stayed healthy. */
  readonly latest: Snapshot;
  /** What `atStart` was until the node started with other files, and when that was. */
  readonly replaced?: { readonly at: Instant; readonly snapshot: Snapshot };
}

export const mapBaseline = (
  { atStart, latest, replaced }: Baseline,
  change: (snapshot: Snapshot) => Snapshot,
): Baseline => ({
  atStart: change(atStart),
  latest: change(latest),
  ...(replaced && { replaced: { ...replaced, snapshot: change(replaced.snapshot) } }),
});

export interface BaselineStore {
  /** Returns `null` if there is no baseline, if it is damaged, or if it is for another host or unit. */
  read(node: NodeDescription): Promise<Baseline | null>;
  write(node: NodeDescription, baseline: Baseline): Promise<void>;
}

const FORMAT = 1;
const SUFFIX = '.json.gz';
const MAX_STORED_BYTES = 16 * 1024 * 1024;

const getFolder = (subject: string): string => `snapshots/${subject}`;

export const listNodesWithSnapshots = async (objects: ObjectStore, subject: string): Promise<readonly Target[]> =>
  (await objects.list(getFolder(subject)))
    .filter((name) => name.endsWith(SUFFIX))
    .map((name) => decodeURIComponent(name.slice(0, -SUFFIX.length)));

const getLastSeenName = (subject: string): string => `${subject}/last-seen`;

export async function removeOldSnapshots(objects: ObjectStore, subject: string, beforeMs: number): Promise<number> {
  const remove = (of: string) => objects.removeOlder(getFolder(of), beforeMs, (name) => !name.endsWith(SUFFIX));
  return (await remove(subject)) + (await remove(getLastSeenName(subject)));
}

/** Keeps how each node looked when a change was last seen on it, whether it was healthy or not. */
export const openLastSeenStore = (
  objects: ObjectStore,
  subject: string,
  hosts?: ReadonlyMap<string, Host>,
): BaselineStore => openBaselineStore(objects, getLastSeenName(subject), hosts);

/**
 * Keeps one compressed object per node. Corruption is detected by the compression format's checksum.
 *
 * @param hosts - Needed wherever a snapshot's text can be shown, because it may be from before `readAsRoot: false`.
 */
export function openBaselineStore(
  objects: ObjectStore,
  subject: string,
  hosts?: ReadonlyMap<string, Host>,
): BaselineStore {
  const getName = ({ name }: NodeDescription) => `${getFolder(subject)}/${encodeURIComponent(name)}${SUFFIX}`;
  const getKey = ({ host, runner }: NodeDescription) => JSON.stringify([FORMAT, host, runner]);
  // Redacting a baseline costs far more than fetching it, and one comparison reads it several times.
  const parsed = new Map<Target, WeakRef<{ key: string; content: Uint8Array; baseline: Baseline }>>();
  const write: BaselineStore['write'] = (node, baseline) =>
    objects.write(
      getName(node),
      gzipSync(JSON.stringify({ key: getKey(node), hidesValues: true, baseline }), { level: 1 }),
    );
  return {
    async read(node) {
      const [key, content] = [getKey(node), await objects.read(getName(node))];
      if (!content) return null;
      const known = parsed.get(node.name)?.deref();
      if (known?.key === key && Buffer.compare(known.content, content) === 0) return known.baseline;
      try {
        const stored = JSON.parse(String(gunzipSync(content, { maxOutputLength: MAX_STORED_BYTES })));
        if (stored.key !== key) return null;
        const hash = await openKeyedHash(objects).catch(() => undefined);
        const redacted = mapBaseline(stored.baseline, (one) => redactStored(one, undefined, hash));
        // What a release up to 0.6.0 stored may hold passwords. If it cannot be replaced now, the next read tries again.
        if (hash && !stored.hidesValues) await write(node, redacted).catch(() => {});
        const baseline = mapBaseline(redacted, (one) => withholdClosedFiles(one, hosts?.get(node.host)));
        parsed.set(node.name, new WeakRef({ key, content, baseline }));
        return baseline;
      } catch {
        return null;
      }
    },
    write,
  };
}

/** A bad version may break only other services, and so become the baseline. The one before it is kept this long. */
const SUSPECT_MS = 6 * 3_600_000;

export function advanceBaseline(baseline: Baseline | null, snapshot: Snapshot): Baseline {
  if (!baseline) return { atStart: snapshot, latest: snapshot };
  const { atStart } = baseline;
  const isSameRun = snapshot.process.runId !== null && snapshot.process.runId === atStart.process.runId;
  const next = isSameRun ? atStart : keepProvenFiles(snapshot, atStart);
  const isChanged = (name: string) =>
    atStart.inodes[name]?.number !== next.inodes[name]?.number ||
    atStart.lines[name]?.join() !== next.lines[name]?.join();
  const replaced = atStart.dependencies.startFiles.some(isChanged)
    ? { at: snapshot.at, snapshot: atStart }
    : baseline.replaced;
  const isSuspect = replaced && Date.parse(snapshot.at) - Date.parse(replaced.at) < SUSPECT_MS;
  return { atStart: next, latest: snapshot, ...(isSuspect && { replaced }) };
}

/** A startup file that changed after the start keeps its old version: the new one is not known to work. */
function keepProvenFiles(snapshot: Snapshot, earlier: Snapshot): Snapshot {
  const facts = indexFacts(Object.entries(snapshot.facts));
  const [lines, inodes] = [{ ...snapshot.lines }, { ...snapshot.inodes }];
  for (const name of snapshot.dependencies.startFiles.filter((path) => isChangedSinceStart(snapshot, path))) {
    const [inode, text] = [earlier.inodes[name], earlier.lines[name]];
    if (!inode) continue;
    inodes[name] = inode;
    if (text) lines[name] = text;
    for (const key of PATH_KINDS.map((kind) => getDifferenceKey({ kind, name }))) {
      const value = earlier.facts[key];
      if (value !== undefined) facts[key] = value;
    }
  }
  return { ...snapshot, facts, lines, inodes };
}
