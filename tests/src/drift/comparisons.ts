import type { Comparison, Difference, ReportedError } from '../../../src/domain/drift/comparison.js';
import { instant } from '../../../src/domain/ids.js';

export const NOW = Date.parse('2026-03-01T12:00:00Z');
export const minutesAgo = (minutes: number) => instant(NOW - minutes * 60_000);
export const CONFIG = '/srv/app/conf/app.toml';
export const DROP_IN = '/etc/systemd/system/app.service.d/50-limits.conf';

export const fatal = (text: string): ReportedError => ({ source: '/srv/app/log/stderr.log', text, isFatal: true });

export const differs = (
  kind: Difference['kind'],
  name: string,
  [healthy, current]: readonly [string | null, string | null],
  rest: Partial<Difference> = {},
): Difference => ({ kind, name, healthy, current, basis: 'snapshot', changedAt: minutesAgo(1), ...rest });

export const added = (kind: Difference['kind'], name: string) => differs(kind, name, [null, 'present']);

/** Builds a file diff in which `current` replaced the `healthy` lines at line 10. Line 9 reads "anchor". */
export const edited = (name: string, healthy: string[], current: string[], rest: Partial<Difference> = {}) =>
  differs('file', name, ['9 lines', '12 lines'], {
    hunks: [
      {
        line: 10,
        healthy,
        current,
        revert: { old: ['anchor', ...current].join('\n'), new: ['anchor', ...healthy].join('\n') },
      },
    ],
    ...rest,
  });

/** Harmless changes on a node, which Medic must not mistake for the cause of a fault. */
export const DECOYS: readonly Difference[] = [
  edited('/etc/hosts', [], ['192.0.2.10 backup-server']),
  edited('/srv/app/run.sh', [], ['# reviewed']),
  differs('entry', `${CONFIG}.bak`, [null, 'file']),
  differs('mode', '/srv/app/log', ['0750', '0755']),
  differs('sysctl', 'net.ipv4.tcp_keepalive_time', ['7200', '600']),
  differs('interface', 'eth0 mtu', ['1500', '1450']),
  added('iptables', '-t filter -A INPUT -s 192.0.2.77/32 -j DROP'),
  added('iptables', '-t filter -A INPUT -s 10.0.1.0/24 -p tcp --dport 23 -j DROP'),
  added('iptables', '-t filter -A INPUT -s 10.0.1.5/32 -j ACCEPT'),
  added('iptables', '-t filter -A FORWARD -j DROP'),
  added('iptables', '-t filter -A INPUT -i eth1 -j DROP'),
  added('route', '198.51.100.0/24 via 10.0.1.5 dev eth0'),
];

export const comparisonWith = (rest: Partial<Comparison>): Comparison => ({
  node: 'app-1',
  host: 'host-1',
  at: instant(NOW),
  snapshotAt: minutesAgo(5),
  peers: ['app-2'],
  process: 'failing',
  startedAt: null,
  dependencies: {
    unit: 'app',
    user: 'app:app',
    workingDirectory: '/srv/app',
    startFiles: [CONFIG, DROP_IN, '/srv/app/run.sh'],
    dataDirs: ['/data/app'],
    paths: ['/srv/app/log/app.log'],
    ports: [7000],
    addresses: ['10.0.1.4:7000'],
    peerAddresses: ['10.0.1.5:7000', '10.0.1.6:7000'],
  },
  errors: [],
  notChecked: [],
  ...rest,
  differences: [...DECOYS, ...(rest.differences ?? [])],
});
