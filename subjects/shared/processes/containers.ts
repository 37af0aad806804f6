import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { CONTINUE, containerRows } from './containers/rows.js';
import { containersIn, statusOfContainer } from './containers/show.js';
import { linesOf, type ProcessCommands, type ProcessManager, type Service } from './manager.js';

export interface ContainersOptions {
  /** Its containers that run nodes, as far as they are known now. */
  readonly services: () => readonly Service[];
  /** What they run, as `ps` names it: an engine does not know which processes got SIGSTOP. */
  readonly programs: readonly string[];
}

/** Containers of Docker and Podman, which take the same commands. */
export function createContainers({ services, programs }: ContainersOptions): ProcessManager {
  const show = (containers: readonly Service[]) =>
    `ps -o pid=,stat= -C ${programs.join()}; ${engineOf(containers[0])} inspect --type container --format '${SHOWN}' ${containers.map(({ name }) => name).join(' ')}`;
  const commandsFor = (service: Service): ProcessCommands => {
    const { host, name } = service;
    const engine = engineOf(service);
    const on = (command: string): ShellCall => ({ kind: 'shell', host, command });
    return {
      status: on(show([service])),
      log: on(`${engine} logs --tail 20 ${name}`),
      start: on(`${engine} start ${name}`),
      // Paused by the engine, or stopped by a signal: each needs its own way back, and the other one does nothing.
      resume: on(`${engine} unpause ${name} || ${engine} ${continueArguments(name)}`),
      stop: on(`${engine} stop ${name}`),
    };
  };
  const containersOn = (host: string) => services().filter((service) => service.host === host);
  return {
    commands(node) {
      const service = services().find((one) => one.node === node);
      return service ? commandsFor(service) : null;
    },
    everyNode: () =>
      [...new Set(services().map(({ host }) => host))].map((host) => ({
        ...{ kind: 'shell', host },
        command: show(containersOn(host)),
      })),
    looks: () =>
      [...new Set(services().map(engineOf))].flatMap((engine) => [
        `${engine} ps --all`,
        `${engine} logs --tail 50 CONTAINER`,
      ]),
    read({ host, command }, output) {
      const here = containersOn(host);
      if (here.some((service) => commandsFor(service).log.command === command))
        return { kind: 'log', end: { lines: linesOf(output), restarts: 0 } };
      const one = here.find((service) => commandsFor(service).status.command === command);
      if (!one && (here.length === 0 || command !== show(here))) return null;
      const told = containersIn(output);
      if (one) return { kind: 'status', node: one.node, status: statusOfContainer(told, one.name) };
      const statuses = here.map(({ node, name }) => [node, statusOfContainer(told, name)] as const);
      return { kind: 'statuses', statuses: new Map(statuses) };
    },
    rows: containerRows(services),
  };
}

/**
 * Returns the engine arguments that send SIGCONT to the main process, from inside the container. `docker kill` and `podman kill` would
 * mark the container as stopped by its user whatever the signal, which disables its restart policy. Many images have `kill` only as a
 * shell built-in.
 */
export const continueArguments = (name: string): string => `exec ${name} sh -c '${CONTINUE}'`;

/** Not the whole of it: that has the environment, where secrets may stand. */
const SHOWN =
  '{"name":{{json .Name}},"state":{{json .State}},"restarts":{{json .RestartCount}},"policy":{{json .HostConfig.RestartPolicy}}}';

/** Root's containers are seen by root alone. */
export const engineOf = ({ sudo, engine = 'podman' }: Pick<Service, 'sudo' | 'engine'> = { sudo: false }): string =>
  `${sudo ? 'sudo -n ' : ''}${engine}`;
