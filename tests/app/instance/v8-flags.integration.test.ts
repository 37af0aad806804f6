import { spawnSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { getWorkerV8Flags } from '../../../app/instance/start-worker.js';

it('chooses flags that this version of Node accepts', () => {
  expect(spawnSync(process.execPath, [...getWorkerV8Flags(1), '-e', '0'])).toMatchObject({ status: 0 });
});

it('only tunes garbage collection for a large fleet, and sets nothing for an unknown version of Node', () => {
  expect(getWorkerV8Flags(1, '22.13.0')).not.toEqual([]);
  expect(getWorkerV8Flags(500, '22.13.0')).toEqual([
    expect.stringContaining('--heap-growing-percent'),
    '--no-parallel-scavenge',
  ]);
  expect(getWorkerV8Flags(1, '99.0.0')).toEqual([]);
});
