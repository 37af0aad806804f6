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
import type { RedisState } from './picture.js';

/** Returns the shell commands for a server's process, or placeholders if its host is not accessible. */
export const getProcessCommands = (picture: RedisState, node: Target): ProcessCommands =>
  getProcessManager(picture).commands(node) ?? outOfReach(node);

/** Returns the process manager for the servers in this cluster state. */
export const getProcessManager = ({ units }: RedisState): ProcessManager => (units ? servicesManager(() => units) : LABCTL);

/** Creates the process manager for a Redis that Medic did not create. */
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

/** Returns a server's playbook parameters, which are its host, unit and listen address. */
export function getPlaybookParameters({ units = [], servers, sentinels }: RedisState, node: Target): Record<string, string> {
  const unit = units.find((one) => one.node === node);
  const address = [...servers, ...sentinels].find(({ name }) => name === node)?.address;
  return { ...(unit ? { host: unit.host, unit: unit.name } : {}), ...(address ? { address } : {}) };
}
