import { posix } from 'node:path';
import type { Difference, SpaceUser } from '../../domain/drift/comparison.js';
import type { KeyedHash } from '../snapshot/secrets.js';
import {
  type FactId,
  type FactValue,
  getFact,
  HOST_FILES,
  type Inode,
  isChangedSinceStart,
  isInDataDir,
  PATH_KINDS,
  type Snapshot,
} from '../snapshot/snapshot.js';
import type { Baseline } from '../snapshot/store.js';

export interface CompareContext {
  readonly current: Snapshot;
  readonly baseline: Baseline | null;
  /** The stored snapshots of healthy peers, with each peer's names, addresses and ports replaced by this node's. */
  readonly peers: readonly Baseline[];
  readonly isHealthy: boolean;
  readonly isFailing: boolean;
  /** Directories that exist only while the process runs. */
  readonly runtimeDirs: readonly string[];
  /** Maps each missing path to a nearby file or directory that now has the same inode number. */
  readonly moves: ReadonlyMap<string, { readonly path: string; readonly inode: Inode }>;
  readonly spaceUsers?: ReadonlyMap<string, SpaceUser>;
  readonly clockOffsetMs: number;
  /** The text of each file as it is on the host. Nothing from it may be stored or shown. */
  readonly unredacted?: ReadonlyMap<string, string>;
  /** What the digests of masked lines were made with. */
  readonly hash?: KeyedHash;
}

export interface HealthyValue extends Pick<Difference, 'basis' | 'wasHealthyWith'> {
  readonly value: string | null;
  readonly sources: readonly Snapshot[];
}

/** Unit properties whose changes systemd applies immediately, without a restart. */
const LIVE_PROPERTY = /^(Memory|CPUQuota|AllowedCPUs|TasksMax|IO|IPAddress|FreezerState|Network\.)/;

export const appliesAtStart = ({ kind, name }: FactId): boolean =>
  PATH_KINDS.includes(kind)
    ? !HOST_FILES.includes(name)
    : kind === 'account' || (kind === 'unit' && !LIVE_PROPERTY.test(name));

export function findHealthyValue(fact: FactId, value: string | null, input: CompareContext): HealthyValue | null {
  const own = input.baseline && findOwnValue(fact, value, input.baseline, input);
  if (own && fact.kind === 'setting' && input.current.sharesSettings) return own;
  if (own && !isSameValue(fact, own.value, value)) return isSharedByPeers(fact, value, input) ? { ...own, value } : own;
  const shared = findPeerValue(fact, value, input);
  if (!own || !input.baseline) return shared ?? inferUsualValue(fact, input);
  if (!shared) return own;
  if (appliesAtStart(fact) && isChangedSinceStart(input.baseline.atStart, fact.name)) return shared;
  // The node already had its current value when it was healthy. A long-standing difference from the peers matters only
  // when the node is failing, so only then is the peers' value used as the reference.
  return input.isHealthy ? own : { ...shared, wasHealthyWith: true };
}

function findOwnValue(
  fact: FactId,
  value: string | null,
  baseline: Baseline,
  input: CompareContext,
): HealthyValue | null {
  const [atStart, latest] = [baseline.atStart, baseline.latest].map((snapshot): HealthyValue | null => {
    const healthy = getFact(snapshot, fact);
    if (healthy === undefined || (value === null && marksEarlierRole(fact.name, snapshot, input.current))) return null;
    return { value: healthy, sources: [snapshot], basis: 'snapshot' };
  });
  if (!atStart || !latest) return atStart ?? latest ?? null;
  const isLatest = isSameValue(fact, latest.value, value);
  if (!appliesAtStart(fact)) return isLatest ? { ...atStart, wasHealthyWith: true } : latest;
  // A new file in a data directory may be normal, because a running service creates files there. If there are no peers
  // to compare with, assume that the service created the file only if the service's user owns it.
  if (atStart.value !== null || latest.value === null || !isInDataDir(baseline.latest, fact.name)) return atStart;
  const isOwn = getFact(baseline.latest, { kind: 'owner', name: fact.name }) === baseline.latest.dependencies.user;
  if (!isLatest || (isOwn && input.isHealthy)) return latest;
  return isOwn && input.peers.length === 0 ? { ...atStart, wasHealthyWith: true } : atStart;
}

/**
 * An empty file in a data directory can mark a role, as PostgreSQL's `standby.signal` does. A promotion removes it
 * without a restart, so a snapshot from another role does not show that the node still needs it.
 */
function marksEarlierRole(path: string, snapshot: Snapshot, { role }: Snapshot): boolean {
  const inode = snapshot.inodes[path];
  const isMarker = inode?.type === 'file' && inode.sizeBytes === 0 && isInDataDir(snapshot, path);
  return isMarker && role !== null && role !== snapshot.role;
}

/**
 * Selects the snapshot that shows the value that a peer is actually running with. This is normally the latest snapshot.
 * For something outside the data directory that is read only at startup, it is the first snapshot after the peer
 * started.
 */
const selectProof = (fact: FactId, peer: Baseline): Snapshot =>
  appliesAtStart(fact) && !isInDataDir(peer.latest, fact.name) ? peer.atStart : peer.latest;

/** Checks whether a peer has had its value since it started. A running service changes its own data at any time. */
function isControl(fact: FactId, peer: Baseline): boolean {
  const [proof, atStart] = [selectProof(fact, peer), getFact(peer.atStart, fact)];
  if (isChangedSinceStart(proof, fact.name)) return false;
  return atStart === undefined || isInDataDir(proof, fact.name) || isSameValue(fact, atStart, getFact(proof, fact));
}

/**
 * Checks whether the healthy peers are known to work with a value. A value that a peer was given after it started does
 * not count: that peer has the same change, and may only fail at its next start.
 */
function isSharedByPeers(fact: FactId, value: string | null, { peers }: CompareContext): boolean {
  const informed = peers.filter((peer) => getFact(selectProof(fact, peer), fact) !== undefined);
  return (
    informed.length > 0 &&
    informed.every((peer) => {
      const proof = selectProof(fact, peer);
      // If something is missing from this node, a peer that never had it does not prove that the loss is harmless. This
      // node may be the only one that needs it.
      const isRelevant = value !== null || typeof getFact(peer.atStart, fact) === 'string';
      return isRelevant && isSameValue(fact, getFact(proof, fact), value) && isControl(fact, peer);
    })
  );
}

/** Returns the value on which the healthy peers agree. Values that vary between peers are treated as node-specific. */
function findPeerValue(fact: FactId, value: string | null, { peers, current }: CompareContext): HealthyValue | null {
  const sources = peers
    .filter((peer) => isControl(fact, peer) || !isSameValue(fact, getFact(selectProof(fact, peer), fact), value))
    .map((peer) => selectProof(fact, peer))
    .filter((one) => getFact(one, fact) !== undefined);
  const [first, ...others] = sources.map((source) => getFact(source, fact));
  if (first === undefined) return null;
  const isText = fact.kind === 'file' && sources.every(({ lines }) => lines[fact.name]);
  // Compare file contents with peers only if the snapshots store the file's text. They do not store it for keys and
  // certificates, which differ even between healthy nodes.
  if (fact.kind === 'file' && first !== null && value !== null && !(isText && current.lines[fact.name])) return null;
  return isText || others.every((other) => isSameValue(fact, other, first))
    ? { value: first, sources, basis: 'peers' }
    : null;
}

/**
 * Infers the expected owner, mode or attribute of a new file or folder in a data directory, from what the directory
 * held when the node was healthy.
 */
function inferUsualValue(fact: FactId, { current, baseline, peers }: CompareContext): HealthyValue | null {
  const { kind, name } = fact;
  const source = (baseline ?? peers[0])?.latest;
  // A file system that was mounted after the snapshot has no recorded value, so expect it to have free space.
  if (source && kind === 'space') return { value: 'ok', sources: [], basis: baseline ? 'snapshot' : 'peers' };
  const value = getFact(current, fact);
  if (!source || !value || !isInDataDir(source, name)) return null;
  const type = current.inodes[name]?.type;
  const isLikeThis = (path: string) =>
    posix.dirname(path) === posix.dirname(name) &&
    source.inodes[path]?.type === type &&
    getFact(source, { kind, name: path }) === value;
  const usual = source.outliers.some(isLikeThis) ? value : getUsualValue(kind, value, type, source);
  return usual === null ? null : { value: usual, sources: [], basis: baseline ? 'snapshot' : 'peers' };
}

function getUsualValue(kind: FactId['kind'], value: string, type: string | undefined, source: Snapshot): string | null {
  if (kind === 'attribute') return 'none';
  if (kind === 'mode')
    return (Number.parseInt(value, 8) | (type === 'directory' ? 0o700 : 0o600)).toString(8).padStart(4, '0');
  const { user } = source.dependencies;
  if (kind !== 'owner' || user === null) return null;
  return user.startsWith('root:') || user.split(':')[0] === value.split(':')[0] ? value : user;
}

/** Relative tolerance for limits that the kernel derives from total memory, which varies slightly between boots. */
const TOLERANCE = 0.02;
const MIN_DERIVED_VALUE = 2_000;

export function isSameValue({ kind, name }: FactId, a: FactValue, b: FactValue): boolean {
  if (a === b) return true;
  if (!a || !b) return false;
  // A container engine has several ways to say that there is no limit.
  if (name === 'CpuQuota' || name === 'PidsLimit') return !(Number(a) > 0 || Number(b) > 0);
  if (kind === 'clock') return Math.abs(Number.parseInt(a, 10) - Number.parseInt(b, 10)) <= 2;
  const isDerived =
    kind === 'sysctl' ? !name.includes('port') : /^(nproc|memlock|TasksMax|LimitNPROC|LimitMEMLOCK)$/.test(name);
  if (!isDerived) return false;
  const [left = [], right = []] = [a, b].map((text) => text.split(/[ :]/).map(Number));
  return (
    left.length === right.length &&
    left.every((number, at) => {
      const gap = Math.abs(number - (right[at] ?? Number.NaN));
      return gap === 0 || (number >= MIN_DERIVED_VALUE && gap <= number * TOLERANCE);
    })
  );
}
