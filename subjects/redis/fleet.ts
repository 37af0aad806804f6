import type { Subject } from '../../src/subject/protocol.js';
import type { Service } from '../shared/processes/manager.js';
import { TOOL_CLASSIFIERS } from './command-classifiers.js';
import { createServicesManager } from './processes.js';
import { createResponseDescriber } from './rules/describe-response.js';
import type { RedisState } from './state.js';
import { REDIS } from './subject.js';

export interface FleetOptions {
  readonly name: string;
  /** Returns the currently known services that run the servers, on hosts that Medic can access. */
  readonly units: () => readonly Service[];
}

/**
 * Builds the subject for a Redis that Medic did not create. Its hosts have their own service managers or are not
 * accessible.
 */
export function createFleetRedis({ name, units }: FleetOptions): Subject<RedisState> {
  const manager = createServicesManager(units);
  return {
    ...REDIS,
    name,
    commandClassifiers: [...manager.rows, ...TOOL_CLASSIFIERS],
    describeAnswer: createResponseDescriber(manager),
    hostLooks: manager.looks,
  };
}
