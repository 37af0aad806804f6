import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { loadSubjectChecks } from '../../../app/config/checks.js';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { isShipped } from '../../../src/checks/definition.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { getSubjectType } from '../../../subjects/registry.js';
import { withServers } from '../../subjects/redis/servers.js';
import { createCommandRunner } from './command-runner.js';

const runCommand = createCommandRunner(['check/list', 'check/modes', 'check/run', 'check/values', 'check/test']);
const root = mkdtempSync(join(tmpdir(), 'medic-check-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));

function createInstallation(config: string) {
  const folder = mkdtempSync(join(root, 'case-'));
  const file = join(folder, 'medic.yaml');
  writeFileSync(file, config);
  const check = async (...commandArgs: string[]) => {
    const { code, out, err } = await runCommand(
      'check',
      ...commandArgs,
      '--json',
      '--config',
      file,
      '--home',
      join(folder, 'home'),
    );
    return {
      code,
      err: err.join('\n'),
      value: out.length === 0 ? null : (JSON.parse(out.join('\n')) as { value: unknown }).value,
    };
  };
  return { folder, file, check };
}

const redisConfig = (address: string, more = '') => `version: 1
subjects:
  - name: cache
    type: redis
    environment: test
    redis: { endpoints: ["${address}"] }
    checks:
      - { id: many-keys, for: 1h, when: "coalesce(info.db0.keys, 0) > 1" }
      - { id: idle, when: "increase(info.total_commands_processed, '1m') == 0" }
      - { id: persists, enabled: false }
${more}`;

it('lists the values of a real Redis, runs checks on it, and tests the checks against the recorded samples', () =>
  withServers(async ({ start }) => {
    const redis = await start();
    const { folder, check } = createInstallation(redisConfig(redis.address));
    expect(await check('run', 'many-keys')).toMatchObject({ code: 0, value: { results: [{ verdict: 'passing' }] } });
    await redis.send('MSET', 'a', '1', 'b', '2');
    expect(await check('values', 'db0.KEYS')).toMatchObject({
      code: 0,
      value: [
        { role: 'primary', source: 'info', values: [{ expression: 'info.db0.keys', value: '2' }] },
        { source: 'server', values: [] },
      ],
    });
    const saved = join(folder, 'recorded.test.yaml');
    expect(await check('run', '--interval', '50ms', '--save', saved)).toMatchObject({
      code: 3,
      value: {
        results: [
          { check: 'many-keys', verdict: 'failing', values: [{ value: '2' }] },
          { check: 'idle', verdict: 'passing' },
        ],
      },
    });
    expect((await check('run', '--save', saved)).code).toBe(2);
    expect(await check('run', 'many-kes')).toMatchObject({ code: 2, err: expect.stringContaining('many-keys') });

    redis.process.kill('SIGKILL');
    expect((await check('run', 'many-keys')).code).toBe(4);
    expect(await check('test', folder)).toMatchObject({ code: 0, value: { tests: [{ passed: true }] } });
    writeFileSync(saved, readFileSync(saved, 'utf8').replace(': pending', ': passing'));
    expect(await check('test', saved)).toMatchObject({
      code: 3,
      value: {
        tests: [{ failures: [{ line: expect.any(Number), message: expect.stringContaining('but it is pending') }] }],
      },
    });
  }));

it('lists the valid checks beside a broken one, and fails', async () => {
  const { file, check } = createInstallation(
    redisConfig('127.0.0.1:1', '      - { id: typo, when: inf.x > 1, colour: red }\n'),
  );
  expect(await check('list')).toMatchObject({
    code: 3,
    value: {
      checks: expect.arrayContaining([
        expect.objectContaining({ id: 'persists', from: 'built-in', enabled: false }),
        expect.objectContaining({ id: 'many-keys', from: `${file}:8`, forMs: 3_600_000 }),
      ]),
      mistakes: [{ code: 'MEDIC_CONFIG_UNKNOWN_KEY', file, line: 11 }],
    },
  });
});

type Mode = { cause: string; checks: string[] | null; actions: string[]; playbooks: string[] };
const listModes = (value: unknown): Mode[] =>
  (value as { services: { contributions: { modes: Mode[] }[] }[] }).services
    .flatMap(({ contributions }) => contributions)
    .flatMap(({ modes }) => modes);

it("lists a team's failure modes with their symptoms and repairs", async () => {
  const repair = '{ title: fix, risk: none, steps: [{ action: start-server }] }';
  const more = `      - { id: filled, symptom: [many-keys, answers], when: info.db0.keys > 9, repair: ${repair} }
      - { id: drained, when: info.db0.keys < 1, repair: drain }\n    playbooks: ./playbooks\n`;
  const { folder, check } = createInstallation(redisConfig('127.0.0.1:1', more));
  const texts = 'title: a, refutedBy: b, effect: c, risk: d, steps: [{ check: uptime }]';
  mkdirSync(join(folder, 'playbooks'));
  writeFileSync(
    join(folder, 'playbooks', 'drain.yaml'),
    `{ version: 1, name: drain, subjects: [redis], cures: [idle], ${texts} }`,
  );
  const { code, value } = await check('modes');
  expect(code).toBe(0);
  expect(listModes(value).filter(({ cause }) => ['many-keys', 'filled', 'drained'].includes(cause))).toMatchObject([
    { cause: 'many-keys', checks: ['many-keys'], actions: [], playbooks: [] },
    { cause: 'drained', checks: ['drained'], playbooks: ['drain'] },
    { cause: 'filled', checks: ['many-keys', 'answers'], playbooks: ['filled'] },
  ]);
});

it.each([
  ['tikv', 'store-up', 'start-store'],
  ['redis', 'answers', 'start-server'],
  ['service', 'process-running', 'start-node'],
])('lists the failure modes of the type %s, which medic.yaml does not use', async (type, symptom, action) => {
  const modes = listModes((await createInstallation('version: 1').check('modes', type)).value);
  expect(modes.find(({ cause }) => cause === 'process-dead')).toMatchObject({
    checks: expect.arrayContaining([symptom]),
    actions: expect.arrayContaining([action]),
  });
  expect(modes.filter(({ checks }) => checks?.length === 0)).toEqual([]);
});

it('keeps the checks that Medic started with if medic.yaml is broken when a worker restarts', async () => {
  const { file } = createInstallation(redisConfig('127.0.0.1:1'));
  const [subject] = (await loadMedicConfig(file)).subjects;
  writeFileSync(file, 'subjects: [');
  const { checks, mistakes } = await loadSubjectChecks({ type: getSubjectType('redis'), subject }, file);
  expect({ checks: checks.filter((check) => !isShipped(check)), mistakes }).toMatchObject({
    checks: [{ id: 'many-keys' }, { id: 'idle' }],
    mistakes: [{ message: expect.stringContaining('cannot be loaded') }],
  });
});

it('fails a test that expects nothing, or that names an unknown check or source', async () => {
  const { folder, check } = createInstallation(redisConfig('127.0.0.1:1'));
  const tests = [
    { name: 'nothing', samples: [{ at: '0s' }] },
    { name: 'typos', samples: [{ at: '0s', nodes: { a: { inf: {} } }, expect: { idel: 'passing' } }] },
  ];
  writeFileSync(join(folder, 'a.test.yaml'), JSON.stringify({ tests }));
  expect(await check('test', folder)).toMatchObject({
    code: 3,
    value: { tests: [{ failures: { length: 1 } }, { failures: { length: 2 } }] },
  });
});

it('accepts the examples in the manual', async () => {
  const blocks = [...readFileSync(join(packageRoot(), 'docs/checks.md'), 'utf8').matchAll(/```yaml\n(.*?)```/gs)].map(
    ([, text = '']) => text,
  );
  const find = (text: string) => blocks.find((block) => block.includes(text)) ?? '';
  const tikv =
    'version: 1\nsubjects:\n  - name: kv\n    type: tikv\n    environment: test\n    pd: { endpoints: ["127.0.0.1:1"] }\n';
  for (const config of [
    tikv + find('too-many-regions'),
    find('too-many-leaders'),
    `version: 1\n${find('slow-writes')}`,
  ])
    expect(await createInstallation(config).check('list')).toMatchObject({ code: 0, err: '' });
  const service =
    'version: 1\nsubjects:\n  - name: etcd\n    type: service\n    environment: test\n    port: 2379\n    hosts: [{ name: etcd-1, address: 127.0.0.1 }]\n';
  const { folder, check } = createInstallation(
    service + find('etcd_server_proposals_pending').replace(/.*\.\/checks.*\n/, ''),
  );
  writeFileSync(join(folder, 'a.test.yaml'), find('tests:'));
  expect(await check('test', folder)).toMatchObject({ code: 0, value: { tests: [{ passed: true }] } });
});
