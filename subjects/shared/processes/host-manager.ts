import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import { success } from '../../../src/domain/result.js';
import { groupBy } from '../../../src/util/group-by.js';
import { buildContainerClassifiers } from './containers/classifiers.js';
import { createContainerRunner } from './containers.js';
import { type ProcessManager, type ProcessQueryResult, type Service, splitNonEmptyLines } from './manager.js';
import { buildSystemctlClassifiers } from './systemd/classifiers.js';
import { createSystemdRunner, type SystemdOptions } from './systemd.js';

/** Matches `Scheduled restart job, restart counter is at 8`, or `holdoff time over, scheduling restart` before 239. */
const RESTART_MESSAGE = / systemd\[\d+\]: .*\bschedul(ed|ing) restart\b/i;

/**
 * Creates the process manager for nodes that run as systemd units or containers. One host uses only one of the two.
 *
 * @param programs - What the nodes run, as `ps` names it, or none to look at every process. `ps` is needed because
 *   neither systemd nor an engine knows which processes received SIGSTOP.
 */
export function createHostManager(
  services: () => readonly Service[],
  programs: readonly string[],
  options: SystemdOptions = {},
): ProcessManager {
  const [systemd, containers] = [createSystemdRunner(programs, options), createContainerRunner(programs)];
  const getRunner = ({ engine }: Service) => (engine ? containers : systemd);
  const groupByHost = () => groupBy(services(), ({ host, machine }) => machine?.host ?? host);

  function parseOutput({ host, command }: ShellCall, output: string): ProcessQueryResult | null {
    const here = groupByHost().get(host) ?? [];
    if (!here[0]) return null;
    const runner = getRunner(here[0]);
    if (here.some((service) => runner.isLogCommand(service, command))) {
      const lines = splitNonEmptyLines(output);
      const restarts = runner === systemd ? lines.filter((line) => RESTART_MESSAGE.test(line)).length : 0;
      return { kind: 'log', end: { lines, restarts } };
    }
    const detailed = here.find((service) => runner.details?.buildCommand(service, output) === command);
    if (detailed) {
      const status = runner.parseStatus(output, detailed.name, true);
      return {
        kind: 'status',
        node: detailed.node,
        status: status.ok ? success({ ...status.value, isDetailed: true }) : status,
      };
    }
    const one = here.find((service) => runner.commands(service).status.command === command);
    if (one) return { kind: 'status', node: one.node, status: runner.parseStatus(output, one.name, true) };
    if (command !== runner.showAll(here)) return null;
    return {
      kind: 'statuses',
      statuses: new Map(here.map(({ node, name }) => [node, runner.parseStatus(output, name)])),
    };
  }

  return {
    commands(node) {
      const service = services().find((one) => one.node === node);
      return service ? getRunner(service).commands(service) : null;
    },
    getDetailedQuery(node, output) {
      const service = services().find((one) => one.node === node);
      const details = service && getRunner(service).details;
      if (!service || !details?.areNeeded(output, service.name)) return null;
      return { kind: 'shell', host: service.host, command: details.buildCommand(service, output) };
    },
    getStopsQuery(node) {
      const service = services().find((one) => one.node === node);
      return service ? getRunner(service).getStopsQuery(service) : null;
    },
    listStatusQueries: () =>
      [...groupByHost()].flatMap(([host, here]) =>
        here[0] ? { kind: 'shell' as const, host, command: getRunner(here[0]).showAll(here) } : [],
      ),
    listExampleQueries: () => [...new Set(services().flatMap((service) => getRunner(service).listExamples(service)))],
    parseOutput,
    rows: [
      ...buildSystemctlClassifiers(() => services().filter(({ engine }) => !engine), options),
      ...buildContainerClassifiers(() => services().filter(({ engine }) => engine)),
    ],
  };
}
