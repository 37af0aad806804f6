import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { EXIT } from '../../../app/cli/exit-codes.js';
import { createWorkDir, runJson } from '../../compatibility/cli.js';

/**
 * Script that makes every new socket hang, to simulate a connection that closed without `fetch` noticing. Neither the
 * socket nor a timeout keeps the process alive, and the garbage collector runs while the request waits.
 */
const LOSE_CONNECTIONS = `
  const setTimer = globalThis.setTimeout;
  globalThis.setTimeout = (...args) => setTimer(...args).unref();
  require('node:net').Socket.prototype.connect = function () {
    require('node:v8').setFlagsFromString('--expose-gc');
    setTimeout(require('node:vm').runInNewContext('gc'), 100);
    return Object.assign(this, { connecting: true });
  };
`;

it('reports a timeout when a request is lost and nothing else is pending', async () => {
  const workDir = createWorkDir();
  const notify = [{ name: 'hook', type: 'webhook', url: 'http://127.0.0.1:18765/', secret: { env: 'HOOK_SECRET' } }];
  writeFileSync(join(workDir, 'medic.yaml'), JSON.stringify({ version: 1, notify }));
  writeFileSync(join(workDir, 'preload.cjs'), LOSE_CONNECTIONS);
  try {
    const env = { HOOK_SECRET: 'not-a-real-secret-0123456789', NODE_OPTIONS: '--require ./preload.cjs' };
    expect(await runJson(workDir, 'notify test', env)).toMatchObject({
      exitCode: EXIT.connection,
      document: { value: [{ target: 'hook', state: 'unreachable' }] },
    });
  } finally {
    rmSync(workDir, { recursive: true });
  }
});
