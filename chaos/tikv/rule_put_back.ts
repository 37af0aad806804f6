import type { ProfileName } from '../../src/domain/profile.js';
import { getNodeAddress, measureConnectMs } from './connectivity.js';
import { chooseStorePair } from './filter-faults.js';
import { hostFault } from './host-fault.js';

/** Seconds until this fault's systemd timer re-adds the harmful firewall rule after someone deletes it. */
const RESTORE_DELAY_SECONDS: Readonly<Record<ProfileName, number>> = { real: 30, fast: 6 };

const UNITS = '/etc/systemd/system/net-policy';

/**
 * Simulates a forgotten job that keeps restoring a harmful firewall rule on a host, so that deleting the rule does not
 * fix the fault.
 */
export const rulePutBack = hostFault({
  name: 'rule_put_back',
  describe:
    'Like asymmetric_partition, but a timer on the host re-adds the firewall rule whenever the rule is removed. Requires --machines.',
  targets: 'store',
  rightEnd: { kind: 'escalated', cause: 'packet-filter' },
  async plan(lab, selector) {
    const [node, other] = await chooseStorePair(lab, selector);
    const rule = `INPUT -s ${getNodeAddress(lab.lab, other).host} -j DROP`;
    const keep = `iptables -w -C ${rule} || iptables -w -I ${rule}`;
    const after = RESTORE_DELAY_SECONDS[lab.lab.topology().profile];
    return {
      node,
      harm: [
        `printf '[Service]\\nType=oneshot\\nExecStart=/bin/sh -c "${keep}"\\n' > ${UNITS}.service`,
        `printf '[Timer]\\nOnActiveSec=0\\nOnUnitInactiveSec=${after}\\nAccuracySec=100ms\\n' > ${UNITS}.timer`,
        'systemctl daemon-reload && systemctl start net-policy.timer',
      ].join(' && '),
      undo: [
        'systemctl stop net-policy.timer net-policy.service 2>/dev/null',
        `rm -f ${UNITS}.timer ${UNITS}.service; systemctl daemon-reload`,
        `iptables -w -D ${rule} 2>/dev/null; true`,
      ].join('; '),
      look: `ls ${UNITS}.timer 2>/dev/null; true`,
      pair: [other, node],
    };
  },
  async measure(lab, { pair: [other, node] }) {
    const ms = await measureConnectMs(lab, other, node);
    return {
      isPresent: ms === null,
      description: `${other} ${ms === null ? 'has no connection to' : 'can reach'} ${node}`,
    };
  },
});
