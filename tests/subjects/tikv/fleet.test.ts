import { describe, expect, it } from '@jest/globals';
import { notAvailable, type QueryFailure } from '../../../src/domain/diagnosis/evidence.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { unavailableGap } from '../../../src/domain/monitor/reading.js';
import type { Facts } from '../../../src/subject/candidate.js';
import type { Service } from '../../../subjects/shared/processes/manager.js';
import { getProcessCommands } from '../../../subjects/tikv/processes.js';
import type { TikvState } from '../../../subjects/tikv/state.js';
import { createFleetTikv } from '../../../subjects/tikv/subject.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { AT, buildProcessStatus, healthy, withStore } from './states.js';

const PROD = createFleetTikv({ name: 'prod', hosts: [], units: () => [] });
const noHostAccess = unavailableGap('Medic has no access to the hosts of prod', { at: AT, source: 'hosts' });

/** Builds a healthy cluster state as seen without host access. */
function buildStateWithoutHosts(): TikvState {
  const { health, ...rest } = healthy();
  return {
    ...rest,
    units: [],
    health: {
      ...health,
      probe: unavailableGap('Medic does not write test keys to prod', { at: AT, source: 'probe' }),
      pd: health.pd.map((member) => ({ ...member, witness: noHostAccess })),
      stores: health.stores.map((store) => ({ ...store, witness: noHostAccess })),
    },
  };
}

describe('a cluster without host access', () => {
  it('is healthy when PD and the ports are, and its summary lists what cannot be checked', () => {
    const lines = PROD.summary(buildStateWithoutHosts());
    expect(lines[0]).toBe('4 of 4 stores Up, PD ok');
    expect(lines.at(-1)).toBe('hosts: Medic has no access, so it cannot query the process status');
    expect(lines.some((line) => line.startsWith('tikv-'))).toBe(false);
    expect(lines).toContain('test reads: 12 sampled regions served, by 4 stores');
  });

  it('runs every ticket-opening health check except the write probe', () => {
    const ticketChecks = PROD.checks.filter(({ use }) => use === 'files');
    expect(ticketChecks.map(({ name }) => name)).not.toContain('probe-ok');
    expect(ticketChecks.every((healthCheck) => healthCheck.check(buildStateWithoutHosts()).known)).toBe(true);
    expect(PROD.name).toBe('prod');
    expect(PROD.promptContext).toContain('Medic cannot query any host of this cluster');
  });

  it('does not suspect that a store is dead while it responds', () => {
    const state = buildStateWithoutHosts();
    const getResponse = (call: Call) => ({
      evidence: {
        id: 'e2',
        call,
        durationMs: 1,
        ...(call.kind === 'shell' ? { exit: null, ...notAvailable('no access') } : { exit: 200 }),
      },
      body: '',
    });
    const facts = { state, stateId: 'e1', getResponse } as unknown as Facts<TikvState>;
    const refuted = listHypotheses(PROD, 'store-trouble', 'tikv-2', state).filter(
      ({ assess }) => assess(facts).status === 'refuted',
    );
    expect(refuted.map(({ cause }) => cause.class)).toEqual(
      expect.arrayContaining(['process-dead', 'stopped-by-request', 'process-frozen']),
    );
  });

  it('has advice for every cause', () => {
    expect(PROD.modes.filter(({ advice }) => !advice)).toEqual([]);
  });

  it('keeps host queries in its hypotheses, without using a lab tool for them', () => {
    const candidates = listHypotheses(PROD, 'store-trouble', 'tikv-2', buildStateWithoutHosts());
    const shell = candidates.flatMap(({ queries }) => queries).filter(({ kind }) => kind === 'shell');
    expect(shell).toContainEqual({ kind: 'shell', host: 'hosts', command: 'inspect tikv-2' });
    expect(shell.every((call) => call.kind === 'shell' && call.host === 'hosts')).toBe(true);

    const queriedCalls: Call[] = [];
    let port: QueryFailure = { failure: 'connection refused', connection: { kind: 'refused' } };
    let state = buildStateWithoutHosts();
    const facts = {
      get state() {
        return state;
      },
      stateId: 'e1',
      getResponse: (call: Call) => {
        queriedCalls.push(call);
        const failure = call.kind === 'shell' ? notAvailable('no access to the hosts of prod') : port;
        return { evidence: { id: 'e2', exit: null, ...failure, call }, body: '' };
      },
    } as unknown as Facts<TikvState>;
    const assess = (name: string) => candidates.find(({ cause }) => cause.class === name)!.assess(facts);
    const needsHostAccess = {
      status: 'open',
      because: "this cause can only be checked on the node's host",
      decidedBy: 'the process and log of tikv-2 on its host',
    };
    expect(assess('process-dead')).toMatchObject(needsHostAccess);
    expect(assess('process-frozen')).toMatchObject({
      status: 'refuted',
      because: 'tikv-2 refuses connections, so its process is not listening',
      against: ['e2'],
    });
    state = withStore(state, 'tikv-2', { reach: unavailableGap('never', { at: AT, source: 'port' }) });
    expect(assess('process-frozen')).toMatchObject(needsHostAccess);
    port = { failure: 'no answer', connection: { kind: 'silent', afterMs: 3000, connected: true } };
    state = buildStateWithoutHosts();
    expect(assess('process-frozen')).toMatchObject(needsHostAccess);
    expect(queriedCalls.every((call) => call.kind === 'http' || call.host === 'hosts')).toBe(true);
  });

  it('has no command that starts a store', () => {
    const start = PROD.actions.find(({ name }) => name === 'start-store')!;
    expect(start.precondition(buildStateWithoutHosts(), 'tikv-2').verdict).toBe('unknown');
    expect(start.call('tikv-2', buildStateWithoutHosts())).toBeNull();
    const { members } = PROD.quorum(buildStateWithoutHosts());
    expect(new Set(members.map(({ alive }) => alive))).toEqual(new Set(['unknown']));
  });
});

describe('a cluster with host access', () => {
  const UNIT: Service = { node: 'tikv-2', host: 'kv-3', name: 'tikv-20160', sudo: false };
  const KEPT = createFleetTikv({ name: 'prod', hosts: ['kv-3'], units: () => [UNIT] });
  const state = (): TikvState => ({ ...buildStateWithoutHosts(), units: [UNIT] });
  const { status: inspect, log } = getProcessCommands(state(), 'tikv-2');

  /** Builds diagnosis input in which systemd reports `shown`, the log ends with `logged` and the port is closed. */
  const buildFacts = (shown: string, logged: string) =>
    ({
      state: state(),
      stateId: 'e1',
      getResponse: (call: Call) =>
        call.kind === 'shell' && call.command === inspect.command
          ? { evidence: { id: 'e2', exit: 0 }, body: shown }
          : call.kind === 'shell' && call.command === log.command
            ? { evidence: { id: 'e4', exit: 0 }, body: logged }
            : call.kind === 'http' && call.api === 'tikv-status'
              ? {
                  evidence: { id: 'e3', exit: null, failure: 'connection refused', connection: { kind: 'refused' } },
                  body: '',
                }
              : null,
    }) as unknown as Facts<TikvState>;
  const assess = (name: string, shown: string, logged = '') =>
    listHypotheses(KEPT, 'store-trouble', 'tikv-2', state())
      .find(({ cause }) => cause.class === name)!
      .assess(buildFacts(shown, logged));

  it('uses the queries of its own service manager', () => {
    const candidateQueries = listHypotheses(KEPT, 'store-trouble', 'tikv-2', state()).flatMap(
      (candidate) => candidate.queries,
    );
    expect(candidateQueries).toContainEqual(inspect);
    expect(candidateQueries).toContainEqual(log);
    expect(KEPT.promptContext).toContain('runs as a systemd unit');
  });

  it('lists only the nodes without host access in its summary', () => {
    const lines = KEPT.summary(withStore(buildStateWithoutHosts(), 'tikv-2', { witness: buildProcessStatus() }));
    expect(lines.at(-1)).toBe(
      'hosts: Medic has no access, so it cannot query the process status of tikv-0, tikv-1, tikv-3',
    );
  });

  it('learns from its hosts which store died and how to start it', () => {
    const killed = buildSystemctlOutput({ ActiveState: 'failed', ExecMainCode: '2', ExecMainStatus: '9' });
    expect(assess('process-dead', killed)).toMatchObject({
      status: 'supported',
      because: 'the host shows tikv-2 exited with code 137, no stop was requested; status port: connection refused',
      for: ['e2', 'e3'],
    });
    expect(KEPT.describeResponse?.(inspect, killed)).toBe('tikv-2 exited with code 137, no stop was requested');
    const start = KEPT.actions.find(({ name }) => name === 'start-store')!;
    const command = 'systemctl start tikv-20160';
    expect(start.call('tikv-2', state())).toEqual({ kind: 'shell', host: 'kv-3', command });
  });

  it('waits while systemd restarts a store, and reports a crash loop if the store keeps exiting', () => {
    const waits = { ActiveState: 'activating', ExecMainStartTimestamp: 'Mon 2026-11-30 13:00:00 UTC' };
    expect(
      assess('process-dead', buildSystemctlOutput({ ...waits, ExecMainCode: '2', ExecMainStatus: '9' })),
    ).toMatchObject({
      status: 'open',
      tooEarly: true,
      because:
        'the host shows tikv-2 exited with code 137, no stop was requested, and the service manager is about to restart the process',
    });
    const again = { ...waits, NRestarts: '11', ExecMainExitTimestamp: waits.ExecMainStartTimestamp };
    const looping = buildSystemctlOutput({ ...again, ExecMainStatus: '1' });
    expect(assess('process-dead', looping).status).toBe('refuted');
    expect(assess('crash-loop', looping)).toMatchObject({
      status: 'supported',
      because: expect.stringContaining('started 12 times and crashed again 0.0 s after the last start'),
    });

    const uncounted = looping.replace(/NRestarts=.*\n/, '');
    const journal = 'Nov 30 14:00:15 kv-3 systemd[1]: tikv-20160.service holdoff time over, scheduling restart.\n';
    expect(assess('crash-loop', uncounted).status).toBe('refuted');
    expect(assess('crash-loop', uncounted, journal.repeat(3))).toMatchObject({
      status: 'supported',
      because: expect.stringContaining(
        'started 4 times and crashed again 0.0 s after the last start; the node logged nothing',
      ),
    });
  });

  it('leaves a deliberately stopped store alone, and keeps the cause open if systemd does not know the unit', () => {
    expect(assess('stopped-by-request', buildSystemctlOutput({ ActiveState: 'inactive' }))).toMatchObject({
      status: 'supported',
    });
    const absent = buildSystemctlOutput({ LoadState: 'not-found' });
    expect(assess('process-dead', absent)).toMatchObject({
      status: 'open',
      because: "the host returned no status (the load state of the node's systemd unit is not-found)",
    });
    expect(KEPT.describeResponse?.(inspect, absent)).toBe("the load state of the node's systemd unit is not-found");
  });
});

const buildSystemctlOutput = (changes: Readonly<Record<string, string>>): string =>
  Object.entries({
    Id: 'tikv-20160.service',
    LoadState: 'loaded',
    MainPID: '0',
    ExecMainStartTimestamp: 'Mon 2026-11-30 13:00:00 UTC',
    ExecMainExitTimestamp: 'Mon 2026-11-30 13:59:58 UTC',
    ExecMainCode: '1',
    ExecMainStatus: '0',
    ...changes,
  })
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');

it('reports a filling disk even when the machine is too busy', () => {
  const { pd } = healthy().health.stores[0]!;
  const full = withStore(healthy(), 'tikv-0', {
    pd: { ...pd, value: { ...pd.value, capacity: '100GiB', available: '4GiB' } },
  });
  const space = PROD.checks.find(({ name }) => name === 'store-has-space');
  expect(space?.use).toBe('files');
  expect(space?.check({ ...full, late: 'too busy' }).broken).toMatchObject([{ target: 'tikv-0' }]);
});
