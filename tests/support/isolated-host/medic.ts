import { appendFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { connectClient } from '../../../app/client/connection.js';
import { createTicketRepository, type TicketRepository } from '../../../app/client/ticket-repository.js';
import { NAMESPACE } from '../../../app/instance/instance-handle.js';
import { temporalCli } from '../../../app/instance/temporal-cli/provide.js';
import { createArchive } from '../../../src/evidence/archive.js';
import { compiledFile, packageRoot } from '../../../src/util/package-root.js';
import {
  type CliResult,
  createApprover,
  createTicketHelpers,
  type ServicesMedic,
  waitForSnapshot,
} from '../services-medic.js';
import { until } from '../until.js';
import type { IsolatedHost } from './host.js';

export interface IsolatedMedic extends ServicesMedic {
  readonly tickets: TicketRepository;
  /** Waits until Medic has stored a snapshot of the healthy node. */
  waitForSnapshot(subject: string, node: string): Promise<void>;
  /** Sends SIGKILL to the worker. Medic then starts a new one. */
  killWorker(): Promise<void>;
}

/**
 * Runs the compiled CLI on an isolated test host. The working directory, `folder`, holds medic.yaml, Medic's home
 * directory and the key that signs approvals.
 */
export const runIsolatedCli = (
  host: IsolatedHost,
  folder: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Promise<CliResult> =>
  host.run(process.execPath, [compiledFile('app/cli/main.ts'), ...args], {
    cwd: folder,
    env: {
      MEDIC_HOME: join(folder, 'home'),
      MEDIC_CONFIG: join(folder, 'medic.yaml'),
      MEDIC_IDENTITY: join(folder, 'identity'),
      ...env,
    },
    reject: false,
  });

/** Starts Medic and its Temporal server inside the isolated host. CLI commands run there too. */
export async function startIsolatedMedic(
  host: IsolatedHost,
  folder: string,
  { env = {}, profile = 'fast' }: { readonly env?: NodeJS.ProcessEnv; readonly profile?: 'fast' | 'real' } = {},
): Promise<IsolatedMedic> {
  const cli = (...args: string[]) => runIsolatedCli(host, folder, args, env);
  appendFileSync(join(folder, 'medic.yaml'), await createApprover(cli));
  const name = `medic-${basename(folder)}-${Date.now()}`;
  const script = join(packageRoot(), 'tests/support/isolated-host/run-medic.mjs');
  host.startDaemon(name, process.execPath, [script, folder, profile], {
    cwd: folder,
    env: { TEMPORAL_CLI_PATH: (await temporalCli()).path, ...env },
  });
  const waitForLine = (pattern: RegExp) =>
    until(`Medic to print ${pattern}`, () => pattern.exec(host.readLog(name)) ?? undefined, {
      deadlineMs: 120_000,
      everyMs: 200,
      seen: () => host.readLog(name),
    });
  const [, pid = '', port] = await waitForLine(/^ready (\d+) .*:(\d+)$/m);
  const { client, connection } = await connectForwarded(host, '127.0.0.1', Number(port));
  const tickets = createTicketRepository({ client, archive: createArchive({ home: join(folder, 'home') }) });
  return {
    cli,
    tickets,
    ...createTicketHelpers(tickets, cli),
    waitForSnapshot: (subject, node) => waitForSnapshot(folder, subject, node),
    async killWorker() {
      await host.run('sh', ['-ec', KILL_WORKER, 'kill-worker', pid]);
    },
    async stop() {
      await connection.close();
      await host.run('sh', ['-c', `kill ${pid}`]);
      await waitForLine(/^stopped$/m);
    },
  };
}

/** Connects this process to a Temporal server inside the host. */
export async function connectForwarded(host: IsolatedHost, address: string, port: number, namespace = NAMESPACE) {
  return connectClient({ address: `127.0.0.1:${await host.forward(address, port)}`, namespace, withinMs: 30_000 });
}

/** Script that kills Medic's worker process. Its argument is the PID of the worker's parent. */
const KILL_WORKER = `for child in $(cat /proc/$1/task/*/children); do
  if grep -q app/worker/main /proc/$child/cmdline; then exec sh -c "kill -KILL $child"; fi
done; exit 1`;
