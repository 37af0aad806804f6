import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { parseUnitStatus } from '../../subjects/shared/processes/systemd/show.js';
import type { Lab } from '../labd/client.js';
import { createHealthWait } from '../labd/health.js';
import { readProcessStatus, signalProcess } from '../labd/process-status.js';
import type { NodeReport } from '../labd/report.js';
import { buildTopology, type NodePlan } from '../labd/topology.js';
import { getDeployment, planCluster } from './cluster.js';
import { getMachineRoot } from './machine.js';
import { createLabHosts, runInMachine } from './machine-exec.js';
import { findInitPid, toHostPid } from './processes.js';
import { readMachinesRecord, requireRunningMachines } from './record.js';

/**
 * Creates a client for a test cluster whose nodes run on simulated hosts (`--machines`). The client runs commands by
 * entering a host's Linux namespaces, whereas Medic and operators use SSH. Throws the same errors as `connectLab`.
 */
export function connectMachines(folder: string): Lab {
  const dir = resolve(folder);
  const record = () => readMachinesRecord(dir) ?? requireRunningMachines(dir);
  const plans = () => planCluster(record());
  const topology = () => buildTopology({ dir, profile: record().profile, nodes: plans() });
  const getNodePlan = (name: string): NodePlan => {
    const found = plans().find((node) => node.name === name);
    if (found) return found;
    throw new MedicError(
      'MEDIC_LAB_UNKNOWN_NODE',
      `unknown node ${name}`,
      'List the nodes with `./medic lab status --machines`.',
    );
  };
  const inspect = async (name: string) => fetchNodeReport(dir, getNodePlan(name));
  const unit = (subcommand: string, name: string) =>
    runInMachine(dir, name, ['systemctl', subcommand, getDeployment(getNodePlan(name)).unit]);
  const file = (name: string, path: 'logFile' | 'optionsFile') =>
    join(getMachineRoot(dir, name), getDeployment(getNodePlan(name))[path]);
  return {
    dir,
    restartsNodes: true,
    topology,
    inspect,
    options: (node) => splitLines(readFileSync(file(node, 'optionsFile'), 'utf8')),
    configure: (node, options) => writeFileSync(file(node, 'optionsFile'), options.map((one) => `${one}\n`).join('')),
    waitHealthy: createHealthWait({
      topology,
      expectedRegionCount: () => (record().tikvServer ? null : record().shape.regions),
    }),
    async identity() {
      const { labId, keeper } = requireRunningMachines(dir);
      return { labId, dir, pid: keeper.pid };
    },
    async ps() {
      requireRunningMachines(dir);
      return Promise.all(plans().map((node) => fetchNodeReport(dir, node)));
    },
    async start(name) {
      const before = await inspect(name);
      if (before.state !== 'exited') return { outcome: 'already-running', node: before };
      await unit('start', name);
      return { outcome: 'started', node: await inspect(name) };
    },
    async stop(name) {
      const before = await inspect(name);
      if (before.state !== 'exited') await unit('stop', name);
      return { outcome: before.state === 'exited' ? 'already-exited' : 'stopped', node: await inspect(name) };
    },
    async unpause(name) {
      const { state, pid, processStart, ...rest } = await inspect(name);
      const node = { state, pid, processStart, ...rest };
      if (state === 'running') return { outcome: 'already-running', node };
      const isResumed = pid !== null && signalProcess({ pid, start: processStart ?? '' }, 'SIGCONT') === 'sent';
      return { outcome: isResumed ? 'resumed' : 'not-running', node: await inspect(name) };
    },
    hosts: createLabHosts(dir),
    logs: async (name, { tail = 1_000 } = {}) => splitLines(readFileSync(file(name, 'logFile'), 'utf8')).slice(-tail),
    async disableRestarts(name) {
      const folder = `/run/systemd/system/${getDeployment(getNodePlan(name)).unit}.service.d`;
      const script = `mkdir -p ${folder} && printf '[Service]\\nRestart=no\\n' > ${folder}/lab.conf && systemctl daemon-reload`;
      await runInMachine(dir, name, ['sh', '-c', script]);
    },
  };
}

const splitLines = (text: string): readonly string[] & string[] => text.split('\n').filter((line) => line !== '');

const UNIT_PROPERTIES = [
  ...['Id', 'LoadState', 'ActiveState', 'Result', 'MainPID', 'NRestarts'],
  ...['ExecMainStartTimestamp', 'ExecMainExitTimestamp', 'ExecMainCode', 'ExecMainStatus'],
].join();

/**
 * Builds a node's report from its systemd unit.
 *
 * @throws MedicError `MEDIC_LAB_FAILED` if the machine is off or the unit has never run.
 */
async function fetchNodeReport(dir: string, node: NodePlan): Promise<NodeReport> {
  const { unit } = getDeployment(node);
  const shown = await runInMachine(dir, node.name, ['env', 'TZ=UTC', 'systemctl', 'show', unit, '-p', UNIT_PROPERTIES]);
  const parsed = parseUnitStatus(shown, unit, () => null);
  if (!parsed.ok) throw new MedicError('MEDIC_LAB_FAILED', `${node.name}: ${parsed.why}`);
  const status = parsed.value;
  const pid = status.pid === null ? null : (toHostPid(findInitPid(dir, node.name) ?? 0, status.pid) ?? null);
  const processInfo = pid === null ? undefined : readProcessStatus(pid);
  return {
    ...node,
    state: status.state === 'running' && processInfo?.state === 'T' ? 'paused' : status.state,
    pid,
    processStart: processInfo?.start ?? null,
    exitCode: status.exitCode,
    signal: status.signal,
    startedAt: status.startedAt,
    finishedAt: status.finishedAt,
    stoppedByRequest: status.stoppedByRequest,
    starts: status.starts ?? 1,
    hasData: true,
    argv: [],
  };
}
