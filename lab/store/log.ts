/** Values printed as `[key=value]` after the message. */
export type LogFields = Readonly<Record<string, string | number | boolean | null>>;

/** A logger that uses TiKV's format, because people and agents read these logs as they would TiKV's. */
export interface Log {
  /** Logs at INFO level. `source` is the TiKV source file to show in the log line, such as `raft.rs`. */
  info(source: string, message: string, fields?: LogFields): void;
  warn(source: string, message: string, fields?: LogFields): void;
  fatal(source: string, message: string, fields?: LogFields): void;
}

export interface LogOptions {
  readonly write: (line: string) => void;
  readonly now: () => Date;
}

/**
 * Creates a logger that writes lines such as `[2026/11/30 14:00:00.123 +00:00] [INFO] [raft.rs] ["became leader at term
 * 7"] [region_id=10]`.
 */
export function createLog({ write, now }: LogOptions): Log {
  const line =
    (level: string) =>
    (source: string, message: string, fields: LogFields = {}) => {
      const pairs = Object.entries(fields).map(
        ([key, value]) => ` [${quoteIfNeeded(key)}=${quoteIfNeeded(String(value))}]`,
      );
      write(`[${formatTimestamp(now())}] [${level}] [${source}] [${quoteIfNeeded(message)}]${pairs.join('')}\n`);
    };
  return { info: line('INFO'), warn: line('WARN'), fatal: line('FATAL') };
}

function formatTimestamp(at: Date): string {
  const [day = '', time = ''] = at.toISOString().split('T');
  return `${day.replaceAll('-', '/')} ${time.replace('Z', '')} +00:00`;
}

/** Quotes text that contains whitespace, a quote, a bracket or an equals sign, as TiKV does. */
function quoteIfNeeded(text: string): string {
  return /[\s"[\]=]/.test(text) || text === '' ? JSON.stringify(text) : text;
}
