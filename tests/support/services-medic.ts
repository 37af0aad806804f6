import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { createTicketRepository, type TicketRepository } from '../../app/client/ticket-repository.js';
import { waitForAnswer } from '../../app/client/wait-for-answer.js';
import { loadMedicConfig } from '../../app/config/medic.js';
import { bringUpFleet, type FleetOptions } from '../../app/instance/bring-up-fleet.js';
import type { TicketId } from '../../src/domain/ids.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import { listNodesWithSnapshots } from '../../src/drift/snapshot/store.js';
import { createArchive } from '../../src/evidence/archive.js';
import { openHomeStore } from '../../src/evidence/home.js';
import { compiledFile } from '../../src/util/package-root.js';
import type { TicketStatus } from '../../workflows/contract.js';
import { until } from './until.js';

export interface CliResult {
  readonly exitCode?: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A complete Medic instance for the services in a folder's medic.yaml, with one approver. */
export interface ServicesMedic {
  /** Runs the CLI in the folder that holds medic.yaml. */
  cli(...args: string[]): Promise<CliResult>;
  /** Waits until an open ticket proposes a repair for a cause such as `process-dead(web-1)`. */
  waitForProposal(subject: string, cause: { readonly class: string; readonly target: string }): Promise<TicketId>;
  /** Waits until one of the subject's tickets, open or closed, satisfies the `matches` predicate. */
  waitForTicket(subject: string, what: string, matches: (status: TicketStatus) => boolean): Promise<TicketStatus>;
  /**
   * Approves the ticket's proposal, and waits for the ticket to reach `phase`. Approves again if a change in the
   * service's state invalidates the approval, which can happen on a busy machine.
   */
  approveUntil(ticket: TicketId, phase: 'resolved' | 'escalated'): Promise<TicketStatus>;
  /** Lists every ticket, open or closed. */
  listTickets(): Promise<readonly TicketStatus[]>;
  timeline(ticket: TicketId): Promise<readonly TimelineEvent[]>;
  stop(): Promise<void>;
}

/** A generous timeout for loaded machines. A wait ends as soon as its condition is met. */
const DEADLINE_MS = 240_000;

/** Runs the built CLI in `folder`, which holds medic.yaml, Medic's home directory and the approver's key. */
export const runCli = (folder: string, env: NodeJS.ProcessEnv, args: readonly string[]): Promise<CliResult> =>
  execa(process.execPath, [compiledFile('app/cli/main.ts'), ...args], {
    cwd: folder,
    env: {
      ...env,
      MEDIC_HOME: join(folder, 'home'),
      MEDIC_CONFIG: join(folder, 'medic.yaml'),
      MEDIC_IDENTITY: join(folder, 'identity'),
    },
    reject: false,
    stdin: 'ignore',
  });

export async function startServicesMedic(
  folder: string,
  {
    env,
    reasoner = { kind: 'rules' },
    profile = 'fast',
  }: { readonly env: NodeJS.ProcessEnv } & Partial<Pick<FleetOptions, 'reasoner' | 'profile'>>,
): Promise<ServicesMedic> {
  const [home, configFile] = [join(folder, 'home'), join(folder, 'medic.yaml')];
  const cli = (...args: string[]) => runCli(folder, env, args);
  appendFileSync(configFile, await createApprover(cli));
  const { subjects } = await loadMedicConfig(configFile);
  const running = await bringUpFleet({
    home,
    configFile,
    subjects,
    reasoner,
    profile,
    temporal: null,
    ports: {},
    workerEnv: { ...process.env, ...env },
    waits: { gateRetryMs: 500 },
    report: () => {},
  });
  const tickets = createTicketRepository({ client: running.client, archive: createArchive({ home }) });
  return { cli, ...createTicketHelpers(tickets, cli), stop: running.stop };
}

/**
 * Answers for which the policy did not judge the quorum. Either the ticket moved on while the plan was being sent, or a
 * busy worker's cluster state was too old, so that the plan was refused only for its scope.
 */
const QUORUM_NOT_JUDGED = /MEDIC_(DECIDE_STALE|DECIDE_NOTHING_PENDING|AMEND_OVERTAKEN|POLICY_SCOPE)/;

/** Replaces a ticket's plan with one that stops `unit` on `node`, and returns what the CLI answers. */
export function amendToStop(
  { cli }: ServicesMedic,
  { folder, ticket, node, unit }: { folder: string; ticket: TicketId; node: string; unit: string },
): Promise<{ readonly exitCode?: number; readonly output: string }> {
  const step = { describe: `stop ${node}`, target: node, host: node, command: `sudo -n systemctl stop ${unit}` };
  writeFileSync(join(folder, 'plan.json'), JSON.stringify({ steps: [step] }));
  let output = '';
  return until(
    `${ticket} judges the plan`,
    async () => {
      const answer = await cli('amend', ticket, '--file', 'plan.json', '--reason', 'try it', '--approve');
      output = answer.stdout + answer.stderr;
      return QUORUM_NOT_JUDGED.test(output) ? undefined : { exitCode: answer.exitCode, output };
    },
    { deadlineMs: DEADLINE_MS, everyMs: 1_000, seen: () => output },
  );
}

/** Waits until the Medic that runs in `folder` has stored a healthy snapshot of a node. */
export async function waitForSnapshot(folder: string, subject: string, node: string): Promise<void> {
  const store = openHomeStore(join(folder, 'home'));
  const find = async () => (await listNodesWithSnapshots(store, subject)).find((name) => name === node);
  await until(`a snapshot of ${node}`, find, { deadlineMs: 180_000, everyMs: 250 });
}

/** Creates an approver's key, and returns the lines that add the approver to medic.yaml. */
export async function createApprover(cli: ServicesMedic['cli']): Promise<string> {
  const { stdout } = await cli('identity', 'create', '--name', 'ana');
  const [key] = /ed25519:[\w-]+/.exec(stdout) ?? [];
  return `\npeople: [{ name: ana, key: "${key}", roles: [oncall] }]\nroles: { oncall: { approve: [reversible], subjects: [all] } }\n`;
}

/** Builds the test helpers that wait for tickets and approve them. Medic may run locally or on another host. */
export function createTicketHelpers(
  tickets: TicketRepository,
  cli: ServicesMedic['cli'],
): Omit<ServicesMedic, 'cli' | 'stop'> {
  // A listing queries every open ticket, and a flood of queries starves a busy worker. Concurrent waits share the next.
  let previous: Promise<unknown> = Promise.resolve();
  let next: Promise<readonly TicketStatus[]> | undefined;
  const listTogether = () => {
    next ??= previous.then(() => {
      next = undefined;
      return tickets.list();
    });
    previous = next.catch(() => null);
    return next;
  };
  const waitForTicket: ServicesMedic['waitForTicket'] = (subject, what, matches) => {
    let seen: readonly TicketStatus[] = [];
    let failure = '';
    const list = () =>
      listTogether().catch((error: unknown) => {
        failure = String(error);
        return [];
      });
    return until(
      `a ticket of ${subject}: ${what}`,
      async () => {
        seen = (await list()).filter((status) => status.subject === subject);
        return seen.find(matches);
      },
      {
        deadlineMs: DEADLINE_MS,
        everyMs: 1_000,
        seen: () => ({
          failure,
          tickets: seen.map(({ ticket, phase, symptom, belief, brief }) => [ticket, phase, symptom, belief, brief]),
        }),
      },
    );
  };

  return {
    waitForTicket,
    async waitForProposal(subject, cause) {
      const matches = ({ phase, pending }: TicketStatus) =>
        phase === 'awaiting-approval' &&
        pending?.proposal.cause.class === cause.class &&
        pending.proposal.cause.target === cause.target;
      return (await waitForTicket(subject, `a repair for ${cause.class} on ${cause.target}`, matches)).ticket;
    },
    approveUntil(ticket, phase) {
      let seen: unknown;
      return until(
        `${ticket} is ${phase}`,
        async () => {
          const status = await tickets.status(ticket).catch(() => undefined);
          const answer =
            status?.phase === 'awaiting-approval' &&
            (await cli('approve', ticket, '--reason', 'the diagnosis is right'));
          seen = { phase: status?.phase, waitsFor: status?.waitsFor, brief: status?.brief, answer };
          return status?.phase === phase ? status : undefined;
        },
        { deadlineMs: DEADLINE_MS, everyMs: 1_000, seen: () => seen },
      );
    },
    listTickets: () => waitForAnswer(() => tickets.list()),
    timeline: (ticket) => waitForAnswer(() => tickets.timeline(ticket)),
  };
}
