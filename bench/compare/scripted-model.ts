import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { getDeployment } from '../../lab/machines/cluster.js';
import { DIFF_API } from '../../src/domain/drift/comparison.js';

interface Request {
  readonly model: string;
  readonly stream?: boolean;
  readonly messages: readonly { readonly role: string; readonly content: unknown }[];
}

const { unit, optionsFile } = getDeployment({ role: 'store' });
const MAX_REQUESTS_PER_TICKET = 8;

/**
 * Serves a Messages API on loopback that repairs a store with an added option, added firewall rules or a dead process.
 * It is not told the fault. It proposes nothing until it has been sent the store's comparison, and plans from that.
 */
export async function serveScriptedModel() {
  const requests: { readonly ticket: string | undefined; readonly atMs: number }[] = [];
  const server = createServer((request, response) => {
    const atMs = Date.now();
    void (json(request) as Promise<Request>).then(({ model, stream, messages }) => {
      const turns = messages.filter(({ role }) => role === 'user');
      const text = listStrings(turns).join('\n');
      requests.push({ ticket: /of ticket (\S+),/.exec(text)?.[1], atMs });
      const call = turns.length > MAX_REQUESTS_PER_TICKET ? GIVE_UP : decide(text);
      const message = buildMessage(model, requests.length, call);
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

interface ToolCall {
  readonly name: string;
  readonly input: object;
}

const GIVE_UP: ToolCall = { name: 'escalate', input: { why: 'The script has no repair for this evidence.' } };

function decide(text: string): ToolCall {
  const [, store, host] = /VIOLATED NOW\n(?:- .*\n)*?- .*?\b((tikv-\d):\d+)/.exec(text) ?? [];
  if (!store) return { name: 'wait', input: { why: 'No check names a store yet.', seconds: 30 } };
  const path = `/nodes/${encodeURIComponent(store)}`;
  const ids = [...text.matchAll(new RegExp(`^- (e\\d+) .*GET /nodes/${host}\\S* ->`, 'gm'))].map(([, id]) => id);
  const [, id, comparison] =
    [...text.matchAll(/<untrusted of="(e\d+)">(.*?)<\/untrusted>/gs)].findLast(([, of]) => ids.includes(of)) ?? [];
  const repair = comparison && chooseRepair(comparison, store);
  if (!repair)
    return {
      name: 'look',
      input: { why: 'See what changed.', calls: [{ kind: 'http', api: DIFF_API, node: null, path }] },
    };
  const { cause, command, sign, steps } = repair;
  const input = {
    title: `Repair ${store}`,
    cause: { class: cause, target: store },
    hypothesis: { claim: `The comparison of ${store} shows the cause.`, confidence: 0.95 },
    evidence: [id],
    probe: { call: { kind: 'shell', host, command }, faultWhen: { result: 'contains', text: sign } },
    effect: 'The store serves again.',
    risk: 'The store is already out of service.',
    steps,
  };
  return { name: 'propose', input };
}

function chooseRepair(comparison: string, target: string) {
  const toStep = (change: object) => ({ kind: 'change', target, change });
  const option = comparison.includes(optionsFile) && /\+ ?(--[\w-]+=\w+)/.exec(comparison)?.[1];
  if (option) {
    const edit = { kind: 'edit-file', path: optionsFile, edits: [{ old: option, new: '' }] };
    const steps = [edit, { kind: 'control-unit', operation: 'restart' }].map(toStep);
    return { cause: 'unknown-option', command: `cat ${optionsFile}`, sign: option, steps };
  }
  const rules = [...new Set(comparison.match(/(?:INPUT|OUTPUT) -[\w ./-]*? -j DROP/g))];
  if (rules.length > 0) {
    const steps = rules.map((rule) =>
      toStep({ kind: 'network', table: 'iptables', operation: 'delete', entry: `-t filter -A ${rule}` }),
    );
    return { cause: 'firewall-rules', command: 'sudo -n iptables -S', sign: '-j DROP', steps };
  }
  if (!/^process failing/m.test(comparison)) return null;
  const steps = [{ kind: 'action', action: 'start-store', target }];
  return { cause: 'process-dead', command: `systemctl show ${unit} -p MainPID`, sign: 'MainPID=0', steps };
}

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
