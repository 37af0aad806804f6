import { mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isNewEnough, type TemporalCli } from './usable.js';

interface CliRecord extends TemporalCli {
  readonly size: number;
  readonly mtimeMs: number;
}

/**
 * Returns the path of the file that records which Temporal CLI to use. The file is written when a git checkout of Medic
 * is set up, and does not exist in an installed package.
 */
const getCliRecordPath = (root: string): string => join(root, '.cache', 'temporal', 'cli.json');

/**
 * Returns the Temporal CLI that the last setup recorded, if the file's size and modification time are unchanged. This
 * avoids running the CLI to check its version on every start.
 */
export function readRecordedCli(root: string): TemporalCli | undefined {
  try {
    const { path, version, ...file } = JSON.parse(readFileSync(getCliRecordPath(root), 'utf8')) as CliRecord;
    const { size, mtimeMs } = statSync(path);
    return size === file.size && mtimeMs === file.mtimeMs && isNewEnough(version) ? { path, version } : undefined;
  } catch {
    return undefined;
  }
}

/** Records which CLI this checkout should use. */
export function recordCli(root: string, cli: TemporalCli): void {
  const { size, mtimeMs } = statSync(cli.path);
  const file = getCliRecordPath(root);
  mkdirSync(join(file, '..'), { recursive: true });
  writeFileSync(`${file}.new`, `${JSON.stringify({ ...cli, size, mtimeMs }, null, 2)}\n`);
  renameSync(`${file}.new`, file);
}
