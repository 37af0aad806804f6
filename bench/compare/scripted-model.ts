import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

interface Request {
  readonly model: string;
  readonly stream?: boolean;
  readonly tools: readonly { readonly name: string }[];
  readonly messages: readonly { readonly role: string; readonly content: unknown }[];
}

const MAX_REQUESTS_PER_TICKET = 8;

/**
 * Serves a Messages API on loopback. `decide` gets the text of all of Medic's turns, and the names of the tools.
 *
 * @param thinkMs - How long each answer takes.
 */
export async function serveScriptedModel(decide: (text: string, tools: readonly string[]) => ToolCall, thinkMs = 0) {
  const requests: { readonly ticket: string | undefined; readonly atMs: number }[] = [];
  const server = createServer((request, response) => {
    const atMs = Date.now();
    void (json(request) as Promise<Request>).then(async ({ model, stream, messages, tools }) => {
      const turns = messages.filter(({ role }) => role === 'user');
      const text = listStrings(turns).join('\n');
      requests.push({ ticket: /of ticket (\S+),/.exec(text)?.[1], atMs });
      const call =
        turns.length > MAX_REQUESTS_PER_TICKET
          ? GIVE_UP
          : decide(
              text,
              tools.map(({ name }) => name),
            );
      const message = buildMessage(model, requests.length, call);
      await sleep(thinkMs);
      response.writeHead(200, { 'content-type': stream ? 'text/event-stream' : 'application/json' });
      response.end(stream ? toEventStream(message) : JSON.stringify(message));
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, requests, close: () => void server.close() };
}

const listStrings = (value: unknown): string[] =>
  typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(listStrings);

export interface ToolCall {
  readonly name: string;
  readonly input: object;
}

const GIVE_UP: ToolCall = { name: 'escalate', input: { why: 'The script has no repair for this evidence.' } };

const buildMessage = (model: string, number: number, call: ToolCall) => ({
  id: `msg_${number}`,
  type: 'message',
  role: 'assistant',
  model,
  content: [{ type: 'tool_use', id: `toolu_${number}`, ...call }] as const,
  stop_reason: 'tool_use',
  usage: { input_tokens: 100, output_tokens: 50 },
});

function toEventStream({ content: [call], stop_reason, ...message }: ReturnType<typeof buildMessage>): string {
  const delta = { type: 'input_json_delta', partial_json: JSON.stringify(call.input) };
  return [
    { type: 'message_start', message: { ...message, content: [] } },
    { type: 'content_block_start', index: 0, content_block: { ...call, input: {} } },
    { type: 'content_block_delta', index: 0, delta },
    { type: 'content_block_stop', index: 0 },
    { type: 'message_delta', delta: { stop_reason }, usage: message.usage },
    { type: 'message_stop' },
  ]
    .map((event) => `event: ${event.type}\ndata: ${JSON.stringify(event)}\n\n`)
    .join('');
}
