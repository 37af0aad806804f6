import { getDifferenceKey } from '../../domain/drift/comparison.js';
import { MASK } from '../../domain/text/plain-text.js';
import { redact } from '../../domain/text/redact.js';
import type { Host } from '../../host/host.js';
import { findAudience, followLinks, isOpenToEveryone } from './file-access.js';
import { describeLines, describeSecretFile, SECRET_FILE } from './path-facts.js';
import {
  getDigest,
  hasOldDigest,
  isRedactionOf,
  isSameDigest,
  joinLines,
  type KeyedHash,
  listDigestParts,
  redactLines,
  redactValue,
  withDigest,
  withoutDigest,
} from './secrets.js';
import { type FactEntry, indexFacts, parseFactKey, type Snapshot } from './snapshot.js';

/*
 * A stored snapshot was masked with the rules and the known secrets of its time. It may therefore hold a secret in
 * clear, or hide more of a line than a new snapshot does.
 */

const hasRedactedValue = (key: string): boolean => ['unit', 'setting'].includes(parseFactKey(key).kind);

/** Applies today's redaction rules to a stored snapshot. */
export function redactStored(snapshot: Snapshot, host?: Host, hash?: KeyedHash): Snapshot {
  const facts = Object.entries(snapshot.facts).map(([key, value]): FactEntry => {
    const { kind, name } = parseFactKey(key);
    if (value === 'present') return [getDifferenceKey({ kind, name: redact(name, { known: [] }).text }), value];
    return [key, value !== null && hasRedactedValue(key) ? redactValue(name, value, [], hash) : value];
  });
  const redactFile = (lines: readonly string[], path: string) => {
    const file = { path, realPath: followLinks(snapshot, path), audience: findAudience(snapshot, path) };
    // Only the plain values of a container's Compose and env files were ever stored.
    return redactLines(
      joinLines(maskContinuations(lines, hash)),
      [],
      snapshot.container?.files.includes(path) ? undefined : file,
      hash,
    );
  };
  return withholdClosedFiles(mapFiles({ ...snapshot, facts: indexFacts(facts) }, redactFile), host);
}

/** If the host has `readAsRoot: false`, drops the text of each file that is not known to be open to every user. */
export const withholdClosedFiles = (snapshot: Snapshot, host: Host | undefined): Snapshot =>
  host?.control?.readAsRoot === false
    ? mapFiles(snapshot, (lines, path) => (isOpenToEveryone(snapshot, path) ? lines : null))
    : snapshot;

/** Earlier versions masked the `|` or `\` that continues a value, so the redactor misses the later lines. */
function maskContinuations(lines: readonly string[], hash: KeyedHash | undefined): readonly string[] {
  let maskedBeyond = Number.POSITIVE_INFINITY;
  return lines.map((line, at) => {
    const [text, previous] = [withoutDigest(line), lines[at - 1] ?? ''];
    if (text.trim() === '') return line;
    const indent = /^\s*(?:- )?/.exec(text)?.[0] ?? '';
    const followsBackslash =
      hasOldDigest(previous) &&
      withoutDigest(previous).endsWith(MASK) &&
      isRedactionOf(previous, `${withoutDigest(previous).slice(0, -MASK.length)}\\`, hash);
    if (followsBackslash || indent.length > maskedBeyond)
      return text === line ? withDigest(indent + MASK, line, hash) : line;
    const endsInMask = hasOldDigest(line) && text.endsWith(MASK) && !/^\s*[#;]/.test(text);
    maskedBeyond = endsInMask ? indent.length : Number.POSITIVE_INFINITY;
    return line;
  });
}

/** Text that is the same on the host but masked differently in `current` must not count as a difference. */
export function alignMasks(stored: Snapshot, current: Snapshot, hash?: KeyedHash): Snapshot {
  const facts = Object.entries(stored.facts).map(([key, value]): FactEntry => {
    const now = current.facts[key];
    return [
      key,
      value && now && value !== now && hasRedactedValue(key) && isSameOnHost(value, now, hash) ? now : value,
    ];
  });
  return mapFiles(alignSecretFiles({ ...stored, facts: indexFacts(facts) }, current), (lines, path) =>
    alignLines(lines, current.lines[path] ?? [], hash),
  );
}

const findInode = (snapshot: Snapshot, path: string) =>
  snapshot.inodes[followLinks(snapshot, path)] ?? snapshot.inodes[path];

/** A new mode, setting or release can make a file secret, or end that. Its size and time then show whether it changed. */
function alignSecretFiles(stored: Snapshot, current: Snapshot): Snapshot {
  const [facts, lines] = [indexFacts(Object.entries(stored.facts)), { ...stored.lines }];
  for (const [key, was] of Object.entries(stored.facts)) {
    const { kind, name } = parseFactKey(key);
    if (!was || (kind !== 'file' && kind !== 'program')) continue;
    const fileKey = getDifferenceKey({ kind: 'file', name });
    const now = current.facts[fileKey];
    if (!now || was.startsWith(SECRET_FILE) === now.startsWith(SECRET_FILE)) continue;
    const [before, after] = [findInode(stored, name), findInode(current, name)];
    if (!before || !after || describeSecretFile(before) !== describeSecretFile(after)) continue;
    delete facts[key];
    delete lines[name];
    facts[fileKey] = now;
    if (current.lines[name]) lines[name] = current.lines[name];
  }
  return { ...stored, facts, lines };
}

/** Without `hash`, a line that is masked in only one of the versions cannot be matched with a keyed digest. */
export function alignLines(stored: readonly string[], current: readonly string[], hash?: KeyedHash): readonly string[] {
  const now = new Set(current);
  const surplus = new Map<string, number>();
  for (const line of current) surplus.set(line, (surplus.get(line) ?? 0) + 1);
  for (const line of stored) surplus.set(line, (surplus.get(line) ?? 0) - 1);
  const added = new Map<string, string[]>();
  for (const [line, count] of surplus)
    for (const part of count > 0 ? listDigestParts(getDigest(line, hash)) : [])
      added.set(part, [...(added.get(part) ?? []), line]);
  return stored.map((line) => {
    if (now.has(line)) return line;
    const candidates =
      listDigestParts(getDigest(line, hash))
        .map((part) => added.get(part))
        .find(Boolean) ?? [];
    const at = candidates.findIndex((other) => isSameOnHost(line, other, hash));
    if (at < 0) return line;
    // Several lines can share a short digest. They are taken in turn.
    candidates.push(...candidates.splice(at, 1));
    return candidates.at(-1) ?? line;
  });
}

/** A digest may be short, so the text before the first mask must agree too. */
function isSameOnHost(a: string, b: string, hash: KeyedHash | undefined): boolean {
  const [left = '', right = ''] = [a, b].map((text) => withoutDigest(text).split(MASK, 1)[0]);
  const isMasked = withoutDigest(a) !== a || withoutDigest(b) !== b;
  const isSame = isSameDigest(getDigest(a, hash), getDigest(b, hash));
  return isMasked && isSame && (left.startsWith(right) || right.startsWith(left));
}

/** Replaces the lines of each file, and the fact that describes them. `null` makes the file a secret file. */
function mapFiles(
  snapshot: Snapshot,
  change: (lines: readonly string[], path: string) => readonly string[] | null,
): Snapshot {
  const facts = indexFacts(Object.entries(snapshot.facts));
  const lines: Record<string, readonly string[]> = {};
  for (const [path, before] of Object.entries(snapshot.lines)) {
    const [after, inode] = [change(before, path), findInode(snapshot, path)];
    const key = getDifferenceKey({ kind: 'file', name: path });
    if (after) lines[path] = after;
    if (after?.every((line, at) => line === before[at])) continue;
    if (after) facts[key] = describeLines(after);
    else if (inode) facts[key] = describeSecretFile(inode);
    // A Compose file has no recorded time, so the checksum of its masked text still shows a change.
    else if (!snapshot.container?.files.includes(path)) delete facts[key];
  }
  return { ...snapshot, facts, lines };
}
