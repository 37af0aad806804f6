import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { hostFindings } from '../../../../app/cli/doctor/subjects.js';
import { createHostTransport } from '../../../../app/config/hosts.js';
import { STATE_FOLDER } from '../../../../src/host/container/paths.js';
import type { Host } from '../../../../src/host/host.js';
import type { HostSettings } from '../../../../src/host/settings.js';
import { buildResourceCalls, buildResourceScript } from '../../../../subjects/shared/basics/script.js';
import { parseUsage } from '../../../../subjects/shared/basics/usage.js';
import { buildService } from '../../../../subjects/shared/processes/build-service.js';
import { describeRunner } from '../../../../subjects/shared/processes/describe-runner.js';
import type { Service } from '../../../../subjects/shared/processes/manager.js';
import { createServicesManager } from '../../../../subjects/tikv/processes.js';
import { createIsolatedPodman, describeContainers, type IsolatedPodman } from '../../../support/podman.js';
import { EXPECTED_LIFECYCLE, readLogTail, runProcessLifecycle } from '../../../support/process-lifecycle.js';
import { until } from '../../../support/until.js';

describeContainers('Podman containers', () => {
  const folder = mkdtempSync(join(tmpdir(), 'medic-podman-'));
  let own: IsolatedPodman;
  const NAME = 'tikv-20160';
  const settings: HostSettings = {
    name: 'kv-1',
    address: '10.0.1.4',
    transport: 'local',
    sudo: false,
    services: [NAME],
    containers: 'podman',
  };
  const life = () => {
    const service: Service = { node: 'kv-1:20160', host: 'kv-1', name: NAME, sudo: false, engine: 'podman' };
    const host = createHostTransport(settings, { path: own.path, env: {} }) as Host;
    return { manager: createServicesManager(() => [service]), host, node: service.node, dir: join(folder, 'journal') };
  };

  const serve = `trap 'exit 0' TERM; echo serving; while :; do sleep 0.1; done`;

  beforeAll(() => {
    own = createIsolatedPodman(folder);
    own.run(NAME, ['/bin/bash:/tikv-server:ro'], ['/tikv-server', '-c', serve]);
  }, 120_000);
  afterAll(async () => {
    await own?.close();
    rmSync(folder, { recursive: true, force: true });
  }, 60_000);

  it('can be inspected, frozen, resumed, started and stopped', async () => {
    expect(life().manager.commands(life().node)?.start.command).toBe(`podman start ${NAME}`);
    expect(await runProcessLifecycle(life())).toEqual(EXPECTED_LIFECYCLE);
    expect(await readLogTail(life())).toContain('serving');
  }, 120_000);

  it('can be hosts, and are resumed and restarted from inside', async () => {
    const name = basename(folder);
    own.run(name, ['/bin/bash:/tikv-server:ro'], ['/tikv-server', '-c', serve], ['--network=none']);
    const inside = { ...settings, services: [name], container: name };
    const host = createHostTransport(inside, { path: own.path, env: {} }) as Host;
    const run = async (command: string) => (await host.run({ command, timeoutMs: 60_000 })).head;
    const getPid = () => Number(own.podman('inspect', '--format', '{{.State.Pid}}', name));
    const isStopped = () => /^State:\tT/m.test(readFileSync(`/proc/${getPid()}/status`, 'utf8'));
    const service = buildService(inside, { node: 'kv-1:20161', name });
    try {
      expect(await run('ls /tikv-server /sys/class/net')).toBe('/tikv-server\n\n/sys/class/net:\nlo\n');
      process.kill(getPid(), 'SIGSTOP');
      await until('the process to stop', () => isStopped() || undefined);
      await run(createServicesManager(() => [service]).commands(service.node)!.resume.command);
      expect(isStopped()).toBe(false);

      const before = getPid();
      await run(`podman restart ${name}`);
      expect(getPid()).not.toBe(before);
      expect(await run('cat /.medic/pid')).toBe(`${getPid()}\n`);
    } finally {
      rmSync(join(STATE_FOLDER, name), { recursive: true, force: true });
    }
  }, 120_000);

  it('can also be resumed after the engine paused them', async () => {
    own.podman('pause', NAME);
    const { manager, host, node } = life();
    const commands = manager.commands(node)!;
    expect(await host.run({ command: commands.resume.command, timeoutMs: 30_000 })).toMatchObject({ exitCode: 0 });
    expect((await host.run({ command: commands.status.command, timeoutMs: 30_000 })).head).toContain(
      '"Status":"running"',
    );
  }, 60_000);

  // Medic must not send SIGCONT with `docker kill` or `podman kill`. In Docker and Podman 5, these commands mark the
  // container as stopped by the user, which disables its restart policy. Podman 4.3 does not persist that mark.
  it('are still restarted by the engine after a resume from SIGSTOP', async () => {
    const name = 'tikv-20162';
    own.run(name, ['/bin/bash:/tikv-server:ro'], ['/tikv-server', '-c', serve], ['--restart=always']);
    const inspect = (field: string) => own.podman('inspect', '--format', `{{.${field}}}`, name).trim();
    const service: Service = { node: 'kv-1:20162', host: 'kv-1', name, sudo: false, engine: 'podman' };
    const { command } = createServicesManager(() => [service]).commands(service.node)!.resume;
    const pid = Number(inspect('State.Pid'));
    const isStopped = () => /^State:\tT/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));

    process.kill(pid, 'SIGSTOP');
    await until('the process to stop', () => isStopped() || undefined);
    expect(await life().host.run({ command, timeoutMs: 30_000 })).toMatchObject({ exitCode: 0 });
    expect(isStopped()).toBe(false);

    process.kill(pid, 'SIGKILL');
    await until('the engine to restart the container', () => inspect('RestartCount') === '1' || undefined, {
      deadlineMs: 20_000,
      seen: () => inspect('State.Status'),
    });
  }, 90_000);

  it('have a file system measured that only they can see, also as hosts', async () => {
    const name = `${basename(folder)}-spool`;
    own.run(
      name,
      [],
      ['/bin/bash', '-c', `exec 3> /spool/open; ${serve}`],
      ['--network=none', '--tmpfs=/spool:size=1m'],
    );
    await until('the file to be open', () => own.podman('logs', name) || undefined);
    try {
      for (const entry of [settings, { ...settings, container: name }]) {
        const host = createHostTransport(entry, { path: own.path, env: {} }) as Host;
        const runner = describeRunner(buildService(entry, { node: name, name }));
        const node = { name, role: null, isUp: true, addresses: [], ...runner };
        const command = buildResourceScript(
          buildResourceCalls([{ node, dirs: [], mounts: [], searches: true, run: '' }]),
        );
        expect(parseUsage((await host.run({ command, timeoutMs: 60_000 })).head)).toMatchObject({
          space: [{ mount: expect.stringMatching(/^\/spool/), free: 1024 ** 2 }],
          isUnlisted: false,
        });
      }
    } finally {
      rmSync(join(STATE_FOLDER, name), { recursive: true, force: true });
    }
  }, 120_000);

  it('are found by doctor, which reports a wrong container name', async () => {
    const getHostFindings = (host: HostSettings) =>
      hostFindings({ name: 'prod', hosts: [host] }, { path: own.path, env: {} });
    expect(await getHostFindings(settings)).toMatchObject([
      { state: 'ok', seen: expect.stringMatching(/^as root, podman version \S+, tikv-20160 running, reads enforced$/) },
    ]);
    expect(await getHostFindings({ ...settings, services: ['tikv-1'] })).toMatchObject([
      { state: 'fix', seen: expect.stringContaining('check that this host has a container named tikv-1') },
    ]);
  }, 60_000);
});
