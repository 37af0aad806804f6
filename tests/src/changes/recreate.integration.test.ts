import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { buildRecreatePart } from '../../../src/changes/scripts/compose.js';

it.each([
  ['inspect', '', 'running', 0],
  ['inspect', '', 'stopped', 0],
  ['apply', 'running', 'running', 0],
  ['apply', 'failing', 'running', 1],
  ['apply', 'running', 'stopped', 1],
])('the check before %s, for a container judged "%s" and now %s, exits with %i', (action, judged, status, code) => {
  const { functions } = buildRecreatePart('', { host: 'api', sudo: false, folder: 'journal/1', dataDirs: [] });
  const mocks = `preview() { :; }; checksum() { :; }; main_pid() { :; }; ps() { echo 600; }; status() { echo ${status}; }`;
  const script = `${functions}\n${mocks}; fail() { exit 1; }; action=${action} judged=${judged}; check`;
  expect(spawnSync('bash', ['-c', script]).status).toBe(code);
});

it("replaces the project's file from a shell outside the script", () => {
  const folder = mkdtempSync(join(tmpdir(), 'medic-recreate-'));
  writeFileSync(join(folder, 'compose.yaml'), 'before');
  writeFileSync(join(folder, 'new'), 'after');
  const { functions } = buildRecreatePart('', { host: 'api', sudo: false, folder: 'journal/1', dataDirs: [] });
  const script = `${functions}\noutside() { "$@"; }; file=compose.yaml; write_file new`;
  const { stderr } = spawnSync('bash', ['-c', script], { cwd: folder, encoding: 'utf8' });
  expect([stderr, readFileSync(join(folder, 'compose.yaml'), 'utf8')]).toEqual(['', 'after']);
  rmSync(folder, { recursive: true });
});
