import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { startAgentRun } from '../app/agents/agent-run.js';
import { parseSubject } from '../app/config/subject.js';
import { bringUpFleet, type RunningFleet } from '../app/instance/bring-up-fleet.js';
import { DEFAULT_WAITS } from '../app/worker/settings.js';
import type { WebConfig } from '../src/config/web.js';
import { ticketId } from '../src/domain/ids.js';
import { openTicket } from '../src/domain/ticket/ticket.js';
import { createArchive } from '../src/evidence/archive.js';
import { createFileStore } from '../src/evidence/file-store.js';
import { startSyntheticCluster } from './synthetic-cluster.js';

/** Number of healthy clusters monitored during the benchmark. */
const CLUSTERS = 50;
const LIMITS = { turns: 30, looks: 60, acts: 4, tokens: 0, usd: 0, wallMs: 3_600_000 };
const ESCALATION_TIMEOUT_MS = 300_000;
export const HISTORY_FILE = 'tests/histories/worker-killed-while-investigating.json';

export interface ManyTickets {
  readonly archived: number;
  readonly open: number;
  /** Path of a workflow history file, which is used as the history of every archived ticket. */
  readonly history: string;
  /** Number of timeline events in each archived ticket. */
  readonly events?: number;
  readonly web?: WebConfig;
}

/**
 * Starts a Medic instance with many archived tickets (`old/N`) and open tickets (`files/N`). Calls `measure` with the
 * instance and the number of open tickets. The open tickets are created by submitting files that no agent accepts, so
 * they are escalated.
 */
export async function withManyTickets(
  options: ManyTickets,
  measure: (running: RunningFleet, open: number) => Promise<void>,
): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'medic-reading-'));
  await fillArchive(home, options);
  const clusters = await Promise.all(
    Array.from({ length: CLUSTERS }, (_, id) => startSyntheticCluster({ id, stores: 3, regions: 10 })),
  );
  const running = await bringUpFleet({
    home,
    profile: 'real',
    reasoner: { kind: 'rules' },
    temporal: null,
    ports: {},
    web: options.web,
    report: () => {},
    subjects: clusters.map(({ endpoint }, id) => buildSubject(endpoint, id)),
  });
  try {
    for (let number = 1; number <= options.open; number += 1) await openOne(running, number);
    await measure(running, await waitUntilEscalated(running, options.open));
  } finally {
    await running.stop();
    for (const cluster of clusters) cluster.close();
    rmSync(home, { recursive: true, force: true });
  }
}

/** Fills the archive with closed tickets for one service, each with a real ticket's history. */
async function fillArchive(home: string, { archived, history, events = 0 }: ManyTickets): Promise<void> {
  const at = '2026-01-02T03:04:05.000Z';
  const newTicket = { id: ticketId('old', 1), subject: 'old', at, violations: [], recurrenceOf: null, flapping: false };
  const trail = Array.from({ length: events }, (_, index) => ({
    seq: index + 1,
    at,
    type: 'hint' as const,
    by: 'ana',
    text: 'a line of about the usual length '.repeat(4),
  }));
  const opened = openTicket(newTicket, { environment: 'lab', agent: 'on-call-triage', limits: LIMITS, causes: [] });
  const ticket = { ...opened, phase: 'resolved' as const, trail: { events: trail, nextSeq: events + 1 } };
  await createArchive({ home }).save({
    ticket,
    closedAt: at,
    phase: 'resolved',
    trail,
    report: '#\n',
    history: readFileSync(history, 'utf8'),
  });
  const record = readFileSync(join(home, 'tickets', 'old-1.json'), 'utf8');
  for (let number = 2; number <= archived; number += 1)
    writeFileSync(join(home, 'tickets', `old-${number}.json`), record.replace('"old/1"', `"old/${number}"`));
}

function buildSubject(endpoint: string, id: number) {
  return parseSubject({
    name: `c${id}`,
    type: 'tikv',
    environment: 'production',
    pd: { endpoints: [endpoint] },
  });
}

async function openOne({ client, home }: RunningFleet, number: number): Promise<void> {
  await startAgentRun(
    {
      client,
      evidence: createFileStore({ home }),
      secrets: [],
      now: Date.now,
      nextNumber: async () => number,
      getWaitTimeouts: async () => DEFAULT_WAITS,
    },
    {
      agent: { name: 'files', limits: LIMITS },
      material: [{ name: 'app.log', text: `line ${number}` }],
      title: `app.log of build ${number}`,
      askedBy: null,
      unrouted: 'no agent handles this kind of log',
    },
  );
}

/** Waits until all tickets are escalated or the timeout expires. Returns the number escalated. */
async function waitUntilEscalated({ client }: RunningFleet, open: number): Promise<number> {
  const query = 'WorkflowType = "ticket" AND ExecutionStatus = "Running" AND MedicPhase = "escalated"';
  for (const end = Date.now() + ESCALATION_TIMEOUT_MS; ; await pause(5_000)) {
    const { count } = await client.workflow.count(query);
    if (count >= open || Date.now() > end) return count;
  }
}
