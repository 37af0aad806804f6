import { describe, expect, it } from '@jest/globals';
import { formatCause } from '../../../../src/domain/diagnosis/cause.js';
import { gap, known } from '../../../../src/domain/monitor/reading.js';
import { classify } from '../../../../src/policy/classify.js';
import { evaluateQueryPolicy } from '../../../../src/policy/evaluate.js';
import { assessCandidates } from '../../../../src/reasoner/rules/hypotheses.js';
import { listCandidates } from '../../../../src/subject/diagnosis.js';
import { listMembers } from '../../../../subjects/redis/modes/hosts.js';
import { defineRedis, REDIS } from '../../../../subjects/redis/subject.js';
import { hasUnreachableProcess } from '../../../../subjects/service/modes.js';
import { listUnits } from '../../../../subjects/service/processes.js';
import { createServiceSubject } from '../../../../subjects/service/subject.js';
import { EMPTY_SELF_SCOPE } from '../../../support/empty-self-scope.js';
import { buildRedisState, deadServer, sentinel, server } from '../../redis/states.js';
import { buildState, DEAD, NOW, REFUSED } from '../../service/states.js';

const ORIGIN = { at: NOW, source: 'test' };
const RULE = 'INPUT -s 10.0.0.2/32 -j DROP';
const RUNNING_UNIT = `Id=db.service
LoadState=loaded
ActiveState=active
MainPID=4711
ExecMainStartTimestamp=Thu 2026-01-01 10:00:00 UTC`;

const host = (traffic = {}, more = {}) =>
  known(
    {
      links: [],
      volumes: [],
      traffic: { rules: [], rulesGap: null, mayBlockOutsiders: false, queues: [], ...traffic },
      ...more,
    },
    ORIGIN,
  );

const blocking = (from: string, to: string) =>
  host({
    rules: [
      {
        name: RULE,
        position: 1,
        status: 'blocks',
        connections: [{ from, to }],
        evidence: 'the connection times out',
        scope: 'members',
        removal: { remove: `iptables -w -t filter -D ${RULE}`, restore: `iptables -w -t filter -I ${RULE}` },
      },
    ],
  });

const toRules = (service) => ({ ...service, self: EMPTY_SELF_SCOPE, endpoints: {} });

/** Diagnoses whatever fails in the state, on hosts that show every process as running. */
function diagnose(service, state) {
  const violations = service.checks.flatMap(({ name, check }) =>
    check(state).broken.map((one) => ({ ...one, invariant: name, fingerprint: name, since: NOW })),
  );
  const candidates = listCandidates({ service, state, violations });
  for (const query of candidates.flatMap(({ queries }) => queries))
    expect(evaluateQueryPolicy(query, toRules(service)).kind).toBe('read');
  const getResponse = ({ kind, command = '' }) => ({
    evidence: { id: 'e2', exit: kind === 'http' ? 200 : Number(command.startsWith('grep')) },
    body: command.includes('systemctl show') ? RUNNING_UNIT : '',
  });
  return Object.fromEntries(
    assessCandidates(candidates, { state, stateId: 'e1', getResponse }).map(({ candidate, assessment }) => [
      formatCause(candidate.cause),
      { ...assessment, steps: candidate.repair?.steps },
    ]),
  );
}

const listSupported = (found) => Object.keys(found).filter((cause) => found[cause].status === 'supported');

describe("Redis's hosts", () => {
  const units = ['redis-0', 'redis-1'].map((node) => ({ node, host: node, name: 'db', sudo: true }));
  const redis = defineRedis('cache', () => units);
  const withInfo = (name, changes, more = {}) => {
    const { info } = server(name);
    return server(name, { info: { ...info, value: { ...info.value, ...changes } }, ...more });
  };
  const link = { address: 'redis-0', isUp: false, isSyncing: false, silentS: 90, offset: 0 };
  const cutOff = [server('redis-0'), withInfo('redis-1', { primary: link }, { upstream: 'redis-0' })];
  const onHosts = (servers, hosts, sentinels = []) => ({
    ...buildRedisState(servers, sentinels),
    units,
    hosts: { 'redis-0': host(), 'redis-1': host(), ...hosts },
  });

  it.each(['redis-0', 'redis-1'])('explain a cut-off replica by a firewall rule on %s', (node) => {
    const found = diagnose(redis, onHosts(cutOff, { [node]: blocking('redis-1', 'redis-0') }));
    expect(listSupported(found)).toEqual([`packet-filter/${node}`]);
    expect(found[`packet-filter/${node}`].steps).toEqual([
      { kind: 'action', action: 'delete-filter-rule', target: `${node} ${RULE}` },
    ]);
    expect(found['replica-cut-off/redis-1'].status).toBe('refuted');
  });

  it.each([
    ['refuted', 'have no blocking rule', host()],
    ['open', 'cannot be reached', gap('ssh: timed out', ORIGIN)],
    ['open', 'do not show their firewall', host({ rulesGap: 'no sudo' })],
  ])('leave a firewall %s if they %s', (status, _, reading) => {
    const state = onHosts(cutOff, { 'redis-1': reading });
    const found = diagnose(redis, state);
    expect(found['packet-filter/redis-1']).toMatchObject({ status, steps: undefined });
    expect(listSupported(found)).toEqual(['replica-cut-off/redis-1']);
    const { isGone } = redis.modes.find(({ id }) => id === 'packet-filter');
    expect(isGone(state, 'redis-1').verdict).toBe(status === 'open' ? 'unknown' : 'yes');
  });

  it("leave a firewall open if the primary's host cannot be read", () => {
    const hosts = { 'redis-0': gap('ssh: timed out', ORIGIN), 'redis-1': host({ unreadPeer: 'redis-0' }) };
    const found = diagnose(redis, onHosts(cutOff, hosts));
    expect(found['packet-filter/redis-1'].status).toBe('open');
  });

  it('do not keep an overdue failover waiting', () => {
    const primary = { ...deadServer('redis-0', 90), witness: server('redis-0').witness };
    const state = onHosts([primary, server('redis-1')], { 'redis-0': blocking('redis-1', 'redis-0') }, [sentinel]);
    const found = diagnose(redis, state);
    expect(found['primary-lost/redis-0']).toMatchObject({ status: 'supported', steps: [{ action: 'fail-over' }] });
    expect(found).not.toHaveProperty(['packet-filter/redis-0']);
  });

  it('explain failing saves by a file that filled the disk', () => {
    const failing = withInfo('redis-0', { persistence: { isAofOn: false, isRdbFailing: true, isAofFailing: false } });
    const volumes = [
      { mount: '/', size: 9e9, free: 8e9, data: [] },
      { mount: '/data', size: 1e9, free: 0, data: ['/data/redis'] },
    ];
    const full = host({}, { volumes, strays: [{ path: '/data/core.1', bytes: 7e8 }] });
    const found = diagnose(redis, onHosts([failing], { 'redis-0': full }));
    expect(listSupported(found)).toEqual(['disk-full/redis-0']);
    expect(found['disk-full/redis-0'].steps).toMatchObject([{ action: 'move-file-aside' }]);
    expect(listSupported(diagnose(redis, onHosts([failing], {})))).toEqual(['disk-refuses/redis-0']);
  });

  it('are tested only for the connections that Redis needs', () => {
    const members = listMembers(onHosts(cutOff, {}, [sentinel]));
    expect(members.map(({ peers }) => peers)).toEqual([[], ['redis-0'], ['redis-0', 'redis-1']]);
  });

  it("may have a rule deleted, but a lab's own machine may not", () => {
    const call = { kind: 'shell', host: 'redis-0', command: `sudo -n iptables -w -t filter -D ${RULE}` };
    expect([redis, REDIS].map((service) => classify(call, toRules(service)).worst.restorative)).toEqual([true, false]);
  });
});

describe("a YAML service's hosts", () => {
  const timedOut = known({ kind: 'failed', reason: 'no response' }, ORIGIN);
  const service = createServiceSubject(buildState());
  const onHost = (connection, reading) => {
    const state = buildState({ 'db-1': { connection } });
    return { ...state, units: listUnits(state), hosts: { 'db-1': reading, 'db-2': host(), 'db-3': host() } };
  };

  it('explain a port that times out by a firewall rule', () => {
    const found = diagnose(service, onHost(timedOut, blocking('db-2', 'db-1')));
    expect(listSupported(found)).toEqual(['packet-filter/db-1']);
    expect(found['packet-filter/db-1'].steps).toMatchObject([{ action: 'delete-filter-rule' }]);
  });

  it('are inspected only if a running node cannot be reached', () => {
    const needs = [{}, DEAD, { connection: timedOut }].map((node) =>
      hasUnreachableProcess(buildState({ 'db-1': node })),
    );
    expect(needs).toEqual([false, false, true]);
  });

  it('are not blamed for a port on which nothing listens', () => {
    expect(listSupported(diagnose(service, onHost(REFUSED, blocking('db-2', 'db-1'))))).toEqual(['cut-off/db-1']);
  });

  it.each([
    ['cannot be read', gap('ssh: timed out', ORIGIN)],
    ['may block only Medic', host({ mayBlockOutsiders: true })],
  ])('do not rule out a firewall that %s', (_, reading) => {
    const found = diagnose(service, onHost(timedOut, reading));
    expect([found['packet-filter/db-1'].status, found['cut-off/db-1'].status]).toEqual(['open', 'supported']);
  });

  it('explain it by a flapping link', () => {
    const links = [{ device: 'eth0', losses: 4, everyS: 15, steadyS: 6 }];
    expect(listSupported(diagnose(service, onHost(timedOut, host({}, { links }))))).toEqual(['link-flapping/db-1']);
  });

  it('never have a file moved out of a data directory', () => {
    const call = { kind: 'shell', host: 'db-1', command: 'mv -n /var/lib/db/table /var/tmp/table' };
    expect(classify(call, toRules(service)).worst.kind).toBe('forbidden');
  });
});
