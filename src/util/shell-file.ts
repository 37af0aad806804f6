import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from './package-root.js';

const scripts = new Map<string, string>();

/**
 * Returns the text of one of Medic's shell files, to run on a host. Scripts are sent with each command and stored in
 * workflow history, so indentation, blank lines and comment lines are left out. A here-document or a quoted string
 * that spans lines must not depend on those.
 *
 * @param path - From the package's root, such as `src/changes/scripts/frame.sh`.
 */
export function readShellFile(path: `${string}.sh`): string {
  const script = scripts.get(path) ?? compact(readFileSync(join(packageRoot(), path), 'utf8'));
  scripts.set(path, script);
  return script;
}

const compact = (text: string): string =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('#'))
    .join('\n');
