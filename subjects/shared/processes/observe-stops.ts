import type { Host } from '../../../src/host/host.js';
import type { ProcessStatus, Stop } from './status.js';

/** Docker gives each container 10 seconds to exit when the daemon stops. */
const TOGETHER_MS = 15_000;
/** Anything that ran for less was a job, not a service. */
const MIN_SERVICE_RUN_MS = 30_000;
/** Tools such as TiUP stop a node's metrics exporters along with it. */
const SIDECAR = /exporter/;
const MAX_NAMES = 20;

interface Finding {
  readonly finishedAt: string;
  readonly firstSeenMs: number;
  readonly others: readonly string[];
  readonly isFinal: boolean;
}

/** Kept because systemd forgets the others' exits when they start again, and a node can stay stopped for weeks. */
const findings = new WeakMap<Host, Map<string, Finding>>();

interface StopInquiry {
  readonly host: Host;
  readonly node: string;
  readonly nowMs: number;
  /** Asks the host about its other services. Returns `null` if it did not answer. */
  listOtherStops(): Promise<readonly Stop[] | null>;
}

/**
 * Withdraws `stoppedByRequest` if other services on the host stopped at the same moment. A restart of the container
 * engine, or the loss of a mount that they all need, stops each of them just as a person would.
 */
export async function checkStoppedAlone(status: ProcessStatus, inquiry: StopInquiry): Promise<ProcessStatus> {
  const { stoppedByRequest, finishedAt } = status;
  if (!stoppedByRequest || finishedAt === null) return status;
  const others = await listStoppedWith(finishedAt, inquiry);
  return others.length === 0
    ? status
    : { ...status, description: undefined, stoppedByRequest: false, stoppedWith: others };
}

async function listStoppedWith(finishedAt: string, { host, node, nowMs, listOtherStops }: StopInquiry) {
  const byNode = findings.get(host) ?? new Map<string, Finding>();
  findings.set(host, byNode);
  const last = byNode.get(node);
  const { firstSeenMs = nowMs, others = [], isFinal } = last?.finishedAt === finishedAt ? last : {};
  if (isFinal) return others;
  const stops = await listOtherStops();
  const together = (stops ?? [])
    .filter(({ atMs }) => Math.abs(atMs - Date.parse(finishedAt)) <= TOGETHER_MS)
    .filter(({ backAtMs }) => backAtMs === undefined || backAtMs > Date.parse(finishedAt))
    .filter(({ name, ranMs = MIN_SERVICE_RUN_MS }) => ranMs >= MIN_SERVICE_RUN_MS && !SIDECAR.test(name));
  const all = [...new Set([...others, ...together.map(({ name }) => name)])].sort().slice(0, MAX_NAMES);
  const hasSeenAll = stops !== null && nowMs - firstSeenMs > TOGETHER_MS;
  byNode.set(node, { finishedAt, firstSeenMs, others: all, isFinal: hasSeenAll });
  return all;
}
