import { readFileSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { createListenerLabs } from '../../../tests/support/listener-nodes.js';
import { until } from '../../../tests/support/until.js';
import { connectLab, type Lab } from '../../labd/client.js';
import { stopLab } from '../../labd/down.js';
import { readLabFile } from '../../labd/files.js';
import { isAlive } from '../../labd/process-status.js';

const SMALL = { pds: 1, stores: 3 } as const;

/** Returns the processes of all running nodes. */
async function listProcesses(lab: Lab) {
  const nodes = await lab.ps();
  return nodes.flatMap(({ pid, processStart }) =>
    pid !== null && processStart !== null ? [{ pid, start: processStart }] : [],
  );
}

const waitForAllExited = (processes: Awaited<ReturnType<typeof listProcesses>>, deadlineMs: number) =>
  until('every node has ended', () => (processes.some(isAlive) ? undefined : 'ended'), {
    deadlineMs,
    seen: () => processes.filter(isAlive),
  });

const countStarts = (lab: Lab, node: string) => readFileSync(join(lab.dir, 'data', node, 'starts'), 'utf8').length;

/**
 * Waits until every node's script has started. Only then does a node react to signals and to its stdin pipe closing.
 */
const waitForAllStarted = async (lab: Lab) => {
  for (const { name } of await lab.ps()) {
    await until(`${name} runs its script`, async () =>
      (await lab.logs(name)).join().includes('starts as') ? name : undefined,
    );
  }
};

describe('labd', () => {
  const labs = createListenerLabs();
  const blockers: Server[] = [];
  afterEach(async () => {
    for (const blocker of blockers.splice(0)) blocker.close();
    await labs.close();
  });

  it('exits with all nodes within 2 s of SIGTERM, even if one is frozen', async () => {
    const { lab, launched } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    const nodes = await listProcesses(lab);
    expect(nodes).toHaveLength(4);
    process.kill(nodes[2]?.pid ?? 0, 'SIGSTOP');
    launched.process.kill('SIGTERM');
    await until('labd ended', () => launched.process.exitCode ?? undefined, { deadlineMs: 2_000 });
    expect(launched.process.exitCode).toBe(0);
    expect(nodes.filter(isAlive)).toEqual([]);
  });

  it('exits with all nodes within 2 s when its stdin closes, as happens when its parent dies', async () => {
    const { lab, launched } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    const nodes = await listProcesses(lab);
    launched.process.stdin?.end();
    await until('labd ended', () => launched.process.exitCode ?? undefined, { deadlineMs: 2_000 });
    expect(nodes.filter(isAlive)).toEqual([]);
  });

  it('leaves no node behind within 5 s of kill -9', async () => {
    const { lab, launched } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    await waitForAllStarted(lab);
    const nodes = await listProcesses(lab);
    launched.process.kill('SIGKILL');
    await waitForAllExited(nodes, 5_000);
  });

  it('leaves no node behind within 5 s of kill -9 even if a node is frozen', async () => {
    const { lab, launched } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    await waitForAllStarted(lab);
    const nodes = await listProcesses(lab);
    process.kill(nodes[1]?.pid ?? 0, 'SIGSTOP');
    launched.process.kill('SIGKILL');
    await waitForAllExited(nodes, 5_000);
  });

  it('leaves no frozen node behind within 5 s of kill -9 of its whole process group', async () => {
    const { lab, launched } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    await waitForAllStarted(lab);
    const nodes = await listProcesses(lab);
    process.kill(nodes[1].pid, 'SIGSTOP');
    process.kill(-launched.process.pid, 'SIGKILL');
    await waitForAllExited(nodes, 5_000);
  });

  it('runs each node in its own session, so that each gets its own share of a busy CPU', async () => {
    const { lab } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    await waitForAllStarted(lab);
    const pids = (await listProcesses(lab)).map(({ pid }) => pid);
    const getSession = (pid) =>
      Number(
        readFileSync(`/proc/${pid}/stat`, 'utf8')
          .replace(/^.*\) /s, '')
          .split(' ')[3],
      );
    expect(pids.map(getSession)).toEqual(pids);
  });

  it('keeps running when detached, until the lab in its directory is shut down', async () => {
    const { lab, launched } = await labs.up({ dir: labs.createFolder(), ...SMALL, parentLink: 'none' });
    expect(launched.process.stdin).toBeNull();
    expect((await lab.identity()).pid).toBe(launched.process.pid);
    const nodes = await listProcesses(lab);
    expect(await stopLab(lab.dir)).toBe('ended');
    expect(nodes.filter(isAlive)).toEqual([]);
    expect(await stopLab(lab.dir)).toBe('not-running');
  });

  it('reuses the data, ports and start counts of an earlier run in its directory', async () => {
    const dir = labs.createFolder();
    const first = await labs.up({ dir, ...SMALL });
    await waitForAllStarted(first.lab);
    const before = first.lab.topology();
    const { labId } = await first.lab.identity();
    await first.launched.stop();
    const { lab } = await labs.up({ dir });
    expect(lab.topology()).toEqual(before);
    expect((await lab.identity()).labId).toBe(labId);
    expect(await lab.ps()).toEqual(
      Array.from({ length: 4 }, () => expect.objectContaining({ state: 'running', starts: 2 })),
    );
    await until('tikv-0 wrote its second start', () => (countStarts(lab, 'tikv-0') === 2 ? true : undefined));
  });

  it('restarts only the running nodes after kill -9, not those that had crashed or were stopped', async () => {
    const dir = labs.createFolder();
    const first = await labs.up({ dir, ...SMALL });
    await first.lab.stop('tikv-0');
    process.kill((await first.lab.inspect('tikv-1')).pid ?? 0, 'SIGKILL');
    await until('tikv-1 died', async () => (await first.lab.inspect('tikv-1')).finishedAt ?? undefined);
    first.launched.process.kill('SIGKILL');
    await until('labd is gone', () => first.launched.process.signalCode ?? undefined);
    const { lab } = await labs.up({ dir });
    expect(await lab.ps()).toMatchObject([
      { name: 'pd-0', state: 'running', starts: 2 },
      { name: 'tikv-0', state: 'exited', stoppedByRequest: true, starts: 1 },
      { name: 'tikv-1', state: 'exited', stoppedByRequest: false, exitCode: 137, starts: 1 },
      { name: 'tikv-2', state: 'running', starts: 2 },
    ]);
  });

  it('moves to other ports when another process has taken one of its own, and keeps the data', async () => {
    const dir = labs.createFolder();
    const first = await labs.up({ dir, ...SMALL });
    const kept = readLabFile(dir)?.basePort ?? 0;
    await first.launched.stop();
    blockers.push(createServer().listen(kept + 3, '127.0.0.1'));
    const { lab } = await labs.up({ dir });
    expect(readLabFile(dir)?.basePort).not.toBe(kept);
    expect(await lab.ps()).toHaveLength(4);
  });

  it('rejects an explicit port range in which a port is in use', async () => {
    const blocker = createServer();
    await new Promise<void>((listening) => blocker.listen(0, '127.0.0.1', listening));
    blockers.push(blocker);
    const { port } = blocker.address() as { port: number };
    await expect(labs.up({ dir: labs.createFolder(), ...SMALL, basePort: port })).rejects.toMatchObject({
      code: 'MEDIC_PORT_TAKEN',
      message: expect.stringContaining(
        `--base-port ${port} needs ports ${port}-${port + 31}, but not all of them are free`,
      ),
    });
  });

  it('rejects a directory in which a lab is already running, and leaves that lab alone', async () => {
    const { lab, launched } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    await expect(labs.up({ dir: lab.dir })).rejects.toMatchObject({
      code: 'MEDIC_LAB_RUNNING',
      message: expect.stringContaining(`labd (pid ${launched.process.pid}) is already running the lab in ${lab.dir}`),
    });
    expect((await lab.ps()).map(({ starts }) => starts)).toEqual([1, 1, 1, 1]);
  });

  it('rejects a cluster size that differs from the existing data', async () => {
    const dir = labs.createFolder();
    const { launched } = await labs.up({ dir, ...SMALL });
    await launched.stop();
    await expect(labs.up({ dir, stores: 4 })).rejects.toMatchObject({
      code: 'MEDIC_USAGE',
      message: expect.stringContaining('cannot use --stores 4: this lab was created with 3'),
    });
  });

  it('rejects requests without its token, which only the owner can read', async () => {
    const { lab } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    const file = readLabFile(lab.dir);
    const stop = `http://127.0.0.1:${file?.basePort}/v1/nodes/tikv-0/stop`;
    const answers = await Promise.all([
      fetch(stop, { method: 'POST' }),
      fetch(stop, { method: 'POST', headers: { authorization: `Bearer ${'x'.repeat(43)}` } }),
    ]);
    expect(answers.map(({ status }) => status)).toEqual([401, 401]);
    expect((await lab.inspect('tikv-0')).state).toBe('running');
    expect(statSync(join(lab.dir, 'lab.json')).mode & 0o777).toBe(0o600);
  });

  it('passes only PATH, HOME, TMPDIR and TZ from its environment to a node', async () => {
    const { lab } = await labs.up({ dir: labs.createFolder(), ...SMALL });
    const { pid } = await lab.inspect('tikv-0');
    const names = readFileSync(`/proc/${pid}/environ`, 'utf8')
      .split('\0')
      .filter(Boolean)
      .map((entry) => entry.split('=')[0]);
    expect(names.filter((name) => !['PATH', 'HOME', 'TMPDIR', 'TZ'].includes(name ?? ''))).toEqual([]);
  });

  it('is reachable by an existing client after a restart', async () => {
    const dir = labs.createFolder();
    const first = await labs.up({ dir, ...SMALL });
    await first.launched.stop();
    await expect(first.lab.ps()).rejects.toMatchObject({ code: 'MEDIC_LAB_NOT_RUNNING' });
    await labs.up({ dir });
    expect(await first.lab.ps()).toHaveLength(4);
  });

  it('cannot be connected to in a directory without a lab', () => {
    const dir = labs.createFolder();
    expect(() => connectLab(dir)).toThrow(`no lab has been created in ${dir}`);
  });
});
