import { readdirSync } from 'node:fs';
import { describe, expect } from '@jest/globals';
import { checkDisk } from '../../../app/worker/self-checks.js';
import { itOnSmallDisk } from '../../support/small-disk.js';
import { createCommandRunner } from './command-runner.js';

const runCli = createCommandRunner(['status', 'tickets', 'show', 'ticket-questions']);
const isDiskFullLine = (line: string) => line.startsWith('MEDIC_DISK_FULL');

describe('a home directory on a full disk', () => {
  itOnSmallDisk('is named by every command, which keeps its own exit code', async ({ home, fill, freeSpace }) => {
    const run = async (...args: string[]) => {
      const { code, err } = await runCli(...args, '--home', home);
      return [code, err.filter(isDiskFullLine).length];
    };
    const readStatus = async () => JSON.parse((await runCli('status', '--json', '--home', home)).out.join('\n')).value;
    fill();
    expect(await run('status')).toEqual([4, 1]);
    expect(await run('tickets')).toEqual([0, 1]);
    expect(await run('show', 'tikv/1')).toEqual([1, 1]);
    expect(await run('hint', 'tikv/1', 'look again')).toEqual([4, 1]);
    expect(await readStatus()).toMatchObject({ homeError: 'MEDIC_DISK_FULL' });
    freeSpace();
    expect(await run('status')).toEqual([4, 0]);
    expect(await readStatus()).not.toHaveProperty('homeError');
    expect(readdirSync(home)).toEqual(['ready']);
  });

  itOnSmallDisk("is found by the worker's own check, until there is room again", async ({ home, fill, freeSpace }) => {
    fill();
    expect(await checkDisk(home).find(null)).toMatchObject({ about: 'disk', of: [home] });
    freeSpace();
    expect(await checkDisk(home).find(null)).toBeNull();
  });
});
