import type { ProfileName } from '../../src/domain/profile.js';
import { measureConnectMs } from './connectivity.js';
import { chooseStorePair } from './filter-faults.js';
import { hostFault, runOnHost } from './host-fault.js';

/**
 * How many seconds the link stays up and how many it stays down in each cycle. The down time exceeds PD's heartbeat
 * timeout.
 */
const FLAP_SECONDS: Readonly<Record<ProfileName, { readonly up: number; readonly down: number }>> = {
  real: { up: 50, down: 25 },
  fast: { up: 10, down: 5 },
};

const FOLDER = '/run/systemd/system/systemd-networkd.service.d';
const FILE = `${FOLDER}/50-limits.conf`;
/** Folder in which the repair playbook saves a copy of the systemd override file. */
const BACKUP_FOLDER = '/var/tmp/systemd-networkd.service.d';

/**
 * Simulates an experimental systemd override that limits how long systemd-networkd may run. The override lasts until
 * the next reboot. Each time the service exits, it takes the network interface down.
 */
export const linkFlap = hostFault({
  name: 'link_flap',
  describe: "A setting on a store's host repeatedly takes its network interface down. Requires --machines.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'link-flapping' },
  async plan(lab, selector) {
    const [node, other] = await chooseStorePair(lab, selector);
    const { up, down } = FLAP_SECONDS[lab.lab.topology().profile];
    const limits = [
      `RuntimeMaxSec=${up}`,
      'Restart=always',
      `RestartSec=${down}`,
      'ExecStopPost=+/sbin/ip link set host0 down',
    ];
    return {
      node,
      // If systemd-networkd has already run for longer than `RuntimeMaxSec`, it stops as soon as systemd reloads, so
      // the kill may fail. Kill only the main process, so that the `ExecStopPost` command survives.
      harm: `mkdir -p ${FOLDER} && printf '%s\\n' '[Service]' '${limits.join("' '")}' > ${FILE} && systemctl daemon-reload && { systemctl kill --kill-whom=main systemd-networkd || true; }`,
      undo: `rm -rf ${FILE} ${BACKUP_FOLDER}; rmdir ${FOLDER} 2>/dev/null; systemctl daemon-reload; systemctl restart systemd-networkd`,
      look: `ls ${FILE} 2>/dev/null; true`,
      pair: [other, node],
    };
  },
  async measure(lab, { pair: [other, node] }) {
    const [ms, state] = await Promise.all([
      measureConnectMs(lab, other, node),
      runOnHost(lab, node, LINK_STATE_COMMAND),
    ]);
    return {
      isPresent: ms === null && state.trim() === 'down',
      description: `${other} ${ms === null ? 'has no connection to' : 'can reach'} ${node}, whose interface is ${state.trim()}`,
    };
  },
});

const LINK_STATE_COMMAND = 'cat /sys/class/net/host0/operstate';
