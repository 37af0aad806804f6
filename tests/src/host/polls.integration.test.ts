import { expect, it } from '@jest/globals';
import type { Host } from '../../../src/host/host.js';
import { createLocalHost } from '../../../src/host/local.js';
import { createLoginPool } from '../../../src/host/logins.js';
import { createPollGroup } from '../../../src/host/polls.js';
import type { HostSettings } from '../../../src/host/settings.js';

const WEB: HostSettings = { name: 'web', address: 'web.test', transport: 'ssh', services: [], sudo: false };

function openServices(operands?: RegExp) {
  const [share, poll] = [createLoginPool(), createPollGroup()];
  const local = createLocalHost({ name: 'web', path: '/usr/bin:/bin' });
  const commands: string[] = [];
  function add(build: (atMs: number) => string, more: Partial<HostSettings> = {}) {
    const settings = { ...WEB, ...more };
    const host: Host = {
      name: settings.name,
      run(request) {
        commands.push(request.command);
        return local.run(request);
      },
    };
    share([settings], new Map([[host.name, host]]));
    return (nowMs: number, isRoutine = true) =>
      poll(host, build, { nowMs, operands, timeoutMs: 30_000, intervalMs: isRoutine ? 15 : undefined });
  }
  return { add, commands };
}

it("reads a host's services with one command, and gives each its own output, exit code and time", async () => {
  const { add, commands } = openServices();
  const [a, b] = [add(() => 'echo a'), add(() => `printf "b'"; exit 3`, { name: 'other', services: ['b'] })];
  await Promise.all([a(0), b(4)]);
  expect(await a(15)).toMatchObject({ output: 'a\n', outcome: { exitCode: 0 }, atMs: 15 });
  expect(await b(19)).toMatchObject({ output: "b'", outcome: { exitCode: 3 }, atMs: 15 });
  expect(commands).toHaveLength(3);
});

it.each([
  ['runs polls that differ only in their names once', 'true', ['a b\n', 'a b\n'], 3],
  ['asks separately if the merged command fails', '[ $# = 1 ]', ['a\n', 'b\n'], 5],
])('%s', async (_, test, outputs, count) => {
  const { add, commands } = openServices(/(?<=set )[^;]+/);
  const [a, b] = [add(() => `set a; echo $*; ${test}`), add(() => `set b; echo $*; ${test}`)];
  await Promise.all([a(0), b(4)]);
  expect([(await a(15)).output, (await b(19)).output]).toEqual(outputs);
  expect(commands).toHaveLength(count);
});

it('does not repeat a merged command that failed, as one does that sudo refuses', async () => {
  const { add, commands } = openServices(/(?<=set )[^;]+/);
  const [a, b] = [add(() => 'set a; [ $# = 1 ]'), add(() => 'set b; [ $# = 1 ]')];
  for (const nowMs of [0, 15, 30, 45]) await a(nowMs).then(() => b(nowMs + 4));
  expect(commands.filter((command) => command.includes('set a b'))).toHaveLength(1);
});

it.each<Partial<HostSettings>>([{ sudo: true }, { ssh: { user: 'root' } }, { address: 'db.test' }, { container: 'c' }])(
  'shares nothing with a service whose login has %j',
  async (login) => {
    const { add, commands } = openServices();
    const [a, b] = [add(() => 'echo a', login), add(() => 'echo b')];
    await Promise.all([a(0), b(4)]);
    await a(15);
    expect(commands.at(-1)).toBe('echo a');
  },
);

it.each([
  ['for a ticket', 16, false],
  ['when the shared answer is an interval old', 30, true],
])('reads afresh %s', async (_, nowMs, isRoutine) => {
  const { add } = openServices();
  const [a, b] = [add(() => 'echo a'), add((atMs) => `echo ${atMs}`)];
  await Promise.all([a(0), b(4)]);
  await a(15);
  expect(await b(nowMs, isRoutine)).toMatchObject({ output: `${nowMs}\n`, atMs: nowMs });
});

it("loses no reading to a neighbour's command that does not finish, and then leaves that command out", async () => {
  const { add, commands } = openServices();
  const [a, b, c] = [add(() => 'echo a'), add((atMs) => (atMs ? 'kill -9 $$' : ':')), add(() => 'echo c')];
  for (const read of [a, b, c]) await read(0);
  expect(await a(15)).toMatchObject({ output: 'a\n', outcome: { exitCode: 0 } });
  expect(await b(16)).toMatchObject({ outcome: { exitCode: null } });
  expect(await c(17)).toMatchObject({ output: 'c\n', outcome: { exitCode: 0 } });
  await a(30);
  expect(commands.at(-1)).not.toContain('kill');
});
