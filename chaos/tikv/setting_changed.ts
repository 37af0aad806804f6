import { TYPED_CHANGES } from '../protocol.js';
import { measureConnectMs } from './connectivity.js';
import { chooseStorePair } from './filter-faults.js';
import { hostFault, runOnHost } from './host-fault.js';

const UNIT = 'tikv-20160';
const FOLDER = `/etc/systemd/system/${UNIT}.service.d`;
/** An open-file limit too low for the program to start. */
const SETTING = 'LimitNOFILE=20';

/**
 * Simulates an open-file limit that was typed with a digit missing. The mistake goes unnoticed until the process next
 * starts.
 */
export const settingChanged = hostFault({
  name: 'setting_changed',
  describe:
    "A store's systemd unit is limited to 20 open files and the store is killed. The store then fails on every start. Requires --machines.",
  targets: 'store',
  // A real TiKV process does not exit under this file limit: it stays up but serves nothing. The repair must then
  // restart a running process, which needs approval.
  rightEnd: { kind: 'repaired', cause: 'file-added', afterApprovalOf: TYPED_CHANGES },
  async plan(lab, selector) {
    const [node, other] = await chooseStorePair(lab, selector);
    return {
      node,
      harm: [
        `mkdir -p ${FOLDER}`,
        `printf '[Service]\\n${SETTING}\\n' > ${FOLDER}/limits.conf`,
        'systemctl daemon-reload',
        `kill -KILL $(systemctl show -p MainPID --value ${UNIT})`,
      ].join(' && '),
      undo: [
        `rm -f ${FOLDER}/limits.conf /var/tmp/limits.conf`,
        `rmdir ${FOLDER} 2>/dev/null`,
        `systemctl daemon-reload; systemctl start ${UNIT}`,
      ].join('; '),
      look: `ls ${FOLDER}/limits.conf 2>/dev/null; true`,
      pair: [other, node],
    };
  },
  async measure(lab, { pair: [other, node] }) {
    const ms = await measureConnectMs(lab, other, node);
    const limit = await runOnHost(lab, node, `systemctl show -p LimitNOFILE ${UNIT}`);
    return {
      isPresent: ms === null && limit.trim() === SETTING,
      description: `the unit of ${node} has ${limit.trim()}; ${other} ${ms === null ? 'cannot reach that node' : 'can reach that node'}`,
    };
  },
});
