import { mkdirSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { labDown } from '../../../app/cli/lab.js';
import { machinesDir } from '../../../app/cli/lab-dir.js';
import { type MachinesRecord, writeMachinesRecord } from '../../../lab/machines/record.js';
import { readProcessStat } from '../../../src/util/process-identity.js';
import { createTemporaryFolder } from '../instance/process/temporary.js';
import { createMockScreen } from './mock-screen.js';

/**
 * Runs `lab down` in a home directory that records this process's PID as the owner of the lab machines. `start` is the
 * start time recorded for that owner.
 */
async function runLabDown(start: string | undefined): Promise<string[]> {
  const home = createTemporaryFolder();
  mkdirSync(machinesDir(home));
  const record = { kind: 'medic-machines', version: 1, keeper: { pid: process.pid, start } };
  writeMachinesRecord(machinesDir(home), record as MachinesRecord);
  const { screen, out } = createMockScreen({});
  await labDown({ home }, screen);
  return out();
}

describe('medic lab down', () => {
  it('says that a lab on machines is still running, and how to stop it', async () => {
    expect(await runLabDown(readProcessStat(process.pid)?.startTime)).toEqual([
      'no local lab was running',
      expect.stringContaining('medic lab down --machines --home '),
    ]);
  });

  it('does not mention machines that have stopped', async () => {
    expect(await runLabDown('1')).toEqual(['no lab was running']);
  });
});
