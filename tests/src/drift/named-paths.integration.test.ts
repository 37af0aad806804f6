import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { readNamedPaths } from '../../../src/drift/compare/named-paths.js';
import { renderComparison } from '../../../src/drift/compare/render.js';
import { createLocalHost } from '../../../src/host/local.js';
import type { NodeDescription } from '../../../src/subject/members.js';
import { comparisonWith, fatal } from './comparisons.js';

const dir = mkdtempSync(join(tmpdir(), 'medic-named-'));
mkdirSync(join(dir, 'body'), { mode: 0o750 });
afterAll(() => rmSync(dir, { recursive: true }));

const host = createLocalHost({ name: 'web', path: process.env.PATH ?? '', cwd: dir });
const node = { name: 'web', host: 'web', sudo: false, runner: { kind: 'unknown' } } as NodeDescription;
const LIMITS = { errors: 6, differences: 6, processes: 0, linesPerFile: 6, lineLength: 600 };

async function describePaths(...messages: string[]) {
  const comparison = comparisonWith({ errors: messages.map((text) => fatal(text)) });
  const namedPaths = await readNamedPaths(comparison, { node, host, clockOffsetMs: 0 });
  return renderComparison({ ...comparison, namedPaths }, LIMITS).paths;
}

it('gives the state of the folder in which a file cannot be created, once', async () => {
  const error = (n: number) =>
    `open() "${dir}/body/${n}" failed (13: Permission denied), request: "POST /no-such-api/x HTTP/1.1"`;
  const lines = await describePaths(error(1), error(2));
  expect(lines).toHaveLength(1);
  expect(lines[0]).toMatch(/body\/\d does not exist; \S+\/body is a directory, \S+:\S+ 0750, changed .*% of its space/);
  expect(lines[0]).toMatch(/medic-named-\w+ is a directory, \S+ 0700/);
});

it('reads nothing for an error that is not about a file, or for a secret', async () => {
  expect(await describePaths(`bad value in ${dir}/body`, '/etc/shadow: Permission denied')).toEqual([]);
});

it.each([
  'status=200/CHDIR',
  'status=10/USR1.',
  'status=99/n/a',
  'attempt 2/5',
  'I/O error',
  'Input/output error',
  '[2027/01/03 03:15:50]',
  '[03/Jan/2027:03:15:50]',
  '1/3/2027',
])('does not take `%s` for a path', async (words) => {
  const lines = await describePaths(`${words} ${dir}/body: Permission denied`);
  expect(lines).toEqual([expect.stringContaining('/body is a directory')]);
});

it('runs nothing that a path contains', async () => {
  await describePaths(`${dir}/$(touch\${IFS}ran)/x: Permission denied`);
  expect(existsSync(join(dir, 'ran'))).toBe(false);
});

it.each([
  ['body', 'is a directory'],
  ['gone', 'is missing'],
])('describes a symlink to `%s` as a symlink', async (target, state) => {
  symlinkSync(target, join(dir, `to-${target}`));
  const [line] = await describePaths(`${dir}/to-${target}: Permission denied`);
  expect(line).toContain(`path: ${dir}/to-${target} is a symlink to ${target}, which ${state}`);
});
