import { describe, expect, it } from '@jest/globals';
import { contributeChecks } from '../../../src/checks/contribution.js';
import { assessWatched } from '../../../src/checks/watched.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import { evidenceId } from '../../../src/domain/ids.js';
import { known, unavailableGap } from '../../../src/domain/monitor/reading.js';
import { evaluateQueryPolicy } from '../../../src/policy/evaluate.js';
import type { ChecksState } from '../../../src/subject/check-outcome.js';
import { extendService } from '../../../src/subject/definition.js';
import { countRestarts, NO_RESTARTS } from '../../../subjects/service/observe/observer.js';
import type { ServiceNode, ServiceState } from '../../../subjects/service/state.js';
import { createServiceSubject } from '../../../subjects/service/subject.js';
import { RULES } from '../../src/policy/rules.js';
import { listHypotheses } from '../../support/diagnosis.js';
import { buildState, DEAD, NOW, REFUSED, RUNNING, THREE_NODES } from './states.js';

const UNIT = {
  Id: 'db.service',
  LoadState: 'loaded',
  ActiveState: 'active',
  Result: 'success',
  MainPID: '4711',
  NRestarts: '0',
  ExecMainStartTimestamp: 'Thu 2026-01-01 10:00:00 UTC',
  InactiveExitTimestamp: 'Thu 2026-01-01 10:00:00 UTC',
};
const EXITED = { MainPID: '0', ActiveState: 'failed', ExecMainExitTimestamp: 'Thu 2026-01-01 11:59:00 UTC' };
const KILLED = { ...EXITED, Result: 'signal', ExecMainCode: '2', ExecMainStatus: '9' };
const FAILED = { ...EXITED, Result: 'exit-code', ExecMainCode: '1', ExecMainStatus: '1' };

const JOURNAL = [
  'Jan 01 11:00:00 db-1 systemd[1]: Starting db.service...',
  'Jan 01 11:00:00 db-1 db[10]: FATAL: an earlier problem',
  'Jan 01 11:58:00 db-1 systemd[1]: Starting db.service...',
  'Jan 01 11:58:00 db-1 db[11]: error: unknown option "cahce"',
  'Jan 01 11:58:00 db-1 db[11]: shutting down',
  "Jan 01 11:58:00 db-1 systemd[1]: db.service: Failed with result 'exit-code'.",
].join('\n');

interface HostOutput {
  readonly unit?: Readonly<Record<string, string>>;
  readonly ps?: string;
  readonly journal?: string;
  readonly log?: string;
  readonly df?: string;
}

/** Assesses every candidate cause for db-1, given what its host prints. */
function assess(state: ServiceState, { unit, ps = '', journal = JOURNAL, log = '', df = '' }: HostOutput = {}) {
  const properties = Object.entries({ ...UNIT, ...unit }).map(([name, value]) => `${name}=${value}`);
  const bodies: Readonly<Record<string, string>> = {
    ps: [ps, ...properties].join('\n'),
    journalctl: journal,
    tail: log,
    df,
  };
  const getResponse = (call: Call) => ({
    evidence: { id: evidenceId(2), exit: 0 } as Evidence,
    body: bodies[call.kind === 'shell' ? (call.command.split(' ')[0] ?? '') : ''] ?? '',
  });
  return listHypotheses(createServiceSubject(state), 'node-down', 'db-1', state).map((candidate) => ({
    cause: candidate.cause.class,
    repair: candidate.repair?.title,
    ...candidate.assess({ state, stateId: evidenceId(1), getResponse }),
  }));
}

const diagnose = (node: Partial<ServiceNode>, output: HostOutput) =>
  assess(buildState({ 'db-1': node }), output).filter(({ status }) => status === 'supported');

const listViolations = (state: ServiceState) =>
  createServiceSubject(state).checks.flatMap(({ name, check }) =>
    check(state).broken.map((failure) => ({ ...failure, invariant: name, fingerprint: name, since: NOW })),
  );

describe('the rules for a service', () => {
  it.each<[string, Partial<ServiceNode>, HostOutput, string, string | undefined]>([
    ['a killed process', DEAD, { unit: KILLED }, 'process-dead', 'start db on db-1'],
    ['a frozen process whose port is open', {}, { ps: ' 4711 Tsl' }, 'process-frozen', 'resume db on db-1'],
    ['a deliberate stop', DEAD, { unit: { ...KILLED, ActiveState: 'inactive' } }, 'stopped-by-request', undefined],
    ['a running process whose port is closed', { connection: REFUSED }, {}, 'cut-off', undefined],
    ['a process that is running between two crashes', { recentRestarts: 3 }, {}, 'crash-loop', undefined],
    ['a start that failed early', DEAD, { unit: { ...EXITED, ExecMainStartTimestamp: '' } }, 'crash-loop', undefined],
    [
      'an error exit right after a manual start',
      DEAD,
      { unit: { ...FAILED, ExecMainStartTimestamp: EXITED.ExecMainExitTimestamp } },
      'crash-loop',
      undefined,
    ],
  ])('recognise %s', (_, node, output, cause, repair) => {
    expect(diagnose(node, output)).toMatchObject([{ cause, repair }]);
  });

  it('recognise a crash loop in which every query finds a new process, and do not blame the network', () => {
    const process = known({ ...RUNNING, pid: 4700, starts: 78 }, { at: NOW, source: 'test' });
    const unit = { NRestarts: '78', ExecMainStartTimestamp: 'Thu 2026-01-01 10:00:02 UTC' };
    expect(diagnose({ process, connection: REFUSED }, { unit })).toMatchObject([
      { cause: 'crash-loop', because: expect.stringContaining('cahce') },
    ]);
  });

  it('quote the fatal line first in the facts of a failed start', () => {
    const [found] = diagnose(DEAD, { unit: { ...FAILED, ExecMainStartTimestamp: EXITED.ExecMainExitTimestamp } });
    expect(found?.claim).toBe('db on db-1 fails to start');
    expect(found?.facts?.[0]).toMatchObject({ evidence: 'e2', quote: 'error: unknown option "cahce"' });
  });

  it('neither rule out a crash loop nor blame the network while a restarted unit is starting', () => {
    const unit = { NRestarts: '1', ActiveState: 'activating' };
    const open = assess(buildState({ 'db-1': { connection: REFUSED } }), { unit }).filter(({ tooEarly }) => tooEarly);
    expect(open.map(({ cause }) => cause)).toEqual(['crash-loop', 'cut-off']);
  });

  it('do not take a time limit that ended the process for a deliberate stop', () => {
    const unit = { ...KILLED, Result: 'timeout', ExecMainStatus: '15' };
    expect(diagnose(DEAD, { unit })).toMatchObject([{ cause: 'process-dead' }]);
  });

  it('quote the error of the latest run in a crash loop', () => {
    expect(diagnose({ recentRestarts: 3 }, {})[0]?.because).toContain('its log: error: unknown option "cahce"');
  });

  it('quote the error with which a long-running process exited', () => {
    expect(diagnose(DEAD, { unit: FAILED })).toMatchObject([
      { cause: 'process-dead', because: expect.stringContaining('cahce') },
    ]);
  });

  it('fall back to the declared log file, and mention a full data disk', () => {
    const output = { journal: '', log: 'PANIC: could not write\nexiting', df: '/dev/sdb 1000 1000 0 100% /var/lib' };
    expect(diagnose({ recentRestarts: 3 }, output)[0]?.because).toMatch(
      /PANIC: could not write; .*\/var\/lib has less than 1%/,
    );
  });

  it('mark no cause as supported without host access', () => {
    const process = unavailableGap('no access', { at: NOW, source: 'hosts' });
    const lines = THREE_NODES.map((line) => line.replace('transport: ssh', 'transport: none'));
    const state = buildState({ 'db-1': { process, connection: REFUSED } }, lines);
    expect(listViolations(state).map(({ invariant }) => invariant)).toEqual(['port-open']);
    expect(assess(state).map(({ status }) => status)).toEqual(['open', 'open', 'refuted', 'open', 'open']);
    expect(createServiceSubject(state).initialQueries?.(listViolations(state), state)).toEqual([]);
  });

  it('raise the severity when too few nodes remain', () => {
    expect(listViolations(buildState({ 'db-1': DEAD }))[0]?.severity).toBe('high');
    expect(listViolations(buildState({ 'db-1': DEAD, 'db-2': DEAD }))[0]?.severity).toBe('critical');
  });

  it('report no YAML check on a node that was stopped on purpose', () => {
    const stopped = known({ ...RUNNING, state: 'exited', stoppedByRequest: true } as const, {
      at: NOW,
      source: 'test',
    });
    const failing = ['db-1', 'db-2'].map((target) => ({ target, message: 'no answer' }));
    const checks: ChecksState = {
      nodes: { 'db-1': 'node', 'db-2': 'node' },
      results: [{ id: 'answers', severity: 'critical', failing }],
    };
    const state = { ...buildState({ 'db-1': { process: stopped } }), checks };
    const own = createServiceSubject(state);
    const subject = extendService(own, contributeChecks(checks, own));
    expect(subject.checks.find(({ name }) => name === 'answers')?.check(state).broken).toMatchObject([
      { target: 'db-2' },
    ]);
  });

  it('ask before starting a node that has not run since its host booted', () => {
    const process = { ...DEAD.process, value: { ...DEAD.process.value, exitCode: 143, isDownSinceBoot: true } };
    const state = buildState({ 'db-1': { ...DEAD, process } });
    const subject = createServiceSubject(state);
    const start = subject.actions.find(({ name }) => name === 'start-node');
    expect([subject.expectations(state), start.precondition(state, 'db-1').verdict]).toEqual([[], 'yes']);
    expect(start.requiresApproval(state, 'db-1', 0)).toContain('booted');
  });

  it('ask before starting a node whose data is gone', () => {
    const state = buildState({ 'db-1': { ...DEAD, emptyDataDirs: ['/var/lib/db'] }, 'db-2': DEAD });
    const start = createServiceSubject(state).actions.find(({ name }) => name === 'start-node');
    expect(start?.requiresApproval?.(state, 'db-1', 0)).toContain('/var/lib/db is missing or empty');
    expect(start?.requiresApproval?.(state, 'db-2', 0)).toBeNull();
  });

  it('ask before starting a node whose data directory could not be listed', () => {
    const state = buildState({ 'db-1': { ...DEAD, unlistedDataDirs: ['/var/lib/db'] } });
    const start = createServiceSubject(state).actions.find(({ name }) => name === 'start-node');
    expect(start?.requiresApproval?.(state, 'db-1', 0)).toContain('could not list /var/lib/db');
  });

  it('first read the status, the journal and the declared files, all of which policy allows', () => {
    const state = buildState({ 'db-2': DEAD }, [
      ...THREE_NODES,
      `nodes: [{ host: db-2, logFiles: ["/srv/it's.log"] }]`,
    ]);
    const subject = createServiceSubject(state);
    const queries = subject.initialQueries?.(listViolations(state), state) ?? [];
    expect(queries).toMatchObject(
      ['systemctl show db', 'journalctl', String.raw`'/srv/it'\''s.log'`, '/etc/db/db.conf', 'df -Pk'].map((text) => ({
        host: 'db-2',
        command: expect.stringContaining(text),
      })),
    );
    const rules = { ...subject, self: RULES.self, endpoints: {} };
    expect(new Set(queries.map((query) => evaluateQueryPolicy(query, rules).kind))).toEqual(new Set(['read']));
  });
});

describe('the count of recent restarts', () => {
  /** Returns the restart history after these samples of a process's start count, taken 15 seconds apart. */
  const count = (...samples: readonly number[]) =>
    samples.reduce(
      (history, starts, index) =>
        countRestarts(history, known({ ...RUNNING, starts }, { at: NOW, source: 'test' }), {
          nowMs: index * 15_000,
          stableMs: 60_000,
        }),
      NO_RESTARTS,
    ).recent;

  it('ignores restarts from before Medic started', () => expect(count(40, 40)).toBe(0));
  it('adds up restarts in quick succession', () => expect(count(1, 2, 2, 4)).toBe(3));
  it('returns to 0 once the process stays up', () => expect(count(1, 4, 4, 4, 4, 4, 4)).toBe(0));
  it('returns to 0 after a manual start', () => expect(count(2, 6, 1)).toBe(0));
});

it.each([
  ['a start', '', 'crash-loop'],
  ['a stop', UNIT.ExecMainStartTimestamp, 'stopped-by-request'],
])('recognises %s that timed out', (_, readyAt, cause) => {
  const unit = { ...KILLED, Result: 'timeout', ActiveEnterTimestamp: readyAt };
  const supported = assess(buildState({ 'db-1': DEAD }), { unit }).filter(({ status }) => status === 'supported');
  expect(supported.map((one) => one.cause)).toEqual([cause]);
});

it('does not blame access for the port check of a service without a port', () => {
  const portless = { connection: unavailableGap('no `port` is set', { at: NOW, source: 'test' }) };
  const state = buildState({ 'db-1': portless, 'db-2': portless, 'db-3': portless });
  expect(assessWatched(createServiceSubject(state).checks, state).unchecked).toContainEqual(
    expect.objectContaining({ check: 'port-open', reason: expect.stringContaining('`port`') }),
  );
});
