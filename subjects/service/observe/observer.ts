import { instant, type Target } from '../../../src/domain/ids.js';
import { known, type Reading, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import { runAndCollect } from '../../../src/host/collect.js';
import type { Host } from '../../../src/host/host.js';
import type { SubjectObserver } from '../../../src/subject/observer.js';
import type { OpenDeps } from '../../../src/subject/type.js';
import { buildShellScript } from '../../../src/util/shell-file.js';
import { HOST_QUERY_TIMEOUT_MS, observeProcesses } from '../../shared/processes/observe.js';
import { hasDied, type ProcessStatus } from '../../shared/processes/status.js';
import { createProcessManager, listUnits } from '../processes.js';
import { describeOutage } from '../state/nodes.js';
import type { Connection, NodeLayout, ServiceLayout, ServiceNode, ServiceState } from '../state.js';
import { probeConnection } from './port.js';

/**
 * `hostPollMs` is the interval between status queries on a host whose nodes look healthy. `stableMs`
 * is how long a process must run before it no longer counts as restarting.
 */
const TIMINGS = { real: { hostPollMs: 15_000, stableMs: 60_000 }, fast: { hostPollMs: 5_000, stableMs: 12_000 } };

interface RestartHistory {
  /** The node's start count, as last reported by the service manager, or `null` if it is unknown. */
  readonly starts: number | null;
  readonly recent: number;
  readonly lastRestartMs: number;
}

export const NO_RESTARTS: RestartHistory = { starts: null, recent: 0, lastRestartMs: 0 };

/**
 * Counts consecutive restarts that are at most `stableMs` apart. A manual start resets the service manager's start
 * counter, and the count of consecutive restarts is reset with it.
 */
export function countRestarts(
  history: RestartHistory,
  process: Reading<ProcessStatus>,
  { nowMs, stableMs }: { readonly nowMs: number; readonly stableMs: number },
): RestartHistory {
  // If the status is unknown, forget the start count. Otherwise the next reading would count every restart since the
  // last known status as if it had just happened.
  if (!process.known) return { ...history, starts: null };
  const { starts, stoppedByRequest } = process.value;
  const added = starts === null || history.starts === null ? 0 : starts - history.starts;
  if (added < 0 || stoppedByRequest) return { ...NO_RESTARTS, starts };
  const recent = nowMs - history.lastRestartMs > stableMs ? 0 : history.recent;
  return { starts, recent: recent + added, lastRestartMs: added > 0 ? nowMs : history.lastRestartMs };
}

/** A SysV daemon that was started through `su` leaves its unit, which then looks as if the daemon had died. */
export function withPortEvidence(process: Reading<ProcessStatus>, port: Reading<Connection>): Reading<ProcessStatus> {
  if (!process.known || !process.value.isStillActive || !port.known || port.value.kind !== 'open') return process;
  const { isStillActive: _isActive, hasNoStopRecord: _hasNoRecord, ...rest } = process.value;
  const description = 'accepts connections, but has no process in its unit';
  return { ...process, value: { ...rest, state: 'running', finishedAt: null, description } };
}

export type ServiceObserverDeps = Pick<OpenDeps, 'hosts' | 'profile' | 'now'>;

/**
 * Creates the observer of a service. Ports are probed in every sample. Hosts are also polled for process status,
 * because a frozen process keeps its port open. A host whose nodes look healthy is polled less often.
 */
export function createServiceObserver(layout: ServiceLayout, deps: ServiceObserverDeps): SubjectObserver<ServiceState> {
  const { hosts, now, profile } = deps;
  const { hostPollMs, stableMs } = TIMINGS[profile];
  const latest = new Map<Target, ServiceNode>();
  const restarts = new Map<Target, RestartHistory>();

  function choosePoll({ name }: NodeLayout, connection: Reading<Connection>): 'urgent' | 'routine' | 'none' {
    const before = latest.get(name);
    if (!before) return 'routine';
    if (!before.process.known || before.recentRestarts > 0 || describeOutage({ ...before, connection }) !== null)
      return 'urgent';
    return Math.abs(now() - Date.parse(before.process.observedAt)) >= hostPollMs ? 'routine' : 'none';
  }

  async function observeHost(nodes: readonly NodeLayout[], isForTicket: boolean, signal?: AbortSignal) {
    const probed = await Promise.all(nodes.map(async (node) => ({ ...node, connection: await probeNode(node, deps) })));
    const polls = probed.flatMap((node) => (node.service ? choosePoll(node, node.connection) : []));
    const isUrgent = isForTicket || polls.includes('urgent');
    const isDue = isUrgent || polls.includes('routine');
    const getStatus = await observeProcesses({
      manager: createProcessManager({ nodes: isDue ? nodes : [] }),
      hosts,
      clock: now,
      intervalMs: isUrgent ? undefined : hostPollMs,
      timeoutMs: HOST_QUERY_TIMEOUT_MS,
      signal,
      otherwise: nodes[0]?.hasHostAccess
        ? 'no `unit` or `container` is set in medic.yaml'
        : 'Medic has no access to the host',
    });
    return probed.map((node): ServiceNode => {
      const process =
        (isDue ? undefined : latest.get(node.name)?.process) ?? withPortEvidence(getStatus(node.name), node.connection);
      const history = countRestarts(restarts.get(node.name) ?? NO_RESTARTS, process, { nowMs: now(), stableMs });
      const observed = { ...node, process, recentRestarts: process.known ? history.recent : 0 };
      restarts.set(node.name, history);
      latest.set(node.name, observed);
      return observed;
    });
  }

  async function withDataDirs(node: ServiceNode, signal?: AbortSignal): Promise<ServiceNode> {
    const host = hosts.get(node.host);
    if (!host || node.dataDirs.length === 0 || !node.process.known || !hasDied(node.process.value)) return node;
    return {
      ...node,
      ...(await inspectDataDirs(node, host, { timeoutMs: HOST_QUERY_TIMEOUT_MS, signal })),
    };
  }

  return {
    async observe(tier, signal, proving) {
      const at = instant(now());
      const byHost = [...new Set(layout.nodes.map(({ host }) => host))].map((name) => {
        const nodes = layout.nodes.filter(({ host }) => host === name);
        const isForTicket = proving ? nodes.some((node) => node.name === proving.target) : tier === 'placement';
        return observeHost(nodes, isForTicket, signal);
      });
      const observed = new Map((await Promise.all(byHost)).flat().map((node) => [node.name, node]));
      const nodes = layout.nodes.flatMap(({ name }) => observed.get(name) ?? []);
      if (tier !== 'placement') return { ...layout, at, nodes };
      const inspected = await Promise.all(nodes.map((node) => withDataDirs(node, signal)));
      return { ...layout, at, nodes: inspected, units: listUnits(layout) };
    },
    http: async () => ({
      status: null,
      body: '',
      failure: 'HTTP queries are not supported for this service: run `curl` on the host of a node instead',
      sent: false,
      node: null,
    }),
    close: async () => {},
  };
}

export async function probeNode(
  { hostname, port }: NodeLayout,
  { now, profile }: ServiceObserverDeps,
): Promise<Reading<Connection>> {
  const origin = { at: instant(now()), source: 'TCP probe' };
  if (port === undefined) return unavailableGap('no `port` is set', origin);
  return known(await probeConnection(hostname, port, DEFAULT_WATCH[profile].requestMs), origin);
}

/** Finds a node's data directories that are certainly missing or empty, and those that Medic could not list. */
async function inspectDataDirs(
  { dataDirs, service }: NodeLayout,
  host: Host,
  { timeoutMs, signal }: { readonly timeoutMs: number; readonly signal?: AbortSignal },
): Promise<Pick<ServiceNode, 'emptyDataDirs' | 'unlistedDataDirs'>> {
  const command = buildShellScript('subjects/service/observe/data-dirs.sh', {
    data_dirs: dataDirs,
    use_sudo: service?.sudo ?? false,
  });
  const { output } = await runAndCollect(host, { command, timeoutMs, maxBytes: 4_096 }, signal);
  const lines = output.split('\n');
  const is = (result: string, index: number) => lines.includes(`${result} ${index}`);
  return {
    emptyDataDirs: dataDirs.filter((_, index) => is('empty', index)),
    unlistedDataDirs: dataDirs.filter((_, index) => !is('empty', index) && !is('full', index)),
  };
}
