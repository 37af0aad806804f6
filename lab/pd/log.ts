export type Level = 'INFO' | 'WARN' | 'ERROR';

/** One line of a member's log. `source` is the PD source file that would log it. */
export interface LogLine {
  readonly level: Level;
  readonly source: string;
  readonly message: string;
  readonly fields?: Readonly<Record<string, string | number | boolean>>;
}

export type Log = (line: LogLine) => void;

/**
 * Creates a logger that uses the PD and TiKV format: `[2026/11/30 14:00:00.123 +00:00] [INFO] [member.go:1] ["message"]
 * [key=value]`.
 */
export function createLog(options: { readonly write: (text: string) => void; readonly now: () => Date }): Log {
  return ({ level, source, message, fields = {} }) => {
    const pairs = Object.entries(fields).map(([key, value]) => `[${key}=${formatFieldValue(value)}]`);
    const parts = [
      `[${formatTimestamp(options.now())}]`,
      `[${level}]`,
      `[${source}]`,
      `[${JSON.stringify(message)}]`,
      ...pairs,
    ];
    options.write(`${parts.join(' ')}\n`);
  };
}

function formatTimestamp(at: Date): string {
  const [date = '', time = ''] = at.toISOString().split('T');
  return `${date.replaceAll('-', '/')} ${time.replace('Z', '')} +00:00`;
}

function formatFieldValue(value: string | number | boolean): string {
  const text = String(value);
  return /^[\w.:/+-]+$/.test(text) ? text : JSON.stringify(text);
}
