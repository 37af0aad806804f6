import { accessSync, constants, readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import type { ProfileName } from '../../src/domain/profile.js';
import { DEFAULT_SHAPE } from '../labd/topology.js';
import type { ClusterWish } from './cluster.js';

export interface MachinesWish extends Programs {
  readonly stores: number;
  readonly shape?: Readonly<Record<string, number>>;
  readonly profile: ProfileName;
  /** Of the programs of TiUP, by component; absent: the newest. */
  readonly versions?: Readonly<Record<string, readonly string[]>>;
}

/**
 * What is to run on the machines: the programs that are named, else those that TiUP has installed here, else the stand-in.
 * Real programs keep the times of a real cluster.
 *
 * @throws MedicError `MEDIC_USAGE` for a program that cannot run, for a real TiKV without a real PD, and for a version that TiUP lacks
 */
export function wishFor({ stores, shape, profile, versions, ...named }: MachinesWish): ClusterWish {
  const isNamed = named.pdServer !== undefined || named.tikvServer !== undefined;
  const { pdServer, tikvServer } = isNamed ? namedPrograms(named) : programsOfTiup(versions);
  return {
    profile: pdServer ? 'real' : profile,
    shape: { ...DEFAULT_SHAPE, ...shape, stores },
    ...(pdServer ? { pdServer } : {}),
    ...(tikvServer ? { tikvServer } : {}),
  };
}

type Programs = Pick<ClusterWish, 'pdServer' | 'tikvServer'>;

/** `PD real, TiKV stand-in` */
export const programWords = ({ pdServer, tikvServer }: Programs): string =>
  pdServer ? `PD real, TiKV ${tikvServer ? 'real' : 'stand-in'}` : 'stand-in';

/** With their whole paths. Throws as `wishFor` does. */
export function namedPrograms({ pdServer, tikvServer }: Programs): Programs {
  if (!pdServer)
    throw new MedicError(
      'MEDIC_USAGE',
      'a real TiKV needs a real PD',
      'Name it, too: by --pd-server, or among the `programs` of a campaign.',
    );
  for (const [option, file] of Object.entries({ '--pd-server': pdServer, '--tikv-server': tikvServer }))
    if (file && !isProgram(file))
      throw new MedicError('MEDIC_USAGE', `${option} ${file} is no program that can run`, 'Name the file itself.');
  return { pdServer: resolve(pdServer), ...(tikvServer ? { tikvServer: resolve(tikvServer) } : {}) };
}

function isProgram(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

/** Those that TiUP keeps for this user; none unless both are there. */
function programsOfTiup(versions: MachinesWish['versions']): Programs {
  const [pdServer, tikvServer] = [ofTiup('pd', versions?.pd), ofTiup('tikv', versions?.tikv)];
  return pdServer && tikvServer ? { pdServer, tikvServer } : {};
}

/** The newest one, or the newest of those that are wanted. */
function ofTiup(component: 'pd' | 'tikv', wanted?: readonly string[]): string | undefined {
  const folder = join(process.env.TIUP_HOME || join(homedir(), '.tiup'), 'components', component);
  const file = (version: string) => join(folder, version, `${component}-server`);
  const here = versionsIn(folder)
    .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
    .filter((version) => isProgram(file(version)));
  // PD says `v7.5.1`, a store `7.5.1`.
  const isWanted = (version: string) => wanted?.some((one) => `v${one.replace(/^v/, '')}` === version) ?? true;
  const found = here.find(isWanted);
  if (found === undefined && here.length > 0) {
    const missing = `${component}:v${wanted?.[0]?.replace(/^v/, '')}`;
    throw new MedicError(
      'MEDIC_USAGE',
      `TiUP has no ${missing} here, but ${here.join(', ')}`,
      `Run \`tiup install ${missing}\`.`,
    );
  }
  return found && file(found);
}

function versionsIn(folder: string): string[] {
  try {
    return readdirSync(folder).filter((name) => /^v\d+\.\d+\.\d+$/.test(name));
  } catch {
    return [];
  }
}
