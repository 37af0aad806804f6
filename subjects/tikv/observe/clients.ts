import * as z from 'zod';
import { instant } from '../../../src/domain/ids.js';
import { gap, known, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import { parseJsonOrUndefined } from '../../../src/domain/text/json.js';
import { createSlownessCounter } from '../state/clients.js';
import type { ClientStatsByStore, Probe } from '../state.js';
import { sendHttpRequest } from './http.js';

const ClientStatsSchema = z.object({
  served: z.number(),
  failed: z.number(),
  p50Ms: z.number().nullable(),
  p99Ms: z.number().nullable(),
});

/** Metrics format of the lab's client program, which other programs may also serve. Stores are keyed by address. */
const Report = z.object({
  regions: z.object({ served: z.number(), failed: z.number() }),
  errors: z.record(z.string(), z.number()),
  stores: z.record(z.string(), z.object({ now: ClientStatsSchema, usual: ClientStatsSchema.nullable() })),
});

type Report = z.infer<typeof Report>;

export interface ClientsWatchOptions {
  /** Origin of the client metrics endpoint. */
  readonly url: string;
  readonly everyMs: number;
  readonly requestMs: number;
  readonly clock: () => number;
}

export type StoreNameLookup = (address: string) => string | null;

export interface ClientsWatch {
  reading(storeAt: StoreNameLookup): { readonly probe: Reading<Probe>; readonly clients: Reading<ClientStatsByStore> };
  close(): void;
}

/** An old report of failures would delay the verification of a repair by up to a whole interval. */
const SPEED_UP_WHILE_FAILING = 5;

/** Polls the client metrics in the background, on a timer separate from the health checks. */
export function watchClients({ url, everyMs, requestMs, clock }: ClientsWatchOptions): ClientsWatch {
  const source = `clients at ${url}`;
  let last: Reading<Report> = gap('client metrics have not been fetched yet', { at: instant(clock()), source });
  const countSlowness = createSlownessCounter();
  const fetchReport = async () => {
    const answer = await sendHttpRequest({ origin: url, method: 'GET', path: '/', deadlineMs: requestMs });
    const seen = { at: instant(clock()), source };
    if (answer.kind !== 'answered') last = gap(`client metrics are unavailable: ${answer.why}`, seen);
    else {
      const report = Report.safeParse(parseJsonOrUndefined(answer.body)).data;
      last = report
        ? known({ ...report, stores: countSlowness(report.stores, clock()) }, seen)
        : gap('the client metrics could not be parsed', seen);
    }
  };
  let isClosed = false;
  const poll = async () => {
    if (isClosed) return;
    const startedMs = performance.now();
    await fetchReport();
    const intervalMs = last.known && last.value.regions.failed > 0 ? everyMs / SPEED_UP_WHILE_FAILING : everyMs;
    setTimeout(() => void poll(), Math.max(0, startedMs + intervalMs - performance.now())).unref();
  };
  void poll();
  return {
    reading: (storeAt) => ({
      probe: mapReading(last, (report) => toProbe(report, storeAt)),
      clients: mapReading(last, (report) => getClientStats(report, storeAt)),
    }),
    close() {
      isClosed = true;
    },
  };
}

const getClientStats = ({ stores }: Report, storeAt: StoreNameLookup): ClientStatsByStore =>
  Object.fromEntries(
    Object.entries(stores).flatMap(([address, figures]) => {
      const name = storeAt(address);
      return name === null ? [] : [[name, figures]];
    }),
  );

function toProbe(report: Report, storeAt: StoreNameLookup): Probe {
  const stores = Object.entries(getClientStats(report, storeAt));
  const worst = (pick: (now: z.infer<typeof ClientStatsSchema>) => number | null) => {
    const figures = stores.flatMap(([, { now }]) => pick(now) ?? []);
    return figures.length === 0 ? null : Math.max(...figures);
  };
  return {
    regionsOk: report.regions.served,
    regionsFailed: report.regions.failed,
    errors: report.errors,
    p50Ms: worst(({ p50Ms }) => p50Ms),
    p99Ms: worst(({ p99Ms }) => p99Ms),
    byStore: Object.fromEntries(stores.flatMap(([name, { now }]) => (now.p50Ms === null ? [] : [[name, now.p50Ms]]))),
  };
}
