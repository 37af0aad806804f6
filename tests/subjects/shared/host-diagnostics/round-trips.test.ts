import { expect, it } from '@jest/globals';
import { isSameQuery } from '../../../../src/domain/diagnosis/query.js';
import { condenseHostState } from '../../../../subjects/shared/host-diagnostics/condense.js';
import { parseRoundTrips } from '../../../../subjects/shared/host-diagnostics/round-trips.js';
import { buildHostStateQuery, parseCpuPressure } from '../../../../subjects/shared/host-diagnostics/state.js';

/** Shortened `ss` output. Old versions print an IPv6 address without brackets. */
const SS_OUTPUT = `State Recv-Q Send-Q Local Address:Port Peer Address:Port
ESTAB 0      0      10.0.0.1:20160 10.0.0.2:42876
\t bbr wscale:10,10 rto:204 rtt:102.5/0.009 ato:40 mss:1448 retrans:0/3 minrtt:0.024
ESTAB 0      17     10.0.0.1:57010 [::ffff:10.0.0.2]:20160
\t bbr rto:204 rtt:101.1/0.017 retrans:1/9 minrtt:0.019
ESTAB 0      0      10.0.0.1:57011 ::ffff:10.0.0.3:20160
\t bbr rto:204 rtt:0.2/0.017 minrtt:0.019
ESTAB 0      0      127.0.0.1:57012 127.0.0.1:20180
\t bbr rto:204 rtt:900/0.017
SYN-SENT 0   1      10.0.0.1:57013 10.0.0.4:20160
\t rto:1000 mss:524
SYN-RECV 0   0      10.0.0.1:20160 10.0.0.5:40001
SYN-RECV 0   0      10.0.0.1:20160 10.0.0.3:40002
qdisc noqueue 0: dev lo root refcnt 2
`;

it('takes the round-trip time to each address from its fastest connection', () => {
  expect(parseRoundTrips(SS_OUTPUT)).toEqual({
    medianMs: 0.2,
    resending: 0.25,
    worst: [
      { address: '10.0.0.4', ms: null, hears: 'nothing' },
      { address: '10.0.0.5', ms: null, hears: 'calls' },
      { address: '10.0.0.2', ms: 101.1 },
    ],
  });
  expect(parseRoundTrips('sh: ss: not found\n')).toBeNull();
});

it('accepts the query and the one-line output that version 0.2 recorded', () => {
  const call = buildHostStateQuery({ host: 'kv-1', sudo: false });
  const command = call.command.replace(/ss -.*?;/, 'ss -HOtin state connected exclude time-wait | head -n 300;');
  expect([isSameQuery({ ...call, command }, call), isSameQuery({ ...call, command, host: 'kv-2' }, call)]).toEqual([
    true,
    false,
  ]);
  expect(parseRoundTrips(SS_OUTPUT.replaceAll('\n\t', ''))).toEqual(parseRoundTrips(SS_OUTPUT));
});

it('detects units under CPU pressure, and hosts that do not report it', () => {
  const line = (unit: string, share: string) =>
    `/sys/fs/cgroup/unified/system.slice/${unit}.service/cpu.pressure:some avg10=${share} avg60=1.00 avg300=0.10 total=9`;
  expect(parseCpuPressure(`${line('tikv-20160', '81.50')}\n${line('ssh', '0.12')}`)).toEqual({ 'tikv-20160': 81.5 });
  expect(parseCpuPressure(line('ssh', '0.12'))).toEqual({});
  expect(parseCpuPressure('')).toBeNull();
});

it("shortens a host's state to one line for each peer, and keeps what can explain a fault", () => {
  const useful = ['qdisc netem 1: dev eth0 root delay 350ms', '-A INPUT -j DROP', '/dev/sda1 100 99 1 99% /data'];
  const output = `${SS_OUTPUT}tmpfs   100  1  99   1% /run\n${useful.join('\n').replace('100 ', '100    ')}\n`;
  const call = buildHostStateQuery({ host: 'kv-1', sudo: true });
  expect(condenseHostState(call, output)?.split('\n')).toEqual([
    'TCP with 10.0.0.2: 2 ESTAB, rtt 101.1 ms, 1 resending',
    'TCP with 10.0.0.4: 1 SYN-SENT',
    'TCP with 10.0.0.5: 1 SYN-RECV',
    'TCP with 10.0.0.3: 1 ESTAB, 1 SYN-RECV, rtt 0.2 ms',
    ...useful,
  ]);
  expect(condenseHostState({ ...call, command: 'ss -tin' }, output)).toBeNull();
});
