import { escapeControls } from '../domain/text/plain-text.js';

/** One log record as pino writes it. */
export type LogRecord = Readonly<Record<string, unknown>>;

/**
 * Formats a record for a terminal, for example `03:04:05.000 WARN worker message ticket=tikv/1`. Any stack trace
 * follows below.
 */
export function formatLogLine({ time, level, name, pid: _pid, msg, err, ...rest }: LogRecord): string {
  const clock = String(time).slice(11, 23);
  const fields = Object.entries(rest).map(([key, value]) => `${key}=${formatValue(value)}`);
  const line = [`${clock} ${String(level).toUpperCase().padEnd(5)} ${name}`, msg ?? '', ...fields]
    .filter(Boolean)
    .join('  ');
  const { stack } = (err ?? {}) as { stack?: string };
  return escapeControls(stack ? `${line}\n  ${stack.replaceAll('\n', '\n  ')}\n` : `${line}\n`);
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
