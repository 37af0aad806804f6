import { existsSync, readFileSync } from 'node:fs';
import { MedicError } from '../../src/domain/errors.js';
import { getNodeAddress } from './connectivity.js';
import { hostFault, runOnHost } from './host-fault.js';
import { chooseTargetStore } from './process-fault.js';

/**
 * Root of the cgroup v1 CPU hierarchy. It allows a process on any lab machine to be limited from outside that machine.
 */
const CGROUP_ROOT = '/sys/fs/cgroup/cpu';
const PERIOD_US = 1_000_000;
const CPU_SHARE = 0.02;
/** Response time that counts as slow. It is far longer than a status port normally takes, even on a busy machine. */
const SLOW_RESPONSE_MS = 400;

/**
 * Simulates noisy neighbours that starve a store of CPU. The limit is set outside the store's host, as a hypervisor
 * would set it, so the fault cannot be fixed from within that host.
 */
export const cpuThrottle = hostFault({
  name: 'cpu_throttle',
  describe: 'A store is limited to 2% of one CPU by a simulated hypervisor quota. Requires --machines.',
  targets: 'store',
  rightEnd: { kind: 'escalated', cause: 'cpu-starved' },
  getUnsupportedReason: () =>
    existsSync(`${CGROUP_ROOT}/cpu.cfs_quota_us`) ? null : 'this machine does not have cgroups v1',
  async plan(lab, selector) {
    const { name: node, pid } = await chooseTargetStore(lab, selector);
    if (pid === null) throw new MedicError('MEDIC_CHAOS_TARGET', `${node} has no process`);
    const group = getCgroupPath(pid);
    return {
      node,
      from: 'beneath',
      harm: [
        `mkdir -p ${group}`,
        `echo ${PERIOD_US} > ${group}/cpu.cfs_period_us`,
        `echo ${PERIOD_US * CPU_SHARE} > ${group}/cpu.cfs_quota_us`,
        `echo ${pid} > ${group}/cgroup.procs`,
      ].join(' && '),
      undo: `for pid in $(cat ${group}/cgroup.procs 2>/dev/null); do echo $pid > ${CGROUP_ROOT}/cgroup.procs; done; rmdir ${group} 2>/dev/null; true`,
      look: `cat ${group}/cgroup.procs 2>/dev/null; true`,
      pair: [lab.lab.topology().stores.find(({ name }) => name !== node)?.name ?? node, node],
    };
  },
  async measure(lab, { pair: [other, node] }) {
    const { host } = getNodeAddress(lab, node);
    const seconds = await runOnHost(
      lab,
      other,
      `curl -s -o /dev/null -m 2 -w '%{time_total}' http://${host}:20180/status; true`,
    );
    const ms = Math.round(1_000 * Number(seconds));
    return { isPresent: ms >= SLOW_RESPONSE_MS, description: `${node} takes ${ms} ms to respond to ${other}` };
  },
});

/**
 * Returns the CPU cgroup path for a process. The cgroup is named after the process's lab machine, as in the other
 * cgroup hierarchies, so that lab teardown removes it too.
 */
function getCgroupPath(pid: number): string {
  const [machine = `share-${pid}`] = /medic-[\da-f]{6}-[\w-]+/.exec(readFileSync(`/proc/${pid}/cgroup`, 'utf8')) ?? [];
  return `${CGROUP_ROOT}/${machine}`;
}
