import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { getMeasuredCommit } from '../app/eval/commit.js';
import type { OpenTickets } from '../app/web/api/schemas.js';
import { DEFAULT_WEB_CONFIG } from '../src/config/web.js';
import { quantile } from '../src/util/statistics.js';
import { HISTORY_FILE, withManyTickets } from './many-tickets.js';

/*
 * Measures how long the web pages take to respond, with many archived and open tickets. Each request for a ticket page
 * uses a different ticket.
 *
 *     node dist/bench/web.js --archived 10000 --open 500 [--out FILE] [--note TEXT]
 *
 * Exits with 1 if a page's median time exceeds 200 ms.
 */

const BOUND_MS = 200;
const REQUESTS_PER_PAGE = 41;
/** Pause between requests, so that each page is measured across several refreshes of the ticket list. */
const PAUSE_MS = 100;
const EVENTS_PER_ARCHIVED_TICKET = 60;
const LIST_TIMEOUT_MS = 120_000;

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      archived: { type: 'string', default: '10000' },
      open: { type: 'string', default: '500' },
      out: { type: 'string', default: 'bench/results/web.json' },
      note: { type: 'string' },
    },
  });
  const archived = Number(values.archived);
  const load = { archived, open: Number(values.open), history: HISTORY_FILE, events: EVENTS_PER_ARCHIVED_TICKET };
  await withManyTickets({ ...load, web: DEFAULT_WEB_CONFIG }, async ({ webUrl = '' }, open) => {
    const tickets = await waitUntilListed(webUrl, open);
    const spread = (index: number, count: number) => Math.floor((index * count) / REQUESTS_PER_PAGE);
    const took = {
      list: await measurePage(() => `${webUrl}/`),
      archive: await measurePage((index) => `${webUrl}/archive?page=${index + 1}`),
      openTicket: await measurePage((index) => `${webUrl}/tickets/${tickets[spread(index, open)]?.ticket}`),
      archivedTicket: await measurePage((index) => `${webUrl}/tickets/old/${spread(index, archived) + 1}`),
    };
    const holds = Object.values(took).every(({ medianMs }) => medianMs <= BOUND_MS);
    const result = {
      bench: 'web',
      at: new Date().toISOString(),
      commit: getMeasuredCommit(),
      archived,
      open: tickets.length,
      machine: { cores: availableParallelism(), node: process.version, platform: process.platform },
      machineLoad1: loadavg()[0],
      note: values.note,
      took,
      boundMs: BOUND_MS,
      holds,
    };
    mkdirSync(dirname(values.out), { recursive: true });
    writeFileSync(values.out, `${JSON.stringify(result, undefined, 2)}\n`);
    process.stdout.write(`${JSON.stringify(result)}\n`);
    process.exitCode = holds ? 0 : 1;
  });
}

/** Waits until the list has every open ticket, so that the measured page is the full one. */
async function waitUntilListed(origin: string, open: number): Promise<OpenTickets['tickets']> {
  for (const end = Date.now() + LIST_TIMEOUT_MS; Date.now() < end; await pause(1_000)) {
    const { tickets = [] } = (await (await fetch(`${origin}/api/v1/tickets`)).json()) as Partial<OpenTickets>;
    if (tickets.length >= open) return tickets;
  }
  throw new Error(`the list did not reach ${open} tickets`);
}

async function measurePage(getUrl: (index: number) => string) {
  const times: number[] = [];
  for (let index = 0; index < REQUESTS_PER_PAGE; index += 1) {
    const began = performance.now();
    const response = await fetch(getUrl(index));
    await response.text();
    if (!response.ok) throw new Error(`${response.url} responded with HTTP ${response.status}`);
    times.push(performance.now() - began);
    await pause(PAUSE_MS);
  }
  const getQuantile = (share: number) => Math.round(quantile(times, share) ?? 0);
  return { medianMs: getQuantile(0.5), p95Ms: getQuantile(0.95), maxMs: getQuantile(1) };
}

await main();
