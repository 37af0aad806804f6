import { join } from 'node:path';
import type { TemporalEndpoint } from '../client/temporal-env.js';
import { NAMESPACE, prepareStage } from '../instance/instance-handle.js';
import { devServerAddress, devServerChild, devServerReadiness } from '../instance/process/dev-server.js';
import { claimPort } from '../instance/process/ports.js';
import { createSupervisor } from '../instance/process/supervisor.js';
import { temporalCli } from '../instance/temporal-cli/provide.js';

/** Far from the usual port, which a Medic that starts meanwhile should get. */
const PREFERRED_PORT = 17_233;

export interface TemporaryServer {
  /** Only the first call starts it. A caller that does not need the server yet may ignore the result. */
  start(): Promise<TemporalEndpoint>;
  stop(): Promise<void>;
}

/** A Temporal server that keeps nothing on disk, so no later Medic can resume its tickets. */
export function createTemporaryServer(home: string, onProgress: (message: string) => void): TemporaryServer {
  const ends: (() => unknown)[] = [];
  let starting: Promise<TemporalEndpoint> | undefined;

  async function launch(): Promise<TemporalEndpoint> {
    const { path: cli } = await temporalCli({ onProgress });
    const { port, release } = await claimPort({
      option: "the investigation's Temporal port",
      preferred: PREFERRED_PORT,
    });
    const endpoint = { address: devServerAddress({ port }), namespace: NAMESPACE };
    const supervisor = createSupervisor({ report: () => {} });
    ends.push(supervisor.stop, release);
    const logFile = join(prepareStage(home, 'kept'), 'logs', 'investigate.log');
    const server = devServerChild({ cli, port, isDisposable: true, logFile });
    await supervisor.start(server, { ...devServerReadiness(endpoint), port });
    return endpoint;
  }

  return {
    start() {
      starting ??= launch();
      starting.catch(() => {});
      return starting;
    },
    async stop() {
      await starting?.catch(() => {});
      for (const end of ends) await end();
    },
  };
}
