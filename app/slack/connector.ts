import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { SlackAppConfig } from '../../src/config/slack.js';
import { MedicError } from '../../src/domain/errors.js';
import type { TicketId } from '../../src/domain/ids.js';
import type { Notification } from '../../src/domain/ticket/notification.js';
import type { QuestionKey } from '../../src/domain/ticket/question.js';
import type { Rating } from '../../src/domain/ticket/rating.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { Delivery } from '../../src/notify/post.js';
import { getBackoffMs } from '../../src/util/backoff.js';
import { withCommandName } from '../../src/util/command-name.js';
import { pause } from '../../src/util/pause.js';
import type { QuestionAccess } from '../client/questions.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import type { MedicConfig } from '../config/medic.js';
import { answerTicket } from './answers.js';
import { describeFailure, openWebClient } from './api.js';
import { LITERAL_TEXT } from './blocks.js';
import { type Incoming, parseIncoming } from './incoming.js';
import { buildTextMessage } from './messages.js';
import { postAnswer } from './post-answer.js';
import { createSlackRecords } from './records.js';
import { keepConnected } from './socket.js';
import { deliverToChannel, refreshThreads, type ThreadDeps } from './threads.js';

interface RefreshQueueOptions {
  readonly refresh: (ticket: TicketId, isForced: boolean) => Promise<void>;
  /** Pause before each round of updates. Changes to a ticket within one pause become one update. */
  readonly pauseMs: number;
  readonly warn: (message: string) => void;
  readonly signal: AbortSignal;
}

const MAX_ATTEMPTS = 10;
const MAX_BACKOFF_MS = 60_000;

interface QueuedRefresh {
  readonly isForced: boolean;
  readonly attempt: number;
}

/** Updates the messages of one ticket at a time, with retries. */
interface RefreshQueue {
  schedule(ticket: TicketId, isForced?: boolean): void;
  waitUntilIdle(): Promise<void>;
}

export function createRefreshQueue({ refresh, pauseMs, warn, signal }: RefreshQueueOptions): RefreshQueue {
  const queued = new Map<TicketId, QueuedRefresh>();
  let isRunning = false;
  let draining = Promise.resolve();

  function add(ticket: TicketId, { isForced, attempt }: QueuedRefresh): void {
    queued.set(ticket, { isForced: isForced || queued.get(ticket)?.isForced === true, attempt });
  }

  async function runOne(ticket: TicketId): Promise<void> {
    const { isForced = false, attempt = 1 } = queued.get(ticket) ?? {};
    queued.delete(ticket);
    try {
      await refresh(ticket, isForced);
    } catch (error) {
      const { why, isPermanent, afterMs } = describeFailure(error);
      if (isPermanent || attempt >= MAX_ATTEMPTS) return warn(`the Slack message of ${ticket} is out of date: ${why}`);
      add(ticket, { isForced, attempt: attempt + 1 });
      await pause(afterMs ?? getBackoffMs(attempt, { firstMs: pauseMs, maxMs: MAX_BACKOFF_MS }), signal);
    }
  }

  async function drain(): Promise<void> {
    isRunning = true;
    while (queued.size > 0 && !signal.aborted) {
      await pause(pauseMs, signal);
      for (const ticket of [...queued.keys()]) if (!signal.aborted) await runOne(ticket);
    }
    isRunning = false;
  }

  return {
    schedule(ticket, isForced = false) {
      add(ticket, { isForced, attempt: 1 });
      if (!isRunning) draining = drain();
    },
    waitUntilIdle: () => draining,
  };
}

export interface ConnectorOptions extends Omit<ThreadDeps, 'getApp' | 'tickets'>, QuestionAccess {
  readonly getConfig: () => Promise<Pick<MedicConfig, 'slack' | 'authority'>>;
  readonly tickets: Pick<TicketRepository, 'ticket' | 'listRunning'>;
  readonly log: Pick<Logger, 'info' | 'warn'>;
  /**
   * Pause before updating a message or reconnecting.
   *
   * @default 1_000
   */
  readonly pauseMs?: number;
}

/** Connects one worker to Slack. Each worker has its own connection, and Slack sends each payload to one of them. */
export interface SlackConnector {
  deliver(notification: Notification, channel: string): Promise<Delivery>;
  /** Throws if another attempt may succeed. */
  postAnswer(question: QuestionKey): Promise<void>;
  /** Schedules an update of the ticket's messages, if the event changes what they show. */
  onTicketEvent(ticket: TicketId, event: Pick<TimelineEvent, 'type'>): void;
  close(): Promise<void>;
}

const SHOWN_EVENTS: readonly TimelineEvent['type'][] = [
  'moved',
  'asked',
  'decided',
  'sighted',
  'cleared',
  'related',
  'closed',
];
const MAX_RESPONSE_ATTEMPTS = 3;
const PAUSES_PER_RATING_POLL = 60;

/** Starts connecting in the background, so that a Slack outage never delays or stops the worker. */
export function startSlackConnector(options: ConnectorOptions): SlackConnector {
  const { getConfig, tickets, env, log, pauseMs = 1_000 } = options;
  const stopped = new AbortController();
  const common = { pauseMs, signal: stopped.signal, warn: (message: string) => log.warn(message) };
  const records = createSlackRecords(options.objects);
  const getApp = async () => requireApp(await getConfig());
  const deps: ThreadDeps = { ...options, getApp };
  const updates = createRefreshQueue({ ...common, refresh: (id, isForced) => refreshThreads(id, isForced, deps) });
  const handling = new Set<Promise<void>>();

  function runInBackground(what: string, work: Promise<void>): void {
    const running = work
      .catch((error: unknown) => log.warn(`could not ${what}: ${describeFailure(error).why}`))
      .finally(() => handling.delete(running));
    handling.add(running);
  }

  async function handle(incoming: Incoming): Promise<void> {
    const ticket = await records.findTicket(incoming.thread);
    if (!ticket || !(await records.claimIncoming(incoming.id))) return;
    const config = await getConfig();
    const context = { ...options, app: requireApp(config), people: config.authority.people };
    const response = await tickets
      .ticket(ticket)
      .then((state) => answerTicket(incoming, state, context))
      .catch((error: unknown) => {
        // Refresh the message after a failed click, because the message may be out of date.
        if (incoming.kind !== 'reply') updates.schedule(ticket, true);
        return describeRefusal(error, ticket);
      });
    if (incoming.kind === 'rate') updates.schedule(ticket);
    log.info({ ticket, member: incoming.member, kind: incoming.kind }, `Slack: ${response}`);
    await respond(incoming, response);
  }

  /** Responds to a Slack user's click or reply with a message that only that user can see. */
  async function respond(incoming: Incoming, response: string, attempt = 1): Promise<void> {
    const { member: user, thread, kind } = incoming;
    const { text, blocks } = buildTextMessage(response);
    const place = { channel: thread.channel, ...(kind === 'reply' && { thread_ts: thread.ts }) };
    try {
      const web = await openWebClient(await getApp(), env);
      await web.chat.postEphemeral({ ...LITERAL_TEXT, ...place, user, text, blocks: [...blocks] });
    } catch (error) {
      const { afterMs } = describeFailure(error);
      if (afterMs === null || attempt >= MAX_RESPONSE_ATTEMPTS) throw error;
      await sleep(afterMs, undefined, { signal: stopped.signal });
      await respond(incoming, response, attempt + 1);
    }
  }

  /** A message shows an outdated phase if a worker stops just after its ticket changes phase. */
  async function catchUp(): Promise<void> {
    for (const { ticket, phase } of await tickets.listRunning())
      if ((await records.listThreads(ticket)).some(({ shown }) => shown?.phase !== phase)) updates.schedule(ticket);
  }

  /** A rating from the page or the command line is no event of the ticket's workflow, so the storage is polled. */
  async function followRatings(): Promise<void> {
    let known: ReadonlyMap<TicketId, Rating> | undefined;
    while (!stopped.signal.aborted) {
      const latest = await options.ratings.list().catch(() => known);
      for (const [ticket, { at }] of latest ?? []) if (known && known.get(ticket)?.at !== at) updates.schedule(ticket);
      known = latest;
      await pause(PAUSES_PER_RATING_POLL * pauseMs, stopped.signal);
    }
  }

  function onPayload(payload: unknown): void {
    const incoming = parseIncoming(payload);
    if (incoming) runInBackground('respond in Slack', handle(incoming));
  }

  runInBackground('connect to Slack', keepConnected({ ...common, getApp, env, onPayload }));
  runInBackground('update the messages in Slack', catchUp());
  runInBackground('show ratings in Slack', followRatings());
  return {
    deliver: (notification, channel) => deliverToChannel(notification, channel, deps),
    postAnswer: (question) =>
      postAnswer(question, { ...deps, questions: options.questions }).catch((error: unknown) => {
        const { why, isPermanent } = describeFailure(error);
        // The SDK's own error may quote a request header.
        if (!isPermanent) throw new Error(why);
        log.warn(`could not post an answer about ${question.ticket} in Slack: ${why}`);
      }),
    onTicketEvent(ticket, { type }) {
      if (SHOWN_EVENTS.includes(type)) updates.schedule(ticket);
    },
    async close() {
      stopped.abort();
      await Promise.all([...handling, updates.waitUntilIdle()]);
    },
  };
}

function requireApp({ slack }: Pick<MedicConfig, 'slack'>): SlackAppConfig {
  if (!slack) throw new MedicError('MEDIC_CONFIG_INVALID', 'medic.yaml no longer has a `slack` section');
  return slack;
}

const describeRefusal = (error: unknown, ticket: TicketId): string =>
  error instanceof MedicError
    ? withCommandName(`Not accepted: ${error.message} (${error.code})`)
    : `${ticket} is not responding, so Medic cannot tell whether your click or reply was received. Check the ticket, then try again.`;
