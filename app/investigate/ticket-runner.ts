import type { Client } from '@temporalio/client';
import { DefaultLogger, NativeConnection, Runtime, Worker } from '@temporalio/worker';
import { HEARTBEAT_THROTTLE_MS } from '../../activities/heartbeats.js';
import { resolveKnowledgeFolder } from '../../src/config/knowledge.js';
import { instant, type TicketId, ticketId, ticketWorkflowId } from '../../src/domain/ids.js';
import { FIRST_INQUIRY_NUMBER } from '../../src/domain/ticket/inquiry.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { createArchive } from '../../src/evidence/archive.js';
import { openHomeStore } from '../../src/evidence/home.js';
import type { BookkeepingActivities } from '../../workflows/activity-contract.js';
import { MESSAGES, type StopSignal, type TicketInput, WORKFLOWS } from '../../workflows/contract.js';
import { buildTicketStartOptions } from '../../workflows/ticket-start.js';
import type { Inquiry } from '../ask/inquiry.js';
import { connectClient } from '../client/connection.js';
import { createPayloadCodec } from '../client/payload-codec.js';
import { openKeyring } from '../client/payload-keys.js';
import { createTicketRepository } from '../client/ticket-repository.js';
import { loadMedicConfig } from '../config/medic.js';
import { createDiagnosisActivities } from '../worker/activities.js';
import { createNarrativeSink, type TicketEventListener } from '../worker/narrative-sink.js';
import { createFailureRedactor } from '../worker/redact-failures.js';
import { readWorkflowBundle } from '../worker/workflow-bundle.js';
import type { Incident } from './incidents.js';
import type { StartServer } from './temporary-server.js';

export interface RunnerOptions {
  readonly startServer: StartServer;
  readonly onEvent: TicketEventListener;
  readonly onProgress: (message: string) => void;
  /** Aborts the running tickets, which are archived as far as they got. */
  readonly signal: AbortSignal;
}

type Asked = NonNullable<TicketInput['inquiry']>;

export type RunTicket = (incident: Incident, asked: Asked) => Promise<Ticket>;

const TASK_QUEUE = 'inquiry';
const MAX_WALL_MS = 300_000;

/**
 * Runs tickets on a temporary server. Their worker has no activity that acts or notifies. Only their evidence and archive
 * go to the home directory.
 */
export async function withTicketRunner<T>(
  inquiry: Inquiry,
  options: RunnerOptions,
  use: (run: RunTicket) => Promise<T>,
): Promise<T> {
  const endpoint = await options.startServer();
  const ends: (() => unknown)[] = [];
  try {
    const { client, connection } = await connectClient(endpoint);
    ends.push(() => connection.close());
    installRuntime(options.onProgress);
    const native = await NativeConnection.connect(endpoint);
    ends.push(() => native.close());
    const activities = await createActivities(inquiry, client);
    const secrets = { known: inquiry.secrets };
    const worker = await Worker.create({
      connection: native,
      taskQueue: TASK_QUEUE,
      workflowBundle: readWorkflowBundle(),
      activities,
      sinks: createNarrativeSink(options.onEvent, 'live'),
      maxHeartbeatThrottleInterval: HEARTBEAT_THROTTLE_MS,
      dataConverter: { payloadCodecs: [createPayloadCodec(secrets, openKeyring(process.env))] },
      interceptors: { activity: [createFailureRedactor(secrets)] },
    });
    const { home } = inquiry.settings;
    return await worker.runUntil(
      use((incident, asked) => runTicket(incident, { ...options, ...activities, asked, client, home })),
    );
  } finally {
    for (const end of ends.reverse()) await end();
  }
}

function installRuntime(print: (message: string) => void): void {
  Runtime.install({
    // Temporal retries a failed activity or workflow task, which would otherwise look like a hang.
    logger: new DefaultLogger('WARN', ({ message, meta }) => {
      if (meta?.error instanceof Error) print(`warning: ${message}: ${meta.error.message}`);
    }),
    telemetryOptions: { logging: { filter: { core: 'ERROR', other: 'ERROR' }, forward: {} } },
    shutdownSignals: [],
  });
}

async function createActivities({ settings, subjectContexts, evidence, secrets, changeLog }: Inquiry, client: Client) {
  const config = await loadMedicConfig(settings.configFile);
  return createDiagnosisActivities({
    settings: { ...settings, web: undefined },
    subjectContexts,
    evidence,
    secrets,
    changeLog,
    client,
    archive: createArchive(settings),
    dispatcher: { listOpenTickets: async () => [], countRecentRuns: async () => 0 },
    getConfig: async () => config,
    getKnowledgeFolder: async () => resolveKnowledgeFolder(config, { ...settings, otherwise: settings.knowledgeDir }),
    autonomy: 'observe',
    now: Date.now,
  });
}

interface RunDeps extends RunnerOptions, Pick<BookkeepingActivities, 'admit'> {
  readonly asked: Asked;
  readonly client: Client;
  readonly home: string;
}

async function runTicket({ subject, violations }: Incident, { client, home, admit, asked, signal }: RunDeps) {
  const id = await claimTicketId(home, subject);
  const { times, joinsIncidents: _joins, limits, ...settings } = await admit({ subject, ticket: id });
  const input: TicketInput = {
    filing: { id, subject, at: instant(Date.now()), violations, recurrenceOf: null, flapping: false },
    admission: { ...settings, limits: { ...limits, wallMs: Math.min(limits.wallMs, MAX_WALL_MS) } },
    times,
    inquiry: asked,
  };
  const handle = await client.workflow.start(WORKFLOWS.ticket, {
    workflowId: ticketWorkflowId(id),
    taskQueue: TASK_QUEUE,
    args: [input],
    workflowExecutionTimeout: 3 * MAX_WALL_MS,
    ...buildTicketStartOptions(input),
  });
  // The signal fails if the ticket has just ended.
  const abort = () =>
    void handle.signal<[StopSignal]>(MESSAGES.abort, { by: asked.by, reason: 'interrupted' }).catch(() => {});
  if (signal.aborted) abort();
  signal.addEventListener('abort', abort);
  await handle.result().finally(() => signal.removeEventListener('abort', abort));
  return createTicketRepository({ client: null, archive: createArchive({ home }) }).ticket(id);
}

/** Two commands can run at once in one home directory, and a ticket is archived only when it ends. */
async function claimTicketId(home: string, subject: string): Promise<TicketId> {
  const objects = openHomeStore(home);
  const archived = new Set(await createArchive({ home }).ids());
  for (let number = FIRST_INQUIRY_NUMBER; ; number += 1) {
    const id = ticketId(subject, number);
    if (!archived.has(id) && (await objects.create(`tickets/claimed/${subject}-${number}`, ''))) return id;
  }
}
