import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from '@jest/globals';
import { type ConnectedClient, connectClient } from '../../app/client/connection.js';
import { devServerAddress, devServerChild, devServerReadiness } from '../../app/instance/process/dev-server.js';
import { claimPort } from '../../app/instance/process/ports.js';
import { createSupervisor } from '../../app/instance/process/supervisor.js';
import { temporalCli } from '../../app/instance/temporal-cli/provide.js';

/**
 * An in-memory Temporal server for the tests of one file, with Medic's flags and search attributes. `connected` throws
 * until `beforeAll` has finished.
 */
export interface TestServer {
  readonly address: string;
  readonly connected: ConnectedClient;
}

/**
 * Starts a real dev server before the tests of this file and stops it afterwards. Requires the compiled project (`npm
 * run build`).
 */
export function withTemporalServer(): TestServer {
  const folder = mkdtempSync(join(tmpdir(), 'medic-temporal-'));
  const supervisor = createSupervisor({ report: () => undefined });
  let address = '';
  let connected: ConnectedClient | undefined;
  beforeAll(async () => {
    const { port } = await claimPort({ option: 'the test server', preferred: 17_800 });
    address = devServerAddress({ port });
    const server = devServerChild({ cli: (await temporalCli()).path, port, logFile: join(folder, 'temporal.log') });
    await supervisor.start(server, devServerReadiness({ address, namespace: 'default' }));
    connected = await connectClient({ address, namespace: 'default' });
  }, 40_000);
  afterAll(async () => {
    await connected?.connection.close();
    await supervisor.stop();
    rmSync(folder, { recursive: true, force: true });
  }, 15_000);
  return {
    get address() {
      return address;
    },
    get connected() {
      if (!connected) throw new Error('the test server is not up');
      return connected;
    },
  };
}
