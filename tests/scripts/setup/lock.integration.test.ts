import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { withSetupLock } from '../../../scripts/setup/lock.mjs';
import { until } from '../../support/until.js';
import { createFixtureRoot } from '../fixture-root.js';

const silentReporter = { note: () => undefined };

describe('two setup runs in one checkout', () => {
  it('run one after the other', async () => {
    const root = rootWithCache();
    const order: string[] = [];
    let note = (): void => undefined;
    const isSecondWaiting = new Promise<void>((resolve) => {
      note = resolve;
    });
    const slow = withSetupLock({ root, logger: silentReporter }, async () => {
      order.push('first begins');
      await isSecondWaiting;
      order.push('first ends');
    });
    const second = withSetupLock({ root, logger: { note } }, async () => order.push('second begins'));
    await Promise.all([slow, second]);
    expect(order).toEqual(['first begins', 'first ends', 'second begins']);
  });

  it('take over the lock of a killed run immediately, without a waiting message', async () => {
    const root = rootWithCache();
    writeFileSync(join(root, '.cache/setup.lock'), JSON.stringify({ pid: 999_999_999, startTime: '123' }));
    const notes: string[] = [];
    const logger = { note: (text: string) => notes.push(text) };
    await expect(withSetupLock({ root, logger }, async () => 'ran')).resolves.toBe('ran');
    expect(notes).toEqual([]);
  });

  it('take over the lock of a killed run whose PID has been reused', async () => {
    const root = rootWithCache();
    writeFileSync(join(root, '.cache/setup.lock'), JSON.stringify({ pid: process.pid, startTime: '1' }));
    await expect(withSetupLock({ root, logger: silentReporter }, async () => 'ran')).resolves.toBe('ran');
  });

  it('leave no lock after a failure', async () => {
    const root = rootWithCache();
    const failing = withSetupLock({ root, logger: silentReporter }, async () => Promise.reject(new Error('no')));
    await expect(failing).rejects.toThrow('no');
    await expect(withSetupLock({ root, logger: silentReporter }, async () => 'ran')).resolves.toBe('ran');
  });

  it.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
    'leave no lock after a %s, and exit with that signal',
    async (signal) => {
      const root = rootWithCache();
      const script = `import { withSetupLock } from './scripts/setup/lock.mjs';
      await withSetupLock({ root: '.' }, () => new Promise((resolve) => setTimeout(resolve, 60_000)));`;
      const owner = spawn(process.execPath, ['--input-type=module', '-e', script], { cwd: root, stdio: 'inherit' });
      const ended = once(owner, 'exit');
      const lock = join(root, '.cache/setup.lock');
      await until('the lock to be taken', () => existsSync(lock) || undefined);
      owner.kill(signal);
      expect(await ended).toEqual([null, signal]);
      expect(existsSync(lock)).toBe(false);
    },
  );
});

function rootWithCache(): string {
  const root = createFixtureRoot();
  mkdirSync(join(root, '.cache'));
  return root;
}
