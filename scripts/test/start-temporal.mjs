/** Jest's global setup for the `temporal` lane. Starts the Temporal server that all its tests share. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const importBuilt = (path) => import(new URL(`../../dist/app/instance/${path}`, import.meta.url).href);

/**
 * Refresh interval of the Temporal server's namespace cache. Each test file registers a namespace, and waits until
 * every service of the server has cached it.
 */
export const NAMESPACE_REFRESH_MS = 250;
/** Dynamic configuration that turns off work that a test server does not need. */
export const LOW_CPU_CONFIG = {
  // Turn off the server's per-namespace workers. They run schedules and batch operations, which no test uses.
  'worker.perNamespaceWorkerCount': 0,
  // Use one partition per task queue. The default is four, which forward tasks and polls to each other.
  'matching.numTaskqueueReadPartitions': 1,
  'matching.numTaskqueueWritePartitions': 1,
  // Each test has its own task queue, and the server would keep reporting separate metrics for all of them.
  'metrics.breakdownByTaskQueue': false,
};
const DYNAMIC_CONFIG = Object.entries({
  ...LOW_CPU_CONFIG,
  'system.namespaceCacheRefreshInterval': `"${NAMESPACE_REFRESH_MS}ms"`,
}).flatMap(([key, value]) => ['--dynamic-config-value', `${key}=${value}`]);

export default async function startTemporal() {
  const { devServerAddress, devServerChild, devServerReadiness } = await importBuilt('process/dev-server.js');
  const { claimPort } = await importBuilt('process/ports.js');
  const { createSupervisor } = await importBuilt('process/supervisor.js');
  const { temporalCli } = await importBuilt('temporal-cli/provide.js');

  const folder = mkdtempSync(join(tmpdir(), 'medic-temporal-'));
  const { port, release } = await claimPort({ option: 'the shared test server', preferred: 17_700 });
  const address = devServerAddress({ port });
  const server = devServerChild({ cli: (await temporalCli()).path, port, logFile: join(folder, 'temporal.log') });
  const supervisor = createSupervisor({ report: () => undefined });
  await supervisor.start(
    { ...server, args: [...server.args, ...DYNAMIC_CONFIG] },
    devServerReadiness({ address, namespace: 'default', withinMs: 120_000 }),
  );

  process.env.MEDIC_TEST_TEMPORAL_ADDRESS = address;
  globalThis.stopSharedTemporal = async () => {
    await supervisor.stop();
    release();
    rmSync(folder, { recursive: true, force: true });
  };
}
