import { MedicError } from '../src/domain/errors.js';
import { findClosestMatch } from '../src/util/closest.js';
import type { LabSubjectType } from './lab-type.js';
import { LAB_TYPES } from './labs.js';
import type { Fault, Injection } from './protocol.js';

/** A fault, and the type of service into whose test clusters it can be injected. */
export interface FoundFault {
  readonly fault: Fault;
  readonly type: LabSubjectType;
}

/** Returns all faults. A fault shared by several service types appears once. */
export const allFaults = async (): Promise<readonly Fault[]> => [
  ...new Set((await listFaultsWithTypes()).map(({ fault }) => fault)),
];

async function listFaultsWithTypes(): Promise<readonly FoundFault[]> {
  const each = LAB_TYPES.map(async (type) => (await type.lab()).faults.map((fault) => ({ fault, type })));
  return (await Promise.all(each)).flat();
}

/**
 * Finds a fault by name.
 *
 * @param subject - The service type to prefer if several have this fault.
 * @throws MedicError `MEDIC_CHAOS_UNKNOWN_FAULT`, suggesting the closest name or listing all faults.
 */
export async function findFault(name: string, subject?: string): Promise<FoundFault> {
  const each = await listFaultsWithTypes();
  const named = each.filter(({ fault }) => fault.name === name);
  const found = named.find(({ type }) => type.name === subject) ?? named[0];
  if (found) return found;
  const names = [...new Set(each.map(({ fault }) => fault.name))];
  const near = findClosestMatch(name, names);
  const advice = near ? `. Did you mean ${near}?` : `; available faults: ${names.join(', ')}`;
  throw new MedicError('MEDIC_CHAOS_UNKNOWN_FAULT', `unknown fault ${name}${advice}`);
}

/** Returns the definition of the fault that was injected. */
export const getInjectedFault = async ({ fault }: Injection): Promise<Fault> => (await findFault(fault)).fault;
