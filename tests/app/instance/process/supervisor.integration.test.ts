import { readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import type { ChildSpec } from '../../../../app/instance/process/child.js';
import { type ChildEvent, createSupervisor, type Supervisor } from '../../../../app/instance/process/supervisor.js';
import { until } from '../../../support/until.js';
import { listGroupProcesses, waitForGroupsToExit } from './process-groups.js';
import { createTemporaryFolder } from './temporary.js';

const FAST = { firstMs: 100, maxMs: 400, steadyMs: 5000, restarts: 3 };
const running: Supervisor[] = [];

afterEach(async () => {
  jest.useRealTimers();
  jest.restoreAllMocks();
  for (const supervisor of running.splice(0)) await supervisor.stop();
});

describe('a supervisor', () => {
  it('restarts a killed child, and reports the death and the restart', async () => {
    const { supervisor, events } = createTestSupervisor();
    await supervisor.start(sh('sleep 60'));
    const first = supervisor.processes().it ?? 0;
    process.kill(first, 'SIGKILL');
    await until('the child lives again', () => getPidIfChanged(supervisor.processes().it, first));
    expect(events).toMatchObject([
      { name: 'it', what: 'died', code: null, signal: 'SIGKILL' },
      { name: 'it', what: 'restarted', signal: 'SIGKILL' },
    ]);
  });

  it('releases a preloaded child on start, and restarts it without preloading', async () => {
    const { supervisor, folder } = createTestSupervisor();
    const [loaded, isUp] = [`${folder}/loaded`, `${folder}/up`];
    const spec = sh(`echo $$ > ${loaded}; [ "$0" = --preload ] && read line; echo up > ${isUp}; sleep 60`);
    supervisor.preload(spec);
    await until('the child has loaded', () => hasContent(loaded) || undefined);
    const pid = Number(readFileSync(loaded, 'utf8'));
    expect(hasContent(isUp)).toBe(false);
    await supervisor.start(spec, buildReadinessCheck(isUp));
    expect(supervisor.processes().it).toBe(pid);
    rmSync(isUp);
    process.kill(pid, 'SIGKILL');
    await until('the child is up again', () => hasContent(isUp) || undefined);
  });

  it('stops a preloaded child that was never started', async () => {
    const { supervisor, folder } = createTestSupervisor();
    const loaded = `${folder}/loaded`;
    supervisor.preload(sh(`echo $$ > ${loaded}; read line`));
    await until('the child has loaded', () => hasContent(loaded) || undefined);
    await supervisor.stop();
    expect(() => process.kill(Number(readFileSync(loaded, 'utf8')), 0)).toThrow('ESRCH');
  });

  it('reports a restart only once the child is ready', async () => {
    const { supervisor, events, folder } = createTestSupervisor();
    const isUp = `${folder}/up`;
    await supervisor.start(sh(`sleep 0.5; echo up > ${isUp}; sleep 60`), buildReadinessCheck(isUp));
    rmSync(isUp);
    process.kill(supervisor.processes().it ?? 0, 'SIGKILL');
    await until('it is back', () => events.find(({ what }) => what === 'restarted'));
    expect(hasContent(isUp)).toBe(true);
  });

  it('does not report a restart for a child that dies before it is ready', async () => {
    const { supervisor, events, folder } = createTestSupervisor();
    const isUp = `${folder}/up`;
    await supervisor.start(
      sh(`[ -e ${folder}/again ] && exit 3; echo up > ${folder}/again; echo up > ${isUp}; sleep 60`),
      buildReadinessCheck(isUp),
    );
    rmSync(isUp);
    process.kill(supervisor.processes().it ?? 0, 'SIGKILL');
    await until('it gave up', () => events.find(({ what }) => what === 'gave-up'), { seen: () => events });
    expect(events.map(({ what }) => what)).toEqual(['died', 'died', 'died', 'died', 'gave-up']);
  });

  it('gives up after the allowed number of restarts', async () => {
    const { supervisor, events } = createTestSupervisor();
    await supervisor.start(sh('exit 3'));
    await until('it gave up', () => events.find(({ what }) => what === 'gave-up'), { seen: () => events });
    expect(events.filter(({ what }) => what === 'died')).toHaveLength(4);
    expect(events.at(-1)).toMatchObject({ what: 'gave-up', code: 3 });
  });

  it('resets the restart count after a child has run long enough', async () => {
    const { supervisor, events } = createTestSupervisor({ ...FAST, firstMs: 10, maxMs: 3_600_000, steadyMs: 0 });
    await supervisor.start(sh('exit 3'));
    const restarts = () => events.filter(({ what }) => what === 'restarted').map(({ afterMs }) => afterMs);
    // If the restart count were not reset, the delay would keep doubling and 16 restarts would take over ten minutes.
    await until('16 restarts', () => restarts().length >= 16 || undefined, { seen: restarts });
    expect(events.some(({ what }) => what === 'gave-up')).toBe(false);
  });

  it('kills the remaining process group of a dead child before restarting it', async () => {
    const { supervisor } = createTestSupervisor();
    await supervisor.start(sh('sleep 60 & sleep 60'));
    const group = supervisor.processes().it ?? 0;
    await until('a shell and two sleeps', () => (listGroupProcesses([group]).length === 3 ? true : undefined));
    process.kill(group, 'SIGKILL');
    await waitForGroupsToExit([group]);
  });

  it('stops children in reverse start order, without restarting any', async () => {
    const { supervisor, events, folder } = createTestSupervisor();
    const noisy = (name: string) =>
      sh(
        `trap 'echo ${name} >> ${folder}/order; exit 0' TERM; echo up >> ${folder}/${name}; while :; do sleep 0.05; done`,
        { name },
      );
    for (const name of ['first', 'second', 'third'])
      await supervisor.start(noisy(name), buildReadinessCheck(`${folder}/${name}`));
    await supervisor.stop();
    expect(readFileSync(`${folder}/order`, 'utf8')).toBe('third\nsecond\nfirst\n');
    expect(supervisor.processes()).toEqual({});
    expect(events).toEqual([]);
  });

  it('kills a child and its process group when it does not stop in time', async () => {
    const { supervisor, folder } = createTestSupervisor();
    const ignoreTermScript = `trap '' TERM; echo up >> ${folder}/deaf; sleep 60 & while :; do sleep 0.05; done`;
    await supervisor.start(sh(ignoreTermScript, { stopWithinMs: 300 }), buildReadinessCheck(`${folder}/deaf`));
    const group = supervisor.processes().it ?? 0;
    const kill = jest.spyOn(process, 'kill');
    jest.useFakeTimers();
    const stopped = supervisor.stop();
    await jest.advanceTimersByTimeAsync(299);
    expect(kill).not.toHaveBeenCalled();
    jest.advanceTimersByTime(1);
    expect(kill).toHaveBeenCalledWith(-group, 'SIGKILL');
    jest.useRealTimers();
    await stopped;
    await waitForGroupsToExit([group]);
  });

  it('fails when a child exits before it is ready, and names its log file', async () => {
    const { supervisor } = createTestSupervisor();
    const spec = sh('echo no such flag >&2; exit 7');
    const started = supervisor.start(spec, { isUp: async () => false, withinMs: 5000 });
    await expect(started).rejects.toMatchObject({
      code: 'MEDIC_PROCESS_NOT_READY',
      message: `it exited (exit 7) before it was ready; see its log at ${spec.logFile}`,
    });
    expect(readFileSync(spec.logFile, 'utf8')).toBe('no such flag\n');
  });

  it('fails and stops a child that is not ready in time', async () => {
    const { supervisor } = createTestSupervisor();
    const spec = sh('sleep 60');
    const started = supervisor.start(spec, { isUp: async () => false, withinMs: 300 });
    await expect(started).rejects.toMatchObject({
      message: `it was not ready within 0.3 s; see its log at ${spec.logFile}`,
    });
    expect(supervisor.processes()).toEqual({});
  });

  it('does not mistake another program on the port for its child', async () => {
    const other = createServer();
    await new Promise<void>((resolve) => other.listen(0, '127.0.0.1', resolve));
    const { port } = other.address() as AddressInfo;
    const started = createTestSupervisor().supervisor.start(sh('sleep 0.3; exit 1'), {
      isUp: async () => true,
      port,
      withinMs: 10_000,
    });
    await expect(started.finally(() => other.close())).rejects.toMatchObject({ code: 'MEDIC_PROCESS_NOT_READY' });
  });

  it('fails for a command that does not exist', async () => {
    const { supervisor } = createTestSupervisor();
    const started = supervisor.start(
      { ...sh(''), command: '/no/such/command' },
      { isUp: async () => false, withinMs: 5000 },
    );
    await expect(started).rejects.toMatchObject({
      message: expect.stringMatching(/^it exited \(exit 127\) before it was ready/),
    });
  });

  it('starts nothing after it has been stopped', async () => {
    const { supervisor } = createTestSupervisor();
    await supervisor.stop();
    await expect(supervisor.start(sh('sleep 60'))).rejects.toMatchObject({ name: 'AbortError' });
  });
});

function createTestSupervisor(backOff = FAST) {
  const events: ChildEvent[] = [];
  const supervisor = createSupervisor({ report: (event) => events.push(event), backOff });
  running.push(supervisor);
  return { supervisor, events, folder: createTemporaryFolder() };
}

function sh(script: string, rest: Partial<ChildSpec> = {}): ChildSpec {
  return {
    name: 'it',
    command: '/bin/sh',
    args: ['-c', script],
    logFile: join(createTemporaryFolder(), 'log'),
    ...rest,
  };
}

function getPidIfChanged(pid: number | undefined, than: number): number | undefined {
  return pid === than ? undefined : pid;
}

function buildReadinessCheck(file: string) {
  return { isUp: async () => hasContent(file), withinMs: 10_000 };
}

function hasContent(file: string): boolean {
  try {
    return readFileSync(file, 'utf8') !== '';
  } catch {
    return false;
  }
}
