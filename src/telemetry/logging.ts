import type { Logger } from 'pino';
import { pino, stdTimeFunctions } from 'pino';
import { MedicError } from '../domain/errors.js';
import { maskSecrets } from '../domain/text/clean.js';
import { escapeControls } from '../domain/text/plain-text.js';
import type { Env } from '../util/env.js';

type LogRecord = Readonly<Record<string, unknown>>;

export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export interface LogStream {
  write(text: string): unknown;
  on?(event: 'error', listener: () => void): unknown;
  readonly isTTY?: boolean;
}

export interface LogOptions {
  readonly name: string;
  readonly level: LogLevel;
  /** The stream to write to. Normally `process.stderr`, because standard output is reserved for command output. */
  readonly stream: LogStream;
  /** Values to redact wherever they appear. See `listEnvSecrets`. */
  readonly known: readonly string[];
}

/** Writes JSON lines with ISO timestamps, or plain lines on a terminal. Secrets are redacted in both. */
export function createLog({ name, level, stream, known }: LogOptions): Logger {
  const write = (line: string) => {
    const record = maskSecrets(JSON.parse(line) as LogRecord, { known });
    stream.write(stream.isTTY ? formatLogLine(record) : `${JSON.stringify(record)}\n`);
  };
  // Ignore write errors, so that a full disk causes log lines to be lost instead of crashing the process.
  stream.on?.('error', () => undefined);
  const formatters = { level: (label: string) => ({ level: label }) };
  return pino({ level, base: { name, pid: process.pid }, timestamp: stdTimeFunctions.isoTime, formatters }, { write });
}

/** Reads `MEDIC_LOG`, which defaults to `info`. Throws `MEDIC_CONFIG_INVALID` if the level is unknown. */
export function getLogLevel(env: Env): LogLevel {
  const requestedLevel = env.MEDIC_LOG || 'info';
  const level = LOG_LEVELS.find((known) => known === requestedLevel);
  if (level) return level;
  const levels = LOG_LEVELS.map((known) => `\`${known}\``).join(', ');
  throw new MedicError(
    'MEDIC_CONFIG_INVALID',
    `\`MEDIC_LOG\` must be one of ${levels}, not \`${requestedLevel}\`.`,
    'Correct or unset `MEDIC_LOG`.',
  );
}

/** For example, `03:04:05.000 WARN worker message ticket=tikv/1`. Any stack trace follows below. */
function formatLogLine({ time, level, name, pid: _pid, msg, err, ...rest }: LogRecord): string {
  const clock = String(time).slice(11, 23);
  const fields = Object.entries(rest).map(([key, value]) => `${key}=${formatValue(value)}`);
  const line = [`${clock} ${String(level).toUpperCase().padEnd(5)} ${name}`, msg ?? '', ...fields]
    .filter(Boolean)
    .join('  ');
  const { stack } = (err ?? {}) as { stack?: string };
  return escapeControls(stack ? `${line}\n  ${stack.replaceAll('\n', '\n  ')}\n` : `${line}\n`);
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
