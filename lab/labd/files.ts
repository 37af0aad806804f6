import { chmodSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import type { NodeRecord } from './node-record.js';
import type { ProcessIdentity } from './process-status.js';
import type { LabShape } from './topology.js';

/**
 * Contents of `<lab>/lab.json`, which marks a directory as a Medic lab and says how to reach the lab daemon (labd). The
 * file has mode 0600 because it contains the daemon's API token.
 */
export interface LabFile<Shape extends object = LabShape> {
  /** Marks the directory as a Medic lab. Fault injection refuses to touch a directory without this marker. */
  readonly kind: 'medic-lab';
  readonly version: 1;
  /** Service type of the nodes, such as `tikv`. */
  readonly subject: string;
  readonly labId: string;
  readonly createdAt: string;
  readonly profile: ProfileName;
  readonly shape: Shape;
  /** First port in the lab's block of ports. The lab daemon listens on it. */
  readonly basePort: number;
  /** Random token required on every request. Regenerated each time labd starts. */
  readonly token: string;
  readonly labd: ProcessIdentity;
  /** With `pipe`, labd exits with the process that started it. Files from earlier versions lack this field. */
  readonly parentLink?: 'pipe' | 'none';
}

/** Contents of `<lab>/state.json`: each node's process state, by node name. Survives restarts of the lab daemon. */
export type StateFile = Readonly<Record<string, NodeRecord>>;

/** Returns the paths of a lab's files. */
export const getLabPaths = (dir: string) => ({
  lab: join(dir, 'lab.json'),
  state: join(dir, 'state.json'),
  lock: join(dir, 'labd.lock'),
  stderr: join(dir, 'logs', 'labd.stderr'),
  log: (node: string) => join(dir, 'logs', `${node}.log`),
  options: (node: string) => join(dir, 'conf', `${node}.json`),
});

/** Reads a directory's `lab.json` for any service type. Returns `undefined` if there is no lab. */
export function readLabFile(dir: string): LabFile | undefined {
  const lab = readJson(getLabPaths(dir).lab) as Partial<LabFile> | undefined;
  return lab?.kind === 'medic-lab' && lab.version === 1 ? (lab as LabFile) : undefined;
}

/** Writes `lab.json`, readable by its owner only. */
export function writeLabFile(dir: string, lab: LabFile<object>): void {
  writeFileAtomically({ file: getLabPaths(dir).lab, text: formatJson(lab), mode: 0o600 });
}

/** Reads the node records saved by earlier labd runs in this directory. */
export function readStateFile(dir: string): StateFile {
  return (readJson(getLabPaths(dir).state) ?? {}) as StateFile;
}

/**
 * Reads a node's extra command-line options from `<lab>/conf/<node>.json`. Returns an empty list if there is no file.
 * The options are read at each start, like a configuration file.
 */
export function readNodeOptions(dir: string, node: string): readonly string[] {
  const options = readJson(getLabPaths(dir).options(node));
  return Array.isArray(options) ? options.map(String) : [];
}

/** Replaces a node's extra options. They take effect at its next start. */
export function writeNodeOptions(dir: string, node: string, options: readonly string[]): void {
  writeFileAtomically({ file: getLabPaths(dir).options(node), text: formatJson(options), mode: 0o600 });
}

export function writeStateFile(dir: string, state: StateFile): void {
  writeFileAtomically({ file: getLabPaths(dir).state, text: formatJson(state), mode: 0o600 });
}

/**
 * Writes a file atomically, creating its directory if needed. A concurrent reader or a crash sees either the old file
 * or the new one.
 */
export function writeFileAtomically({ file, text, mode }: { file: string; text: string; mode: number }): void {
  const draft = `${file}.${process.pid}.tmp`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(draft, text, { mode });
  chmodSync(draft, mode);
  renameSync(draft, file);
}

/**
 * Parses a JSON file. Returns `undefined` if the file does not exist.
 *
 * @throws MedicError `MEDIC_LAB_FAILED` if the file is not valid JSON.
 */
export function readJson(file: string): unknown {
  const text = readIfExists(file);
  if (text === undefined) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    throw new MedicError('MEDIC_LAB_FAILED', `${file} is not valid JSON`, 'Start the lab in an empty directory.');
  }
}

function readIfExists(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function formatJson(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}
