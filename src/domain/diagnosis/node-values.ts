import { escapeRegExp } from '../text/plain-text.js';
import { type Call, decodeQueryValues, encodeQueryValues } from './query.js';

/** The values that identify a node in a command or path, such as `{ node: 'db-1', port: '5432' }`. */
export type NodeValues = Readonly<Record<string, string>>;

/**
 * The node properties to look for when finding references to a node in a command or path. If two have the same value,
 * the one listed first wins. Other properties have values that are too short to recognise reliably.
 */
const IDENTIFYING_PARAMETERS = ['node', 'address', 'unit', 'host', 'hostname', 'port'] as const;

export function getNodeValues({ name, parameters }: { name: string; parameters: NodeValues }): NodeValues {
  const all: NodeValues = { ...parameters, node: name };
  return Object.fromEntries(IDENTIFYING_PARAMETERS.flatMap((key) => (all[key] ? [[key, all[key]]] : [])));
}

/**
 * Rewrites a text about one node so that it refers to another. Each value in `from`, such as the address, is replaced
 * with the value of the same parameter in `to`. Only whole words match, so `db-1` is not found in `db-10`, and the
 * longest match wins. A value is left unchanged if `to` lacks its parameter.
 */
export function swapNodeValues(text: string, from: NodeValues, to: NodeValues): string {
  const entries = Object.entries(from).filter(([key]) => to[key] !== undefined);
  if (entries.length === 0) return text;
  const values = entries.map(([, value]) => value).sort((a, b) => b.length - a.length);
  const pattern = new RegExp(`(?<![A-Za-z0-9])(?:${values.map(escapeRegExp).join('|')})(?![A-Za-z0-9])`, 'g');
  return text.replace(pattern, (found) => to[entries.find(([, value]) => value === found)?.[0] ?? ''] ?? found);
}

export function swapNodeInCall(call: Call, from: NodeValues, to: NodeValues): Call {
  const swap = (text: string) => swapNodeValues(text, from, to);
  if (call.kind === 'shell')
    return { ...call, host: call.host === from.host ? (to.host ?? call.host) : call.host, command: swap(call.command) };
  const { node = '' } = from;
  const readable = decodeQueryValues(call.path).replace(`/${encodeURIComponent(node)}`, () => `/${node}`);
  const path = encodeQueryValues(swap(readable));
  return { ...call, ...(call.node !== undefined && { node: swap(call.node) }), path };
}
