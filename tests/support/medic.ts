import { chmodSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll } from '@jest/globals';
import { execa } from 'execa';
import { fetchHistoryText } from '../../app/client/history.js';
import { createTicketRepository, type TicketRepository } from '../../app/client/ticket-repository.js';
import { withWaitingReads } from '../../app/client/wait-for-answer.js';
import { type BringUpOptions, bringUp, type RunningMedic } from '../../app/instance/bring-up.js';
import type { ChildEvent } from '../../app/instance/process/supervisor.js';
import { openChaosJournal } from '../../chaos/journal.js';
import type { Injection, TargetSelector } from '../../chaos/protocol.js';
import { healInjection, injectFault } from '../../chaos/run.js';
import type { DispatcherState } from '../../src/domain/dispatch/dispatcher.js';
import { type TicketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { createArchive } from '../../src/evidence/archive.js';
import { compiledFile, packageRoot } from '../../src/util/package-root.js';
import { getDispatcherId, QUERIES, type TicketResult } from '../../workflows/contract.js';
import { runCli } from '../app/cli/command-runner.js';
import { scrubHistory } from './scrub-history.js';
import { until } from './until.js';

/**
 * A complete Medic instance for the tests of one file, with a real Temporal server, a worker and a simulated cluster.
 */
export interface TestMedic {
  readonly running: RunningMedic;
  readonly home: string;
  readonly repository: TicketRepository;
  /** Exits and restarts of child processes so far. */
  readonly events: readonly ChildEvent[];
  getDispatcherState(): Promise<DispatcherState>;
  /** Waits until there are no violations and no open tickets. */
  waitUntilIdle(): Promise<void>;
  kill(target: TargetSelector): Promise<string>;
  /** Injects any fault by name. */
  inject(fault: string, target: TargetSelector): Promise<Injection>;
  heal(injection: Injection): Promise<void>;
  /** Runs the CLI against this instance, in the test process. */
  runCli(...args: string[]): Promise<{ exitCode?: number; stdout: string; stderr: string }>;
  /** Runs the CLI in its own process. A replay needs one, because it configures the Temporal SDK's global runtime. */
  spawnCli: TestMedic['runCli'];
  /** Waits for the next ticket to be opened. */
  waitForNextTicket(): Promise<TicketId>;
  /** Waits for an event of a ticket. */
  waitForEvent(ticket: TicketId, what: string, is: (event: TimelineEvent) => boolean): Promise<TimelineEvent>;
  result(ticket: TicketId): Promise<TicketResult>;
  /** Sends SIGKILL to the named child process and waits until its parent has noticed. */
  killChild(name: 'worker' | 'temporal'): Promise<void>;
  /** Lists the entries in the host's command journal, omitting commands that never started. */
  journal(): string[];
  /**
   * If `MEDIC_RECORD_HISTORIES=FOLDER` is set, writes the ticket's history there, scrubbed so that it can be committed.
   */
  recordHistory(name: string, ticket: TicketId): Promise<void>;
}

/** A generous timeout for loaded machines. Waits end as soon as their condition is met. */
const WAIT_TIMEOUT_MS = 90_000;
/** Polling interval. A worker must answer each poll, so faster polling would slow down the system under test. */
const POLL_INTERVAL_MS = 200;
/** Shorter polling interval for events that a test must react to immediately. */
const EVENT_POLL_INTERVAL_MS = 100;

export interface TestMedicOptions {
  readonly stores?: number;
  readonly reasoner?: BringUpOptions['reasoner'];
  /** Returns variables to add to this process's environment. Called when the worker starts. */
  readonly workerEnv?: () => NodeJS.ProcessEnv;
  /** Returns further options. Called when Medic starts. */
  readonly settings?: () => Pick<BringUpOptions, 'configFile' | 'web'>;
}

export function withMedic(options: TestMedicOptions = {}): TestMedic {
  const home = mkdtempSync(join(tmpdir(), 'medic-e2e-'));
  const events: ChildEvent[] = [];
  const seen = new Set<TicketId>();
  let running: RunningMedic | undefined;
  const need = (): RunningMedic => {
    if (!running) throw new Error('Medic is not up before beforeAll has run');
    return running;
  };
  const getRepository = () => createTicketRepository({ client: need().client, archive: createArchive({ home }) });
  const chaosJournal = () => openChaosJournal(join(home, 'chaos'));
  const inject = async (fault: string, target: TargetSelector): Promise<Injection> =>
    (await injectFault({ fault, labDir: need().labDir, target, journal: chaosJournal() })).injection;
  const getDispatcherState = () =>
    need().client.workflow.getHandle(getDispatcherId('tikv')).query<DispatcherState>(QUERIES.desk);

  beforeAll(async () => {
    running = await bringUp({
      home,
      stage: 'demo',
      profile: 'fast',
      shape: { stores: options.stores ?? 4 },
      reasoner: options.reasoner ?? { kind: 'rules' },
      workerEnv: { ...process.env, ...options.workerEnv?.() },
      ports: {},
      waits: { gateRetryMs: 500 },
      report: (event) => events.push(event),
      ...options.settings?.(),
    });
  }, 180_000);
  afterAll(async () => {
    await running?.stop();
    rmSync(home, { recursive: true, force: true });
  }, 60_000);

  return {
    home,
    events,
    get running() {
      return need();
    },
    get repository() {
      return withWaitingReads(getRepository());
    },
    getDispatcherState,
    async waitUntilIdle() {
      let last: unknown;
      await until(
        'nothing is violated and no ticket is open',
        async () => {
          const state = await getDispatcherState().catch(() => undefined);
          last = state && {
            report: state.lastReport,
            tickets: state.tickets.map((t) => t.id),
          };
          const evaluatedCount = state?.lastReport?.judged ?? 0;
          return state?.lastReport?.quiet && evaluatedCount >= TICKET_OPENING_CHECKS && state.tickets.length === 0
            ? true
            : undefined;
        },
        { deadlineMs: WAIT_TIMEOUT_MS, everyMs: POLL_INTERVAL_MS, seen: () => last },
      );
    },
    kill: async (target) => (await inject('node_kill', target)).target,
    inject,
    heal: async (injection) => void (await healInjection({ injection, journal: chaosJournal() })),
    async runCli(...args) {
      const { code, out, err } = await runCli(...args, '--home', home);
      return { exitCode: code, stdout: out.join('\n'), stderr: err.join('\n') };
    },
    spawnCli: (...args) =>
      execa(process.execPath, [compiledFile('app/cli/main.ts'), ...args, '--home', home], {
        reject: false,
        stdin: 'ignore',
      }),
    async waitForNextTicket() {
      let tickets: DispatcherState['tickets'] | undefined;
      const id = await until(
        'a new ticket',
        async () => {
          tickets = (await getDispatcherState().catch(() => undefined))?.tickets;
          return tickets?.find(({ quiet, id }) => !quiet && !seen.has(id))?.id;
        },
        { deadlineMs: WAIT_TIMEOUT_MS, everyMs: POLL_INTERVAL_MS, seen: () => tickets },
      );
      seen.add(id);
      return id;
    },
    async waitForEvent(ticket, what, is) {
      let last: unknown;
      return until(
        `${ticket}: ${what}`,
        async () => {
          const events_ = await getRepository()
            .timeline(ticket)
            .catch(() => []);
          last = events_.map((e) => e.type);
          return events_.find(is);
        },
        { deadlineMs: WAIT_TIMEOUT_MS, everyMs: EVENT_POLL_INTERVAL_MS, seen: () => last },
      );
    },
    async result(ticket) {
      // Waiting for a ticket's result fails while the Temporal server is down, although the ticket is unaffected, so
      // ignore that failure and retry.
      const ended = () =>
        need()
          .client.workflow.getHandle(ticketWorkflowId(ticket))
          .result()
          .catch(() => undefined) as Promise<TicketResult | undefined>;
      return until(
        `${ticket} to end`,
        async () => {
          const status = await getRepository()
            .status(ticket)
            .catch(() => undefined);
          if (status?.phase === 'escalated') throw new Error(`${ticket} was escalated: ${status.brief}`);
          return status && isClosed(status.phase as Phase) ? ended() : undefined;
        },
        { deadlineMs: WAIT_TIMEOUT_MS, everyMs: POLL_INTERVAL_MS },
      ).catch(async (error: Error) => {
        const timeline = await getRepository()
          .timeline(ticket)
          .catch(() => []);
        const moves = timeline.flatMap((e) => (e.type === 'moved' ? [`${e.at} ${e.to}: ${e.because}`] : []));
        throw new Error([error.message, ...moves.reverse()].join('\n'));
      });
    },
    async killChild(name) {
      const pid = need().processes()[name];
      if (pid === undefined) throw new Error(`${name} does not run`);
      const before = events.length;
      process.kill(name === 'temporal' ? -pid : pid, 'SIGKILL');
      await until(`the death of ${name} to be noticed`, () => events.slice(before).find((e) => e.name === name), {
        deadlineMs: 10_000,
      });
    },
    journal: () => readFolder(join(home, 'journal')).filter((entry) => !wasNeverStarted(join(home, 'journal', entry))),
    async recordHistory(name, ticket) {
      const folder = process.env.MEDIC_RECORD_HISTORIES;
      if (!folder) return;
      const text = await fetchHistoryText(need().client, ticketWorkflowId(ticket));
      writeFileSync(join(folder, `${name}.json`), scrubHistory(text, [home, packageRoot()]));
    },
  };
}

/** Number of ticket-opening health checks. All must be evaluated before a test starts. */
const TICKET_OPENING_CHECKS = 9;

function readFolder(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function wasNeverStarted(entry: string): boolean {
  try {
    return /closed=1|"closed":true/.test(readFileSync(join(entry, 'started'), 'utf8'));
  } catch {
    return false;
  }
}

/**
 * Slows down one `labctl` command, as on a loaded host, so that a test has time to kill a process while it runs.
 * Returns a function that restores the original.
 */
export function slowDownLabctl(labDir: string, commandName: string, seconds: number): () => void {
  const path = join(labDir, 'bin', 'labctl');
  const real = `${path}.real`;
  renameSync(path, real);
  writeFileSync(path, `#!/bin/sh\n[ "$1" = ${commandName} ] && sleep ${seconds}\nexec "${real}" "$@"\n`);
  chmodSync(path, 0o755);
  if (!readFileSync(path, 'utf8').includes(real)) throw new Error('the wrapper was not written');
  return () => renameSync(real, path);
}
