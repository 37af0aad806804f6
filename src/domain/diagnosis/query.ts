import { canonical } from '../canonical.js';

/** A shell command on a host, through its transport. */
export interface ShellCall {
  readonly kind: 'shell';
  readonly host: string;
  readonly command: string;
}

/** An HTTP call by our own client; the endpoint comes from the inventory, never from the reasoner. */
export interface HttpCall {
  readonly kind: 'http';
  /** An API of the subject's inventory: `pd`, `tikv-status`. */
  readonly api: string;
  /** Which member to ask; absent = any member of the API that answers. */
  readonly node?: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Path and query, beginning with `/`. */
  readonly path: string;
  readonly body?: string;
}

/** What a look asks and what a step runs: one union, so that both are parsed, ruled on and recorded alike. */
export type Call = ShellCall | HttpCall;

const bytesOf = new WeakMap<Call, string>();

/**
 * The exact bytes of a call, for hashes, for the journal and for telling a repeat. Remembered as long as the call: each turn of an
 * investigation compares it with all earlier ones.
 */
export function callBytes(call: Call): string {
  const bytes = bytesOf.get(call) ?? canonical(call);
  bytesOf.set(call, bytes);
  return bytes;
}

/**
 * One line for a person: `lab$ labctl inspect tikv-2`, `pd GET /pd/api/v1/stores`, `pd POST /pd/api/v1/config {"max-replicas":5}`.
 * All that it does is in it, as people approve it and may have to do it by hand.
 */
export function describeCall(call: Call): string {
  if (call.kind === 'shell') return `${call.host}$ ${call.command}`;
  const where = call.node ? `${call.api} ${call.node}` : call.api;
  const path = call.method === 'GET' ? asRead(call.path) : call.path;
  return [where, call.method, path, ...(call.body ? [call.body] : [])].join(' ');
}

/** What follows the name of a parameter, up to the next one. */
const VALUE = /(?<=[?&][\w.[\]-]+=).*?(?=&[\w.[\]-]+=|$)/gs;

/** A path whose parameters are written as they are meant, `?query=up == 0`, as it is sent. */
export const asSent = (path: string): string =>
  path.replace(VALUE, (value) => encodeURIComponent(decoded(value) ?? value));

/** The reverse, where it stays one line. */
const asRead = (path: string): string =>
  path.replace(VALUE, (value) => {
    const text = decoded(value);
    return text === null || /\p{C}/u.test(text) ? value : text;
  });

function decoded(text: string): string | null {
  try {
    return decodeURIComponent(text);
  } catch {
    return null;
  }
}

const SHELL = /^([\w.-]+)\$ (.+)$/s;
const GET = /^([\w.-]+)(?: ([\w.:[\]-]+))? GET (\/.*)$/;

/** The query that a line of `describeCall` names; `null`: it names none. What changes something is no query. */
export function parseQuery(text: string): Call | null {
  const [, host, command] = SHELL.exec(text.trim()) ?? [];
  if (host && command) return { kind: 'shell', host, command };
  const [, api, node, path] = GET.exec(text.trim()) ?? [];
  return api && path ? { kind: 'http', api, ...(node && { node }), method: 'GET', path: asSent(path) } : null;
}
