import { describe, expect, it } from '@jest/globals';
import { isSameQuery } from '../../../../src/domain/diagnosis/query.js';
import { classify } from '../../../../src/policy/classify.js';
import { getProcessCondition } from '../../../../subjects/shared/processes/condition.js';
import type { Service } from '../../../../subjects/shared/processes/manager.js';
import { createServicesManager } from '../../../../subjects/tikv/processes.js';
import { createFleetTikv } from '../../../../subjects/tikv/subject.js';
import { EMPTY_SELF_SCOPE } from '../../../support/empty-self-scope.js';

const container = (host: string, engine: 'docker' | 'podman', sudo: boolean): Service => ({
  node: `${host}:20160`,
  host,
  name: 'tikv-20160',
  sudo,
  engine,
});
const CONTAINERS = [
  container('kv-1', 'podman', true),
  container('kv-2', 'podman', false),
  container('kv-3', 'docker', true),
  container('kv-4', 'docker', false),
];
const MANAGER = createServicesManager(() => CONTAINERS);
const { commandClassifiers, httpClassifiers, exampleHostCommands } = createFleetTikv({
  name: 'prod',
  hosts: CONTAINERS.map(({ host }) => host),
  units: () => CONTAINERS,
});

const classifyShellCommand = (command: string, host = 'kv-1') =>
  classify(
    { kind: 'shell', host, command },
    { commandClassifiers, httpClassifiers, self: EMPTY_SELF_SCOPE, endpoints: {} },
  ).worst;

describe('the classification of container engine commands', () => {
  it.each(CONTAINERS)('identifies the affected node by host and container: $host, $engine', ({ node, host }) => {
    const { status, log, start, resume, stop } = MANAGER.commands(node)!;
    for (const { command } of [start, resume])
      expect(classifyShellCommand(command, host)).toMatchObject({
        kind: 'mutate',
        influence: { touches: [node], takesAway: [] },
        restorative: true,
      });
    expect(classifyShellCommand(stop.command, host)).toMatchObject({
      influence: { touches: [node], takesAway: [node] },
    });
    for (const { command } of [status, log]) expect(classifyShellCommand(command, host)).toEqual({ kind: 'read' });
  });

  it('treats status polling and the commands suggested to the model as read-only', () => {
    for (const { command, host } of MANAGER.listStatusQueries())
      expect(classifyShellCommand(command, host)).toEqual({ kind: 'read' });
    const exampleCommands = exampleHostCommands?.() ?? [];
    expect(exampleCommands).toContain('sudo -n podman logs --tail 50 CONTAINER');
    for (const exampleCommand of exampleCommands)
      expect(classifyShellCommand(exampleCommand.replace('CONTAINER', 'tikv-20160'))).toEqual({ kind: 'read' });
  });

  it.each([
    'podman start tikv-20161',
    'podman start tikv-20160 other',
    'podman rm --force tikv-20160',
    'docker start tikv-20160',
    'podman kill tikv-20160',
    'podman kill --signal=CONT tikv-20160',
    'sudo -n podman kill --signal=CONT tikv-20160',
    "podman exec other sh -c 'kill -CONT 1'",
    "podman exec tikv-20160 sh -c 'kill -TERM 1'",
    "sudo -n podman exec tikv-20160 sh -c 'kill -CONT 1; rm /data/LOCK'",
    'kill -CONT 1',
    'sudo -u tidb podman start tikv-20160',
    'podman start "tikv-$PORT"',
  ])('treats any other command as having unknown impact: %s', (command) => {
    expect(classifyShellCommand(command)).toMatchObject({ kind: 'mutate', influence: { unknown: true } });
  });
});

describe('containers that are hosts', () => {
  const machine = { host: 'docker@localhost', sudo: true };
  const units = ['a', 'b'].map(
    (host): Service => ({
      node: `${host}:20160`,
      host,
      name: `shop-${host}-1`,
      sudo: false,
      engine: 'docker',
      machine,
    }),
  );
  const manager = createServicesManager(() => units);
  const rules = { ...createFleetTikv({ name: 'prod', hosts: ['a', 'b'], units: () => units }), endpoints: {} };
  const judge = ({ host, command }: { host: string; command: string }) =>
    classify({ kind: 'shell', host, command }, { ...rules, self: EMPTY_SELF_SCOPE }).worst;

  it('are queried together on their machine', () => {
    expect(manager.listStatusQueries()).toMatchObject([
      { host: machine.host, command: expect.stringMatching(/sudo -n docker inspect .* shop-a-1 shop-b-1$/) },
    ]);
  });

  it('are started and resumed by restorative commands that run nothing inside the container', () => {
    const { start, resume } = manager.commands('b:20160')!;
    for (const call of [start, resume]) {
      expect(call.command).not.toContain('exec');
      expect(judge(call)).toMatchObject({ influence: { touches: ['b:20160'], takesAway: [] }, restorative: true });
    }
  });

  it('count as taken out of service when they are stopped from another container', () => {
    expect(judge({ host: 'a', command: 'docker stop shop-b-1' })).toMatchObject({
      influence: { takesAway: ['b:20160'] },
    });
  });

  it.each([
    ['a', 'pkill -KILL --pidfile /.medic/pid'],
    ['a', 'pkill -CONT --pidfile /run/other.pid'],
    [machine.host, 'pkill -CONT --pidfile /.medic/pid'],
  ])('allow no other use of pkill: on %s, %s', (host, command) => {
    expect(judge({ host, command }).kind).toBe('forbidden');
  });
});

describe('a container', () => {
  const [asked] = CONTAINERS as [Service, ...Service[]];
  const question = MANAGER.commands(asked.node)!.status;
  const parseInspectOutput = (state: object, more: object = {}, bootedAt = '2026-12-01T00:00:00Z') => {
    const times = { StartedAt: '2026-12-24T06:15:32.659910029Z', FinishedAt: '2026-12-24T06:15:33.275236005Z' };
    const policy = { Name: 'no', MaximumRetryCount: 0 };
    // Docker prefixes the name with a slash. Podman does not.
    const line = {
      name: '/tikv-20160',
      state: { Pid: 0, ExitCode: 0, ...times, ...state },
      restarts: 0,
      policy,
      ...more,
    };
    const answer = MANAGER.parseOutput(
      question,
      `  149 Tsl\nbtime ${Date.parse(bootedAt) / 1000}\n${JSON.stringify(line)}\n`,
    );
    return answer?.kind === 'status' ? (answer.status.value ?? answer.status.why) : answer;
  };
  const withPolicy = (Name: string, MaximumRetryCount = 0) => ({ policy: { Name, MaximumRetryCount } });

  it.each([
    ['runs', { Status: 'running', Pid: 150 }, {}, { state: 'running', pid: 150, starts: 1, finishedAt: null }],
    ['is paused', { Status: 'paused', Pid: 150 }, {}, { state: 'paused' }],
    ['is frozen by a signal', { Status: 'running', Pid: 149 }, {}, { state: 'paused' }],
    ['was killed', { Status: 'exited', ExitCode: 137 }, {}, { stoppedByRequest: false, signal: 'SIGKILL' }],
    ['was stopped', { Status: 'exited', ExitCode: 143 }, {}, { stoppedByRequest: true, signal: 'SIGTERM' }],
    ['was stopped by force', { Status: 'exited', ExitCode: 137 }, withPolicy('always'), { stoppedByRequest: true }],
    [
      'reports that a user stopped it',
      { Status: 'exited', ExitCode: 137, StoppedByUser: true },
      {},
      { stoppedByRequest: true },
    ],
    [
      'ran out of memory',
      { Status: 'exited', ExitCode: 137, OOMKilled: true },
      withPolicy('always'),
      { stoppedByRequest: false },
    ],
    [
      'has used up its restart attempts',
      { Status: 'exited', ExitCode: 1 },
      { ...withPolicy('on-failure', 3), restarts: 3 },
      { stoppedByRequest: false, starts: 4 },
    ],
    [
      'is restarting',
      { Status: 'restarting', ExitCode: 1 },
      withPolicy('always'),
      { startsAgain: true, stoppedByRequest: false },
    ],
  ])('%s', (_what, state, more, seen) => {
    expect(parseInspectOutput(state, more)).toMatchObject(seen);
  });

  const NEVER = '0001-01-01T00:00:00Z';

  it.each([
    ['a port is taken', { Status: 'exited', ExitCode: 128, Error: 'port is already allocated' }],
    ['a mount is missing after a stop', { Status: 'exited', ExitCode: 143, Error: 'no such file or directory' }],
    ['its command is missing', { Status: 'created', ExitCode: 127, StartedAt: NEVER, FinishedAt: NEVER }],
  ])('failed to start if %s', (_, state) => {
    expect(parseInspectOutput(state, withPolicy('always'))).toMatchObject({
      state: 'exited',
      failedToStart: true,
      stoppedByRequest: false,
      ...('Error' in state && { startError: state.Error }),
    });
  });

  it.each([125, 126, 127, 128, 255, -1])('was not stopped on purpose if it stays down with code %i', (ExitCode) => {
    expect(parseInspectOutput({ Status: 'exited', ExitCode }, withPolicy('on-failure'))).toMatchObject({
      stoppedByRequest: false,
      signal: null,
    });
  });

  it.each([
    ['the shutdown stopped it', { ExitCode: 143 }],
    ['it was killed, and its restart policy was not applied', { ExitCode: 137 }],
    ['podman-restart.service stopped it', { ExitCode: 0, StoppedByUser: true }],
  ])('was not stopped on purpose if it has not run since the host booted, after %s', (_, state) => {
    const status = parseInspectOutput({ Status: 'exited', ...state }, withPolicy('always'), '2026-12-25T00:00:00Z');
    expect(status).toMatchObject({ stoppedByRequest: false, isDownSinceBoot: true });
    expect(getProcessCondition(status).kind).toBe('dead');
  });

  it.each([
    ['no', true],
    ['', true],
    ['always', undefined],
  ])('says whether the policy %j is none', (name, lacks) => {
    expect(parseInspectOutput({ Status: 'exited', ExitCode: 143 }, withPolicy(name)).lacksRestartPolicy).toBe(lacks);
  });

  it('has its status in the query that version 0.2 recorded, without the boot time', () => {
    const command = question.command.replace(/grep btime \S+ /, '');
    expect([command === question.command, isSameQuery({ ...question, command }, question)]).toEqual([false, true]);
  });

  it('is reported as never started or as missing when it has not run or does not exist', () => {
    expect(parseInspectOutput({ Status: 'created', StartedAt: '0001-01-01T00:00:00Z' })).toBe(
      "the node's container was never started",
    );
    const answer = MANAGER.parseOutput(question, 'Error: inspecting object: no such container tikv-20160');
    expect(answer).toMatchObject({ kind: 'status', status: { why: 'container tikv-20160 does not exist' } });
  });
});
