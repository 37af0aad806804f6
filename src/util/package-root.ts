import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Returns the folder that contains Medic's package.json and its uncompiled files (policies, agents, node_modules, the
 * cached Temporal CLI). It searches upwards, because compiled code runs from `dist/` and tests run from the sources.
 *
 * @throws Error if this file is outside the package, which indicates a broken installation.
 */
export function packageRoot(): string {
  for (let folder = import.meta.dirname; folder !== dirname(folder); folder = dirname(folder)) {
    if (readPackageName(join(folder, 'package.json')) === 'medic') return folder;
  }
  throw new Error(
    `Medic's package.json was not found in or above ${import.meta.dirname}. The installation is incomplete; reinstall Medic.`,
  );
}

/**
 * For running a source file, such as `app/instance/process/keeper.ts`, as a separate process. Write its path as one
 * string: the package keeps the files that are named so, and merges the rest.
 */
export function compiledFile(source: `${string}.ts`): string {
  return join(packageRoot(), 'dist', source.replace(/\.ts$/, '.js'));
}

function readPackageName(file: string): unknown {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as { name?: unknown }).name : undefined;
}
