import type { Lab } from '../../chaos/lab.js';
import type { LabSubjectType, LaunchedMachines, MachinesOptions, MachinesType } from '../../chaos/lab-type.js';
import { getLabType, LAB_TYPES } from '../../chaos/labs.js';
import { MedicError } from '../../src/domain/errors.js';
import { EXIT } from './exit-codes.js';
import { machinesDir } from './lab-dir.js';
import type { Screen } from './screen.js';

export interface MachinesCliOptions
  extends Pick<MachinesOptions, 'stores' | 'shape' | 'profile' | 'requestsPerSecond'> {
  readonly home: string;
  readonly pdServer?: string;
  readonly tikvServer?: string;
}

/** Throws `MEDIC_USAGE` if the service type has no machine-based lab. */
export async function loadMachinesType(type: LabSubjectType): Promise<MachinesType> {
  const machines = await (await type.lab()).machines?.();
  if (!machines) throw new MedicError('MEDIC_USAGE', `there is no machine-based lab for ${type.title}`);
  return machines;
}

/** If the cluster runs but is not healthy by the deadline, `missing` lists the unmet conditions. */
export async function startMachines(
  type: LabSubjectType,
  { home, pdServer, tikvServer, stores, shape, profile, requestsPerSecond }: MachinesCliOptions,
  { parentLink, onProgress }: Pick<MachinesOptions, 'parentLink' | 'onProgress'>,
): Promise<LaunchedMachines & { readonly missing: readonly string[] }> {
  const programs = { 'pd-server': pdServer, 'tikv-server': tikvServer };
  const machines = await loadMachinesType(type);
  const launched = await machines.launch({
    dir: machinesDir(home),
    stores,
    shape,
    profile,
    programs,
    requestsPerSecond,
    parentLink,
    onProgress,
  });
  return { ...launched, missing: await listUnmetConditions(launched.lab) };
}

const HEALTH_TIMEOUT_MS = 120_000;

async function listUnmetConditions(lab: Lab): Promise<readonly string[]> {
  const health = await lab.waitHealthy({ deadlineMs: HEALTH_TIMEOUT_MS, leaders: 'anywhere' });
  return health.healthy ? [] : health.missing;
}

export async function machinesUp(
  options: MachinesCliOptions & { readonly type: string },
  screen: Screen,
): Promise<number> {
  const began = performance.now();
  const type = getLabType(options.type);
  const { missing, programs, login, configFile } = await startMachines(type, options, {
    parentLink: 'none',
    onProgress: screen.err,
  });
  if (missing.length > 0) {
    screen.err(`the machines are running, but the cluster is not healthy yet: ${missing.join('; ')}`);
    return EXIT.findings;
  }
  const { parts, endpoints } = (await type.lab()).describe(machinesDir(options.home));
  const took = ((performance.now() - began) / 1000).toFixed(1);
  screen.out(`lab up: ${parts.join(', ')} (${programs}) on machines, healthy after ${took} s`);
  screen.out(endpoints);
  screen.out(`log in to a host: ${login}`);
  screen.out(`run Medic against this lab: ./medic up --config ${configFile}`);
  return EXIT.ok;
}

export async function machinesDown({ home }: { readonly home: string }, screen: Screen): Promise<number> {
  const labs = await Promise.all(LAB_TYPES.map((type) => type.lab()));
  const outcomes = await Promise.all(labs.map(async (lab) => (await lab.machines?.())?.stop(machinesDir(home))));
  screen.out(outcomes.includes('ended') ? 'lab down' : 'no machines were running');
  return EXIT.ok;
}
