import { readdirSync } from 'node:fs';
import { describe, expect } from '@jest/globals';
import { warnWhenDiskFull } from '../../../app/cli/busy.js';
import { itOnSmallDisk } from '../../support/small-disk.js';
import { until } from '../../support/until.js';
import { createCommandRunner } from './command-runner.js';

const runCli = createCommandRunner(['status', 'tickets', 'show', 'messages']);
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

  itOnSmallDisk('is named once by a running instance, which also says when there is room again', async (disk) => {
    const lines: string[] = [];
    disk.fill();
    const stop = warnWhenDiskFull(disk.home, (_tag, line) => void lines.push(line), 20);
    try {
      await until('the warning', () => lines[0]);
      disk.freeSpace();
      await until('the recovery', () => lines[1]);
      expect(lines.map(isDiskFullLine)).toEqual([true, false]);
    } finally {
      stop();
    }
  });
});
