import { accessSync, constants, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { DEFAULT_SHAPE } from '../labd/topology.js';
import type { MachineClusterSpec } from './cluster.js';

export interface MachinesRequest extends Programs {
  readonly stores: number;
  readonly shape?: Readonly<Record<string, number>>;
  readonly profile: ProfileName;
  /** Acceptable versions of the PD and TiKV binaries installed by TiUP. If omitted, the newest is used. */
  readonly versions?: Readonly<Record<string, readonly string[]>>;
}

/**
 * Chooses the binaries to run on the machines. Prefers explicitly named binaries, then those installed by TiUP, then
 * the simulator. Real binaries use real cluster timings.
 *
 * @throws MedicError `MEDIC_USAGE` if a binary is not executable, a real TiKV is given without a real PD, or TiUP lacks
 *   the requested version.
 */
export function resolveClusterSpec({
  stores,
  shape,
  profile,
  versions,
  ...named
}: MachinesRequest): MachineClusterSpec {
  const { pdServer, tikvServer } = findPrograms(named, versions);
  return {
    profile: pdServer ? 'real' : profile,
    shape: { ...DEFAULT_SHAPE, ...shape, stores },
    ...(pdServer ? { pdServer } : {}),
    ...(tikvServer ? { tikvServer } : {}),
  };
}

type Programs = Pick<MachineClusterSpec, 'pdServer' | 'tikvServer'>;

/** Returns the PD and TiKV binaries that the user specified. If there are none, returns those that TiUP installed. */
export function findPrograms(named: Programs, versions: MachinesRequest['versions']): Programs {
  const isNamed = named.pdServer !== undefined || named.tikvServer !== undefined;
  return isNamed ? resolveNamedPrograms(named) : findTiupPrograms(versions);
}

/** Describes the binaries in use, such as `PD real, TiKV simulated`. */
export const describePrograms = ({ pdServer, tikvServer }: Programs): string =>
  pdServer ? `PD real, TiKV ${tikvServer ? 'real' : 'simulated'}` : 'simulated';

/**
 * Validates the PD and TiKV binaries that the user specified, and returns their absolute paths.
 *
 * @throws MedicError `MEDIC_USAGE` if no PD binary is given or a binary is not executable.
 */
export function resolveNamedPrograms({ pdServer, tikvServer }: Programs): Programs {
  if (!pdServer)
    throw new MedicError(
      'MEDIC_USAGE',
      'a real TiKV needs a real PD',
      'Also specify a PD binary, with --pd-server or in the `programs` setting of a campaign.',
    );
  for (const [option, file] of Object.entries({ '--pd-server': pdServer, '--tikv-server': tikvServer }))
    if (file && !isExecutable(file))
      throw new MedicError(
        'MEDIC_USAGE',
        `${option} ${file} is not an executable file`,
        'Pass the path of the binary itself.',
      );
  return { pdServer: resolve(pdServer), ...(tikvServer ? { tikvServer: resolve(tikvServer) } : {}) };
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Returns the PD and TiKV binaries that TiUP installed for this user. Returns neither if one is missing. */
function findTiupPrograms(versions: MachinesRequest['versions']): Programs {
  const [pdServer, tikvServer] = [findTiupBinary('pd', versions?.pd), findTiupBinary('tikv', versions?.tikv)];
  return pdServer && tikvServer ? { pdServer, tikvServer } : {};
}

/** Returns the path of a component's newest installed version, restricted to `wanted` if given. */
function findTiupBinary(component: 'pd' | 'tikv', wanted?: readonly string[]): string | undefined {
  const folder = join(process.env.TIUP_HOME || join(homedir(), '.tiup'), 'components', component);
  const file = (version: string) => join(folder, version, `${component}-server`);
  const installed = listVersions(folder)
    .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
    .filter((version) => isExecutable(file(version)));
  // PD reports `v7.5.1`, whereas a store reports `7.5.1`.
  const isWanted = (version: string) => wanted?.some((one) => `v${one.replace(/^v/, '')}` === version) ?? true;
  const found = installed.find(isWanted);
  if (found === undefined && installed.length > 0) {
    const missing = `${component}:v${wanted?.[0]?.replace(/^v/, '')}`;
    throw new MedicError(
      'MEDIC_USAGE',
      `${missing} is not installed in TiUP; the installed versions are ${installed.join(', ')}`,
      `Run \`tiup install ${missing}\`.`,
    );
  }
  return found && file(found);
}

function listVersions(folder: string): string[] {
  try {
    return readdirSync(folder).filter((name) => /^v\d+\.\d+\.\d+$/.test(name));
  } catch {
    return [];
  }
}
