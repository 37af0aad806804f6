import { join } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { readJson, writeFileAtomically } from '../labd/files.js';
import { isAlive, type ProcessIdentity } from '../labd/process-status.js';
import type { MachineClusterSpec } from './cluster.js';

/**
 * Contents of `<lab>/machines.json`, which marks a directory as a Medic lab whose nodes each run on their own machine
 * (a systemd-nspawn container).
 */
export interface MachinesRecord extends MachineClusterSpec {
  readonly kind: 'medic-machines';
  readonly version: 1;
  readonly labId: string;
  /** Prefix of the machines' IP addresses, such as `10.213.7`. */
  readonly prefix: string;
  /** The supervising process, which stops the machines when it exits. */
  readonly keeper: ProcessIdentity;
}

const getRecordPath = (dir: string): string => join(dir, 'machines.json');

/** Reads a directory's `machines.json`. Returns `undefined` if the file is missing or of another kind or version. */
export function readMachinesRecord(dir: string): MachinesRecord | undefined {
  const found = readJson(getRecordPath(dir)) as Partial<MachinesRecord> | undefined;
  return found?.kind === 'medic-machines' && found.version === 1 ? (found as MachinesRecord) : undefined;
}

export const writeMachinesRecord = (dir: string, record: MachinesRecord): void =>
  writeFileAtomically({ file: getRecordPath(dir), text: `${JSON.stringify(record, null, 2)}\n`, mode: 0o600 });

/**
 * Returns the contents of `machines.json` for a lab whose machines are running.
 *
 * @throws MedicError `MEDIC_LAB_NOT_RUNNING` if the machines are not running.
 */
export function requireRunningMachines(dir: string): MachinesRecord {
  const record = readMachinesRecord(dir);
  if (record && isAlive(record.keeper)) return record;
  const next = 'Start the machines with `./medic lab up --machines`.';
  throw new MedicError('MEDIC_LAB_NOT_RUNNING', `no lab machines are running in ${dir}`, next);
}
