import { createServer, type IncomingMessage } from 'node:http';
import { parseArgs } from 'node:util';
import { LOOPBACK } from '../../labd/topology.js';
import { exitWithLabd } from '../exit-with-labd.js';
import { createRecentCounters } from '../recent-counters.js';
import { FLOOD_TENANT, isWithinLimit, TENANTS, type Tenant } from '../tenants.js';
import { DEMANDS, type Demand, getCallRate } from './demand.js';
import { createGateway } from './gateway.js';
import type { ClientsReport } from './report.js';
import { createServedCounter } from './served.js';
import { createTenantTally, TENANT_COUNTERS, type TenantCounter } from './tally.js';

/** Tracks call latencies over the last two seconds. */
interface LatencyTracker {
  add(ms: number): void;
  /** Returns the p95 latency, or `null` if no call completed. */
  p95(): number | null;
}

/**
 * Simulates the limiter's customers, each with its own key, and checks every response against the agreed limits.
 *
 *     main.js --listen PORT --nodes PORT,PORT [--flood]
 *
 * `GET /` reports current results. `POST /served` reports results since the previous such request. `POST
 * /demand?is=growing` changes the traffic pattern.
 */
const { values } = parseArgs({
  options: {
    listen: { type: 'string', default: '' },
    nodes: { type: 'string', default: '' },
    flood: { type: 'boolean', default: false },
  },
});

const now = () => performance.now();
const gateway = createGateway(values.nodes.split(',').map(Number));
const latencyTracker = createLatencyTracker(now);
const servedCounter = createServedCounter();
let demand: { readonly is: Demand; readonly since: number } = { is: 'steady', since: now() };

function startTenant(tenant: Tenant) {
  const { key } = tenant;
  const recentCounters = createRecentCounters(TENANT_COUNTERS, now);
  const add = (problem: TenantCounter) => {
    recentCounters.add(problem);
    if (problem === 'over' || problem === 'wronglyRefused') servedCounter.recordWrongAnswer(key, problem);
  };
  const tally = createTenantTally(tenant, { counts: { ...recentCounters, add }, startedAt: now() });
  const call = async () => {
    const sentAt = now();
    tally.recordRequest();
    const end = await gateway.request(key);
    const answered = { sentAt, answeredAt: now(), end };
    tally.recordResponse(answered);
    if (!isWithinLimit(tenant)) return;
    latencyTracker.add(now() - sentAt);
    servedCounter.recordResponse(answered);
  };
  callAtRate(() => getCallRate(tenant, { is: demand.is, forS: (now() - demand.since) / 1_000 }), call);
  return () => ({ key, ...recentCounters.sums() });
}

/**
 * Interval between batches of calls. Calls are batched because waking a process for each call doubles the CPU usage.
 */
const TICK_MS = 100;
const MAX_OVERDUE_MS = 2 * TICK_MS;

/** Time after which a client that was started with `--flood` stops flooding the rate limiter. */
const FLOOD_DURATION_MS = 10_000;

/**
 * Starts calls at the given rate, whether or not earlier ones have finished. Makes up for timer lag on a busy machine,
 * but drops long-overdue calls, because sending them in a burst would push the client over its limit.
 */
function callAtRate(perSecond: () => number, call: () => Promise<void>): void {
  let dueAt = now();
  const beginDue = () => {
    for (dueAt = Math.max(dueAt, now() - MAX_OVERDUE_MS); dueAt <= now(); dueAt += 1_000 / perSecond()) void call();
  };
  setInterval(beginDue, TICK_MS);
}

exitWithLabd();
if (values.flood) setTimeout(() => process.exit(0), FLOOD_DURATION_MS);
const tenants = (values.flood ? [FLOOD_TENANT] : TENANTS).map(startTenant);
const buildReport = (): ClientsReport => ({ tenants: tenants.map((tenant) => tenant()), p95Ms: latencyTracker.p95() });

function handleRequest({ method, url = '/' }: IncomingMessage): unknown {
  const { pathname, searchParams } = new URL(url, 'http://clients');
  if (method !== 'POST') return buildReport();
  const is = DEMANDS.find((one) => one === searchParams.get('is'));
  if (pathname === '/demand' && is) demand = { is, since: now() };
  return servedCounter.takeReport();
}

createServer((request, response) => {
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(handleRequest(request)));
}).listen(Number(values.listen), LOOPBACK);

function createLatencyTracker(now: () => number): LatencyTracker {
  let taken: readonly { readonly at: number; readonly ms: number }[] = [];
  const recent = () => taken.filter(({ at }) => at > now() - 2_000);
  return {
    add(ms) {
      taken = [...recent(), { at: now(), ms }];
    },
    p95() {
      const sorted = recent()
        .map(({ ms }) => ms)
        .sort((a, b) => a - b);
      const found = sorted[Math.floor(sorted.length * 0.95)];
      return found === undefined ? null : Math.round(found);
    },
  };
}
