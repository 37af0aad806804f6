import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { packageRoot } from './package-root.js';
import { quote } from './quote.js';

type ShellPath = `${string}.${'sh' | 'awk'}`;

/** `true` becomes `1`, `false` becomes empty, and a list becomes a Bash array. */
type ShellVariables = Readonly<Record<string, string | number | boolean | readonly (string | number)[]>>;

/** scripts/check/shell.mjs recognises the same lines. */
const SOURCE_LINE = /^source (\.\.?\/[\w./-]+\.sh)$/;

const scripts = new Map<string, string>();

/**
 * Returns the text of one of Medic's shell files, to run on a host. Scripts are sent with each command and stored in
 * workflow history, so indentation, blank lines and comment lines are left out. A here-document or a quoted string
 * that spans lines must not depend on those. A line such as `source ./clock.sh` is replaced with that file's text.
 *
 * @param path - From the package's root, such as `src/changes/scripts/frame.sh`.
 */
export function readShellFile(path: ShellPath): string {
  const script = scripts.get(path) ?? readCompactly(join(packageRoot(), path));
  scripts.set(path, script);
  return script;
}

function readCompactly(file: string): string {
  return readFileSync(file, 'utf8')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => {
      const [, sourced] = SOURCE_LINE.exec(line) ?? [];
      return sourced ? readCompactly(join(dirname(file), sourced)) : line;
    })
    .join('\n');
}

/** Returns one assignment per line. Every value is quoted, so it stays text. */
export const assignVariables = (variables: ShellVariables): string =>
  Object.entries(variables)
    .map(([name, value]) => `${name}=${formatValue(value)}`)
    .join('\n');

function formatValue(value: ShellVariables[string]): string {
  if (typeof value === 'object') return `(${value.map(formatValue).join(' ')})`;
  if (typeof value === 'boolean') return quote(value ? '1' : '');
  return quote(String(value));
}

/** Returns a shell file's text, after the assignments of its inputs. */
export const buildShellScript = (path: ShellPath, inputs: ShellVariables): string =>
  `${assignVariables(inputs)}\n${readShellFile(path)}`;
