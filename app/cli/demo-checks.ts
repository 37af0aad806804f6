import { closeSync, existsSync, openSync, rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { findFault } from '../../chaos/faults.js';
import { MedicError } from '../../src/domain/errors.js';
import { loadPlaybooks } from '../../src/playbooks/load.js';

/** The demo options that must be validated together. */
export interface DemoCheckOptions {
  readonly subject?: string;
  readonly fault: string;
  readonly target?: string;
  readonly stores: number;
  readonly summary?: string;
  readonly machines?: boolean;
  readonly playbooks?: string;
}

/**
 * Validates the options before the demo spends 30 seconds starting up.
 *
 * @throws MedicError `MEDIC_CHAOS_UNKNOWN_FAULT`, `MEDIC_USAGE` or `MEDIC_SUMMARY_UNWRITABLE`; or `MEDIC_CONFIG_*` if a
 *   playbook is invalid.
 */
export async function checkDemo({ subject, fault: name, target, stores, ...rest }: DemoCheckOptions): Promise<void> {
  const { fault, type } = await findFault(name, subject);
  if (subject !== undefined && subject !== type.name)
    throw new MedicError(
      'MEDIC_USAGE',
      `${name} is a fault for ${type.name}, not for ${subject}`,
      'See `./medic chaos list`.',
    );
  if (target !== undefined && fault.targets !== 'nothing')
    checkTarget(target, { fault: name, names: (await type.lab()).listTargets(fault, { stores }) });
  if (rest.summary !== undefined) checkWritable(rest.summary);
  if (rest.playbooks !== undefined) await checkPlaybooks(rest.playbooks, rest.machines ?? false);
}

async function checkPlaybooks(folder: string, onMachines: boolean): Promise<void> {
  if (!onMachines)
    throw new MedicError(
      'MEDIC_USAGE',
      '--playbooks requires --machines: playbooks run on hosts, and the local lab has none',
    );
  await loadPlaybooks(resolve(folder));
}

function checkTarget(
  target: string,
  { fault, names }: { readonly fault: string; readonly names: readonly string[] },
): void {
  if (names.includes(target)) return;
  const message = `--target must be one of ${names.join(', ')} for ${fault}, not ${target}`;
  throw new MedicError('MEDIC_USAGE', message, 'See `./medic demo --help`.');
}

/**
 * Checks that a file is writable by opening it, because permissions alone do not reveal a full or read-only disk or a
 * missing folder.
 */
function checkWritable(file: string): void {
  const existed = existsSync(file);
  try {
    closeSync(openSync(file, 'a'));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new MedicError('MEDIC_SUMMARY_UNWRITABLE', `cannot write ${file} (${code})`);
  }
  if (!existed) rmSync(file);
}
