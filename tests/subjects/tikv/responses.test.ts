import { describe, expect, it } from '@jest/globals';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { TIKV } from '../../../subjects/tikv/lab.js';

const shell = (command: string): Call => ({ kind: 'shell', host: 'lab', command });
const pd = (path: string): Call => ({ kind: 'http', api: 'pd', method: 'GET', path });
const describeBody = (call: Call, body: unknown) =>
  TIKV.describeResponse?.(call, typeof body === 'string' ? body : JSON.stringify(body, null, 2));

const DEAD = {
  name: 'tikv-2',
  state: 'exited',
  stoppedByRequest: false,
  startedAt: '2026-01-02T03:04:05.000Z',
  exitCode: 137,
  pid: null,
};
const ALIVE = { ...DEAD, name: 'pd-0', state: 'running', exitCode: null, pid: 4711 };
const STORE = {
  store: { id: 4, state_name: 'Disconnected' },
  status: { leader_count: 2, region_count: 18, last_heartbeat_ts: '2026-01-02T03:04:13.457156Z' },
};

describe('the one-line summary of a TiKV response', () => {
  it.each<[string, Call, unknown, string]>([
    ['a dead node', shell('labctl inspect tikv-2'), DEAD, 'tikv-2 exited with code 137, no stop was requested'],
    [
      'a node that was stopped on request',
      shell('labctl inspect tikv-2'),
      { ...DEAD, exitCode: 0, stoppedByRequest: true },
      'tikv-2 exited with code 0, stopped by request',
    ],
    ['a frozen node', shell('labctl inspect pd-0'), { ...ALIVE, state: 'paused' }, 'pd-0 paused (pid 4711)'],
    [
      'all nodes',
      shell('labctl ps --json'),
      [ALIVE, DEAD],
      '2 nodes, 1 running; tikv-2 exited with code 137, no stop was requested',
    ],
    ['all nodes when all are running', shell('labctl ps --json'), [ALIVE], '1 node, 1 running'],
    [
      'a log',
      shell('labctl logs tikv-2 --tail 20'),
      'x\n[2026/01/02 03:04:05.777 +00:00] [INFO] [raft.rs] ["became leader at term 1"] [region_id=42]\n',
      '2 lines, last line at 03:04:05: "became leader at term 1"',
    ],
    ['a log in another format', shell('labctl logs tikv-2'), 'panicked\n', '1 line, last line: panicked'],
    ['an empty log', shell('labctl logs tikv-2'), '\n', 'no log lines'],
    [
      'a store whose zero values PD omits',
      pd('/pd/api/v1/store/4'),
      STORE,
      'store 4 Disconnected, last heartbeat 03:04:13, 2 leaders, 18 regions, 0 pending peers',
    ],
    [
      'a store that never sent a heartbeat',
      pd('/pd/api/v1/store/4'),
      { ...STORE, status: {} },
      'store 4 Disconnected, no heartbeat received, 0 leaders, 0 regions, 0 pending peers',
    ],
    [
      'all stores',
      pd('/pd/api/v1/stores'),
      { stores: [STORE, { store: { state_name: 'Up' } }, { store: { state_name: 'Up' } }] },
      '3 stores: 1 Disconnected, 2 Up',
    ],
    [
      'the members',
      pd('/pd/api/v1/members'),
      { members: [{ name: 'pd-1' }, { name: 'pd-0' }], leader: { name: 'pd-1' } },
      'leader pd-1; members pd-0, pd-1',
    ],
    [
      'a group without a leader',
      pd('/pd/api/v1/members'),
      { members: [{ name: 'pd-0' }] },
      'leader none; members pd-0',
    ],
    [
      'a status port',
      { kind: 'http', api: 'tikv-status', node: 'tikv-2', method: 'GET', path: '/status' },
      '',
      'answers',
    ],
  ])('describes %s', (_what, call, body, line) => {
    expect(describeBody(call, body)).toBe(line);
  });

  it.each<[string, Call, unknown]>([
    ['in an unknown format', shell('labctl inspect tikv-2'), { name: 'tikv-2' }],
    ['that is not JSON', shell('labctl ps --json'), 'no'],
    ['from another program', shell('uptime'), '1'],
    ['from a mutating labctl command', shell('labctl start tikv-2'), 'tikv-2 started'],
    ['from an unknown route', pd('/pd/api/v1/config'), {}],
    ['without stores', pd('/pd/api/v1/stores'), {}],
    ['without a store', pd('/pd/api/v1/store/4'), []],
    ['to a POST request', { kind: 'http', api: 'pd', method: 'POST', path: '/pd/api/v1/members' }, { members: [] }],
  ])('is omitted for a response %s', (_what, call, body) => {
    expect(describeBody(call, body)).toBeNull();
  });
});
