import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { type InstanceInfo, openInstance, readInstance } from '../../../../app/instance/process/instance.js';
import { createTemporaryFolder } from './temporary.js';

const INSTANCE_INFO: InstanceInfo = {
  address: '127.0.0.1:7233',
  namespace: 'default',
  taskQueuePrefix: 'medic',
  ports: { temporal: 7233 },
  processes: { temporal: 41 },
};

describe('an instance', () => {
  it('can be found by other commands, with all its details', () => {
    const home = join(createTemporaryFolder(), 'home');
    openInstance({ home }).publish(INSTANCE_INFO);
    expect(readInstance({ home })).toMatchObject({ ...INSTANCE_INFO, pid: process.pid });
  });

  it('refuses a second start in its home directory, naming the first instance', () => {
    const home = createTemporaryFolder();
    openInstance({ home });
    expect(() => openInstance({ home })).toThrow(
      expect.objectContaining({
        code: 'MEDIC_INSTANCE_RUNNING',
        message: expect.stringMatching(
          `^Medic is already running in ${home} \\(pid ${process.pid}, since \\d{4}-.*Z\\)$`,
        ),
      }),
    );
  });

  it('runs alongside an instance with another home directory', () => {
    const homes = [createTemporaryFolder(), createTemporaryFolder()];
    for (const [i, home] of homes.entries())
      openInstance({ home }).publish({ ...INSTANCE_INFO, taskQueuePrefix: `medic-${i}` });
    expect(homes.map((home) => readInstance({ home }).taskQueuePrefix)).toEqual(['medic-0', 'medic-1']);
  });

  it('releases its home directory when it closes', () => {
    const home = createTemporaryFolder();
    openInstance({ home }).close();
    expect(() => readInstance({ home })).toThrow(expect.objectContaining({ code: 'MEDIC_INSTANCE_NOT_RUNNING' }));
    openInstance({ home });
  });

  it('does not keep its lock after being killed, and its details are not mistaken for those of the next instance', () => {
    const home = createTemporaryFolder();
    const dead = spawnSync('true').pid;
    writeFileSync(join(home, 'lock'), JSON.stringify({ pid: dead, startTime: '5', since: 'then' }));
    writeFileSync(join(home, 'instance.json'), JSON.stringify({ ...INSTANCE_INFO, pid: dead }));
    openInstance({ home });
    expect(() => readInstance({ home })).toThrow(
      expect.objectContaining({
        code: 'MEDIC_INSTANCE_NOT_RUNNING',
        message: `Medic in ${home} (pid ${process.pid}) is still starting`,
      }),
    );
  });

  it('reports when its home directory cannot be created', () => {
    const file = join(createTemporaryFolder(), 'file');
    writeFileSync(file, '');
    expect(() => openInstance({ home: join(file, 'home') })).toThrow(
      expect.objectContaining({ code: 'MEDIC_HOME_UNWRITABLE', message: `cannot write to ${file}/home (ENOTDIR)` }),
    );
  });
});
