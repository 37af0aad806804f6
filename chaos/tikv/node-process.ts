import { randomUUID } from 'node:crypto';
import { isAlive, type ProcessIdentity, readProcessStatus } from '../../lab/labd/process-status.js';
import type { NodeReport } from '../../lab/labd/report.js';
import { MedicError } from '../../src/domain/errors.js';
import { pollUntil } from '../poll-until.js';
import type { FaultSupport, Injection } from '../protocol.js';
import { openTikvLab, type TikvLab } from './own-lab.js';

/** A node's process at injection time, and the URL for checking whether the node responds. */
export interface NodeProcessDetail {
  readonly process: ProcessIdentity;
  /**
   * URL that returns 200 while the node is serving. This is a store's status endpoint or a PD member's health endpoint.
   */
  readonly probeUrl: string;
  /** Human-readable name of the probed port, such as `status port`. */
  readonly port: string;
}

type NodeInjection = Injection<NodeProcessDetail>;

/** Builds the injection record for a fault on one node, without applying the fault. */
export const buildNodeInjection = (fault: string, node: NodeReport, { lab, labId }: TikvLab): NodeInjection => ({
  id: `${fault}-${randomUUID().slice(0, 8)}`,
  fault,
  target: node.name,
  labId,
  labDir: lab.dir,
  at: new Date().toISOString(),
  detail: {
    process: getProcessIdentity(node),
    probeUrl: getProbeUrl(node),
    port: node.role === 'pd' ? 'client port' : 'status port',
  },
});

/**
 * Checks whether a lab supports process faults. They need the kernel's process start times to identify a process
 * unambiguously.
 */
export async function supportsProcesses({ lab }: TikvLab, role: NodeReport['role']): Promise<FaultSupport> {
  const nodes = (await lab.ps()).filter((node) => node.role === role && node.state === 'running');
  if (nodes.length === 0) return { supported: false, reason: `no ${role === 'pd' ? 'PD member' : 'store'} is running` };
  if (nodes.every(({ processStart }) => processStart !== null)) return { supported: true };
  return { supported: false, reason: 'this system does not report process start times (no /proc)' };
}

/**
 * The observed state of a fault's target node. `process` is the state of the targeted process, and is `unknown` if the
 * lab cannot be queried or its directory now contains a different lab. `port` shows whether the node responds.
 */
export interface NodeObservation {
  readonly process: 'running' | 'stopped' | 'dead' | 'replaced' | 'unknown';
  readonly port: 'answers' | 'refused' | 'silent';
}

const EXIT_NOTICED_MS = 2_000;

/** Checks whether the lab daemon (labd) still reports a process as running although it has exited. */
function isStale(node: NodeReport | undefined): boolean {
  if (node?.state !== 'running' || node.pid === null || node.processStart === null) return false;
  return !isAlive(getProcessIdentity(node));
}

export async function observeNode(injection: NodeInjection): Promise<NodeObservation> {
  // Wait until the lab daemon (`labd`) has noticed that the process exited, which takes a moment. Until then, the
  // daemon would ignore a request to start the node.
  const node = await pollUntil(
    () => inspectTarget(injection),
    (report) => !isStale(report),
    {
      withinMs: EXIT_NOTICED_MS,
      everyMs: POLL_INTERVAL_MS,
    },
  );
  const port = await probePort(node ? getProbeUrl(node) : injection.detail.probeUrl);
  if (node === undefined) return { process: 'unknown', port };
  // In a crash loop, the process may exit between systemd's report and the process lookup.
  if (node.state === 'exited' || node.pid === null || node.processStart === null) return { process: 'dead', port };
  const now = getProcessIdentity(node);
  return { process: isSameProcess(now, injection.detail.process) ? readProcessState(now) : 'replaced', port };
}

/**
 * Reads a process's state directly from the kernel, because the lab daemon (`labd`) takes a moment to notice that a
 * process has exited.
 */
function readProcessState(process: ProcessIdentity): 'running' | 'stopped' | 'dead' {
  if (!isAlive(process)) return 'dead';
  return readProcessStatus(process.pid)?.state === 'T' ? 'stopped' : 'running';
}

async function inspectTarget({ labDir, labId, target }: NodeInjection): Promise<NodeReport | undefined> {
  try {
    const own = await openTikvLab(labDir);
    return own.labId === labId ? await own.lab.inspect(target) : undefined;
  } catch (error) {
    if (error instanceof MedicError) return undefined;
    throw error;
  }
}

const PROBE_TIMEOUT_MS = 1_000;

async function probePort(url: string): Promise<NodeObservation['port']> {
  try {
    const { ok } = await fetch(url, { signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) });
    return ok ? 'answers' : 'silent';
  } catch (error) {
    return (error as { cause?: NodeJS.ErrnoException }).cause?.code === 'ECONNREFUSED' ? 'refused' : 'silent';
  }
}

const getProbeUrl = ({ role, clientUrl, statusAddress }: NodeReport): string =>
  role === 'pd' ? `${clientUrl}/health` : `http://${statusAddress}/status`;

function getProcessIdentity({ name, pid, processStart }: NodeReport): ProcessIdentity {
  if (pid !== null && processStart !== null) return { pid, start: processStart };
  throw new MedicError('MEDIC_CHAOS_TARGET', `the lab daemon (labd) reports no process for ${name}`);
}

const isSameProcess = (a: ProcessIdentity, b: ProcessIdentity): boolean => a.pid === b.pid && a.start === b.start;

/** Describes an observation, such as `tikv-1 (pid 7) is dead; its status port refuses connections`. */
export function describeNodeObservation({ target, detail }: NodeInjection, { process, port }: NodeObservation): string {
  const { pid } = detail.process;
  const what = {
    running: `${target} is still running as pid ${pid}`,
    stopped: `${target} (pid ${pid}) is stopped`,
    dead: `${target} (pid ${pid}) is dead`,
    replaced: `${target} is running as a new process (was pid ${pid})`,
    unknown: `the lab containing ${target} cannot be queried`,
  }[process];
  return `${what}; its ${detail.port} ${port === 'silent' ? 'is not responding' : port === 'refused' ? 'refuses connections' : 'responds'}`;
}

const POLL_INTERVAL_MS = 50;

/** Polls a node until the predicate passes or the timeout expires. Returns the last observation. */
export const pollNodeUntil = (
  injection: NodeInjection,
  is: (seen: NodeObservation) => boolean,
  withinMs: number,
): Promise<NodeObservation> => pollUntil(() => observeNode(injection), is, { withinMs, everyMs: POLL_INTERVAL_MS });

/** Starts a killed node unless it has already been restarted. */
export async function restartKilledNode(injection: NodeInjection) {
  const before = await observeNode(injection);
  if (before.process === 'replaced')
    return { outcome: 'nothing-to-do', seen: describeNodeObservation(injection, before) } as const;
  if (before.process !== 'dead') throw cannotHealError(injection, before);
  const { lab } = await openTikvLab(injection.labDir);
  const { outcome, node } = await lab.start(injection.target);
  const seen = `${node.name} is running as pid ${node.pid}`;
  return { outcome: outcome === 'started' ? 'healed' : 'nothing-to-do', seen } as const;
}

export const cannotHealError = (injection: NodeInjection, seen: NodeObservation): MedicError =>
  new MedicError(
    'MEDIC_CHAOS_TARGET',
    `cannot remove the fault: ${describeNodeObservation(injection, seen)}`,
    'Check the lab with `labctl ps`.',
  );
