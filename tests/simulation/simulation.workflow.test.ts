import { fileURLToPath } from 'node:url';
import { expect, it } from '@jest/globals';
import { execaNode } from 'execa';

const START = fileURLToPath(new URL('start.mjs', import.meta.url));

it('keeps every promise in the first generated histories, and each kind of repair works', async () => {
  const args = ['--kept', 'each-kind-of-repair-works', '--seed', '1', '--count', '3'];
  const { all, exitCode } = await execaNode(START, args, { nodeOptions: [], all: true, reject: false });

  expect(all).toMatch(/^4 passed, 0 failed/m);
  expect(exitCode).toBe(0);
}, 600_000);
