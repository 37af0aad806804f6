import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MedicError } from '../../src/domain/errors.js';
import { parseUnitStatus } from '../../subjects/shared/processes/systemd/show.js';
import type { Lab } from '../labd/client.js';
import { createHealthWait } from '../labd/health.js';
import { lookAtProcess, signalProcess } from '../labd/process-look.js';
import type { NodeReport } from '../labd/report.js';
import { type NodePlan, topologyOf } from '../labd/topology.js';
import { deploymentOf, planCluster } from './cluster.js';
import { hostsOf, inside } from './inside.js';
import { rootOf } from './machine.js';
import { initOf, outerPidOf } from './processes.js';
import { needRunning, readRecord } from './record.js';

/**
 * Creates a standard lab client for a cluster on machines. It enters them through kernel namespaces rather than the SSH
 * that Medic and operators use. Throws the same errors as `connectLab`.
 */
export function connectMachines(folder: string): Lab {
  const dir = resolve(folder);
  const record = () => readRecord(dir) ?? needRunning(dir);
  const plans = () => planCluster(record());
  const topology = () => topologyOf({ dir, profile: record().profile, nodes: plans() });
  const planOf = (name: string): NodePlan => {
    const found = plans().find((node) => node.name === name);
    if (found) return found;
    throw new MedicError('MEDIC_LAB_UNKNOWN_NODE', `there is no node ${name}`, 'See `./medic lab status --machines`.');
  };
  const inspect = async (name: string) => reportOn(dir, planOf(name));
  const unit = (verb: string, name: string) => inside(dir, name, ['systemctl', verb, deploymentOf(planOf(name)).unit]);
  const file = (name: string, path: 'logFile' | 'optionsFile') =>
    join(rootOf(dir, name), deploymentOf(planOf(name))[path]);
  return {
    dir,
    restartsNodes: true,
    topology,
    inspect,
    options: (node) => linesOf(readFileSync(file(node, 'optionsFile'), 'utf8')),
    configure: (node, options) => writeFileSync(file(node, 'optionsFile'), options.map((one) => `${one}\n`).join('')),
    waitHealthy: createHealthWait({ topology, regions: () => (record().tikvServer ? null : record().shape.regions) }),
    async identity() {
      const { labId, keeper } = needRunning(dir);
      return { labId, dir, pid: keeper.pid };
    },
    async ps() {
      needRunning(dir);
      return Promise.all(plans().map((node) => reportOn(dir, node)));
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
      const isThere = pid !== null && signalProcess({ pid, start: processStart ?? '' }, 'SIGCONT') === 'sent';
      return { outcome: isThere ? 'resumed' : 'not-running', node: await inspect(name) };
    },
    hosts: hostsOf(dir),
    logs: async (name, { tail = 1_000 } = {}) => linesOf(readFileSync(file(name, 'logFile'), 'utf8')).slice(-tail),
    async leaveDown(name) {
      const folder = `/run/systemd/system/${deploymentOf(planOf(name)).unit}.service.d`;
      const script = `mkdir -p ${folder} && printf '[Service]\\nRestart=no\\n' > ${folder}/lab.conf && systemctl daemon-reload`;
      await inside(dir, name, ['sh', '-c', script]);
    },
  };
}

const linesOf = (text: string): readonly string[] & string[] => text.split('\n').filter((line) => line !== '');

const SHOWN = [
  ...['Id', 'LoadState', 'ActiveState', 'Result', 'MainPID', 'NRestarts'],
  ...['ExecMainStartTimestamp', 'ExecMainExitTimestamp', 'ExecMainCode', 'ExecMainStatus'],
].join();

/**
 * Builds a node's report from its systemd unit.
 *
 * @throws MedicError `MEDIC_LAB_FAILED` if the machine is off or the unit has never run.
 */
async function reportOn(dir: string, node: NodePlan): Promise<NodeReport> {
  const { unit } = deploymentOf(node);
  const shown = await inside(dir, node.name, ['env', 'TZ=UTC', 'systemctl', 'show', unit, '-p', SHOWN]);
  const status = parseUnitStatus(shown, unit, () => null);
  if (typeof status === 'string') throw new MedicError('MEDIC_LAB_FAILED', `${node.name}: ${status}`);
  const pid = status.pid === null ? null : (outerPidOf(initOf(dir, node.name) ?? 0, status.pid) ?? null);
  const look = pid === null ? undefined : lookAtProcess(pid);
  return {
    ...node,
    state: status.state === 'running' && look?.state === 'T' ? 'paused' : status.state,
    pid,
    processStart: look?.start ?? null,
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
