import { APIConnectionTimeoutError, APIUserAbortError } from '@anthropic-ai/sdk';
import { MessageStream } from '@anthropic-ai/sdk/lib/MessageStream';
import type {
  Message,
  MessageCreateParamsNonStreaming,
  RawMessageStreamEvent,
} from '@anthropic-ai/sdk/resources/messages';
import type { ModelConnection } from './platforms/platform.js';

export interface SendOptions {
  readonly stream: boolean;
  /** Timeout for the whole response. The client's own timeout covers only the wait for the first byte. */
  readonly timeoutMs: number;
  /**
   * How long a stream may be silent before its headers, and after them if it has pings. A plain response is silent
   * until it is complete.
   */
  readonly idleTimeoutMs: number;
  readonly signal: AbortSignal | undefined;
}

export type SendResult =
  | { readonly kind: 'received'; readonly message: Message; readonly requestId: string | null }
  /** `events` is the part of a streamed response that arrived before the error. */
  | { readonly kind: 'failed'; readonly error: unknown; readonly events: readonly RawMessageStreamEvent[] };

/** Sends a request once. Never throws. */
export async function sendRequest(
  { messages, lacksPings }: ModelConnection,
  request: MessageCreateParamsNonStreaming,
  { stream, timeoutMs, idleTimeoutMs, signal: cancelled }: SendOptions,
): Promise<SendResult> {
  const late = AbortSignal.timeout(timeoutMs);
  const signal = cancelled ? AbortSignal.any([cancelled, late]) : late;
  const events: RawMessageStreamEvent[] = [];
  try {
    if (!stream) {
      const { data, response } = await messages.create(request, { signal }).withResponse();
      return toResult(data, response.headers);
    }
    // The SDK would tell the server its `timeout`, which a gateway could take as the limit of the whole call.
    const headers = { 'x-stainless-timeout': String(Math.ceil(timeoutMs / 1000)) };
    // The SDK hides pings from this loop, but its own idle timeout counts them.
    const options = { signal, headers, timeout: idleTimeoutMs, streamIdleTimeout: lacksPings ? null : idleTimeoutMs };
    const { data, response } = await messages.create({ ...request, stream }, options).withResponse();
    for await (const event of data) events.push(event);
    signal.throwIfAborted();
    return toResult(await assembleMessage(events), response.headers);
  } catch (error) {
    if (cancelled?.aborted) return { kind: 'failed', error: new APIUserAbortError(), events };
    if (late.aborted) return { kind: 'failed', error: new APIConnectionTimeoutError(), events };
    const isSilent = stream && error instanceof APIConnectionTimeoutError;
    return { kind: 'failed', error: isSilent ? new SilentStream(idleTimeoutMs) : error, events };
  }
}

export class SilentStream extends Error {
  override readonly name = 'SilentStream';

  constructor(idleTimeoutMs: number) {
    super(`the server was silent for too long (\`idleTimeout\` is ${idleTimeoutMs / 1000} s)`);
  }
}

export class NotAMessage extends Error {
  override readonly name = 'NotAMessage';
}

function toResult(message: Message | null | undefined, headers: Headers): SendResult {
  const isMessage = Array.isArray(message?.content) && message.content.every((block) => block?.type !== undefined);
  if (!message || !isMessage) throw new NotAMessage();
  return { kind: 'received', message, requestId: getRequestId(headers) };
}

/** Returns the request ID to quote when contacting the model provider's support team. */
export const getRequestId = (headers: Headers | undefined): string | null =>
  headers?.get('request-id') ?? headers?.get('x-amzn-requestid') ?? headers?.get('x-request-id') ?? null;

/** Joins a stream's events into a message. The SDK requires `usage` objects, which some gateways leave out. */
function assembleMessage(events: readonly RawMessageStreamEvent[]): Promise<Message> {
  if (events.length > 0 && !events.some(({ type }) => type === 'message_start')) throw new NotAMessage();
  const lines = events.map((event) => {
    if (event.type === 'message_start')
      return { ...event, message: { ...event.message, content: [], usage: event.message.usage ?? {} } };
    return event.type === 'message_delta' ? { ...event, usage: event.usage ?? {} } : event;
  });
  const body = new Blob(lines.map((line) => `${JSON.stringify(line)}\n`));
  return MessageStream.fromReadableStream(body.stream()).finalMessage();
}
