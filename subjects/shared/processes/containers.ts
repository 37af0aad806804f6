import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { buildContainerClassifiers, RESUME_COMMAND, RESUME_FROM_VIEW } from './containers/classifiers.js';
import { getContainerStatus, parseContainers } from './containers/show.js';
import { buildProcessStatesCommand } from './kernel.js';
import { type ProcessCommands, type ProcessManager, type Service, splitNonEmptyLines } from './manager.js';

export interface ContainerManagerOptions {
  /** Returns the currently known containers that run nodes. */
  readonly services: () => readonly Service[];
  /**
   * The programs that the containers run, as `ps` names them. `ps` is needed because a container engine does not know
   * which processes received SIGSTOP.
   */
  readonly programs: readonly string[];
}

/** Creates a process manager for Docker and Podman containers, which accept the same commands. */
export function createContainerManager({ services: listServices, programs }: ContainerManagerOptions): ProcessManager {
  const services = () => listServices().map((service) => ({ ...service, ...service.machine, ownHost: service.host }));
  const show = (containers: readonly Service[]) =>
    `${buildProcessStatesCommand(programs)}; ${getEngineCommand(containers[0])} inspect --type container --format '${INSPECT_FORMAT}' ${containers.map(({ name }) => name).join(' ')}`;
  const commandsFor = (service: Service & { readonly ownHost: string }): ProcessCommands => {
    const { host, name, machine, ownHost } = service;
    const engine = getEngineCommand(service);
    const on = (command: string): ShellCall => ({ kind: 'shell', host, command });
    return {
      status: on(show([service])),
      log: on(`${engine} logs --tail 20 ${name}`),
      start: on(`${engine} start ${name}`),
      // The container may have been paused by the container engine or suspended by a signal. Try `unpause` first, and
      // send SIGCONT if that fails. `unpause` fails harmlessly if the engine did not pause the container.
      resume: machine
        ? { kind: 'shell', host: ownHost, command: `${service.engine} unpause ${name} || ${RESUME_FROM_VIEW}` }
        : on(`${engine} unpause ${name} || ${engine} ${buildResumeArguments(name)}`),
      stop: on(`${engine} stop ${name}`),
    };
  };
  const containersOn = (host: string) => services().filter((service) => service.host === host);
  return {
    commands(node) {
      const service = services().find((one) => one.node === node);
      return service ? commandsFor(service) : null;
    },
    listStatusQueries: () =>
      [...new Set(services().map(({ host }) => host))].map((host) => ({
        kind: 'shell',
        host,
        command: show(containersOn(host)),
      })),
    listExampleQueries: () =>
      [...new Set(services().map(getEngineCommand))].flatMap((engine) => [
        `${engine} ps --all`,
        `${engine} logs --tail 50 CONTAINER`,
      ]),
    parseOutput({ host, command }, output) {
      const here = containersOn(host);
      if (here.some((service) => commandsFor(service).log.command === command))
        return { kind: 'log', end: { lines: splitNonEmptyLines(output), restarts: 0 } };
      const one = here.find((service) => commandsFor(service).status.command === command);
      if (!one && (here.length === 0 || command !== show(here))) return null;
      const parsedContainers = parseContainers(output);
      if (one) return { kind: 'status', node: one.node, status: getContainerStatus(parsedContainers, one.name) };
      const statuses = here.map(({ node, name }) => [node, getContainerStatus(parsedContainers, name)] as const);
      return { kind: 'statuses', statuses: new Map(statuses) };
    },
    rows: buildContainerClassifiers(listServices),
  };
}

/**
 * Returns the engine arguments that send SIGCONT to the main process, from inside the container. `docker kill` and `podman kill` would
 * mark the container as stopped by its user whatever the signal, which disables its restart policy. Many images have `kill` only as a
 * shell built-in.
 */
export const buildResumeArguments = (name: string): string => `exec ${name} sh -c '${RESUME_COMMAND}'`;

/**
 * Format string that selects only some fields, because the full output includes the environment, which may contain
 * secrets.
 */
const INSPECT_FORMAT =
  '{"name":{{json .Name}},"state":{{json .State}},"restarts":{{json .RestartCount}},"policy":{{json .HostConfig.RestartPolicy}}}';

/** Returns the engine command, with `sudo` if configured, because only root can see root's containers. */
export const getEngineCommand = (
  { sudo, engine = 'podman' }: Pick<Service, 'sudo' | 'engine'> = { sudo: false },
): string => `${sudo ? 'sudo -n ' : ''}${engine}`;
