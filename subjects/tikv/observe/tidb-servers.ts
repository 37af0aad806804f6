import pLimit from 'p-limit';
import * as z from 'zod';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { formatAddress, parseAddress } from '../../../src/subject/address.js';
import type { HttpResult, SubjectObserver } from '../../../src/subject/observer.js';
import type { OpenDeps } from '../../../src/subject/type.js';
import { groupBy } from '../../../src/util/group-by.js';
import { buildFailureResult } from './api-client.js';
import { getStatusEndpoint, type HttpAccess, sendHttpRequest } from './http.js';

export interface TidbServersOptions extends Pick<OpenDeps, 'listReportedNodes'> {
  /** Status addresses from medic.yaml. If there are any, Medic does not discover servers through PD. */
  readonly configured: readonly string[] | undefined;
  readonly http: SubjectObserver<unknown>['http'];
  readonly access: () => HttpAccess;
  readonly requestMs: number;
  readonly clock: () => number;
}

const DISCOVERY_INTERVAL_MS = 300_000;
/** Discovery is repeated while a server is down, because that server may have been removed on purpose. */
const REDISCOVERY_INTERVAL_MS = 45_000;
const MAX_SERVERS = 500;
const CONCURRENT_PROBES = 32;
const TOPOLOGY_PREFIX = '/topology/tidb/';
/** The exclusive end of the etcd key range that covers `TOPOLOGY_PREFIX`. */
const TOPOLOGY_END = '/topology/tidb0';

const ConfigSchema = z.object({ 'enable-grpc-gateway': z.boolean().optional() });
const RangeSchema = z.object({
  kvs: z.array(z.object({ key: z.string(), value: z.string().default('') })).default([]),
});
const InfoSchema = z.object({ status_port: z.number().int().min(1).max(65_535) });

/**
 * Creates the handler for `GET /servers` on the `tidb` API. It probes the status port of each TiDB server, and lists
 * the servers as `up`, `down` or `neverReached`. One that has a ticket as a node of another service is `downWithTicket`.
 *
 * A discovered server counts as down only if it has responded before. One that has never responded may be a stale
 * entry, which PD keeps if the server was removed without TiUP, or a firewall may block Medic from reaching it.
 */
export function createTidbServers(options: TidbServersOptions): (signal?: AbortSignal) => Promise<HttpResult> {
  const { configured, clock } = options;
  let addresses = configured ?? null;
  let discoveredAtMs = Number.NEGATIVE_INFINITY;
  let isAnyDown = false;
  let reached = new Set(configured);
  return async (signal) => {
    if (!configured && clock() - discoveredAtMs >= (isAnyDown ? REDISCOVERY_INTERVAL_MS : DISCOVERY_INTERVAL_MS)) {
      addresses = (await discoverServers(options.http, signal)) ?? addresses;
      discoveredAtMs = clock();
    }
    if (addresses === null) return buildFailureResult('PD did not list the TiDB servers; set `tidb` in medic.yaml');
    const probes = await pLimit(CONCURRENT_PROBES).map(addresses, (address) => probe(address, options, signal));
    if (signal?.aborted) return buildFailureResult('the TiDB servers took too long to probe');
    reached = new Set(probes.flatMap(({ address, why }) => (why === null || reached.has(address) ? address : [])));
    if (reached.size === 0 && probes.length > 0)
      return buildFailureResult('none of the TiDB servers listed in PD has responded to Medic');
    const failed = probes.filter(({ why }) => why !== null);
    const down = failed.map(({ address }) => address).filter((address) => reached.has(address));
    const reported = await listReported(down, options);
    const listFailed = (fits: (address: string) => boolean) =>
      failed.flatMap(({ address, why }) => (fits(address) ? `${address}: ${why}` : []));
    const up = probes.flatMap(({ address, why }) => (why === null ? address : []));
    isAnyDown = up.length < reached.size;
    return {
      status: 200,
      node: null,
      body: JSON.stringify({
        up,
        down: listFailed((address) => reached.has(address) && !reported.includes(address)),
        neverReached: listFailed((address) => !reached.has(address)),
        ...(reported.length > 0 && { downWithTicket: listFailed((address) => reported.includes(address)) }),
      }),
    };
  };
}

/** Matches `tidb-4000`, `tidb-server` and `prod-tidb`, but not `tidb-dashboard-12333`. */
const TIDB_NAME = /(^|[-_])tidb(-server)?([-_@]?\d+)?$/;

/** A status address does not say which of a host's TiDB nodes it is, so there must be a ticket for each that is down. */
async function listReported(down: readonly string[], { listReportedNodes }: TidbServersOptions): Promise<string[]> {
  const found = [...groupBy(down, (address) => parseAddress(address).host)].map(async ([host, addresses]) => {
    const ports = addresses.map((address) => Number(parseAddress(address).port));
    const nodes = ((await listReportedNodes?.(host)) ?? []).filter(
      ({ service, runsIn = service, port = 0 }) => TIDB_NAME.test(runsIn) || ports.includes(port),
    );
    return nodes.length >= addresses.length ? addresses : [];
  });
  return (await Promise.all(found)).flat();
}

/** Checks a TiDB server's status port. In the result, `why` describes the failure, or is `null` on success. */
async function probe(address: string, { access, requestMs }: TidbServersOptions, signal?: AbortSignal) {
  const endpoint = getStatusEndpoint(address, access());
  const outcome = await sendHttpRequest({ ...endpoint, method: 'GET', path: '/status', deadlineMs: requestMs, signal });
  if (outcome.kind !== 'answered') return { address, why: outcome.why };
  return { address, why: outcome.status === 200 ? null : `status ${outcome.status}` };
}

/** TiDB servers register in PD's etcd, whose HTTP gateway accepts a read only as a POST. */
async function discoverServers(
  http: TidbServersOptions['http'],
  signal?: AbortSignal,
): Promise<readonly string[] | null> {
  const config = await http({ kind: 'http', api: 'pd', method: 'GET', path: '/pd/api/v1/config' }, signal);
  if (ConfigSchema.safeParse(parseJsonOrUndefined(config.body)).data?.['enable-grpc-gateway'] !== true) return null;
  const body = JSON.stringify({ key: btoa(TOPOLOGY_PREFIX), range_end: btoa(TOPOLOGY_END), limit: 2 * MAX_SERVERS });
  const range = await http({ kind: 'http', api: 'pd', method: 'POST', path: '/v3/kv/range', body }, signal);
  const entries = range.status === 200 ? RangeSchema.safeParse(parseJsonOrUndefined(range.body)).data?.kvs : undefined;
  return entries?.flatMap(({ key, value }) => toStatusAddress(decode(key), decode(value)) ?? []) ?? null;
}

const decode = (base64: string): string => Buffer.from(base64, 'base64').toString();

function toStatusAddress(key: string, value: string): string | null {
  const address = /^\/topology\/tidb\/([\w.:[\]-]+:\d+)\/info$/.exec(key)?.[1];
  const port = InfoSchema.safeParse(parseJsonOrUndefined(value)).data?.status_port;
  if (address === undefined || port === undefined) return null;
  return formatAddress({ ...parseAddress(address), port: String(port) });
}
