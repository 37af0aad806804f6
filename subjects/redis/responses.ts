import type { Call } from '../../src/domain/diagnosis/query.js';
import { describeProcessResponse } from '../shared/processes/describe-response.js';
import type { ProcessManager } from '../shared/processes/manager.js';

export function describeResponse(manager: ProcessManager, call: Call, body: string): string | null {
  if (call.kind === 'shell') return describeProcessResponse(manager, call, body);
  return call.path === '/SENTINEL/MASTERS' ? describeSentinelMasters(body) : null;
}

/** Summarises `SENTINEL MASTERS`, for example `mymaster is 10.0.1.4:6379 (master, s_down)`. */
function describeSentinelMasters(body: string): string {
  const watched = (JSON.parse(body) as readonly (readonly string[])[]).map((one) => {
    const getField = (name: string) => one[one.indexOf(name) + 1] ?? 'unknown';
    return `${getField('name')} is ${getField('ip')}:${getField('port')} (${getField('flags')})`;
  });
  return watched.join('; ') || 'the Sentinel is not monitoring any primary';
}

/**
 * Redacts customer keys and values from a response. The command in a slow log entry is reduced to its name and any
 * script hash. Slow log output that cannot be parsed is hidden entirely.
 */
export function maskResponse(call: Call, body: string): string {
  const requestText = call.kind === 'shell' ? call.command : call.path;
  if (/\.(rdb|aof)\b|appendonly/i.test(requestText)) return REDACTED_TEXT;
  if (!/\b(slowlog|commandlog)\b.*\bget\b/is.test(requestText)) return body;
  return maskJson(body) ?? maskLines(body) ?? REDACTED_TEXT;
}

const REDACTED_TEXT = '(hidden: may contain client keys or values)';

function maskJson(body: string): string | null {
  try {
    const entries: unknown = JSON.parse(body);
    return Array.isArray(entries) ? JSON.stringify(entries.map(maskSlowLogEntry)) : null;
  } catch {
    return null;
  }
}

/** Redacts an entry of the form `[id, time, microseconds, [command, ...arguments], client, client name]`. */
function maskSlowLogEntry(entry: unknown): unknown {
  const [id, time, micros, words, client] = Array.isArray(entry) ? entry : [];
  return [Number(id), Number(time), Number(micros), maskCommand(Array.isArray(words) ? words.map(String) : []), client];
}

function maskCommand([command = '', first = '', ...others]: readonly string[]): readonly string[] {
  const name = /^[a-z][a-z.|_-]{1,30}$/i.test(command) ? command : '…';
  if (/^[0-9a-f]{40}$/.test(first)) return [name, first, `(${others.length} arguments)`];
  return [name, `(${others.length + (first === '' ? 0 : 1)} arguments)`];
}

/** Matches a slow log entry in piped `redis-cli` output, which has one line per field and no entry separator. */
const SLOW_LOG_ENTRY = /(\d+)\n(\d{10})\n(\d+)\n([\s\S]*?)\n((?:[\d.]+|\[[\da-f:]+\]|\/\S+):\d+)\n(.*)(?:\n|$)/y;

function maskLines(body: string): string | null {
  const entries: unknown[] = [];
  SLOW_LOG_ENTRY.lastIndex = 0;
  while (SLOW_LOG_ENTRY.lastIndex < body.trimEnd().length) {
    const found = SLOW_LOG_ENTRY.exec(body);
    if (!found) return null;
    const [, id, time, micros, words = '', client] = found;
    entries.push(maskSlowLogEntry([id, time, micros, words.split('\n'), client]));
  }
  return entries.map((entry) => JSON.stringify(entry)).join('\n');
}
