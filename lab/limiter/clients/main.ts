import { createServer, type IncomingMessage } from 'node:http';
import { parseArgs } from 'node:util';
import { LOOPBACK } from '../../labd/topology.js';
import { endWithLabd } from '../end-with-labd.js';
import { countLately } from '../lately.js';
import { FLOOD, keepsToIt, TENANTS, type Tenant } from '../tenants.js';
import { answeredWithin } from './answered-within.js';
import { DEMANDS, type Demand, rateOf } from './demand.js';
import { createGateway } from './gateway.js';
import type { ClientsReport } from './report.js';
import { countServed } from './served.js';
import { createTenantTally, TROUBLES, type Trouble } from './tally.js';

/**
 * The customers of the limiter, each with its own key. They hold every answer against what was agreed, and tell at `GET /` how it is
 * now, at `POST /served` how it was since that was last asked. `POST /demand?is=growing` changes how often they call.
 * `main.js --listen PORT --nodes PORT,PORT [--flood]`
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
const times = answeredWithin(now);
const served = countServed();
let demand: { readonly is: Demand; readonly since: number } = { is: 'steady', since: now() };

function startTenant(tenant: Tenant) {
  const { key } = tenant;
  const lately = countLately(TROUBLES, now);
  const add = (trouble: Trouble) => {
    lately.add(trouble);
    if (trouble === 'over' || trouble === 'wronglyRefused') served.wrong(key, trouble);
  };
  const tally = createTenantTally(tenant, { counts: { ...lately, add }, startedAt: now() });
  const call = async () => {
    const sentAt = now();
    tally.sent();
    const end = await gateway.ask(key);
    const answered = { sentAt, answeredAt: now(), end };
    tally.answered(answered);
    if (!keepsToIt(tenant)) return;
    times.add(now() - sentAt);
    served.answered(answered);
  };
  callOften(() => rateOf(tenant, { is: demand.is, forS: (now() - demand.since) / 1_000 }), call);
  return () => ({ key, ...lately.sums() });
}

/** Calls go out in bunches: to wake a process for each takes twice the processor time. */
const TICK_MS = 100;
const MOST_OVERDUE_MS = 2 * TICK_MS;

/** A flood is over by itself. */
const FLOOD_MS = 10_000;

/**
 * So many times a second, whatever becomes of the earlier ones. A timer alone falls behind on a busy machine; what is long overdue is
 * left out, as a client that catches up would be above its limit.
 */
function callOften(perSecond: () => number, call: () => Promise<void>): void {
  let dueAt = now();
  const beginDue = () => {
    for (dueAt = Math.max(dueAt, now() - MOST_OVERDUE_MS); dueAt <= now(); dueAt += 1_000 / perSecond()) void call();
  };
  setInterval(beginDue, TICK_MS);
}

endWithLabd();
if (values.flood) setTimeout(() => process.exit(0), FLOOD_MS);
const tenants = (values.flood ? [FLOOD] : TENANTS).map(startTenant);
const report = (): ClientsReport => ({ tenants: tenants.map((tenant) => tenant()), p95Ms: times.p95() });

function answer({ method, url = '/' }: IncomingMessage): unknown {
  const { pathname, searchParams } = new URL(url, 'http://clients');
  if (method !== 'POST') return report();
  const is = DEMANDS.find((one) => one === searchParams.get('is'));
  if (pathname === '/demand' && is) demand = { is, since: now() };
  return served.take();
}

createServer((request, response) => {
  response.setHeader('content-type', 'application/json');
  response.end(JSON.stringify(answer(request)));
}).listen(Number(values.listen), LOOPBACK);
