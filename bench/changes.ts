import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism, loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { SubjectContext } from '../activities/subject-context.js';
import { gatherTicketChanges } from '../activities/ticket-changes.js';
import { getMeasuredCommit } from '../app/eval/commit.js';
import type { NewChange } from '../src/domain/change-log/logged-change.js';
import { instant, ticketId } from '../src/domain/ids.js';
import type { ChangeLog } from '../src/evidence/change-log.js';
import { median } from '../src/util/statistics.js';
import { fillChangeLog, openCountedLog } from './changes/stores.js';

/*
 * Measures how long a new ticket takes to gather its changes from a long log, as a ratio to a log of 100. Each log is
 * in a folder, and has the same 100 changes of ten services in the last day. The long ones add changes of 200 services
 * over 90 days (`spread`), or of the ticket's own service in the last hour (`burst`). The logs take turns, and each
 * figure is a median. `first` is a worker's first ticket, and `next` finds the entries in the worker's memory.
 *
 *     node dist/bench/changes.js [--changes 100000] [--rounds 31] [--out FILE]
 *
 * Exits with 1 if a long log takes over three times as long, or if a ticket gets no change.
 */

const MAX_RATIO = 3;
const FEW = 100;
const HOUR_MS = 3_600_000;
const NOW_MS = Date.parse('2026-11-03T12:00:00Z');

function* generate(count: number, services: number, periodMs: number): Generator<NewChange> {
  for (let n = 0; n < count; n++)
    yield {
      key: `${services} ${n}`,
      at: instant(NOW_MS - Math.round(((n + 1) * periodMs) / (count + 1))),
      environment: 'production',
      kind: 'release',
      source: 'Medic',
      summary: `release ${n}`,
      service: `service-${n % services}`,
      host: `host-${n % services}`,
    };
}

/** The ticket's service depends on two of the others. */
const subjectContexts = new Map(
  Array.from({ length: 200 }, (_, n) => {
    const context = {
      subject: { name: `service-${n}` },
      environment: 'production',
      configuredHosts: [`host-${n}`],
      endpoints: () => ({}),
      listDependencies: async () => (n === 0 ? [{ service: 'service-1' }, { service: 'service-2' }] : []),
    };
    return [context.subject.name, context as unknown as SubjectContext];
  }),
);

async function timeTicket(changeLog: ChangeLog) {
  const deps = { subjectContexts, changeLog, secrets: [], now: () => NOW_MS };
  const question = { ticket: ticketId('service-0', 1), symptomAt: instant(NOW_MS - 60_000), violations: [] };
  const startMs = performance.now();
  const { list } = await gatherTicketChanges(deps, question);
  return { ms: performance.now() - startMs, lines: list.length };
}

async function runRound(folder: string) {
  const { changeLog, counts } = openCountedLog(folder);
  const first = await timeTicket(changeLog);
  const requests = { ...counts };
  const next = await timeTicket(changeLog);
  return { firstMs: first.ms, nextMs: next.ms, lines: Math.min(first.lines, next.lines), ...requests };
}

type Round = Awaited<ReturnType<typeof runRound>>;

async function measure(root: string, count: number, rounds: number) {
  const added = {
    few: [],
    spread: generate(count - FEW, 200, 90 * 24 * HOUR_MS),
    burst: generate(count - FEW, 1, HOUR_MS),
  };
  const logs = Object.entries(added).map(([name, more]) => ({
    name,
    more,
    folder: join(root, name),
    runs: [] as Round[],
  }));
  for (const { folder, more } of logs) await fillChangeLog(folder, [...generate(FEW, 10, 23 * HOUR_MS), ...more]);
  for (let round = 0; round < rounds; round++) for (const { folder, runs } of logs) runs.push(await runRound(folder));
  const getMedian = (runs: readonly Round[], key: keyof Round) => median(runs.map((run) => run[key]));
  const toFixed = (value: number) => Number(value.toFixed(2));
  const few = logs[0]?.runs ?? [];
  return logs.map(({ name, runs }) => ({
    log: name,
    firstMs: toFixed(getMedian(runs, 'firstMs')),
    firstRatio: toFixed(getMedian(runs, 'firstMs') / getMedian(few, 'firstMs')),
    nextMs: toFixed(getMedian(runs, 'nextMs')),
    nextRatio: toFixed(getMedian(runs, 'nextMs') / getMedian(few, 'nextMs')),
    listings: getMedian(runs, 'listings'),
    reads: getMedian(runs, 'reads'),
    fewestLines: Math.min(...runs.map(({ lines }) => lines)),
  }));
}

const { values } = parseArgs({
  options: {
    changes: { type: 'string', default: '100000' },
    rounds: { type: 'string', default: '31' },
    out: { type: 'string', default: 'bench/results/changes.json' },
  },
});
const [changes, rounds] = [Number(values.changes), Number(values.rounds)];
const root = mkdtempSync(join(tmpdir(), 'medic-bench-changes-'));
try {
  const logs = await measure(root, changes, rounds);
  const holds = logs.every((log) => Math.max(log.firstRatio, log.nextRatio) <= MAX_RATIO && log.fewestLines > 0);
  const machine = { cores: availableParallelism(), node: process.version, load: loadavg()[0] };
  const run = { bench: 'changes', at: new Date().toISOString(), commit: getMeasuredCommit(), machine };
  const result = { ...run, changes, rounds, bounds: { ratio: MAX_RATIO }, holds, logs };
  writeFileSync(values.out, `${JSON.stringify(result, undefined, 2)}\n`);
  process.stdout.write(`${JSON.stringify({ holds, logs })}\n`);
  process.exitCode = holds ? 0 : 1;
} finally {
  rmSync(root, { recursive: true, force: true });
}
