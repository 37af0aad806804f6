import type { Subject } from '../../src/subject/protocol.js';
import type { Service } from '../shared/processes/manager.js';
import { TOOL_ROWS } from './command-rows.js';
import type { RedisPicture } from './picture.js';
import { servicesManager } from './processes.js';
import { describeAnswerOf } from './rules/describe-answer.js';
import { REDIS } from './subject.js';

export interface FleetOptions {
  readonly name: string;
  /** What runs its servers, on the hosts that can be asked, as far as it is known now. */
  readonly units: () => readonly Service[];
}

/** A Redis that Medic did not make: its hosts have their own service managers, or cannot be asked. */
export function fleetRedis({ name, units }: FleetOptions): Subject<RedisPicture> {
  const manager = servicesManager(units);
  return {
    ...REDIS,
    name,
    commandRows: [...manager.rows, ...TOOL_ROWS],
    describeAnswer: describeAnswerOf(manager),
    hostLooks: manager.looks,
  };
}
