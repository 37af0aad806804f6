import { getContainerShell } from '../../../src/host/container/shell.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import { createSupervisedHost, type HostShell, LOGIN_SHELL } from '../../../src/host/supervised.js';
import type { DockerEngine } from './engine.js';

/**
 * Returns a `Host` that runs commands in a container of a test Docker engine. It is for use by code that runs in the
 * test's own process.
 */
export const openContainerHost = (engine: DockerEngine, name: string): Host =>
  openHost(engine, name, getContainerShell({ engine: 'docker', name }, false));

/** Returns a `Host` named `machine` that runs commands on a test Docker engine's host, outside its containers. */
export const openMachineHost = (engine: DockerEngine): Host => openHost(engine, 'machine', LOGIN_SHELL);

function openHost({ host }: DockerEngine, name: string, shell: HostShell): Host {
  const from: Host = {
    name: 'machine',
    async run({ command, input, sink }) {
      const { exitCode = null, stdout } = await host.run('bash', ['-c', command], { input, reject: false });
      sink?.(Buffer.from(`${stdout}\n`));
      return { ...EMPTY_OUTCOME, exitCode };
    },
  };
  return {
    ...createSupervisedHost({ name, ...shell, from, explain: (output) => output }),
    control: { sudo: false, manager: 'docker' },
  };
}
