import { describe, expect, it } from '@jest/globals';
import {
  describeUnstableLink,
  isFlapping,
  parseInterfaceErrors,
  parseLinkResets,
  parseUnstableLinks,
} from '../../../../subjects/shared/host-diagnostics/link.js';

const NOW = 1_798_104_600;

/**
 * Builds the output of a host whose `eth0` regained its link at each of the `ago` times, in seconds before now. Both
 * systemd-networkd and the kernel log each event.
 */
const buildLinkOutput = (changes: number, ...ago: readonly number[]) =>
  [
    `now=${NOW}`,
    `/sys/class/net/eth0/carrier_changes:${changes}`,
    '/sys/class/net/lo/carrier_changes:0',
    ...ago.flatMap((seconds) => [
      `${NOW - seconds}.223617 kv-1 systemd-networkd[105]: lo: Gained carrier`,
      `${NOW - seconds}.230228 kv-1 systemd-networkd[105]: eth0: Gained carrier`,
      `${NOW - seconds}.930228 kv-1 kernel: igb 0000:01:00.0 eth0: igb: eth0 NIC Link is Up 1000 Mbps`,
      `${NOW - seconds + 1}.1 kv-1 kernel: IPv6: ADDRCONF(NETDEV_CHANGE): eth0: link becomes ready`,
    ]),
  ].join('\n');

describe('a link', () => {
  it('is flapping when it was lost three times and has not since stayed up longer than the gap between losses', () => {
    const [link] = parseUnstableLinks(buildLinkOutput(8, 35, 20, 6));
    expect(link).toEqual({ device: 'eth0', losses: 3, everyS: 15, steadyS: 6 });
    expect(isFlapping(link!)).toBe(true);
    expect(describeUnstableLink('kv-1', link!)).toBe(
      'eth0 on kv-1 lost its link 3 times in 5 minutes, at most 15 s apart, and has now been up for 6 s',
    );
  });

  it.each(['+0200', '+02:00'])('is read from a journal whose times end in %s', (zone) => {
    const output = buildLinkOutput(8, 35, 20, 6).replace(/^(\d+)\.\d+/gm, (_, seconds) =>
      new Date((Number(seconds) + 7_200) * 1000).toISOString().replace('.000Z', zone),
    );
    expect(parseUnstableLinks(output)).toEqual([{ device: 'eth0', losses: 3, everyS: 15, steadyS: 6 }]);
  });

  it('has not been lost if it only came up at boot', () => {
    expect(parseUnstableLinks(buildLinkOutput(2, 40))).toEqual([]);
    expect(parseUnstableLinks(buildLinkOutput(4, 40))).toMatchObject([{ losses: 1 }]);
  });

  it.each([3, 4])('counts neither a recent boot nor the time since it, with %i carrier changes', (changes) => {
    expect(parseUnstableLinks(buildLinkOutput(changes, 79, 1))).toEqual([
      { device: 'eth0', losses: 1, everyS: 0, steadyS: 1 },
    ]);
  });

  it.each([
    ['went down only twice since a recent boot', buildLinkOutput(6, 35, 20, 6)],
    ['went down only twice', buildLinkOutput(8, 20, 6)],
    ['has since stayed up for long enough', buildLinkOutput(8, 65, 50, 36)],
    ['stayed up while the service that reports on it restarted', buildLinkOutput(2, 35, 20, 6)],
  ])('is not flapping when it %s', (_, output) => {
    expect(parseUnstableLinks(output).filter(isFlapping)).toEqual([]);
  });

  it.each([
    ['NetworkManager', 'NetworkManager[9]: <info>  [1798104599.1] device (eth0): carrier: link connected'],
    ['a driver', 'kernel: e1000e 0000:00:1f.6 eth0: NIC Link is Up 1000 Mbps Full Duplex'],
  ])('is detected in log lines from %s', (_, logText) => {
    const output = `now=${NOW}\n/sys/class/net/eth0/carrier_changes:4\n${NOW - 9}.5 kv-1 ${logText}`;
    expect(parseUnstableLinks(output)).toEqual([{ device: 'eth0', losses: 1, everyS: 0, steadyS: 9 }]);
  });
});

it('names the file and line that take an interface down, ignoring distribution defaults', () => {
  const output = `# /lib/systemd/system/networking.service
ExecStop=/sbin/ifdown -a --read-environment
# /run/systemd/system/systemd-networkd.service.d/50-limits.conf
ExecStopPost=+/sbin/ip link set eth0 down
/etc/cron.d/net:*/5 * * * * root ifdown eth0; ifup eth0`;
  expect(parseLinkResets(output)).toEqual([
    '/run/systemd/system/systemd-networkd.service.d/50-limits.conf: ExecStopPost=+/sbin/ip link set eth0 down',
    '/etc/cron.d/net: */5 * * * * root ifdown eth0; ifup eth0',
  ]);
});

it('counts interface errors in both directions, and does not mistake them for a reset setting', () => {
  const buildLinkStats = (name: string, errors: number) =>
    `2: ${name}: <UP> mtu 1500\n${['RX', 'TX'].map((direction) => `    ${direction}:  bytes packets errors dropped\n     900   10   ${errors}   7\n`).join('')}`;
  const answer = buildLinkStats('eth0@if9', 21) + buildLinkStats('eth01', 500);
  expect([parseInterfaceErrors(answer, 'eth0'), parseInterfaceErrors(answer, 'eth1'), parseLinkResets(answer)]).toEqual(
    [42, 0, []],
  );
});
