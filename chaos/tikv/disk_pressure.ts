import type { Lab } from '../../lab/labd/client.js';
import { MedicError } from '../../src/domain/errors.js';
import { type HostDetail, hostFault, runOnHost } from './host-fault.js';
import { chooseTargetStore } from './process-fault.js';

const VOLUME = '/tidb-data';
/** The file that fills the disk. It is named like the core dump of a crashed process. */
const FILE = `${VOLUME}/core.2817`;
const FREE_PERCENT = 5;

/** Simulates a core dump, trace or forgotten copy filling the data disk. */
export const diskPressure = hostFault({
  name: 'disk_pressure',
  describe: "A stray file fills a store's data disk to 95%. Requires --machines.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'disk-full' },
  wantsOnMachines: { realVolumeMib: 1024 },
  async plan(lab, selector) {
    const { name: node } = await chooseTargetStore(lab, selector);
    // Require a tmpfs data disk. By default, real stores use this machine's own disk, which must not be filled.
    if (!(await runOnHost(lab.lab, node, 'findmnt -no FSTYPE /tidb-data; true')).includes('tmpfs'))
      throw new MedicError('MEDIC_CHAOS_TARGET', `${node} has no dedicated data disk`);
    const size = `$(( $(df -k --output=avail ${VOLUME} | tail -1) * ${100 - FREE_PERCENT} / 100 ))`;
    return {
      node,
      harm: `fallocate -l ${size}K ${FILE}`,
      undo: `rm -f ${FILE} ${FILE}.gz /var/tmp/core.2817`,
      look: `ls ${FILE} 2>/dev/null; true`,
      pair: [node, node],
    };
  },
  async measure(lab: Lab, { node }: HostDetail) {
    const used = Number.parseInt(await runOnHost(lab, node, `df --output=pcent ${VOLUME} | tail -1`), 10);
    return { isPresent: used >= 100 - 2 * FREE_PERCENT, description: `the disk on ${node} is ${used}% full` };
  },
});
