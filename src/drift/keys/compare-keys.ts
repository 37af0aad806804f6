import { ChangeSchema } from '../../changes/kinds.js';
import type { TextEdit } from '../../domain/changes/change.js';
import type { Difference, FileFormat, Hunk } from '../../domain/drift/comparison.js';
import { MASK } from '../../domain/text/plain-text.js';
import { buildHunks, buildSingleEdit, isInert } from '../compare/hunks.js';
import { joinLines, type KeyedHash, withoutDigest } from '../snapshot/secrets.js';
import { groupChanges } from './group-changes.js';
import { identifyChanges, type KeyChange, listKeyChanges, type Version } from './key-changes.js';
import { hasChangedSecret, markChangedSecrets, replaceMasks, STAND_IN } from './masks.js';
import { parseIni } from './parse-ini.js';
import { parseToml } from './parse-toml.js';
import { parseJson, parseYaml } from './parse-yaml.js';
import { restoreKeys } from './restore.js';
import { getLineNumber, hasOwnLines, type Parsed, type Setting, type Span, toWholeLines } from './setting.js';

export interface FileVersions {
  readonly path: string;
  /** The stored lines from the node's own snapshot, or from each peer. */
  readonly healthy: readonly (readonly string[])[];
  readonly current: readonly string[];
  /** The current text as it is on the host. Nothing from it may be stored or shown. */
  readonly unredacted: string | undefined;
  /** What the digests of masked lines were made with. It is needed with `unredacted`. */
  readonly hash?: KeyedHash;
  readonly isFailing: boolean;
}

/** A file with more changed keys than this is compared by line. */
const MAX_CHANGES = 200;
/** Limits how much text is parsed to check the reverts of one file. Changes beyond that have no revert. */
const MAX_CHECKED_CHARS = 512 * 1024;

const BOM = '\uFEFF';
const dropBom = (lines: readonly string[]) => lines.map((line, at) => (at === 0 ? line.replace(/^\uFEFF/, '') : line));

/** Lists the changes against every healthy version. Returns no `hunks` if the file must be compared by line. */
export function compareByKey(file: FileVersions): Pick<Difference, 'hunks' | 'syntaxError'> {
  const lines = dropBom(file.current);
  const format = findFormat(file.path, replaceMasks(dropBom(file.healthy[0] ?? [])));
  if (!format) return {};
  const versions = file.healthy.flatMap((stored) => readFile(dropBom(stored), format) ?? []);
  if (versions.length === 0 || versions.length < file.healthy.length) return {};
  const current = readFile(lines, format);
  const unredacted = file.unredacted?.replace(/^\uFEFF/, '') ?? replaceMasks(lines);
  const hasSecrets = lines.some((line) => line !== withoutDigest(line));
  // Redaction can break the syntax of a file, or hide an error in it.
  const parsed = current && !hasSecrets ? current : tryParse(unredacted, format);
  if (parsed && 'errorAt' in parsed) {
    const line = Math.min(getLineNumber(unredacted, parsed.errorAt), Math.max(1, lines.length));
    return { syntaxError: { format: format.name, line } };
  }
  if (!current) return {};
  const [healthy, ...others] = versions.map((version) => {
    const text = markChangedSecrets(version, current, unredacted.split('\n'), file.hash);
    return text === version.text ? version : { text, root: parseRoot(text, format) ?? version.root };
  });
  const hunks = healthy && listHunks(file, format, healthy, others, current);
  return hunks ? { hunks: [...listBomHunks(file), ...hunks] } : {};
}

interface Format {
  readonly name: FileFormat;
  readonly parse: (text: string) => Parsed;
}

const UNIT_PATH = /\.(service|socket|timer|mount|slice|target|path)$|\/systemd\/.*\.conf$/;

/** Chooses a file's format by its path or, if that says nothing, by the text that it had when the node was healthy. */
function findFormat(path: string, healthyText: string): Format | null {
  if (/\.ya?ml$/.test(path)) return { name: 'YAML', parse: parseYaml };
  if (path.endsWith('.toml')) return { name: 'TOML', parse: parseToml };
  if (UNIT_PATH.test(path)) return { name: 'INI', parse: (text) => parseIni(text, 'unit') };
  if (path.endsWith('.json') || healthyText.trimStart().startsWith('{')) return { name: 'JSON', parse: parseJson };
  // Without a section, a `.conf` file of assignments may be a shell script, in which order and spaces matter.
  const isIni = /\.(ini|cnf)$/.test(path) || (/\.(conf|cfg)$/.test(path) && /^\[.+\]\r?$/m.test(healthyText));
  return isIni ? { name: 'INI', parse: (text) => parseIni(text, 'ini') } : null;
}

/** Returns `null` if the parser gave up without finding an error, for example on very deep nesting. */
function tryParse(text: string, format: Format): Parsed | null {
  try {
    return format.parse(text);
  } catch {
    return null;
  }
}

function parseRoot(text: string, format: Format): Setting | null {
  const parsed = tryParse(text, format);
  return parsed && 'root' in parsed ? parsed.root : null;
}

function readFile(lines: readonly string[], format: Format) {
  const text = replaceMasks(lines);
  const root = parseRoot(text, format);
  return root && { lines, text, root };
}

/** A new byte order mark changes no setting, but many parsers reject it. It is shown while the process is failing. */
function listBomHunks({ healthy, current, isFailing }: FileVersions): readonly Hunk[] {
  if (!isFailing || !current[0]?.startsWith(BOM) || healthy.some(([first]) => first?.startsWith(BOM))) return [];
  const revert = buildHunks(dropBom(current), current)[0]?.revert;
  return [{ line: 1, healthy: [], current: ['(byte order mark)'], keys: [], ...(revert && { revert }) }];
}

function listHunks(file: FileVersions, format: Format, healthy: Version, others: readonly Version[], current: Version) {
  const changes = listKeyChanges(healthy, current);
  const identify = (change: KeyChange) => identifyChanges([change]);
  // A key on which the peers disagree is specific to each node.
  const against = others.map((other) => new Set(listKeyChanges(other, current).map(identify)));
  const shared = changes.filter((change) => against.every((ids) => ids.has(identify(change))));
  if (shared.length > MAX_CHANGES) return null;
  let checkedChars = 0;
  const parse = (text: string) => {
    checkedChars += text.length;
    return checkedChars > MAX_CHECKED_CHARS ? null : parseRoot(text, format);
  };
  return groupChanges(shared, healthy.text)
    .map((group) => {
      const restored = restoreKeys(group, { healthy, current, changes, parse });
      const revert = restored === null ? null : buildRevert(restored, file);
      return { ...describeGroup(group, file, healthy, current), ...(revert && { revert }) };
    })
    .toSorted((a, b) => a.line - b.line);
}

function buildRevert(restored: string, { path, current }: FileVersions): TextEdit | null {
  const bom = current[0]?.startsWith(BOM) ? BOM : '';
  // An edit must not contain a stand-in, so such lines are marked like those that are not valid UTF-8.
  const split = (text: string) => text.replace(STAND_IN, '\uFFFD').split('\n').slice(0, -1);
  const edit = buildSingleEdit(split(bom + restored), split(replaceMasks(current)));
  const isUsable = edit && ChangeSchema.safeParse({ kind: 'edit-file', path, edits: [edit] }).success;
  return isUsable ? edit : null;
}

function describeGroup(group: readonly KeyChange[], file: FileVersions, healthy: Version, current: Version): Hunk {
  const [oldLines, newLines] = [dropBom(file.healthy[0] ?? []), dropBom(file.current)];
  const [oldText, newText] = [oldLines, newLines].map((lines) => joinLines(lines.map(withoutDigest)));
  const listSpans = (side: 'healthy' | 'current') =>
    group.flatMap((change) => change[side]?.entry ?? []).toSorted((a, b) => a.start - b.start);
  const quote = (text = '', span: Span) => {
    const { start, end } = hasOwnLines(text, span) ? toWholeLines(text, span) : span;
    return text
      .slice(start, end)
      .replace(/\r?\n$/, '')
      .split(/\r?\n/);
  };
  const [first = group[0]?.parents.current.entry] = listSpans('current');
  const line = getLineNumber(current.text, first?.start ?? 0);
  const comments = listNewComments(listSpans('current').length > 0 ? line : null, newLines, oldLines);
  const changesSecret = group.some(
    ({ healthy: old, current: now }) =>
      old?.entry && now && hasChangedSecret(healthy.text.slice(old.entry.start, old.entry.end)),
  );
  return {
    line,
    healthy: listSpans('healthy').flatMap((span) => quote(oldText, span)),
    current: listSpans('current').flatMap((span) => quote(newText, span)),
    keys: [...new Set(group.map(({ path }) => path.replace(STAND_IN, MASK)))].filter((path) => path !== ''),
    ...(changesSecret && { changesSecret }),
    ...(comments.length > 0 && { comments }),
  };
}

const MAX_COMMENTS = 20;

/**
 * Lists the comments among the new lines around a setting. They may say that the change is deliberate.
 *
 * @param line - `null` for a deleted setting, to which any new comment may refer.
 */
function listNewComments(line: number | null, lines: readonly string[], healthy: readonly string[]): readonly string[] {
  // Only its digest tells one hidden comment from another.
  const identify = (one: string) => (isInert(one) ? one : withoutDigest(one)).trim();
  const known = new Set(healthy.map(identify));
  const isOld = (one: string) => one.trim() !== '' && known.has(identify(one));
  const start = line === null ? 0 : lines.slice(0, line - 1).findLastIndex(isOld) + 1;
  const end = line === null ? -1 : lines.findIndex((one, at) => at >= line && isOld(one));
  return lines
    .slice(start, end < 0 ? undefined : end)
    .filter((one) => one.trim() !== '' && isInert(one) && !isOld(one))
    .slice(0, MAX_COMMENTS)
    .map((one) => withoutDigest(one).trim());
}
