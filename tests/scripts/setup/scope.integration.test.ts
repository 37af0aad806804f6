import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { chooseScope, INTEGRATION_PACKAGES } from '../../../scripts/setup/scope.mjs';
import {
  createFixtureRoot,
  createInstallableRoot,
  installPackages,
  listInstalled,
  PACKAGE_NAMES,
  runNode,
} from '../fixture-root.js';

describe('the packages that a command needs', () => {
  it.each([
    ['demo --unlisted', {}, 'demo'],
    ['ticket timeline tikv/1', {}, 'demo'],
    ['lab inject node_kill', { ANTHROPIC_API_KEY: '' }, 'demo'],
    ['', {}, 'demo'],
    ['demo', { ANTHROPIC_API_KEY: 'key' }, 'product'],
    ['demo', { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://localhost:4318' }, 'product'],
    ['status', { MEDIC_STORE: 's3://bucket' }, 'product'],
    ['status --config=a.yaml', {}, 'product'],
    ['up', {}, 'product'],
    ['server mcp', {}, 'product'],
  ])('`%s` with %j: %s', (line, env, scope) => {
    expect(chooseScope(line.split(' '), { env, cwd: createFixtureRoot() })).toBe(scope);
  });

  it('include the integrations if there is a medic.yaml', () => {
    expect(chooseScope(['demo'], { env: {}, cwd: createFixtureRoot({ 'medic.yaml': '' }) })).toBe('product');
  });
});

it('loads no integration with the demo, its processes or the commands that explore it', () => {
  const commands = ['main', 'demo', 'demo-fault', 'chaos', 'status', 'tickets', 'show', 'timeline', 'decide', 'replay'];
  const processes = ['app/worker/main', 'app/web/server', 'app/replay/main', 'app/instance/start-temporal'];
  const labs = ['tikv', 'rate-limiter'].flatMap((name) => [`chaos/${name}/lab/type`, `chaos/${name}/lab/open`]);
  const entries = [...commands.map((name) => `app/cli/${name}`), ...processes, ...labs];
  const files = new Set(entries.map((entry) => `dist/${entry}.js`));
  const packages = new Set<string>();
  for (const file of files)
    for (const [, name = ''] of readFileSync(file, 'utf8').matchAll(
      /^(?:import|export)[^;'"]*?(?:from ?)['"](.+?)['"]/gm,
    ))
      if (name.startsWith('.')) files.add(join(dirname(file), name));
      else packages.add(name);
  expect(packages).toContain('@temporalio/worker');
  expect([...packages].filter((name) => INTEGRATION_PACKAGES.test(name))).toEqual([]);
});

it("installs only the demo's packages, to which ./medic adds what a command needs", async () => {
  const root = await createInstallableRoot();
  const lock = readFileSync(join(root, 'package-lock.json'), 'utf8');

  await installPackages(root, 'demo');
  expect(await runNode(['medic', 'status'], { cwd: root })).toEqual({ code: 0, stdout: 'ran status\n', stderr: '' });
  expect(listInstalled(root)).toEqual(['core', 'typescript-7']);

  writeFileSync(join(root, 'node_modules/core/in-use'), '');
  expect(await runNode(['medic', 'up'], { cwd: root })).toMatchObject({ code: 0, stdout: 'ran up\n' });
  expect(listInstalled(root)).toEqual(['core', '@slack/web-api', 'typescript-7']);
  await installPackages(root, 'development');
  expect(listInstalled(root)).toEqual(PACKAGE_NAMES);
  expect(existsSync(join(root, 'node_modules/core/in-use'))).toBe(true);
  expect(readFileSync(join(root, 'package-lock.json'), 'utf8')).toBe(lock);
}, 120_000);
