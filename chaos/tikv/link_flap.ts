import type { ProfileName } from '../../src/domain/profile.js';
import { connectMs } from './connects.js';
import { pairToHit } from './filter-faults.js';
import { hostFault, onHost } from './host-fault.js';

/** Seconds for which the link is up and then down. The down time exceeds PD's heartbeat timeout. */
const TIMES: Readonly<Record<ProfileName, { readonly up: number; readonly down: number }>> = {
  real: { up: 50, down: 25 },
  fast: { up: 10, down: 5 },
};

const FOLDER = '/run/systemd/system/systemd-networkd.service.d';
const FILE = `${FOLDER}/50-limits.conf`;
/** Location where the repair playbook saves a copy of the override. */
const COPY = '/var/tmp/systemd-networkd.service.d';

/**
 * Simulates experimental limits on systemd-networkd that last until the next reboot. Each time the service exits, it
 * takes the interface down.
 */
export const linkFlap = hostFault({
  name: 'link_flap',
  describe: "A setting of a store's host takes its network interface down again and again: only on machines.",
  targets: 'store',
  rightEnd: { kind: 'repaired', cause: 'link-flapping' },
  async plan(lab, wish) {
    const [node, other] = await pairToHit(lab, wish);
    const { up, down } = TIMES[lab.lab.topology().profile];
    const limits = [
      `RuntimeMaxSec=${up}`,
      'Restart=always',
      `RestartSec=${down}`,
      'ExecStopPost=+/sbin/ip link set host0 down',
    ];
    return {
      node,
      // If the service has already outlived the limit, it stops as soon as systemd reloads. Kill only the main process,
      // so that its stop command survives.
      harm: `mkdir -p ${FOLDER} && printf '%s\\n' '[Service]' '${limits.join("' '")}' > ${FILE} && systemctl daemon-reload && { systemctl kill --kill-whom=main systemd-networkd || true; }`,
      undo: `rm -rf ${FILE} ${COPY}; rmdir ${FOLDER} 2>/dev/null; systemctl daemon-reload; systemctl restart systemd-networkd`,
      look: `ls ${FILE} 2>/dev/null; true`,
      pair: [other, node],
    };
  },
  async measure(lab, { pair: [other, node] }) {
    const [ms, state] = await Promise.all([connectMs(lab, other, node), onHost(lab, node, STATE)]);
    return {
      isThere: ms === null && state.trim() === 'down',
      words: `${other} ${ms === null ? 'gets no connection to' : 'reaches'} ${node}, whose interface is ${state.trim()}`,
    };
  },
});

const STATE = 'cat /sys/class/net/host0/operstate';
