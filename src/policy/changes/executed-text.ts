import type { Change } from '../../domain/changes/change.js';
import { isWithin } from '../classifiers/paths.js';
import {
  allowsExecution,
  type ContentKind,
  getCreatedContent,
  listCurrentPaths,
  listPaths,
  listProgramPlaces,
  type PlacedChange,
} from './file-history.js';

/** Paths of files that the system executes, sources or reads commands from. */
const EXECUTED_PATHS = [
  /^\/etc\/(ana)?cron|^\/var\/spool\/(cron|at)|^\/etc\/(rc[.\d]|init|profile|bash|zsh|csh|environment|ld\.so)/,
  /^\/etc\/(default|sysconfig|apt|dnf|yum|update-motd\.d|network\/if-[^/]+|NetworkManager\/dispatcher\.d)(\/|$)/,
  /\/(udev|modprobe\.d|tmpfiles\.d|logrotate\.(d|conf)|profile\.d|s?bin|libexec|scripts|[\w-]+-generators)(\/|$)/,
  /\/\.(bash\w+|z\w+|profile)$|\.(sh|bash|py|pl|rb|[cm]?js|lua|php|env)$/,
];
/** Variables that make a loader, shell or runtime run something. */
export const EXECUTED_VARIABLE =
  /^(LD_|BASH_|PYTHON|PERL|RUBY|GCONV_)|^(ENV|SHELL)$|PATH$|(^|_)OPT(ION)?S$|CMD|COMMAND|SCRIPT(?!ION)|ARGS/;
const UNIT_PATH = /\/systemd\/(system|user|transient|generator)|\.(service|socket)(\.d\/[^/]+)?$/;

/** Matches a comment, a section header or a one-word setting. Any other line may be part of a command. */
const PLAIN_UNIT_LINE = /^\s*(?:[#;][^\\]*|\[\w+\]|(?!Exec|Environment|Standard)[A-Z]\w*\s*=\s*[\w.:%@/-]*)\s*$/;

/** Matches configuration files. They are often deployed with execute permission, although they are never executed. */
export const CONFIGURATION_PATH = /\.(toml|ya?ml|json|conf|cnf|ini)$/;
/** Matches what is added to a program's name to take it out of use. */
const RETIRED_SUFFIX = /^(~|\.(bak|old|orig|off|disabled))$/;
const INTERPRETER_LINE = /^#!\s*\//;

/** A change, with what its path will hold when it runs. `toContent` is what a new link's target holds. */
export interface ChangedFile extends PlacedChange {
  readonly content: ContentKind | undefined;
  readonly toContent?: ContentKind;
}

/** What is known about the node's healthy state. Restoring that state does not count as adding text. */
interface HealthyState {
  /** The lines of the changed file's healthy version. */
  readonly lines: readonly string[];
  readonly isRestoredBy: (step: PlacedChange) => boolean;
}

/** Blank lines do not count, and neither does converting a line from CRLF to LF. */
export function listAddedLines(change: Change): readonly string[] {
  const split = (text: string) => text.split('\n').filter((line) => line.trim() !== '');
  if (change.kind === 'create-file') return split(change.content);
  if (change.kind !== 'edit-file') return [];
  return change.edits.flatMap((edit) => {
    const kept = split(edit.old).map((line) => (edit.new.includes('\r') ? line : line.replace(/\r$/, '')));
    return split(edit.new).filter((line) => !kept.includes(line) || kept.splice(kept.indexOf(line), 1).length === 0);
  });
}

export const isExecutedPath = (path: string): boolean => EXECUTED_PATHS.some((pattern) => pattern.test(path));
const isUnitPath = (path: string): boolean => UNIT_PATH.test(path);
const isRunBySystem = (path: string): boolean => isExecutedPath(path) || isUnitPath(path);
const isConfiguration = (paths: readonly string[]): boolean => paths.every((path) => CONFIGURATION_PATH.test(path));

const isProgram = (content: ContentKind | undefined, paths: readonly string[]): boolean =>
  content === 'script' || content === 'programs' || (content === 'executable' && !isConfiguration(paths));

export const holdsProgram = (file: ChangedFile): boolean => isProgram(file.content, listPaths(file));

/**
 * Checks whether a change, together with the changes before it, puts text where it will be executed. Such text can do
 * anything that a shell command can.
 *
 * @param history - The ticket's earlier changes on the host that are, or will be, in effect. The oldest is first.
 */
export function addsExecutedText(file: ChangedFile, history: readonly PlacedChange[], healthy: HealthyState): boolean {
  const { change, site } = file;
  const places = listProgramPlaces(history);
  if (change.kind === 'edit-file' || change.kind === 'create-file') return writesProgram(file, places, healthy.lines);
  if (change.kind === 'restore-file' && site.restored?.isUnproven) {
    const { pieces, owner, mode, from } = site.restored;
    const content = pieces.filter((piece) => typeof piece === 'string').join('\n');
    const asWritten: Change =
      from === 'absent'
        ? { kind: 'create-file', path: change.path, content, owner, mode }
        : { kind: 'edit-file', path: change.path, edits: [{ old: '', new: content }] };
    return writesProgram({ ...file, change: asWritten }, places, healthy.lines);
  }
  const written = listCurrentPaths(history, (step) => bringsText(step) && !healthy.isRestoredBy(step));
  // A healthy mode or place does not make the text healthy, if earlier steps have put other text there.
  const isOnlyRestored = (source = '/') =>
    healthy.isRestoredBy(file) && !written.some((path) => isWithin(path, source) || isWithin(source, path));
  switch (change.kind) {
    case 'set-mode':
      return allowsExecution(change.mode) && isUnguardedText(file) && !isOnlyRestored(site.realPath);
    case 'move':
    case 'set-symlink':
    case 'mount': {
      const placement = getPlacement(file);
      return placement !== null && placesProgram(placement, { places, written }) && !isOnlyRestored(placement.source);
    }
    default:
      return false;
  }
}

const bringsText = ({ change, site }: PlacedChange): boolean =>
  change.kind === 'move'
    ? change.to !== undefined
    : listAddedLines(change).length > 0 || site.restored?.isUnproven === true;

function writesProgram(file: ChangedFile, places: readonly string[], healthyLines: readonly string[]): boolean {
  const { change } = file;
  const paths = listPaths(file);
  const lines = listAddedLines(change).filter((line) => !healthyLines.includes(line));
  const content = change.kind === 'create-file' ? getCreatedContent(change) : file.content;
  if (lines.length === 0) return false;
  if (content === 'script' || paths.some(isExecutedPath) || lines.some((line) => INTERPRETER_LINE.test(line)))
    return true;
  if (paths.some(isUnitPath)) return lines.some((line) => !PLAIN_UNIT_LINE.test(line));
  if (paths.some((path) => places.includes(path))) return true;
  const isAmongPrograms = paths.some((path) => places.some((place) => isWithin(path, place)));
  return (content === 'executable' || isAmongPrograms) && !isConfiguration(paths);
}

/** Checks whether a file holds text that one approver could have written, and that execute permission makes runnable. */
function isUnguardedText(file: ChangedFile): boolean {
  const paths = listPaths(file);
  const isData = paths.some((path) => file.site.dataDirs.some((directory) => isWithin(path, directory)));
  return file.content === 'text' && !isData && !isConfiguration(paths) && !paths.some(isRunBySystem);
}

/** A change that makes existing files appear at another path. */
interface Placement {
  /** Where the files come from. Omitted for a mount, whose source is in /etc/fstab. */
  readonly source?: string;
  readonly destinations: readonly string[];
  /** True if the files include a program, or take the place of one. */
  readonly involvesProgram: boolean;
}

/** Returns `null` if a change makes nothing appear, or only puts a data directory back. */
function getPlacement(file: ChangedFile): Placement | null {
  const { change, site, content, toContent } = file;
  const { realPath = '', realTo, toAliases = [], dataDirs } = site;
  const paths = listPaths(file);
  if (change.kind === 'set-symlink')
    return { source: realTo, destinations: paths, involvesProgram: holdsProgram(file) || isProgram(toContent, paths) };
  if (change.kind === 'mount' && change.operation === 'mount' && !dataDirs.includes(realPath))
    return { destinations: paths, involvesProgram: holdsProgram(file) };
  if (change.kind !== 'move' || change.to === undefined || realTo === undefined) return null;
  if (dataDirs.includes(realTo)) return null;
  const destinations = [change.to, realTo, ...toAliases];
  const isRetired = realTo.startsWith(realPath) && RETIRED_SUFFIX.test(realTo.slice(realPath.length));
  return { source: realPath, destinations, involvesProgram: !isRetired && isProgram(content, destinations) };
}

function placesProgram(
  { source, destinations, involvesProgram }: Placement,
  { places, written }: { readonly places: readonly string[]; readonly written: readonly string[] },
): boolean {
  const carried = written.flatMap((path) => (source && isWithin(path, source) ? [path.slice(source.length)] : []));
  const isProgramPlace = (path: string) =>
    places.some((place) => isWithin(place, path) || (isWithin(path, place) && !isConfiguration([path])));
  return (
    involvesProgram ||
    destinations.some((path) => isProgramPlace(path) || ['', ...carried].some((rest) => isRunBySystem(path + rest)))
  );
}
