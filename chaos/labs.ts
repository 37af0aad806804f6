import { MedicError } from '../src/domain/errors.js';
import { findClosestMatch } from '../src/util/closest.js';
import { RATE_LIMITER_TYPE } from '../subjects/rate-limiter/type.js';
import { TIKV_TYPE } from '../subjects/tikv/type.js';
import type { Lab } from './lab.js';
import type { LabSubjectType } from './lab-type.js';
import type { Fault } from './protocol.js';

/** The first is the default. Each lab's code is loaded only when it is used. */
export const LAB_TYPES: readonly [LabSubjectType, ...LabSubjectType[]] = [
  {
    ...TIKV_TYPE,
    lab: async () => (await import('./tikv/lab/type.js')).TIKV_LAB,
    openLab: async (dir, deps) => (await import('./tikv/lab/open.js')).openLab(dir, deps),
  },
  {
    ...RATE_LIMITER_TYPE,
    lab: async () => (await import('./rate-limiter/lab/type.js')).LIMITER_LAB,
    openLab: async (dir, deps) => (await import('./rate-limiter/lab/open.js')).openLab(dir, deps),
  },
];

export function getLabType(name: string): LabSubjectType {
  const found = LAB_TYPES.find((type) => type.name === name);
  if (!found) throw new Error(`there is no lab for ${name}`);
  return found;
}

export async function detectLabType(dir: string): Promise<LabSubjectType> {
  let failure: unknown;
  for (const type of LAB_TYPES)
    try {
      (await type.lab()).connect(dir);
      return type;
    } catch (error) {
      failure ??= error;
    }
  throw failure;
}

export const connectToLab = async (dir: string): Promise<Lab> => (await (await detectLabType(dir)).lab()).connect(dir);

/** Returns the type and profile of the lab that `medic lab up` is running in a folder, or `null` if there is none. */
export const findStandaloneLab = async (dir: string) => (await import('../lab/labd/launch.js')).findStandaloneLab(dir);

/** Returns all faults. A fault shared by several service types appears once. */
export const allFaults = async (): Promise<readonly Fault[]> => [
  ...new Set((await Promise.all(LAB_TYPES.map((type) => type.lab()))).flatMap(({ faults }) => faults)),
];

/** Prefers the service type `subject` if several have this fault. Throws `MEDIC_CHAOS_UNKNOWN_FAULT`. */
export async function findFault(name: string, subject?: string): Promise<{ fault: Fault; type: LabSubjectType }> {
  for (const type of [...LAB_TYPES.filter((one) => one.name === subject), ...LAB_TYPES]) {
    const fault = (await type.lab()).faults.find((one) => one.name === name);
    if (fault) return { fault, type };
  }
  const names = (await allFaults()).map((fault) => fault.name);
  const near = findClosestMatch(name, names);
  const advice = near ? `. Did you mean ${near}?` : `; available faults: ${names.join(', ')}`;
  throw new MedicError('MEDIC_CHAOS_UNKNOWN_FAULT', `unknown fault ${name}${advice}`);
}
