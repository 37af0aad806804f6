import { join } from 'node:path';
import type { TemporalEndpoint } from '../client/temporal-env.js';
import { NAMESPACE, prepareStage } from '../instance/instance-handle.js';
import { devServerAddress, devServerChild, devServerReadiness } from '../instance/process/dev-server.js';
import { claimPort } from '../instance/process/ports.js';
import { createSupervisor } from '../instance/process/supervisor.js';
import { temporalCli } from '../instance/temporal-cli/provide.js';

/** Starts the server, unless an earlier call has. */
export type StartServer = () => Promise<TemporalEndpoint>;

/** Far from the usual port, which a Medic that starts meanwhile should get. */
const PREFERRED_PORT = 17_233;

/** Offers a Temporal server that keeps nothing on disk, so no later Medic can resume its tickets. */
export async function withTemporaryServer<T>(
  { home, onProgress }: { readonly home: string; readonly onProgress: (message: string) => void },
  use: (start: StartServer) => Promise<T>,
): Promise<T> {
  const supervisor = createSupervisor({ report: () => {} });
  let releasePort: (() => unknown) | undefined;
  let starting: Promise<TemporalEndpoint> | undefined;
  async function start(): Promise<TemporalEndpoint> {
    const { path: cli } = await temporalCli({ onProgress });
    const { port, release } = await claimPort({
      option: "the investigation's Temporal port",
      preferred: PREFERRED_PORT,
    });
    releasePort = release;
    const endpoint = { address: devServerAddress({ port }), namespace: NAMESPACE };
    const logFile = join(prepareStage(home, 'kept'), 'logs', 'investigate.log');
    await supervisor.start(devServerChild({ cli, port, isDisposable: true, logFile }), {
      ...devServerReadiness(endpoint),
      port,
    });
    return endpoint;
  }
  try {
    return await use(() => (starting ??= start()));
  } finally {
    await supervisor.stop();
    await starting?.catch(() => {});
    await releasePort?.();
  }
}
