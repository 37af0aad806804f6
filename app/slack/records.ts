import { createHash } from 'node:crypto';
import type { TicketId } from '../../src/domain/ids.js';
import type { ObjectStore } from '../../src/evidence/object-store.js';
import { readJson } from '../../src/evidence/object-store.js';

/** A message in Slack. `ts` is its ID within the channel. */
export interface MessageRef {
  readonly channel: string;
  readonly ts: string;
}

export interface Thread extends MessageRef {
  readonly ticket: TicketId;
  /** The ticket's web page. */
  readonly url?: string;
  /** What the thread's first message showed when it was last updated: a hash of its content, and the ticket phase. */
  readonly shown?: { readonly digest: string; readonly phase: string };
}

/** The Slack connector's persistent state. It is kept in the storage that all workers share. */
export interface SlackRecords {
  listThreads(ticket: TicketId): Promise<Thread[]>;
  saveThread(thread: Thread): Promise<void>;
  /** Lets `findTicket` recognise a message whose buttons can be clicked. */
  saveMessage(message: MessageRef, ticket: TicketId): Promise<void>;
  findTicket(message: MessageRef): Promise<TicketId | null>;
  /** Only the first claim returns true, even if Slack delivers an event several times or to several workers. */
  claimIncoming(id: string): Promise<boolean>;
}

/** Returns a short hash that is safe as a file name and as a block ID. */
export const getDigest = (value: unknown): string =>
  createHash('sha256').update(JSON.stringify(value)).digest('hex').slice(0, 32);

export function createSlackRecords(objects: ObjectStore): SlackRecords {
  const getThreadsFolder = (ticket: TicketId) => `slack/threads/${ticket}`;
  const getOwnerName = ({ channel, ts }: MessageRef) => `slack/messages/${getDigest([channel, ts])}`;
  async function saveMessage(message: MessageRef, ticket: TicketId): Promise<void> {
    const owner = getOwnerName(message);
    if (!(await objects.has(owner))) await objects.write(owner, JSON.stringify(ticket));
  }
  return {
    saveMessage,
    async listThreads(ticket) {
      const folder = getThreadsFolder(ticket);
      const names = (await objects.list(folder)).filter((name) => /^\w+\.json$/.test(name));
      const threads = await Promise.all(names.map((name) => readJson<Thread>(objects, `${folder}/${name}`)));
      return threads.filter((thread) => thread !== null);
    },
    async saveThread(thread) {
      await saveMessage(thread, thread.ticket);
      await objects.write(`${getThreadsFolder(thread.ticket)}/${thread.channel}.json`, JSON.stringify(thread));
    },
    findTicket: (message) => readJson<TicketId>(objects, getOwnerName(message)),
    claimIncoming: (id) => objects.create(`slack/received/${getDigest(id)}`, id),
  };
}
