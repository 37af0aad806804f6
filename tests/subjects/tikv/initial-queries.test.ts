import { describe, expect, it } from '@jest/globals';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { describeCall } from '../../../src/domain/diagnosis/query.js';
import type { Violation } from '../../../src/domain/monitor/violation.js';
import { TIKV } from '../../../subjects/tikv/lab.js';
import { createFleetTikv } from '../../../subjects/tikv/subject.js';
import { healthy, justKilled } from './states.js';

const violation = (checkName: string, target: string | null): Violation => ({
  invariant: checkName,
  target,
  severity: 'high',
  message: checkName,
  fingerprint: `tikv:${checkName}:${target}`,
  since: '2026-01-01T00:00:00.000Z',
});
const listQueries = (...[violations, state]: Parameters<NonNullable<typeof TIKV.initialQueries>>) =>
  TIKV.initialQueries?.(violations, state).map(describeCall) ?? [];

describe('the initial queries', () => {
  it('cover the process, log tail, port and PD entry of an unresponsive store, plus members and schedulers', () => {
    expect(listQueries([violation('store-reachable', 'tikv-2')], justKilled())).toEqual([
      'lab$ labctl inspect tikv-2',
      'lab$ labctl logs tikv-2 --tail 20',
      'tikv-status tikv-2 GET /status',
      'pd GET /pd/api/v1/store/3',
      'pd GET /pd/api/v1/members',
      'pd GET /pd/api/v1/schedulers',
    ]);
  });

  it('cover the scheduler configuration and causes with similar symptoms when that configuration changed', () => {
    const calls = listQueries([violation('orders-as-shipped', 'cluster')], healthy());
    expect(calls).toContain('pd GET /pd/api/v1/schedulers?status=paused');
    expect(calls).toContain('lab$ labctl ps --json');
    expect(calls.length).toBeLessThanOrEqual(8);
    expect(new Set(calls).size).toBe(calls.length);
  });

  it('are empty when there are no violations', () => {
    expect(listQueries([], healthy())).toEqual([]);
  });
});

describe('a long response', () => {
  const PD = { kind: 'http', api: 'pd', method: 'GET' } as const;
  const condensed = (call: Call, body: unknown) =>
    TIKV.condenseResponse?.(call, typeof body === 'string' ? body : JSON.stringify(body, null, 2));
  const entry = (id: number, state_name: string) => ({
    store: { id, address: `127.0.0.1:2016${id}`, state_name, version: '8.5.0', start_timestamp: 1 },
    status: { leader_count: 6, leader_weight: 1, region_count: 18, last_heartbeat_ts: '2026-01-01T00:00:00.123Z' },
  });

  const fleet = createFleetTikv({ name: 'kv', units: () => [], hosts: [], findNodeAt: () => 'kv-1:20161' });

  it("names each store's node", () => {
    const body = JSON.stringify({ stores: [entry(1, 'Up')] });
    expect(fleet.condenseResponse?.({ ...PD, path: '/pd/api/v1/stores' }, body)).toContain(
      '127.0.0.1:20161 (kv-1:20161)',
    );
  });

  it.each([
    ['tbf 1: dev eth0 root refcnt 2 rate 1Kbit ', 'tc has 1 traffic shaper: eth0 tbf rate 1Kbit; '],
    ['netem 2: dev eth0 parent 1:1 loss 9%', 'tc has 1 traffic shaper: eth0 netem loss 9%; '],
    ['fq_codel 0: dev eth0 root refcnt 2 limit 10240p', ''],
  ])('is summarised with any shaper first: %s', (qdisc, shapers) => {
    const call: Call = { kind: 'shell', host: 'kv-1', command: 'iptables-save -c && echo COMMIT; tc qdisc show' };
    expect(fleet.describeResponse?.(call, `COMMIT\nqdisc ${qdisc}\n`)).toBe(`${shapers}iptables has no drop rules`);
  });

  it('is condensed to one line per store, with stores that are not Up first', () => {
    const stores = [entry(1, 'Up'), entry(2, 'Disconnected')];
    expect(condensed({ ...PD, path: '/pd/api/v1/stores?state=0' }, { count: 2, stores })?.split('\n')).toEqual([
      'store 2 127.0.0.1:20162 Disconnected, last heartbeat 2026-01-01T00:00:00, 6 leaders (weight 1), 18 regions, 0 pending peers',
      'store 1 127.0.0.1:20161 Up, last heartbeat 2026-01-01T00:00:00, 6 leaders (weight 1), 18 regions, 0 pending peers',
    ]);
  });

  it("is condensed to the last whole lines of a log, or to a node's status without its command line", () => {
    const log = Array.from({ length: 60 }, (_, i) => `line ${i} ${'x'.repeat(40)}`).join('\n');
    const end = condensed({ kind: 'shell', host: 'lab', command: 'labctl logs tikv-2 --tail 60' }, log);
    expect(end).toMatch(/^line \d+ x+\n[\s\S]*line 59 x+$/);
    expect(end?.length).toBeLessThanOrEqual(1_000);
    const node = { name: 'tikv-2', state: 'exited', argv: ['/bin/tikv', '--pd', 'x'] };
    expect(condensed({ kind: 'shell', host: 'lab', command: 'labctl inspect tikv-2' }, node)).toBe(
      '{"name":"tikv-2","state":"exited"}',
    );
  });

  it('is not condensed if it has an unexpected format', () => {
    expect(condensed({ ...PD, path: '/pd/api/v1/stores' }, 'no leader')).toBeNull();
    expect(condensed({ ...PD, path: '/pd/api/v1/config' }, {})).toBeNull();
  });
});
