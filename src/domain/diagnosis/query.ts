import { toCanonicalJson } from '../canonical.js';

export interface ShellCall {
  readonly kind: 'shell';
  /** The service that is asked. If omitted, it is the ticket's own, or for a query whichever has the host. */
  readonly service?: string;
  readonly host: string;
  readonly command: string;
}

/** The address comes from the service's known endpoints, so neither the model nor a rule can supply one. */
export interface HttpCall {
  readonly kind: 'http';
  /** The service that is asked. If omitted, it is the ticket's own. */
  readonly service?: string;
  /** An API in the service's inventory, such as `pd` or `tikv-status`. */
  readonly api: string;
  /** The member to call. If omitted, any responding member of the API is used. */
  readonly node?: string;
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Path and query, beginning with `/`. */
  readonly path: string;
  readonly body?: string;
}

/** Queries and repair steps share this type, so that they are parsed, evaluated and recorded alike. */
export type Call = ShellCall | HttpCall;

/** The API that runs the queries that a service declares. */
export const QUERIES_API = 'queries';

/** The API that lists and describes the other services of a ticket's environment. */
export const ESTATE_API = 'estate';

const serializedCalls = new WeakMap<Call, string>();

/** Returns canonical JSON. It is cached, because each turn compares new calls with all earlier ones. */
export function serializeCall(call: Call): string {
  const bytes = serializedCalls.get(call) ?? toCanonicalJson(call);
  serializedCalls.set(call, bytes);
  return bytes;
}

/** Parts of built-in queries that have changed since version 0.2, each with its text in that version. */
const REWORDED = [
  [
    'ss -tin state connected exclude time-wait | head -n 601',
    'ss -HOtin state connected exclude time-wait | head -n 300',
  ],
  ['; grep btime /proc/stat; ', '; '],
] as const;

/** Checks whether a recorded call answers `call`, so that a ticket of an earlier version can still be replayed. */
export function isSameQuery(recorded: Call, call: Call): boolean {
  const [then, now] = [serializeCall(recorded), serializeCall(call)];
  return then === now || REWORDED.some(([part, before]) => now.includes(part) && now.replace(part, before) === then);
}

export const listDistinctCalls = (calls: readonly Call[]): Call[] => [
  ...new Map(calls.map((call) => [serializeCall(call), call])).values(),
];

/**
 * Formats a call as one line, such as `lab$ labctl inspect tikv-2`, `pd GET /pd/api/v1/stores` or `pd POST
 * /pd/api/v1/config {"max-replicas":5}`. Nothing is omitted, because users approve this text and may have to run it by
 * hand. A call to another service begins with its name, as in `[orders] db-1$ df -h`.
 */
export const describeCall = (call: Call): string => describeAnsweredCall(call, call.service);

/** Like `describeCall`, but names the service that answered even if the call named only its host. */
export const describeAnsweredCall = (call: Call, service = call.service): string =>
  `${service ? `[${service}] ` : ''}${describeRequest(call)}`;

function describeRequest(call: Call): string {
  if (call.kind === 'shell') return `${call.host}$ ${call.command}`;
  const where = call.node ? `${call.api} ${call.node}` : call.api;
  const path = call.method === 'GET' ? decodeQueryValues(call.path) : call.path;
  return [where, call.method, path, ...(call.body ? [call.body] : [])].join(' ');
}

/** Matches a query parameter's value, up to the next parameter. */
const PARAMETER_VALUE = /(?<=[?&][\w.[\]-]+=).*?(?=&[\w.[\]-]+=|$)/gs;

/** URL-encodes the parameter values in a readable path, such as `?query=up == 0`. */
export const encodeQueryValues = (path: string): string =>
  path.replace(PARAMETER_VALUE, (value) => encodeURIComponent(tryDecode(value) ?? value));

/** Decodes the parameter values, except for those that would contain control characters such as line breaks. */
export const decodeQueryValues = (path: string): string =>
  path.replace(PARAMETER_VALUE, (value) => {
    const text = tryDecode(value);
    return text === null || /\p{C}/u.test(text) ? value : text;
  });

function tryDecode(text: string): string | null {
  try {
    return decodeURIComponent(text);
  } catch {
    return null;
  }
}

const SHELL_CALL_PATTERN = /^([\w.-]+)\$ (.+)$/s;
const GET_CALL_PATTERN = /^([\w.-]+)(?: ([\w.:[\]-]+))? GET (\/.*)$/;

/** Reverses `describeCall`. Returns `null` for anything else, including HTTP methods other than GET. */
export function parseQuery(text: string): Call | null {
  const [, host, command] = SHELL_CALL_PATTERN.exec(text.trim()) ?? [];
  if (host && command) return { kind: 'shell', host, command };
  const [, api, node, path] = GET_CALL_PATTERN.exec(text.trim()) ?? [];
  return api && path
    ? { kind: 'http', api, ...(node && { node }), method: 'GET', path: encodeQueryValues(path) }
    : null;
}

/** Reads a configuration file without its comments and empty lines, which make up most of a packaged one. */
export const CONFIG_READ = `grep -nEv '^[[:space:]]*(#|$)'`;

export const getDescribedService = (call: Call): string | undefined =>
  call.kind === 'http' && call.api === ESTATE_API ? /^\/services\/([^/?]+)\/?$/.exec(call.path)?.[1] : undefined;
