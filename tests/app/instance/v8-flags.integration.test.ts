import { spawnSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { getWorkerV8Flags } from '../../../app/instance/start-worker.js';

it('chooses flags that this version of Node accepts', () => {
  expect(spawnSync(process.execPath, [...getWorkerV8Flags(1), '-e', '0'])).toMatchObject({ status: 0 });
});

it("keeps V8's defaults for a large fleet and for an unknown version of Node", () => {
  expect(getWorkerV8Flags(1, '22.13.0')).not.toEqual([]);
  expect(getWorkerV8Flags(500, '22.13.0')).toEqual([]);
  expect(getWorkerV8Flags(1, '99.0.0')).toEqual([]);
});
