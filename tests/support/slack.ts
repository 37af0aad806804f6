import { randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text as readText } from 'node:stream/consumers';
import { type WebSocket, WebSocketServer } from 'ws';

/* A mock of Slack's Web API and Socket Mode on loopback, written from Slack's documentation. */

export const BOT_TOKEN = 'xoxb-mock-bot-token';
export const APP_TOKEN = 'xapp-mock-app-token';
/** The only channel that the app has been invited to. */
export const CHANNEL = 'C0MEDIC';

export interface MockElement {
  readonly type: string;
  readonly block_id?: string;
  readonly action_id?: string;
  readonly value?: string;
  readonly text?: string | MockElement;
  readonly elements?: readonly MockElement[];
}

export interface MockMessage {
  readonly ts: string;
  readonly thread_ts?: string;
  readonly bot_id: string;
  readonly isBroadcast: boolean;
  text: string;
  blocks: readonly MockElement[];
}

/**
 * A simulated failure of an API call. With `lost`, the mock carries out the call but drops the connection instead of
 * responding. With `down`, it does not carry out the call.
 */
type Fault = 'rate-limit' | 'lost' | 'down' | { readonly error: string };
type Args = Readonly<Record<string, string | undefined>>;

/** Returns the given Slack message elements and all of their nested elements as a flat list. */
export const flatten = (elements: readonly MockElement[]): MockElement[] =>
  elements.flatMap((each) => [each, ...flatten(typeof each.text === 'object' ? [each.text] : (each.elements ?? []))]);

export const getShownText = ({ blocks }: { readonly blocks: readonly unknown[] }): string =>
  flatten(blocks as MockElement[])
    .flatMap(({ text }) => (typeof text === 'string' ? [text] : []))
    .join('\n');

const isRatingButton = ({ action_id = '' }: MockElement) => ['right', 'partly', 'wrong'].includes(action_id);

/** Leaves out the buttons that rate the diagnosis. */
export const listButtons = ({ blocks }: { readonly blocks: readonly unknown[] }): MockElement[] =>
  flatten(blocks as MockElement[]).filter((each) => each.type === 'button' && !isRatingButton(each));

export const listRatingButtons = ({ blocks }: { readonly blocks: readonly unknown[] }): MockElement[] =>
  flatten(blocks as MockElement[]).filter(isRatingButton);

export class MockSlack {
  readonly messages: MockMessage[] = [];
  readonly ephemerals: { readonly user: string; readonly text: string }[] = [];
  readonly calls: { readonly method: string; readonly args: Args }[] = [];
  readonly acknowledged: string[] = [];
  /** Open connections, oldest first. */
  readonly sockets: WebSocket[] = [];
  maxBlocksLength = 13_000;
  private readonly faults = new Map<string, Fault[]>();
  private readonly server = createServer((request, response) => void this.serve(request, response));
  private sequence = 0;

  static async start(): Promise<MockSlack> {
    const slack = new MockSlack();
    new WebSocketServer({ server: slack.server }).on('connection', (socket) => slack.accept(socket));
    await new Promise<void>((resolve) => slack.server.listen(0, '127.0.0.1', resolve));
    return slack;
  }

  private get address(): string {
    return `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  get apiUrl(): string {
    return `http://${this.address}/api/`;
  }

  /** Makes the next calls of a method fail. */
  fail(method: string, ...faults: Fault[]): void {
    this.faults.set(method, faults);
  }

  nextTs(): string {
    return `${Math.floor(Date.now() / 1_000)}.${String(++this.sequence).padStart(6, '0')}`;
  }

  buildClick(user: string, { ts }: Pick<MockMessage, 'ts'>, { action_id, value }: Partial<MockElement> = {}) {
    return {
      type: 'block_actions',
      user: { id: user, username: 'someone', team_id: 'T0TEAM' },
      channel: { id: CHANNEL },
      container: { type: 'message', channel_id: CHANNEL, message_ts: ts, is_ephemeral: false },
      actions: [{ type: 'button', block_id: 'b', action_id, value, action_ts: this.nextTs() }],
    };
  }

  buildReply(user: string, { ts }: Pick<MockMessage, 'ts'>, text: string, more: object = {}) {
    const event = { type: 'message', channel: CHANNEL, user, text, ts: this.nextTs(), thread_ts: ts, ...more };
    return { type: 'event_callback', team_id: 'T0TEAM', event_id: `Ev${this.sequence}`, event };
  }

  /** Sends a Socket Mode message, by default over the newest connection. Returns its `envelope_id`. */
  send(payload: { readonly type: string }, socket = this.sockets.at(-1)): string {
    const type = payload.type === 'event_callback' ? 'events_api' : 'interactive';
    const id = randomUUID();
    socket?.send(JSON.stringify({ envelope_id: id, type, payload, accepts_response_payload: false }));
    return id;
  }

  close(): Promise<void> {
    for (const socket of this.sockets) socket.terminate();
    this.server.closeAllConnections();
    return new Promise((resolve) => this.server.close(() => resolve()));
  }

  private accept(socket: WebSocket): void {
    this.sockets.push(socket);
    socket.on('close', () => this.sockets.splice(this.sockets.indexOf(socket), 1));
    socket.on('message', (data: Buffer) => this.acknowledged.push(JSON.parse(data.toString()).envelope_id));
    socket.send(JSON.stringify({ type: 'hello', num_connections: this.sockets.length }));
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const method = request.url?.replace('/api/', '') ?? '';
    const args = Object.fromEntries(new URLSearchParams(await readText(request)));
    this.calls.push({ method, args });
    const fault = this.faults.get(method)?.shift();
    if (fault === 'rate-limit') return void response.writeHead(429, { 'retry-after': '1' }).end();
    if (fault === 'down') return void response.writeHead(503).end();
    const token = request.headers.authorization?.replace('Bearer ', '');
    const error = typeof fault === 'object' ? fault.error : this.validate(method, token, args);
    const body = error ? { ok: false, error } : { ok: true, ...this.call(method, args) };
    if (fault === 'lost') response.destroy();
    else response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }

  private validate(method: string, token: string | undefined, { channel, ts, blocks = '[]' }: Args): string | null {
    if (token !== BOT_TOKEN && token !== APP_TOKEN) return 'invalid_auth';
    if ((token === APP_TOKEN) !== (method === 'apps.connections.open')) return 'not_allowed_token_type';
    if (token === BOT_TOKEN && channel !== CHANNEL) return 'not_in_channel';
    if (method === 'chat.update' && !this.messages.some((message) => message.ts === ts)) return 'message_not_found';
    if (blocks.length > this.maxBlocksLength) return 'msg_blocks_too_long';
    const parsed: MockElement[] = JSON.parse(blocks);
    return parsed.length > 50 || flatten(parsed).some(isInvalid) ? 'invalid_blocks' : null;
  }

  private call(method: string, args: Args): object {
    const content = { text: args.text ?? '', blocks: JSON.parse(args.blocks ?? '[]') };
    switch (method) {
      case 'apps.connections.open':
        return { url: `ws://${this.address}/link/?ticket=${randomUUID()}` };
      case 'chat.postMessage': {
        const ts = this.nextTs();
        const isBroadcast = args.reply_broadcast === 'true';
        this.messages.push({ ...content, ts, thread_ts: args.thread_ts, bot_id: 'B0MEDIC', isBroadcast });
        return { channel: CHANNEL, ts };
      }
      case 'chat.update':
        return Object.assign(this.messages.find(({ ts }) => ts === args.ts) ?? {}, content);
      case 'chat.postEphemeral':
        this.ephemerals.push({ user: args.user ?? '', text: getShownText(content) });
        return { message_ts: this.nextTs() };
      case 'conversations.history':
      case 'conversations.replies':
        return this.list(args);
      default:
        return { ok: false, error: 'unknown_method' };
    }
  }

  /** Returns one message per page, because Slack may return fewer messages than the requested limit. */
  private list({ ts: thread, oldest = '0', cursor = '0' }: Args): object {
    const all = this.messages.filter(({ ts, thread_ts }) => thread_ts === thread && Number(ts) > Number(oldest));
    const next = Number(cursor) + 1;
    return {
      messages: all.slice(next - 1, next),
      response_metadata: { next_cursor: next < all.length ? String(next) : '' },
    };
  }
}

const MAX_TEXT_LENGTH: Readonly<Record<string, number>> = { header: 150, button: 75, section: 3_000 };

const isInvalid = ({ type, text, value = '', elements }: MockElement): boolean =>
  text === '' ||
  elements?.length === 0 ||
  value.length > 2_000 ||
  (typeof text === 'object' && String(text.text as string).length > (MAX_TEXT_LENGTH[type] ?? 3_000));
