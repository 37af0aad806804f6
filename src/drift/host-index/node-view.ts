import { posix } from 'node:path';
import type { Restoration } from '../../domain/changes/prepared.js';
import type { Difference } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import { failure, type Result, success } from '../../domain/result.js';
import type { FactVerdict } from '../compare/compare.js';
import { getContentFact } from '../compare/contents.js';
import { type CurrentFile, restoreFrom } from '../compare/restoration.js';
import { type FactId, isInDataDir, type Snapshot } from '../snapshot/snapshot.js';
import type { Baseline } from '../snapshot/store.js';
import { type FileChange, hasSameContent, isSameVersion, toDifferences } from './differences.js';
import {
  type Claim,
  createCoverage,
  type FileVersion,
  findVersionAt,
  getLines,
  type HostFiles,
  isUnder,
} from './files.js';
import type { HostIndex } from './host-index.js';
import { omitFolders } from './log-changes.js';

/* A node's part of its host's index: the files that can affect it, although nothing shows that it reads them. */

/** One of these can cut any node off. */
const NETWORK_DROP_IN =
  /^\/(etc|run)\/systemd\/system\/(systemd-networkd|systemd-resolved|NetworkManager|networking|network)\.service\.d\//;

/** A folder's time shows that a file was added to it. Folders in which the service itself writes are left out. */
export function toClaim(service: string, snapshot: Snapshot): Claim {
  const { startFiles, dataDirs, workingDirectory } = snapshot.dependencies;
  const busy = [...dataDirs, workingDirectory, ...snapshot.logFiles.map((path) => posix.dirname(path))];
  const listed = Object.keys(snapshot.listings).filter(
    (path) => snapshot.inodes[path] && !busy.includes(path) && !isInDataDir(snapshot, path),
  );
  return { service, files: [...startFiles, ...listed], folders: snapshot.configFolders ?? [] };
}

export const isNearby = ({ configFolders = [] }: Snapshot, path: string): boolean =>
  isUnder(path, configFolders) || NETWORK_DROP_IN.test(path);

/** The time whose versions are wanted. See `findVersionAt`. */
interface Reference {
  readonly sinceMs: number;
  readonly latestMs?: number;
}

/** The node's latest healthy run, from as near its start as the index remembers. */
export const toReference = ({ atStart, latest }: Baseline): Reference => ({
  sinceMs: Date.parse(atStart.at),
  latestMs: Date.parse(latest.at),
});

/** Returns `undefined` if either version is unknown. */
function findChangeSince(files: HostFiles, path: string, { sinceMs, latestMs }: Reference): FileChange | undefined {
  const [before, after = null] = [findVersionAt(files, path, sinceMs, latestMs), files.current[path]];
  if (before === undefined || !createCoverage(files.scope)(path)) return undefined;
  return { path, before, after, atMs: files.past[path]?.at(-1)?.untilMs ?? sinceMs };
}

/** Lists how each wanted path now differs from what it was at a time, newest first. */
export function listChangesSince(
  files: HostFiles,
  reference: Reference,
  isWanted: (path: string) => boolean,
): FileChange[] {
  const changes = Object.keys(files.past)
    .filter(isWanted)
    .flatMap((path) => findChangeSince(files, path, reference) ?? [])
    .filter(({ before, after }) => !isSameVersion(before, after));
  return omitFolders(changes).sort((a, b) => b.atMs - a.atMs);
}

const INDEXED_KINDS: readonly FactId['kind'][] = ['file', 'entry', 'owner', 'mode'];

const knows = (snapshot: Snapshot, fact: FactId): boolean => getContentFact(snapshot, fact) !== undefined;

/**
 * Adds what the index shows to the differences between two snapshots. Whatever both snapshots know is left to them.
 *
 * @param found - The index's differences, in the same direction.
 */
export function mergeDifferences(
  own: readonly Difference[],
  found: readonly Difference[],
  snapshots: readonly Snapshot[],
): readonly Difference[] {
  const findOwn = (kind: string, name: string) => own.find((one) => one.kind === kind && one.name === name);
  const added = found
    .filter((one) => !findOwn(one.kind, one.name) && !snapshots.every((snapshot) => knows(snapshot, one)))
    .filter(
      ({ name }) => !snapshots.some((snapshot) => snapshot.logFiles.includes(name) || isInDataDir(snapshot, name)),
    )
    .filter(({ name }) => !own.some((one) => one.movedTo && isUnder(name, [one.name, one.movedTo])))
    .filter(({ kind, name }) => kind !== 'owner' || !own.some((one) => one.descendants && isUnder(name, [one.name])));
  // A snapshot that only lists a folder sees that a file came or went, and the index has its lines.
  const isReplaced = ({ kind, name }: Difference) =>
    kind === 'entry' && added.some((one) => one.kind === 'file' && one.name === name);
  return [...own.filter((one) => !isReplaced(one)), ...added];
}

/** Compares one property of a path with what it was when the node started. Returns `null` if the index cannot tell. */
export function compareIndexedFact(
  files: HostFiles,
  fact: FactId,
  baseline: Baseline,
  now: Snapshot,
): FactVerdict | null {
  const reference = toReference(baseline);
  const change = INDEXED_KINDS.includes(fact.kind) && findChangeSince(files, fact.name, reference);
  if (!change) return null;
  // The node's health says little about another program's file, so it is not known which of several versions was good.
  const others = [
    ...(files.past[fact.name] ?? []).filter(({ untilMs }) => untilMs > reference.sinceMs),
    { version: change.after },
  ]
    .map(({ version }) => version)
    .filter((version) => !isSameVersion(version, change.before));
  if (!isNearby(now, fact.name) && others.some((one) => !isSameVersion(one, others[0] ?? null)))
    return { outcome: 'no-reference' };
  const isOtherEntry = change.before?.entry !== change.after?.entry;
  const difference = toDifferences(change).find(({ kind }) => kind === fact.kind || isOtherEntry);
  if (difference) return { outcome: 'differs', difference };
  // The text of a link is that of its target.
  return fact.kind === 'file' && change.after && change.after.entry !== 'file' ? null : { outcome: 'same' };
}

/**
 * Gives a file in the node's own folders the content that it had when the node started. Any other file gets the content
 * from before its latest change.
 */
export function planIndexedRestoration(
  files: HostFiles,
  path: string,
  baseline: Baseline | null,
  current: CurrentFile,
): Result<Restoration> {
  const [versions = [], now = null] = [files.past[path], files.current[path]];
  const atStart =
    baseline && isNearby(current.snapshot, path) && findChangeSince(files, path, toReference(baseline))?.before;
  const others = versions.filter(({ version }) => !hasSameContent(version, now));
  const chosen = others.find(({ version }) => atStart && version === atStart) ?? others.at(-1);
  if (!chosen) return failure('Medic remembers no other version of it');
  if (!chosen.version) return failure('it did not exist before: set it aside instead');
  const result = restoreFrom(toSnapshot(path, chosen.version, current.snapshot), path, current);
  if (!result) return failure('it already has the content that Medic remembers');
  const isProven = chosen.version === atStart;
  return result.ok
    ? success({ ...result.value, at: instant(chosen.untilMs), remembered: isProven ? 'healthy' : 'previous' })
    : result;
}

function toSnapshot(path: string, version: FileVersion, rest: Snapshot): Snapshot {
  const { entry, owner, mode, inode: number } = version;
  const lines = getLines(version);
  return {
    ...rest,
    facts: { [`entry ${path}`]: entry, [`owner ${path}`]: owner, [`mode ${path}`]: mode },
    lines: lines ? { [path]: lines } : {},
    inodes: { [path]: { ...version, type: entry, number, bornAtMs: 0 } },
  };
}

/** Checks whether a node's startup files are still the very ones that a snapshot saw. */
export const hasSameStartFiles = ({ dependencies, inodes }: Snapshot, index: Pick<HostIndex, 'findClaimed'>): boolean =>
  dependencies.startFiles.every((path) => {
    const [before, now] = [inodes[path], index.findClaimed(path)];
    if (!before || !now) return !before && now === null;
    // A snapshot has its times in whole seconds.
    const isSameTime = Math.floor(now.changedAtMs / 1000) * 1000 === before.changedAtMs;
    return isSameTime && now.inode === before.number && now.sizeBytes === before.sizeBytes;
  });
