import { spawnSync } from 'node:child_process';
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
