import { posix } from 'node:path';
import { type Difference, EXISTENCE_KINDS, REPLACED_DATA } from '../../domain/drift/comparison.js';
import { instant } from '../../domain/ids.js';
import { isWithin } from '../../policy/classifiers/paths.js';
import { parseAddress } from '../../subject/address.js';
import { withoutDigest } from '../snapshot/secrets.js';
import {
  type FactId,
  getFact,
  type Inode,
  isBelow,
  PATH_KINDS,
  parseFactKey,
  type Snapshot,
} from '../snapshot/snapshot.js';
import { ACCESS_KINDS } from '../values.js';
import { foldContainerChanges } from './container.js';
import { compareText, findIncludedFiles, getContentFact, listReplacedLines } from './contents.js';
import { addPlainRules } from './firewall-sets.js';
import { type CompareContext, findHealthyValue, type HealthyValue, isSameValue } from './healthy-value.js';

/** Matches files that a healthy service may delete or leave empty: logs, locks, temporary files and transfers. */
const DISPOSABLE =
  /\.(log|info|pid|old)\b|(^|[^a-z])(te?mp|lock|placeholder)([^a-z]|$)|\/LOG$|\/(import\/|snap\/.*\*)/i;

/** Snapshots of earlier releases kept the letters of an upper-case hexadecimal number in a group's name. */
const SPLIT_NUMBER = /\*[A-F]+(?![a-zG-Z])/;

/**
 * Lists the groups of data files that are now missing or empty, although every healthy snapshot has content in them.
 * Files whose names differ only in their numbers form one group, because a database replaces such files as it runs.
 */
function listLostDataFiles({ current, baseline, peers }: CompareContext): readonly Difference[] {
  if (!baseline) return [];
  const healthy = [baseline.atStart, baseline.latest, ...peers.map(({ latest }) => latest)];
  const isUsual = (directory: string, group: string) =>
    healthy.every(({ dataFiles }: Snapshot) => !dataFiles?.[directory] || dataFiles[directory][group] === 'present');
  return Object.entries(current.dataFiles ?? {}).flatMap(([directory, groups]) =>
    Object.keys(baseline.latest.dataFiles?.[directory] ?? {})
      .filter((group) => !SPLIT_NUMBER.test(group))
      .filter((group) => groups[group] !== 'present' && !DISPOSABLE.test(group) && isUsual(directory, group))
      .map((group) => ({ name: directory + group, current: groups[group] ?? null }))
      .map((lost): Difference => ({ kind: 'data', ...lost, healthy: 'present', basis: 'snapshot' })),
  );
}

/** `unread` means that the current value is unknown. `no-reference` means that the healthy value is unknown. */
export type FactVerdict =
  | { readonly outcome: 'differs'; readonly difference: Difference }
  | { readonly outcome: 'same' | 'unread' | 'no-reference' };

/** Differences that are merely a consequence of another difference are left out. */
export function listDifferences(context: CompareContext): readonly Difference[] {
  const { current, baseline, peers } = context;
  const snapshots = [current, ...[baseline ?? [], peers].flat().flatMap((one) => [one.atStart, one.latest])];
  const keys = new Set(snapshots.flatMap(({ facts }) => Object.keys(facts)));
  const verdicts = [...keys].map((key) => compareFact(parseFactKey(key), context));
  const differences = foldConsequences([
    ...listReplacedData(context),
    ...verdicts.flatMap((verdict) => (verdict.outcome === 'differs' ? [verdict.difference] : [])),
    ...(context.isFailing ? listLostDataFiles(context) : []),
  ]);
  return addPlainRules(foldContainerChanges(differences, context), current);
}

/**
 * Finds data directories that were recreated since the healthy snapshot, or in which every subdirectory was recreated.
 * It compares inodes, because a service that starts without its data recreates directories with the same names. If a
 * file has kept its size and modification time, the data is assumed to have been copied to a new volume instead.
 */
function listReplacedData({ current, baseline, isHealthy }: CompareContext): readonly Difference[] {
  if (!baseline || isHealthy) return [];
  const { inodes, dependencies } = baseline.latest;
  const isRecreated = (path: string) => {
    const [before, now] = [inodes[path], current.inodes[path]];
    return before && now?.type === 'directory' && (before.number !== now.number || before.bornAtMs !== now.bornAtMs);
  };
  const isCopied = ([path, before]: readonly [string, Inode]) => {
    const now = current.inodes[path];
    const isOtherFile = now?.type === 'file' && before.number !== now.number;
    return (
      isOtherFile && now.sizeBytes > 0 && now.sizeBytes === before.sizeBytes && now.modifiedAtMs === before.modifiedAtMs
    );
  };
  const isReplaced = (directory: string) => {
    const isOnNewVolume = Object.entries(current.facts).some(
      ([key, value]) => value && baseline.latest.facts[key] !== value && `mount ${directory}/`.startsWith(`${key}/`),
    );
    if (isOnNewVolume && Object.entries(inodes).some((entry) => isBelow(entry[0], directory) && isCopied(entry)))
      return false;
    const inside = Object.keys(inodes).filter(
      (path) => posix.dirname(path) === directory && inodes[path]?.type === 'directory',
    );
    return isRecreated(directory) || (inside.length > 0 && inside.every(isRecreated));
  };
  return dependencies.dataDirs
    .filter(isReplaced)
    .map((name) => ({ kind: 'entry', name, healthy: 'directory', current: REPLACED_DATA, basis: 'snapshot' }));
}

export function compareFact(fact: FactId, context: CompareContext): FactVerdict {
  const value = getContentFact(context.current, fact);
  if (value === undefined) return { outcome: 'unread' };
  const healthy = findHealthyValue(fact, value, context);
  if (!healthy) return { outcome: 'no-reference' };
  const { hunks, syntaxError } = fact.kind === 'file' ? compareText(fact.name, value, healthy, context) : {};
  const isSame =
    hunks && value !== null && healthy.value !== null
      ? hunks.length === 0 && !syntaxError
      : isSameValue(fact, healthy.value, value);
  if (isSame || isExpected(fact, value, healthy.value, context)) return { outcome: 'same' };
  const isGone = value === null || fact.kind === 'program' || fact.kind === 'entry';
  const movedTo = isGone && healthy.basis === 'snapshot' ? findMove(fact, healthy, context) : undefined;
  const changedAtMs = getChangeTime(fact, movedTo?.inode ?? context.current.inodes[fact.name]);
  const permissions = isGone ? findPermissions(fact, healthy) : undefined;
  const [source] = healthy.sources;
  const isAccessLost = source && checkAccessLoss(fact, source, context.current);
  const targetAccess = source && compareLinkTargets(fact, source, context.current);
  const filledBy = fact.kind === 'space' ? context.spaceUsers?.get(fact.name) : undefined;
  const includes = source && findIncludedFiles(hunks ?? [], source, context.current);
  const shownHunks = hunks ?? (source && listReplacedLines(fact, source, context.current));
  const difference: Difference = {
    ...fact,
    healthy: healthy.value && withoutDigest(healthy.value),
    current: value && withoutDigest(value),
    basis: healthy.basis,
    ...(changedAtMs ? { changedAt: instant(changedAtMs - context.clockOffsetMs) } : {}),
    ...(healthy.wasHealthyWith && { wasHealthyWith: true }),
    ...(isAccessLost !== undefined && { isAccessLost }),
    ...(targetAccess && { targetAccess }),
    ...(filledBy && { filledBy }),
    ...(includes && { includes }),
    ...(shownHunks && { hunks: shownHunks }),
    ...(syntaxError && { syntaxError }),
    ...(permissions && { permissions }),
    ...(movedTo && { movedTo: movedTo.path }),
  };
  return { outcome: 'differs', difference };
}

/** Some differences, such as a missing PID file, are normal side effects of a process starting or stopping. */
function isExpected(
  { kind, name }: FactId,
  value: string | null,
  healthy: string | null,
  { current, baseline, peers, isFailing, runtimeDirs }: CompareContext,
): boolean {
  if (kind === 'listener' || kind === 'lock') {
    const isDeclared = current.dependencies.addresses.some((address) => name === `tcp/${parseAddress(address).port}`);
    if (value === null) return isFailing || !isDeclared;
    const facts = Object.entries((baseline ?? peers[0])?.latest.facts ?? {});
    const isUsualHolder = facts.some(([key, holder]) => holder === value && /^(lock|listener) /.test(key));
    return value === `unit ${current.dependencies.unit}` || (!isFailing && isUsualHolder);
  }
  if (kind !== 'entry' || (value !== null && healthy !== null)) return false;
  return (
    (value ?? healthy) === 'socket' ||
    /\.(pid|sock)$/.test(name) ||
    current.logFiles.includes(name) ||
    runtimeDirs.some((directory) => isWithin(name, directory))
  );
}

/** Compares timestamps as well as inode numbers, because file systems reuse the numbers of deleted files. */
function findMove({ kind, name }: FactId, { sources }: HealthyValue, { moves }: CompareContext) {
  const [move, before] = [moves.get(name), sources[0]?.inodes[name]];
  if (!move || !before || move.path === name || move.inode.type !== before.type || !EXISTENCE_KINDS.includes(kind))
    return undefined;
  const { bornAtMs, modifiedAtMs, type } = move.inode;
  if (kind === 'program' && modifiedAtMs !== before.modifiedAtMs) return undefined;
  const isSame =
    bornAtMs > 0 && before.bornAtMs > 0
      ? bornAtMs === before.bornAtMs
      : type === 'directory' || modifiedAtMs === before.modifiedAtMs;
  return isSame ? move : undefined;
}

function getChangeTime({ kind }: FactId, inode: Inode | undefined): number | null {
  if (!inode || !PATH_KINDS.includes(kind)) return null;
  // Use ctime as the time of an owner, mode or attribute change only if it is later than mtime, because writing to the
  // file also updates ctime.
  return ACCESS_KINDS.includes(kind) && inode.changedAtMs <= inode.modifiedAtMs ? null : inode.changedAtMs;
}

function findPermissions({ kind, name }: FactId, { sources: [source] }: HealthyValue): Difference['permissions'] {
  if (!source || (kind !== 'entry' && kind !== 'file')) return undefined;
  const [owner, mode] = [getFact(source, { kind: 'owner', name }), getFact(source, { kind: 'mode', name })];
  return owner && mode ? { owner, mode } : undefined;
}

/** A link's new target is in no healthy snapshot, so it is compared with the old target. */
function compareLinkTargets(fact: FactId, before: Snapshot, now: Snapshot): Difference['targetAccess'] {
  if (fact.kind !== 'entry') return undefined;
  const [healthy, current] = [before, now].map((snapshot) => {
    const target = getFact(snapshot, fact)?.match(/^symlink to (.+)/)?.[1];
    if (!target) return undefined;
    const name = posix.resolve(posix.dirname(fact.name), target);
    const [owner, mode] = [getFact(snapshot, { kind: 'owner', name }), getFact(snapshot, { kind: 'mode', name })];
    return owner && mode && `${owner} ${mode}`;
  });
  return healthy && current && healthy !== current ? { healthy, current } : undefined;
}

function foldConsequences(differences: readonly Difference[]): readonly Difference[] {
  const ofKind = (wanted: Difference['kind']) => differences.filter(({ kind }) => kind === wanted);
  const [entries, files, owners] = [ofKind('entry'), ofKind('file'), ofKind('owner')];
  const covers = (upper: Difference, lower: Difference) =>
    isBelow(lower.name, upper.name) && upper.current === lower.current && upper.healthy === lower.healthy;
  const isConsequence = (difference: Difference): boolean => {
    const { kind, name, current, healthy } = difference;
    const above = entries.filter((entry) => isBelow(name, entry.name));
    if (kind === 'data') return [...entries, ...files].some((lost) => isWithin(name, lost.name));
    if (kind === 'file') return current === null && above.some(({ movedTo, current: now }) => movedTo || now !== null);
    if (kind === 'entry')
      return (
        (current === null && above.length > 0) ||
        (healthy === null && above.some((entry) => entry.healthy === null)) ||
        ((current ?? healthy) === 'file' &&
          (current === null || healthy === null) &&
          files.some((file) => file.name === name))
      );
    // A file's owner shows as `UNKNOWN` if the account was removed or given another ID. Report only the account change.
    if (kind === 'owner' && current?.startsWith('UNKNOWN:') && ofKind('account').length > 0) return true;
    if (kind !== 'owner' && kind !== 'mode') return false;
    const isReplaced = entries.some((entry) => entry.name === name && !entry.wasHealthyWith);
    return isReplaced || (kind === 'owner' && owners.some((upper) => covers(upper, difference)));
  };
  return differences
    .filter((difference) => !isConsequence(difference))
    .map((difference) => {
      const descendants = difference.kind === 'owner' ? owners.filter((lower) => covers(difference, lower)).length : 0;
      return descendants > 0 ? { ...difference, descendants } : difference;
    });
}

/**
 * Checks whether a change to a file's owner or mode takes access away from the user that runs the node. A new mode is
 * evaluated as if the file still had its healthy owner, so that a harmless mode is not blamed for the effect of a new
 * owner.
 *
 * @returns `undefined` if the user's access cannot be determined. This includes a node that runs as root, because its
 *   worker processes may run as another user.
 */
function checkAccessLoss({ kind, name }: FactId, healthy: Snapshot, current: Snapshot): boolean | undefined {
  const [user, group] = healthy.dependencies.user?.split(':') ?? [];
  if ((kind !== 'owner' && kind !== 'mode') || user === undefined || user === 'root') return undefined;
  const groups = [group, ...(getFact(current, { kind: 'account', name: user })?.split(' ')[1]?.split(',') ?? [])];
  const getAccess = (withOwner: Snapshot, withMode: Snapshot) => {
    const [owner, ownerGroup] = getFact(withOwner, { kind: 'owner', name })?.split(':') ?? [];
    const mode = getFact(withMode, { kind: 'mode', name });
    const shift = owner === user ? 6 : groups.includes(ownerGroup) ? 3 : 0;
    return owner && mode ? (Number.parseInt(mode, 8) >> shift) & 0o7 : null;
  };
  const before = getAccess(healthy, healthy);
  const after = kind === 'mode' ? getAccess(healthy, current) : getAccess(current, healthy);
  const withBoth = getAccess(current, current);
  const withMode = getAccess(healthy, current);
  if (before === null || after === null || withBoth === null || withMode === null) return undefined;
  return (before & ~after) !== 0 || (kind === 'owner' && (withMode & ~withBoth) !== 0);
}
