import { compiledFile } from '../../../src/util/package-root.js';
import { NEEDS_ATTRIBUTE, SEARCH_ATTRIBUTES } from '../../../workflows/contract.js';
import { connectClient } from '../../client/connection.js';
import type { TemporalEndpoint } from '../../client/temporal-env.js';
import type { ChildSpec } from './child.js';
import { withoutSecrets } from './clean-env.js';
import type { Readiness } from './supervisor.js';

const LOOPBACK = '127.0.0.1';
const START_TIMEOUT_MS = 30_000;
const PROBE_TIMEOUT_MS = 1000;
/** The server must exit before its wrapper (keeper.ts), so this is shorter than the wrapper's own limit. */
const TERM_TO_KILL_MS = 1000;

/**
 * Dynamic configuration that speeds up the Temporal dev server. By default the server sleeps 50 ms between a shard's
 * tasks and 1 s between timers, and it rejects more than ten in-flight updates per workflow.
 */
const DYNAMIC_CONFIG = {
  'history.transferProcessorMaxPollRPS': 2000,
  'history.timerProcessorMaxPollRPS': 2000,
  'history.visibilityProcessorMaxPollRPS': 2000,
  'history.timerProcessorMaxTimeShift': '10ms',
  'history.maxInFlightUpdates': 1000,
  // When a parent workflow closes, let Temporal's history service close its children. By default, Temporal keeps a
  // separate worker running for this job.
  'system.enableParentClosePolicyWorker': false,
};

/**
 * With a write-ahead log, `synchronous=normal` survives a process crash. Only a power failure can lose the last
 * commits.
 */
const SQLITE_PRAGMAS = ['journal_mode=wal', 'synchronous=normal'];

export interface DevServerOptions {
  readonly cli: string;
  readonly port: number;
  /** Port of the web UI. If omitted, the server runs headless. */
  readonly uiPort?: number;
  /** URL at which the web UI decrypts payloads. */
  readonly codecEndpoint?: string;
  /** Database file. If omitted, the database is in memory and is lost when the process exits. */
  readonly dbFile?: string;
  /** True if no later Medic instance uses the database. The server then gets no time for a graceful shutdown. */
  readonly isDisposable?: boolean;
  /** Namespace to create at startup, unless it is `default`. */
  readonly namespace?: string;
  readonly logFile: string;
}

/** The server cannot detect that Medic has exited, so a wrapper process (keeper.ts) stops it. */
export function devServerChild(options: DevServerOptions): ChildSpec {
  return {
    name: 'temporal',
    command: process.execPath,
    args: [
      compiledFile('app/instance/process/keeper.ts'),
      String(options.isDisposable ? 0 : TERM_TO_KILL_MS),
      options.cli,
      ...devServerArguments(options),
    ],
    // Provide a default user name. Without one in the environment, the server fails to start under a UID that has no
    // name, as can happen in a container.
    env: { USER: 'medic', HOME: '/', ...withoutSecrets(process.env), TEMPORAL_VERSION_CHECK_DISABLED: '1' },
    logFile: options.logFile,
  };
}

/** Search attributes can be registered by argument only on a server that Medic starts itself. */
export function devServerArguments({
  port,
  uiPort,
  codecEndpoint,
  dbFile,
  namespace,
}: Omit<DevServerOptions, 'cli' | 'logFile'>): string[] {
  return [
    'server',
    'start-dev',
    ...['--ip', LOOPBACK, '--port', String(port), '--log-level', 'warn'],
    ...(uiPort === undefined
      ? ['--headless']
      : ['--ui-ip', LOOPBACK, '--ui-port', String(uiPort), '--ui-disable-news-fetch']),
    ...(codecEndpoint === undefined ? [] : ['--ui-codec-endpoint', codecEndpoint]),
    ...(dbFile === undefined
      ? []
      : ['--db-filename', dbFile, ...SQLITE_PRAGMAS.flatMap((pragma) => ['--sqlite-pragma', pragma])]),
    ...(namespace === undefined || namespace === 'default' ? [] : ['--namespace', namespace]),
    ...[...SEARCH_ATTRIBUTES, NEEDS_ATTRIBUTE].flatMap((name) => ['--search-attribute', `${name}=Keyword`]),
    ...Object.entries(DYNAMIC_CONFIG).flatMap(([key, value]) => [
      '--dynamic-config-value',
      `${key}=${JSON.stringify(value)}`,
    ]),
  ];
}

export function devServerAddress({ port }: { port: number }): string {
  return `${LOOPBACK}:${port}`;
}

/** The server is ready once it can describe the namespace, which happens some time after its port opens. */
export function devServerReadiness({
  withinMs = START_TIMEOUT_MS,
  ...endpoint
}: TemporalEndpoint & { readonly withinMs?: number }): Readiness {
  return { withinMs, isUp: () => isTemporalResponding(endpoint) };
}

export async function isTemporalResponding({ address, namespace }: TemporalEndpoint): Promise<boolean> {
  try {
    const { connection } = await connectClient({ address, namespace, withinMs: PROBE_TIMEOUT_MS });
    try {
      await connection.withDeadline(Date.now() + PROBE_TIMEOUT_MS, () =>
        connection.workflowService.describeNamespace({ namespace }),
      );
      return true;
    } finally {
      await connection.close();
    }
  } catch {
    return false;
  }
}
