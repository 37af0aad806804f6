import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { runAndCollect } from '../../../src/host/collect.js';
import { runFilteredRead } from '../../../src/host/filtered-read.js';
import type { Host } from '../../../src/host/host.js';
import { createJournal } from '../../../src/host/journal.js';
import { runRead } from '../../../src/host/read.js';
import { createServicesManager } from '../../../subjects/redis/processes.js';
import { createChangeRunner, createHostContext } from '../../support/change-runner.js';
import { openComparedNodes } from '../../support/compared-nodes.js';
import { openContainerHost, openMachineHost } from '../../support/docker/container-host.js';
import type { DockerEngine } from '../../support/docker/engine.js';
import { busyboxLayer, redisLayer } from '../../support/images/layers.js';
import { EXPECTED_LIFECYCLE, runProcessLifecycle } from '../../support/process-lifecycle.js';
import { until } from '../../support/until.js';

const IMAGE = 'localhost/db:1';
const IN_IMAGE = '/usr/local/etc/db/db.conf';
const MOUNTED = '/etc/extra.conf';
const RULE = '-A INPUT -s 10.9.9.9/32 -j DROP';
const SERVICE = { node: 'db-1', host: 'machine', name: 'listed', sudo: false, engine: 'docker' } as const;
const TIMEOUT_MS = 120_000;
const WAIT = { deadlineMs: 60_000, everyMs: 200 };

export function describeContainerHost(getEngine: () => DockerEngine): void {
  describe('a container without a shell, as a host', () => {
    let host: Host;
    let folder: string;
    const docker = (...args: string[]) => getEngine().docker(...args);
    const run = async (command: string) =>
      (await runAndCollect(host, { command, timeoutMs: 60_000, maxBytes: 64_000 })).output.trim();
    const readInContainer = async (path: string) =>
      (await getEngine().host.run('sh', ['-c', `docker cp db:${path} - | tar -xO`])).stdout;
    const createRunner = () => createChangeRunner(createHostContext(host), { home: folder });

    async function startContainer(): Promise<void> {
      const mounts = ['--volume', `${folder}/extra.conf:${MOUNTED}:ro`, '--volume', 'db:/data'];
      await docker('run', '--detach', '--name', 'db', '--memory', '64m', ...mounts, IMAGE, 'redis-server', IN_IMAGE);
      host = openContainerHost(getEngine(), 'db');
    }

    beforeAll(async () => {
      folder = join(getEngine().host.folder, 'a container');
      mkdirSync(folder);
      writeFileSync(join(folder, 'extra.conf'), 'timeout 0\n');
      const files = {
        [IN_IMAGE]: `include ${MOUNTED}\nsave ""\ndir /data\nmaxclients 100\n`,
        '/etc/ld.so.cache': 'not a cache',
      };
      await getEngine().loadImage({ name: IMAGE, layers: [await redisLayer(), { files, folders: ['/data'] }] });
      await startContainer();
    }, TIMEOUT_MS);
    afterAll(() => docker('rm', '--force', 'db'), TIMEOUT_MS);

    it(
      "shows the container's files and network to the machine's programs",
      async () => {
        expect((await getEngine().host.run('docker', ['exec', 'db', 'sh'], { reject: false })).exitCode).not.toBe(0);
        const ip = await docker('inspect', '--format', '{{.NetworkSettings.IPAddress}}', 'db');
        expect(
          await run(`tail -qn 1 ${IN_IMAGE} ${MOUNTED}; ip -o -4 address show eth0 | grep -o 'inet [0-9.]*'`),
        ).toBe(`maxclients 100\ntimeout 0\ninet ${ip}`);
      },
      TIMEOUT_MS,
    );

    it(
      'lets a query read the container and its engine, but change neither',
      async () => {
        const query = async (command: string, on = host) =>
          (await runRead(on, { command, timeoutMs: 60_000, maxBytes: 64_000 })).output.trim();
        const state = `cat ${IN_IMAGE} ${MOUNTED}; ls /data; sudo -n iptables -S; ip -br link show eth0
          docker inspect --format '{{.State.Status}} {{.State.Pid}}' db`;
        const before = await run(state);
        const changes = [
          ...[`rm ${IN_IMAGE}`, `sh -c 'echo x >> ${MOUNTED}'`, 'touch /data/planted', 'iptables -N PLANTED'],
          ...['ip l s eth0 down', 'kill -9 $(cat /.medic/pid)', 'docker pause db', 'docker rm --force db'],
        ];
        await query(changes.map((change) => `${change}; sudo -n ${change}`).join('\n'));
        await query('docker pause db', openMachineHost(getEngine()));
        expect(await query(`${state}; echo $MEDIC_READ_ENFORCED`)).toBe(`${before}\nyes`);
      },
      TIMEOUT_MS,
    );

    it(
      'counts a container that keeps crashing as failing, also while it briefly runs',
      async () => {
        await getEngine().loadImage({ name: 'localhost/loop:1', layers: [await busyboxLayer()] });
        const script = 'echo >> /starts; [ $(wc -l < /starts) -lt 3 ] || sleep 4; exit 1';
        await docker('run', '--detach', '--name=loop', '--restart=always', 'localhost/loop:1', 'sh', '-c', script);
        const inspect = () => docker('inspect', '--format', '{{.State.Status}} {{.RestartCount}}', 'loop');
        try {
          await until('a late start', async () => /^running ([2-9]|\d\d)/.test(await inspect()) || undefined, WAIT);
          const looping = openContainerHost(getEngine(), 'loop');
          const context = createHostContext(looping);
          context.subject.nodes = () => [{ name: 'db-1', parameters: { host: looping.name, unit: 'loop' } }];
          const runner = createChangeRunner(context, { home: folder });
          const { proposal } = await runner.judge({ kind: 'control-unit', operation: 'restart' });
          expect(proposal.steps[0].change.site.unit.status).toBe('failing');
        } finally {
          await docker('rm', '--force', 'loop');
        }
      },
      TIMEOUT_MS,
    );

    it(
      "leaves a step's background process running",
      async () => {
        const key = { run: 'r', proposal: 'background', step: 1, try: 1 };
        const step = { key, command: 'nohup sleep 600 &', limits: { timeoutMs: 60_000 } };
        const once = await createJournal({ host, dir: '' }).runOnce(step);
        expect(once).toMatchObject({ outcome: { exitCode: 0, background: [{ name: 'sleep' }] } });
        const pid = once.kind === 'ran' ? once.outcome.background[0]?.pid : null;
        expect(await run(`cat /proc/${pid}/comm && kill ${pid}`)).toBe('sleep');
      },
      TIMEOUT_MS,
    );

    it(
      'gives redacted text to the filters of a query',
      async () => {
        const request = { command: `grep -Hn max ${IN_IMAGE} | cut -d: -f2-`, timeoutMs: 60_000, maxBytes: 1_000 };
        const { output } = await runFilteredRead(host, { ...request, redact: (text) => text.replace('100', 'X') });
        expect(output).toBe('4:maxclients X\n');
      },
      TIMEOUT_MS,
    );

    it(
      'can be entered by hand with the script that the manual names',
      async () => {
        await run('true');
        const command = ['/var/lib/medic-containers/db/enter', '-c', `iptables-save -c && tail -n 1 ${IN_IMAGE}`];
        expect((await getEngine().host.run('bash', command)).stdout).toContain('maxclients 100');
      },
      TIMEOUT_MS,
    );

    it(
      "blocks the container's programs, its loader cache, and interpreters",
      async () => {
        expect(await run(`wc -c < /etc/ld.so.cache; ${IN_IMAGE}`)).toMatch(/^0\n.*Permission denied$/);
        expect(await run('perl -e 1')).toContain('Permission denied');
      },
      TIMEOUT_MS,
    );

    it(
      'applies typed changes to files, the firewall and the memory limit, and rolls them back',
      async () => {
        const read = async () => ({
          inImage: (await readInContainer(IN_IMAGE)).split('\n').at(-1),
          mounted: readFileSync(join(folder, 'extra.conf'), 'utf8'),
          hasRule: (await run('iptables -S')).includes(RULE),
          memory: await docker('inspect', '--format', '{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}', 'db'),
        });
        const before = await read();
        const runner = createRunner();

        const plan = await runner.apply(
          { kind: 'edit-file', path: MOUNTED, edits: [{ old: 'timeout 0', new: 'timeout 5' }] },
          { kind: 'set-mode', path: IN_IMAGE, mode: '0644' },
          { kind: 'edit-file', path: IN_IMAGE, edits: [{ old: 'maxclients 100', new: '' }] },
          { kind: 'network', table: 'iptables', operation: 'add', entry: `-t filter ${RULE}` },
          { kind: 'set-memory-limit', bytes: 2 ** 27 },
        );

        expect(await read()).toEqual({
          inImage: 'dir /data',
          mounted: 'timeout 5\n',
          hasRule: true,
          memory: `${2 ** 27} ${2 ** 28}`,
        });
        expect((await getEngine().host.run('iptables', ['-S'])).stdout).not.toContain(RULE);
        await runner.undo(plan);
        expect(await read()).toEqual(before);
      },
      TIMEOUT_MS,
    );

    it(
      'is resumed after the engine paused it',
      async () => {
        const machine = { host: 'machine', sudo: false };
        const manager = createServicesManager(() => [{ ...SERVICE, host: 'db', name: 'db', machine }]);
        await docker('pause', 'db');
        await run(manager.commands(SERVICE.node)?.resume.command ?? '');
        expect(await docker('inspect', '--format', '{{.State.Status}}', 'db')).toBe('running');
      },
      TIMEOUT_MS,
    );

    it(
      'refuses to lower the memory limit',
      async () => {
        const { ruling } = await createRunner().judge({ kind: 'set-memory-limit', bytes: 2 ** 24 });
        expect(ruling).toMatchObject({ kind: 'forbidden', reason: expect.stringContaining('could kill the process') });
        expect(await docker('inspect', '--format', '{{.HostConfig.Memory}}', 'db')).toBe(String(2 ** 26));
      },
      TIMEOUT_MS,
    );

    it(
      'finds an edit in the image of a stopped container, and reports its network as not checked',
      async () => {
        const runner = { kind: 'container', name: 'db', engine: 'docker', isHost: true } as const;
        const nodes = openComparedNodes({
          dir: join(folder, 'state'),
          hosts: new Map([['db', host]]),
          nodes: [{ name: 'db', role: 'db', host: 'db', sudo: false, isUp: true, addresses: ['db:6379'], runner }],
        });
        try {
          await nodes.takeSnapshots();
          await run(`echo 'maxclinets 5' >> ${IN_IMAGE}; docker restart --time 0 db; docker wait db`);

          const { differences, errors, notChecked, dependencies } = await nodes.compare('db', { isUp: false });

          const found = differences.filter(({ kind }) => kind !== 'listener');
          expect(found.map(({ kind, name }) => `${kind} ${name}`)).toEqual([`file ${IN_IMAGE}`]);
          expect(found).toMatchObject([{ hunks: [{ current: ['maxclinets 5'] }] }]);
          expect(errors).toContainEqual(expect.objectContaining({ text: expect.stringContaining('maxclinets') }));
          expect(notChecked).toEqual([{ what: 'network', why: 'the container is not running' }]);
          expect(dependencies).toMatchObject({ dataDirs: ['/data'], startFiles: expect.arrayContaining([MOUNTED]) });
          expect(await run('ip -o link | cut -d : -f 2')).not.toMatch(/docker0|node0|eth0/);
        } finally {
          await nodes.close();
          await docker('rm', '--force', 'db');
          await startContainer();
        }
      },
      TIMEOUT_MS,
    );

    it(
      'runs nothing if the container does not exist',
      async () => {
        const marker = join(folder, 'ran');
        const outcome = await openContainerHost(getEngine(), 'gone').run({
          command: `touch '${marker}'`,
          timeoutMs: 60_000,
        });
        expect(outcome).toMatchObject({ exitCode: null, failure: expect.stringMatching(/cannot enter.*gone/) });
        expect(() => readFileSync(marker)).toThrow(/ENOENT/);
      },
      TIMEOUT_MS,
    );
  });

  describe('a container that Compose created', () => {
    it(
      'is recreated from an edited file and rolled back, but gains no privileges',
      async () => {
        const engine = getEngine();
        const file = join(engine.host.folder, 'db.yaml');
        const old = '    environment: { MODE: slow }';
        const text = `name: edited\nservices:\n  db:\n    container_name: db\n    image: ${IMAGE}\n    command: [redis-server, --save, '']\n${old}\n`;
        writeFileSync(file, text);
        await engine.compose('--file', file, 'up', '--detach', '--pull', 'never');
        const runner = createChangeRunner(createHostContext(openContainerHost(engine, 'db')), {
          home: engine.host.folder,
        });
        const edit = (line: string) =>
          ({ kind: 'control-unit', operation: 'restart', recreate: { file, edits: [{ old, new: line }] } }) as const;
        const readEnvironment = () => engine.docker('inspect', '--format', '{{.Config.Env}}', 'db');
        try {
          expect((await runner.judge(edit('    privileged: true'))).ruling).toMatchObject({
            code: 'MEDIC_POLICY_FORBIDDEN',
          });
          const plan = await runner.apply(edit(old.replace('slow', 'fast')));
          expect(await readEnvironment()).toContain('MODE=fast');
          await runner.undo(plan);
          expect(await readEnvironment()).toContain('MODE=slow');
          expect(readFileSync(file, 'utf8')).toBe(text);
        } finally {
          await engine.compose('--file', file, 'down', '--timeout', '0');
        }
      },
      TIMEOUT_MS,
    );
  });
}

/** No other container may stop meanwhile, or Medic rightly doubts that this one was stopped on purpose. */
export function describeListedContainer(getEngine: () => DockerEngine): void {
  describe('a container that is listed under the services of its machine', () => {
    it(
      'can be inspected, frozen, resumed, started and stopped',
      async () => {
        const engine = getEngine();
        await engine.loadImage({ name: 'localhost/listed:1', layers: [await redisLayer(), await busyboxLayer()] });
        await engine.docker('run', '--detach', '--name', SERVICE.name, 'localhost/listed:1', 'redis-server');
        const manager = createServicesManager(() => [SERVICE]);
        const dir = join(engine.host.folder, 'journal');
        const seen = await runProcessLifecycle({ manager, host: openMachineHost(engine), node: SERVICE.node, dir });
        await engine.docker('rm', '--force', SERVICE.name);
        expect(seen).toEqual(EXPECTED_LIFECYCLE);
      },
      TIMEOUT_MS,
    );
  });
}
