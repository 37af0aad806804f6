import type { ErrorCode } from '../domain/errors.js';
import { MedicError } from '../domain/errors.js';

/** Line and column in a file, both counted from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface ConfigIssue {
  readonly code: ErrorCode;
  readonly at: Position;
  /** The message, as a complete sentence. */
  readonly message: string;
}

export class ConfigError extends MedicError {
  constructor(
    code: ErrorCode,
    message: string,
    readonly issues: readonly ConfigIssue[],
  ) {
    super(code, message);
  }
}

/** Combines all of a file's errors into one, with a `file:line:column message` line for each, in file order. */
export function buildConfigError(path: string, complaints: readonly ConfigIssue[]): MedicError {
  const ordered = [...complaints].sort((a, b) => a.at.line - b.at.line || a.at.column - b.at.column);
  const lines = ordered.map(({ at, message }) => `${path}:${at.line}:${at.column}  ${message}`);
  return new ConfigError(ordered[0]?.code ?? 'MEDIC_CONFIG_INVALID', lines.join('\n'), ordered);
}
