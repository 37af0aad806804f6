import { setTimeout as sleep } from 'node:timers/promises';
import { type ServiceError, status } from '@grpc/grpc-js';
import type { Log } from './log.js';
import type { StoreMetrics } from './metrics.js';
import { findLeader, type ReportedLeader } from './pd-leader.js';
import type { PdErrorType, PdMethods, WithHeader } from './pd-messages.js';
import { createPdStub, type PdStub, type RegionHeartbeatStream } from './pd-stub.js';
import type { PdTimings } from './timings.js';

/** Thrown when no PD leader responds. The caller should retry once {@link PdLink} has found a leader. */
export class PdUnavailable extends Error {}

/** Thrown when PD responds with an error. */
export class PdRefused extends Error {
  constructor(
    readonly type: PdErrorType,
    message: string,
  ) {
    super(message);
  }
}

/** A PD request without its header, which {@link PdLink} adds. */
export type RequestWithoutHeader<M extends keyof PdMethods> = Omit<PdMethods[M]['request'], 'header'>;

/** A connection that follows the current PD leader. */
export interface PdLink {
  /** ID of this store's cluster. For a new store, it is empty until PD's first response supplies it. */
  readonly clusterId: string;
  /**
   * Calls a PD method. Rejects with {@link PdUnavailable}, which also triggers leader discovery, or with {@link
   * PdRefused}.
   */
  call<M extends keyof PdMethods>(method: M, request: RequestWithoutHeader<M>): Promise<PdMethods[M]['response']>;
  /** Opens a new region heartbeat stream to the PD leader. Returns `null` while there is no leader. */
  openStream(): RegionHeartbeatStream | null;
  /** Reports that the PD leader was lost, for example because the heartbeat stream ended. */
  reportLeaderLost(why: string): void;
  close(): void;
}

export interface PdLinkOptions {
  readonly endpoints: readonly string[];
  /** ID of the cluster that this store joined earlier, or `null` on its first start. */
  readonly clusterId: string | null;
  readonly times: PdTimings;
  readonly log: Log;
  readonly metrics: StoreMetrics;
  /** Called when a leader is found, even if it is the same one as before. Existing streams must be replaced. */
  readonly onLeader: () => void;
  /** Called when PD belongs to a different cluster. The store must stop. */
  readonly onWrongCluster: (message: string) => void;
}

/** Creates a link that discovers the PD leader immediately, and again whenever the leader is lost. */
export function createPdLink(options: PdLinkOptions): PdLink {
  const { times, log, metrics } = options;
  let members = [...options.endpoints];
  let clusterId = options.clusterId ?? '';
  let leader: string | null = null;
  let stub: PdStub | null = null;
  let seeking = false;
  let closed = false;
  /**
   * Consecutive failures since the last successful response. Determines the backoff before the next discovery attempt.
   */
  let failures = 0;

  async function seek(): Promise<void> {
    if (seeking || closed) return;
    seeking = true;
    for (let found = false; !found && !closed; ) {
      if (failures > 0) await sleep(Math.min(times.retryMs * failures, times.retryMaxMs), undefined, { ref: false });
      failures += 1;
      metrics.pdReconnects.inc({ type: 'try_connect' });
      const named = await findLeader({ ...times, members, oldLeader: leader });
      if (named === null) metrics.pdReconnects.inc({ type: 'failure' });
      found = named !== null && !closed;
      if (named !== null && found) adopt(named);
    }
    seeking = false;
    if (!closed) options.onLeader();
  }

  function adopt(named: ReportedLeader): void {
    metrics.pdReconnects.inc({ type: named.url === leader ? 'no_need' : 'success' });
    if (named.url !== leader) log.info('util.rs', 'connected to PD member', { endpoints: named.url });
    members = [...new Set([...options.endpoints, ...named.members])];
    clusterId ||= named.clusterId;
    leader = named.url;
    stub?.close();
    stub = createPdStub({ ...times, url: named.url });
  }

  function reportLeaderLost(why: string): void {
    if (closed || seeking) return;
    log.warn('util.rs', 'PD leader is lost', { leader, why });
    // Always back off, because a member that just failed may immediately be reported as the leader again.
    failures = Math.max(failures, 1);
    void seek();
  }

  async function call<M extends keyof PdMethods>(
    method: M,
    request: RequestWithoutHeader<M>,
  ): Promise<PdMethods[M]['response']> {
    const current = stub;
    if (current === null || seeking) throw new PdUnavailable('no PD leader is known');
    const end = metrics.pdRequestSeconds.startTimer({ type: METRIC_TYPES[method] });
    try {
      const reply = await current.call(method, { ...request, header: { cluster_id: clusterId } });
      failures = 0;
      return checkHeader(reply);
    } catch (error) {
      if (error instanceof PdRefused && error.type !== 'NOT_BOOTSTRAPPED') throw error;
      return fail(error as Error, current);
    } finally {
      end();
    }
  }

  function fail(error: Error, from: PdStub): never {
    if ((error as Partial<ServiceError>).code === status.FAILED_PRECONDITION) {
      options.onWrongCluster(error.message);
      throw error;
    }
    if (from === stub) reportLeaderLost(error.message);
    throw new PdUnavailable(error.message);
  }

  void seek();
  return {
    get clusterId() {
      return clusterId;
    },
    call,
    openStream: () => (seeking ? null : (stub?.regionHeartbeat() ?? null)),
    reportLeaderLost,
    close() {
      closed = true;
      stub?.close();
    },
  };
}

/** Label values of `tikv_pd_request_duration_seconds`. */
const METRIC_TYPES: Record<keyof PdMethods, string> = {
  GetMembers: 'get_members',
  AllocID: 'alloc_id',
  IsBootstrapped: 'is_cluster_bootstrapped',
  Bootstrap: 'bootstrap_cluster',
  PutStore: 'put_store',
  GetStore: 'get_store_async',
  GetRegionByID: 'get_region_by_id',
  StoreHeartbeat: 'store_heartbeat',
};

function checkHeader<T extends WithHeader>(reply: T): T {
  const error = reply.header?.error;
  if (error) throw new PdRefused(error.type, error.message);
  return reply;
}
