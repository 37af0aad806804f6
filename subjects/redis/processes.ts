import type { Target } from '../../src/domain/ids.js';
import { createHostManager } from '../shared/processes/host-manager.js';
import { LABCTL } from '../shared/processes/labctl.js';
import { getCommands, type ProcessCommands, type ProcessManager, type Service } from '../shared/processes/manager.js';
import type { RedisState } from './state.js';

/** Returns the shell commands for a server's process, or placeholders if its host is not accessible. */
export const getProcessCommands = (state: RedisState, node: Target): ProcessCommands =>
  getCommands(getProcessManager(state), node);

export const getProcessManager = ({ units }: RedisState): ProcessManager =>
  units ? createServicesManager(() => units) : LABCTL;

/** Creates the process manager for Redis nodes that run outside the test lab, for example as systemd units. */
export const createServicesManager = (services: () => readonly Service[]): ProcessManager =>
  createHostManager(services, PROGRAMS);

const PROGRAMS = ['redis-server', 'redis-sentinel', 'valkey-server', 'valkey-sentinel'] as const;

export function getPlaybookParameters(
  { units = [], servers, sentinels }: RedisState,
  node: Target,
): Record<string, string> {
  const unit = units.find((one) => one.node === node);
  const address = [...servers, ...sentinels].find(({ name }) => name === node)?.address;
  return { ...(unit ? { host: unit.host, unit: unit.name } : {}), ...(address ? { address } : {}) };
}
