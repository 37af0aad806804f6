import * as z from 'zod';
import { VERDICTS, type Verdict } from '../../src/domain/ticket/rating.js';
import type { MessageRef } from './records.js';

interface MemberAction {
  /** The action's ID, which stays the same if Slack delivers the action more than once. */
  readonly id: string;
  readonly member: string;
  /** The first message of the thread. */
  readonly thread: MessageRef;
}

export interface Click extends MemberAction {
  readonly kind: 'approve' | 'deny';
  /** The ID of the approval request on which the button appeared. See `getCardId`. */
  readonly card: string;
}

export interface Reply extends MemberAction {
  readonly kind: 'reply';
  readonly text: string;
}

export interface RatingClick extends MemberAction {
  readonly kind: 'rate';
  readonly verdict: Verdict;
  readonly diagnosisId: string;
  readonly correction?: string;
}

/** A click on the button under an answer. `thread` is that answer's own message. */
export interface HintClick extends MemberAction {
  readonly kind: 'hint';
  readonly question: number;
}

export type Incoming = Click | RatingClick | HintClick | Reply;

const Id = z.string().min(1).max(64);

const BlockActions = z.object({
  type: z.literal('block_actions'),
  user: z.object({ id: Id }),
  container: z.object({ type: z.literal('message'), channel_id: Id, message_ts: Id }),
  actions: z.tuple([
    z.object({ action_id: z.enum(['approve', 'deny', 'hint', ...VERDICTS]), value: z.string(), action_ts: Id }),
  ]),
});

/** A click also carries what the member has typed into the message's fields, by block ID and then by action ID. */
const TypedCorrection = z.object({
  state: z.object({ values: z.object({ rating: z.object({ correction: z.object({ value: z.string() }) }) }) }),
});

/** Edits, deletions and messages from apps, including Medic's own app, do not match. */
const ThreadReply = z.object({
  type: z.literal('event_callback'),
  event: z.object({
    type: z.literal('message'),
    subtype: z.enum(['thread_broadcast', 'file_share']).optional(),
    bot_id: z.null().optional(),
    channel: Id,
    user: Id,
    ts: Id,
    thread_ts: Id,
    text: z.string().trim().min(1),
  }),
});

/** Parses the payload of a Socket Mode envelope. Returns `null` for anything but a button click or a thread reply. */
export function parseIncoming(payload: unknown): Incoming | null {
  const click = BlockActions.safeParse(payload).data;
  if (click) {
    const [{ action_id: kind, value, action_ts }] = click.actions;
    const { channel_id: channel, message_ts: ts } = click.container;
    const action = { id: `click ${click.user.id} ${action_ts}`, member: click.user.id, thread: { channel, ts } };
    if (kind === 'approve' || kind === 'deny') return { ...action, kind, card: value };
    if (kind === 'hint') return { ...action, kind, question: Number(value) };
    const correction = TypedCorrection.safeParse(payload).data?.state.values.rating.correction.value;
    return { ...action, kind: 'rate', verdict: kind, diagnosisId: value, correction };
  }
  const event = ThreadReply.safeParse(payload).data?.event;
  if (!event) return null;
  const { channel, user: member, ts, thread_ts, text } = event;
  const thread = { channel, ts: thread_ts };
  return { kind: 'reply', id: `reply ${channel} ${ts}`, member, thread, text: decodeMarkup(text) };
}

/** Slack wraps links in `<...>`, and escapes `&`, `<` and `>`. */
const decodeMarkup = (text: string): string =>
  text
    .replace(/<([^<>|]*)(?:\|([^<>]*))?>/g, (_whole, target: string, label?: string) =>
      label && !target.endsWith(label) ? `${label} (${target})` : label || target,
    )
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&');
