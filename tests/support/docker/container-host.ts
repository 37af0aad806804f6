import { getContainerShell } from '../../../src/host/container/shell.js';
import { EMPTY_OUTCOME, type Host } from '../../../src/host/host.js';
import type { LocalHost } from '../../../src/host/local.js';
import { createSupervisedHost } from '../../../src/host/supervised.js';
import type { DockerEngine } from './engine.js';

/** Opens a container of a test engine as a host, for code that runs in the test's own process. */
export function openContainerHost({ host }: DockerEngine, name: string): Host {
  const from: LocalHost = {
    name: 'machine',
    async run({ command, input, sink }) {
      const { exitCode = null, stdout } = await host.run('bash', ['-c', command], { input, reject: false });
      sink?.(Buffer.from(`${stdout}\n`));
      return { ...EMPTY_OUTCOME, exitCode };
    },
  };
  const shell = getContainerShell({ engine: 'docker', name }, false);
  return {
    ...createSupervisedHost({ name, ...shell, from, explain: (output) => output }),
    control: { sudo: false, manager: 'docker' },
  };
}
