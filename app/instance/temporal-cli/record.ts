import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isNewEnough, type TemporalCli } from './usable.js';

interface CliRecord extends TemporalCli {
  readonly size: number;
  readonly mtimeMs: number;
}

/** Where the setup of a checkout writes down what it found. An installed package has no such file. */
const recordIn = (root: string): string => join(root, '.cache', 'temporal', 'cli.json');

/** The CLI of the last setup, if that very file (size and time) is still there: saves starting it each time. */
export function recordedCli(root: string): TemporalCli | undefined {
  try {
    const { path, version, ...file } = JSON.parse(readFileSync(recordIn(root), 'utf8')) as CliRecord;
    const { size, mtimeMs } = statSync(path);
    return size === file.size && mtimeMs === file.mtimeMs && isNewEnough(version) ? { path, version } : undefined;
  } catch {
    return undefined;
  }
}

/** Writes down which CLI this checkout is to start. */
export function recordCli(root: string, cli: TemporalCli): void {
  const { size, mtimeMs } = statSync(cli.path);
  const file = recordIn(root);
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(`${file}.new`, `${JSON.stringify({ ...cli, size, mtimeMs }, null, 2)}\n`);
  renameSync(`${file}.new`, file);
}
