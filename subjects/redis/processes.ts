import type { Target } from '../../src/domain/ids.js';
import { createContainers } from '../shared/processes/containers.js';
import { LABCTL } from '../shared/processes/labctl.js';
import {
  outOfReach,
  type ProcessCommands,
  type ProcessManager,
  type Service,
  together,
} from '../shared/processes/manager.js';
import { createSystemd } from '../shared/processes/systemd.js';
import type { RedisPicture } from './picture.js';

/** What to type on the host of a server, or what one would type there if it could be reached. */
export const processOf = (picture: RedisPicture, node: Target): ProcessCommands =>
  managerOf(picture).commands(node) ?? outOfReach(node);

/** What runs the servers of this picture. */
export const managerOf = ({ units }: RedisPicture): ProcessManager => (units ? servicesManager(() => units) : LABCTL);

/** What runs the servers of a Redis that Medic did not make. */
export const servicesManager = (services: () => readonly Service[]): ProcessManager =>
  together([
    createSystemd({
      services: () => services().filter(({ engine }) => !engine),
      programsOf: () => PROGRAMS,
      logFileOf: () => null,
    }),
    createContainers({ services: () => services().filter(({ engine }) => engine), programs: PROGRAMS }),
  ]);

const PROGRAMS = ['redis-server', 'redis-sentinel', 'valkey-server', 'valkey-sentinel'] as const;

/** What a playbook may be told of a server: where it runs, as what, and where it listens. */
export function parametersOf({ units = [], servers, sentinels }: RedisPicture, node: Target): Record<string, string> {
  const unit = units.find((one) => one.node === node);
  const address = [...servers, ...sentinels].find(({ name }) => name === node)?.address;
  return { ...(unit ? { host: unit.host, unit: unit.name } : {}), ...(address ? { address } : {}) };
}
