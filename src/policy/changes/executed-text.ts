import type { Change } from '../../domain/changes/change.js';
import type { ChangeSite } from '../../domain/changes/prepared.js';

/** Paths of files that the system executes, sources or reads commands from. */
const EXECUTED_PATHS = [
  /^\/etc\/(ana)?cron|^\/var\/spool\/(cron|at)|^\/etc\/(rc[.\d]|init|profile|bash|zsh|csh|environment|ld\.so)/,
  /^\/etc\/(default|sysconfig|apt|dnf|yum|update-motd\.d|network\/if-[^/]+|NetworkManager\/dispatcher\.d)(\/|$)/,
  /\/(udev|modprobe\.d|tmpfiles\.d|logrotate\.(d|conf)|profile\.d|s?bin|libexec|scripts|[\w-]+-generators)(\/|$)/,
  /\/\.(bash\w+|z\w+|profile)$|\.(sh|bash|py|pl|rb|[cm]?js|lua|php|env)$/,
];
const UNIT_PATH = /\/systemd\/(system|user|transient|generator)|\.(service|socket)(\.d\/[^/]+)?$/;

/**
 * Matches a harmless line of a systemd unit file: a comment, a section header or a setting with a one-word value. Any
 * other line may be part of a command.
 */
const PLAIN_UNIT_LINE = /^\s*(?:[#;][^\\]*|\[\w+\]|(?!Exec|Environment|Standard)[A-Z]\w*\s*=\s*[\w.:%@/-]*)\s*$/;

/** Matches configuration files. They are often deployed with execute permission, although they are never executed. */
const CONFIGURATION_PATH = /\.(toml|ya?ml|json|conf|cnf|ini)$/;
const EXECUTABLE = 0o111;

/**
 * The kind of an existing file, as its host reports it. A `script` starts with `#!`. An `executable` only has execute
 * permission.
 */
export type ProgramKind = 'script' | 'executable';

/**
 * Lists the non-blank lines that a change adds to a file. Converting a line from CRLF to LF does not count as adding
 * it.
 */
export function listAddedLines(change: Change): readonly string[] {
  const split = (text: string) => text.split('\n').filter((line) => line.trim() !== '');
  if (change.kind === 'create-file') return split(change.content);
  if (change.kind !== 'edit-file') return [];
  return change.edits.flatMap((edit) => {
    const kept = split(edit.old).map((line) => (edit.new.includes('\r') ? line : line.replace(/\r$/, '')));
    return split(edit.new).filter((line) => !kept.includes(line) || kept.splice(kept.indexOf(line), 1).length === 0);
  });
}

const isExecutedPath = (path: string): boolean => EXECUTED_PATHS.some((pattern) => pattern.test(path));

/**
 * Checks whether a change puts text where it will be executed. Such text can do anything that a shell command can.
 *
 * @param isHealthyLine - Checks whether a line is in the file's healthy version. Restoring such a line does not count
 *   as adding text.
 */
export function addsExecutedText(
  change: Change,
  { realPath, realTo, program }: Pick<ChangeSite, 'realPath' | 'realTo'> & { readonly program?: ProgramKind },
  isHealthyLine: (line: string) => boolean = () => false,
): boolean {
  if (!('path' in change)) return false;
  const paths = [change.path, realPath ?? change.path];
  if (change.kind === 'move' || change.kind === 'set-symlink') {
    const places = change.kind === 'move' ? [change.to, realTo].filter((path) => path !== undefined) : paths;
    return places.some((path) => isExecutedPath(path) || UNIT_PATH.test(path));
  }
  const lines = listAddedLines(change).filter((line) => !isHealthyLine(line));
  const kind = change.kind === 'create-file' ? getProgramKind(change) : program;
  if (kind === 'script' || paths.some(isExecutedPath)) return lines.length > 0;
  if (paths.some((path) => UNIT_PATH.test(path))) return lines.some((line) => !PLAIN_UNIT_LINE.test(line));
  return kind === 'executable' && lines.length > 0 && !paths.every((path) => CONFIGURATION_PATH.test(path));
}

function getProgramKind({ content, mode }: Extract<Change, { kind: 'create-file' }>): ProgramKind | undefined {
  if (content.startsWith('#!')) return 'script';
  return Number.parseInt(mode, 8) & EXECUTABLE ? 'executable' : undefined;
}
