import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { RESUME_COMMAND, RESUME_FROM_VIEW } from './containers/classifiers.js';
import { getContainerStatus, listContainerStops, parseContainers } from './containers/show.js';
import { BOOT_TIME_COMMAND, buildProcessStatesCommand } from './kernel.js';
import type { ProcessCommands, Runner, Service } from './manager.js';

/** Runs Docker and Podman containers, which accept the same commands. */
export function createContainerRunner(programs: readonly string[]): Runner {
  const getEngine = (service: Service | undefined) => getEngineCommand(service && { ...service, ...service.machine });
  const showAll = (containers: readonly Service[]) =>
    `${buildProcessStatesCommand(programs)}; ${BOOT_TIME_COMMAND}; ${getEngine(containers[0])} inspect --type container --format '${INSPECT_FORMAT}' ${containers.map(({ name }) => name).join(' ')}`;
  const commands = (service: Service): ProcessCommands => {
    const { host, name, machine } = service;
    const engine = getEngine(service);
    const on = (command: string): ShellCall => ({ kind: 'shell', host: machine?.host ?? host, command });
    return {
      status: on(showAll([service])),
      log: on(`${engine} logs --tail 20 ${name}`),
      start: on(`${engine} start ${name}`),
      // The container may have been paused by the container engine or suspended by a signal. Try `unpause` first, and
      // send SIGCONT if that fails. `unpause` fails harmlessly if the engine did not pause the container.
      resume: machine
        ? { kind: 'shell', host, command: `${service.engine} unpause ${name} || ${RESUME_FROM_VIEW}` }
        : on(`${engine} unpause ${name} || ${engine} ${buildResumeArguments(name)}`),
      stop: on(`${engine} stop ${name}`),
    };
  };
  return {
    commands,
    showAll,
    parseStatus: (output, name) => getContainerStatus(parseContainers(output), name),
    getStopsQuery: (service) => ({
      command: `${getEngine(service)} ps --all --quiet | head -n ${MAX_CONTAINERS} | xargs -r ${getEngine(service)} inspect --type container --format '${INSPECT_FORMAT}'`,
      parse: (output) => listContainerStops(parseContainers(output)).filter(({ name }) => name !== service.name),
    }),
    isLogCommand: (service, command) => commands(service).log.command === command,
    listExamples: (service) => [
      `${getEngine(service)} ps --all`,
      `${getEngine(service)} top CONTAINER`,
      `${getEngine(service)} logs --tail 50 CONTAINER`,
      `${getEngine(service)} inspect -f '{{json .State}} {{json .NetworkSettings}}' CONTAINER`,
      `${getEngine(service)} events --since 30m --until 0s`,
    ],
  };
}

/**
 * Returns the engine arguments that send SIGCONT to the main process, from inside the container. `docker kill` and `podman kill` would
 * mark the container as stopped by its user whatever the signal, which disables its restart policy. Many images have `kill` only as a
 * shell built-in.
 */
export const buildResumeArguments = (name: string): string => `exec ${name} sh -c '${RESUME_COMMAND}'`;

const MAX_CONTAINERS = 200;

/** Selects only some fields, because the full output includes the environment, which may contain secrets. */
const INSPECT_FORMAT =
  '{"name":{{json .Name}},"state":{{json .State}},"restarts":{{json .RestartCount}},"policy":{{json .HostConfig.RestartPolicy}}}';

/** Returns the engine command, with `sudo` if configured, because only root can see root's containers. */
export const getEngineCommand = (
  { sudo, engine = 'podman' }: Pick<Service, 'sudo' | 'engine'> = { sudo: false },
): string => `${sudo ? 'sudo -n ' : ''}${engine}`;
