import { createContainerManager } from './containers.js';
import type { ProcessManager, Service } from './manager.js';
import { createSystemdManager, type SystemdOptions } from './systemd.js';

/**
 * Creates the process manager for nodes that run as systemd units or containers.
 *
 * @param programs - What the nodes run, as `ps` names it. If there are none, `ps` looks at every process.
 */
export function createHostManager(
  services: () => readonly Service[],
  programs: readonly string[],
  options: Partial<Omit<SystemdOptions, 'services'>> = {},
): ProcessManager {
  const systemd = createSystemdManager({
    services: () => services().filter(({ engine }) => !engine),
    getPrograms: () => programs,
    logFileOf: () => null,
    ...options,
  });
  const containers = createContainerManager({ services: () => services().filter(({ engine }) => engine), programs });
  return {
    commands: (node) => systemd.commands(node) ?? containers.commands(node),
    listStatusQueries: () => [...systemd.listStatusQueries(), ...containers.listStatusQueries()],
    listExampleQueries: () => [...systemd.listExampleQueries(), ...containers.listExampleQueries()],
    parseOutput: (call, output) => systemd.parseOutput(call, output) ?? containers.parseOutput(call, output),
    rows: [...systemd.rows, ...containers.rows],
  };
}
