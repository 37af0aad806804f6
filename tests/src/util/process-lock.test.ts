import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { getProcessIdentity, isAlive } from '../../../src/util/process-identity.js';
import { acquireLock, readLockHolder } from '../../../src/util/process-lock.js';
import { createTemporaryFolder } from '../../app/instance/process/temporary.js';

describe('a lock file', () => {
  it('names its holder once acquired, and is removed when released', () => {
    const file = join(createTemporaryFolder(), 'lock');
    const answer = acquireLock(file);
    if (!answer.taken) throw new Error('not taken');
    expect(readLockHolder(file)).toMatchObject({ pid: process.pid });
    answer.release();
    expect(existsSync(file)).toBe(false);
  });

  it('is refused while its holder is alive, naming the holder', () => {
    const file = join(createTemporaryFolder(), 'lock');
    acquireLock(file);
    expect(acquireLock(file)).toMatchObject({ taken: false, holder: { pid: process.pid } });
  });

  it('is refused while a lab daemon of an earlier version holds it', () => {
    const file = join(createTemporaryFolder(), 'lock');
    writeFileSync(file, JSON.stringify({ pid: process.pid, start: getProcessIdentity()?.startTime }));
    expect(acquireLock(file)).toMatchObject({ taken: false, holder: { pid: process.pid } });
  });

  it('is ignored once its holder is dead', () => {
    const file = join(createTemporaryFolder(), 'lock');
    writeFileSync(file, JSON.stringify({ pid: 999_999_999, startTime: '1', since: 'then' }));
    expect(readLockHolder(file)).toBeUndefined();
    expect(acquireLock(file).taken).toBe(true);
  });

  it('is ignored if its PID was reused by a later process', () => {
    const file = join(createTemporaryFolder(), 'lock');
    writeFileSync(file, JSON.stringify({ pid: process.pid, startTime: '1', since: 'then' }));
    expect(acquireLock(file).taken).toBe(true);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject(getProcessIdentity() ?? {});
  });

  it('is ignored if it does not name a holder', () => {
    const file = join(createTemporaryFolder(), 'lock');
    writeFileSync(file, 'half a li');
    expect(acquireLock(file).taken).toBe(true);
  });

  it('leaves no other files behind', () => {
    const folder = createTemporaryFolder();
    writeFileSync(join(folder, 'lock'), 'stale');
    acquireLock(join(folder, 'lock'));
    acquireLock(join(folder, 'lock'));
    expect(readdirSync(folder)).toEqual(['lock']);
  });
});

describe('the identity of a process', () => {
  it('matches this process, but not one with a different start time', () => {
    const self = getProcessIdentity();
    if (!self) throw new Error('this process has no identity');
    expect(isAlive(self)).toBe(true);
    expect(isAlive({ ...self, startTime: `${self.startTime}0` })).toBe(false);
  });

  it('is undefined for an unused PID', () => {
    expect(getProcessIdentity(999_999_999)).toBeUndefined();
  });
});
