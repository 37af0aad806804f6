import type { WebClient } from '@slack/web-api';
import type { ObjectStore } from '../../src/evidence/object-store.js';
import { readJson } from '../../src/evidence/object-store.js';
import { describeFailure, PostInProgress, REQUEST_TIMEOUT_MS } from './api.js';
import { LITERAL_TEXT, type SlackMessage } from './blocks.js';
import { getDigest } from './records.js';

/*
 * A message that must be posted only once. Slack has no idempotency keys, so each attempt to post is recorded before it
 * starts, and the message carries a marker. If an attempt ends without a clear result, the next attempt looks for the
 * marker in Slack before posting.
 */

export interface Post {
  /** Identifies the message. Only one message with this key is posted to the channel. */
  readonly key: string;
  /** The notification that causes the post. */
  readonly event: string;
  readonly channel: string;
  /** The thread to reply in. With `isBroadcast`, the reply also appears in the channel. */
  readonly thread?: { readonly ts: string; readonly isBroadcast: boolean };
  readonly message: SlackMessage;
}

export interface PostDeps {
  readonly web: WebClient;
  readonly objects: ObjectStore;
  readonly now: () => number;
}

interface Attempt {
  readonly at: number;
  readonly event: string;
  /** ID of the posted message. */
  readonly ts?: string;
  readonly isRejected?: true;
}

/** After this time, an attempt with no recorded result can no longer be in flight. */
const MAX_ATTEMPT_MS = 3 * REQUEST_TIMEOUT_MS;
/** Allowance for the difference between this machine's clock and Slack's. */
const CLOCK_SKEW_MS = 5 * 60_000;
const PAGE_SIZE = 200;

/**
 * Posts a message unless it has been posted, by this worker or another.
 *
 * @returns The message's ID, and the notification that caused it to be posted.
 * @throws PostInProgress, or an error from the SDK or the store. The call can be repeated safely.
 */
export async function postOnce(post: Post, deps: PostDeps): Promise<{ ts: string; event: string }> {
  const { objects, now } = deps;
  const marker = `medic-${getDigest([post.channel, post.key])}`;
  const folder = `slack/posts/${marker}`;
  const count = (await objects.list(folder)).filter((name) => /^\d+$/.test(name)).length;
  const last = count > 0 ? await readJson<Attempt>(objects, `${folder}/${count}`) : null;
  if (last?.ts) return { ts: last.ts, event: last.event };
  if (last && !last.isRejected) {
    const isOver = now() - last.at > MAX_ATTEMPT_MS;
    const ts = await findMarked(deps.web, post, marker, last.at - CLOCK_SKEW_MS);
    if (ts) {
      await objects.write(`${folder}/${count}`, JSON.stringify({ ...last, ts }));
      return { ts, event: last.event };
    }
    if (!isOver) throw new PostInProgress();
  }
  const name = `${folder}/${count + 1}`;
  const attempt: Attempt = { at: now(), event: post.event };
  if (!(await objects.create(name, JSON.stringify(attempt)))) throw new PostInProgress();
  const ts = await send(deps.web, post, marker).catch(async (error: unknown) => {
    if (describeFailure(error).isRejected) await objects.write(name, JSON.stringify({ ...attempt, isRejected: true }));
    throw error;
  });
  await objects.write(name, JSON.stringify({ ...attempt, ts }));
  return { ts, event: post.event };
}

async function send(web: WebClient, { channel, thread, message }: Post, marker: string): Promise<string> {
  const common = {
    ...LITERAL_TEXT,
    channel,
    text: message.text,
    blocks: message.blocks.map((block, i) => (i === 0 ? { ...block, block_id: marker } : block)),
    mrkdwn: false,
    unfurl_links: false,
    unfurl_media: false,
  };
  const { ts } = await web.chat.postMessage(
    thread ? { ...common, thread_ts: thread.ts, reply_broadcast: thread.isBroadcast } : common,
  );
  if (!ts) throw new Error('Slack returned no message ID');
  return ts;
}

async function findMarked(
  web: WebClient,
  { channel, thread }: Post,
  marker: string,
  since: number,
): Promise<string | undefined> {
  let cursor: string | undefined;
  do {
    const query = { channel, oldest: (since / 1_000).toFixed(6), limit: PAGE_SIZE, cursor };
    const page = await (thread
      ? web.conversations.replies({ ...query, ts: thread.ts })
      : web.conversations.history(query));
    const found = page.messages?.find(({ bot_id, blocks }) => bot_id && blocks?.[0]?.block_id === marker);
    if (found) return found.ts;
    cursor = page.response_metadata?.next_cursor;
  } while (cursor);
  return undefined;
}
