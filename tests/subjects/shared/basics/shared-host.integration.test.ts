import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import type { Host } from '../../../../src/host/host.js';
import { createLocalHost } from '../../../../src/host/local.js';
import { createLoginPool } from '../../../../src/host/logins.js';
import { createResourceReader } from '../../../../subjects/shared/basics/resources.js';
import { buildResourceCalls, buildResourceScript } from '../../../../subjects/shared/basics/script.js';
import { parseUsage } from '../../../../subjects/shared/basics/usage.js';
import { withHome } from '../../../src/evidence/home.js';

const NODE = {
  role: 'app',
  host: 'here',
  sudo: false,
  runner: { kind: 'unknown' },
  isUp: true,
  addresses: [],
} as const;

it('measures a shared disk with one command for all the nodes of two services', async () => {
  const share = createLoginPool();
  const local = createLocalHost({ name: 'here', path: '/usr/bin:/bin' });
  let [nowMs, commands] = [0, 0];
  const run: Host['run'] = (request) => {
    commands += 1;
    return local.run(request);
  };
  const reads = [['db'], ['app-1', 'app-2']].flatMap((names) => {
    const hosts = new Map([['here', { name: 'here', run }]]);
    share([{ name: 'here', address: '127.0.0.1', transport: 'local', services: names, sudo: false }], hosts);
    const observer = { http: async () => ({ status: null, body: '', node: null }) };
    const read = createResourceReader({ open: { hosts, observer }, sources: [], env: {}, now: () => nowMs });
    const nodes = names.map((name) => ({ ...NODE, name, dataDirs: [tmpdir()], parameters: {} }));
    const request = { timeoutMs: 30_000, intervalMs: 30_000, signal: new AbortController().signal };
    return nodes.map((node) => () => read({ ...request, node }, nodes));
  });
  for (const read of reads) await read();

  [nowMs, commands] = [30_000, 0];
  for (const read of reads) {
    expect(await read()).toMatchObject({ atMs: 30_000, value: { disk: { freeBytes: expect.any(Number) } } });
    nowMs += 1_000;
  }
  expect(commands).toBe(1);
});

it.each([
  ['with one df', 'data', '/bin/df "$@"', 1],
  ['if a name has a space', 'my /data', '/bin/df "$@"', 2],
  ['if the shared df hangs', 'data', 'sleep 20', 3],
])("measures each node's own file system %s", (_, name, shared, runs) =>
  withHome(async (folder) => {
    mkdirSync(join(folder, name), { recursive: true });
    const df = `#!/bin/sh\necho >> ${folder}/runs\ncase $2 in *,file) exec ${shared} ;; esac\nexec /bin/df "$@"`;
    writeFileSync(join(folder, 'df'), df, { mode: 0o755 });
    const script = { node: { ...NODE, name: 'app' }, mounts: [], searches: false, run: '' };
    const calls = buildResourceCalls(['/dev/shm', join(folder, name)].map((dir) => ({ ...script, dirs: [dir] })));
    const host = createLocalHost({ name: 'here', path: `${folder}:/usr/bin:/bin` });
    const { head } = await host.run({ command: buildResourceScript(calls), timeoutMs: 30_000 });
    expect(head.split(/^end$/m, 2).map((section) => parseUsage(section).space)).toMatchObject([
      [{ mount: '/dev/shm' }],
      [{ mount: expect.not.stringContaining('/dev/shm') }],
    ]);
    expect(readFileSync(join(folder, 'runs'), 'utf8')).toHaveLength(runs);
  }),
);

it.each([
  ['uses sudo once for all the reads that need root', '"$@"', 'sudo\na b 3\nc 3\n'],
  ['fails those reads at once if sudo refuses', 'false', 'sudo\n1\n1\n'],
])('%s', async (_, sudo, head) => {
  const command = `${buildResourceScript(':')}
exec 3>&1; use_sudo=1
may_sudo() { :; }; sudo() { echo sudo >&3; shift; ${sudo}; }; say() { echo "$1"; return 3; }
open_root_shell
for word in 'a b' c; do echo $(as_root say "$word"; echo $?); done`;
  const outcome = await createLocalHost({ name: 'here', path: '/usr/bin:/bin' }).run({ command, timeoutMs: 30_000 });
  expect(outcome).toMatchObject({ head, exitCode: 0, leftover: false });
});

it.each([
  ['with one systemctl', 'b', 1],
  ['if a name is an alias', 'other', 2],
])("reads each node's own unit %s", async (_, id, runs) =>
  withHome(async (folder) => {
    const systemctl = `#!/bin/sh\necho >> ${folder}/runs
case $* in *a.service*) printf 'NRestarts=1\nId=a.service\n\n' ;; esac
printf 'Id=${id}.service\nNRestarts=2\n'`;
    writeFileSync(join(folder, 'systemctl'), systemctl, { mode: 0o755 });
    const nodes = ['a', 'b'].map((name) => {
      const node = { ...NODE, name, runner: { kind: 'systemd', name, isUserUnit: false } } as const;
      return { node, dirs: [], mounts: [], searches: true, run: '' };
    });
    const host = createLocalHost({ name: 'here', path: `${folder}:/usr/bin:/bin` });
    const { head } = await host.run({ command: buildResourceScript(buildResourceCalls(nodes)), timeoutMs: 30_000 });
    expect(head.split(/^end$/m, 2).map((section) => parseUsage(section).restarts)).toEqual([1, 2]);
    expect(readFileSync(join(folder, 'runs'), 'utf8')).toHaveLength(runs);
  }),
);
