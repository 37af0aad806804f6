/** Jest's global setup for the workflow lane: starts the in-memory Temporal server that all its test files share. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const importBuilt = (path) => import(new URL(`../../dist/app/instance/${path}`, import.meta.url).href);

/**
 * Refresh interval of the Temporal server's namespace cache. Each test file registers a namespace, and waits until
 * every service of the server has cached it.
 */
export const NAMESPACE_REFRESH_MS = 250;
const DYNAMIC_CONFIG = [
  `system.namespaceCacheRefreshInterval="${NAMESPACE_REFRESH_MS}ms"`,
  // Turn off the server's per-namespace workers. They run schedules and batch operations, which no test uses.
  'worker.perNamespaceWorkerCount=0',
  // Use one partition per task queue. The default is four, which forward tasks and polls to each other.
  'matching.numTaskqueueReadPartitions=1',
  'matching.numTaskqueueWritePartitions=1',
].flatMap((setting) => ['--dynamic-config-value', setting]);
/** Lets the server's heap grow further between garbage collections, which trades memory for CPU time. Go's default is 100. */
const GO_GC_PERCENT = '300';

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
    { ...server, args: [...server.args, ...DYNAMIC_CONFIG], env: { ...server.env, GOGC: GO_GC_PERCENT } },
    devServerReadiness({ address, namespace: 'default', withinMs: 120_000 }),
  );

  process.env.MEDIC_TEST_TEMPORAL_ADDRESS = address;
  globalThis.stopSharedTemporal = async () => {
    await supervisor.stop();
    release();
    rmSync(folder, { recursive: true, force: true });
  };
}
