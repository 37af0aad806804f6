import { ownSecrets } from '../../src/evidence/own-secrets.js';
import { createColours, type Paint } from './colours.js';

/**
 * Where a verb writes: data to stdout, everything else to stderr; injected, so that verbs are tested without a terminal. Whatever is
 * written has no secret, and no control character or direction mark but those of `paint`.
 */
export interface Screen {
  out(line: string): void;
  err(line: string): void;
  /** Writes to stdout without ending the line. Whatever is written next by `out` or `err` ends it first. */
  part(text: string): void;
  /** The last thing written was a `part`. */
  readonly isLineOpen: boolean;
  /** Ends such a line. */
  endLine(): void;
  /** A person looks at it: tables, wrapped lines, relative times. */
  readonly isTty: boolean;
  /** Width of the terminal; 80 when there is none. */
  readonly columns: number;
  /** Its height; 24 when there is none. */
  readonly rows: number;
  /** Width of the terminal that shows stderr; `null`: none does. */
  readonly errColumns: number | null;
  readonly paint: Paint;
}

/** What a screen needs of a stream of Node. */
export interface Output {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
}

export interface ScreenParts {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** A screen on two streams. */
export function createScreen({ stdout, stderr, env }: ScreenParts): Screen {
  const wanted = wantsColour({ env, isTty: stdout.isTTY === true });
  const { paint, shown } = createColours(wanted, { known: ownSecrets(env) });
  let isLineOpen = false;
  const endLine = () => {
    if (isLineOpen) stdout.write('\n');
    isLineOpen = false;
  };
  return {
    out(line) {
      endLine();
      stdout.write(`${shown(line)}\n`);
    },
    err(line) {
      endLine();
      stderr.write(`${shown(line)}\n`);
    },
    part(text) {
      isLineOpen = true;
      stdout.write(shown(text));
    },
    endLine,
    get isLineOpen() {
      return isLineOpen;
    },
    get isTty() {
      return stdout.isTTY === true;
    },
    get columns() {
      return stdout.columns || 80;
    },
    get rows() {
      return stdout.rows || 24;
    },
    get errColumns() {
      return stderr.isTTY === true ? stderr.columns || 80 : null;
    },
    paint,
  };
}

/** NO_COLOR wins over FORCE_COLOR; without either, a terminal that is not dumb gets colours. */
export function wantsColour({ env, isTty }: { readonly env: ScreenParts['env']; readonly isTty: boolean }): boolean {
  if (env.NO_COLOR) return false;
  if (env.FORCE_COLOR && env.FORCE_COLOR !== '0') return true;
  return isTty && env.TERM !== 'dumb';
}

/** JSON with the version of its form; one value, two spaces. */
export const jsonText = (kind: string, value: unknown): string =>
  JSON.stringify({ apiVersion: 'medic/v1', kind, value }, null, 2);

export const printJson = (screen: Screen, kind: string, value: unknown): void => screen.out(jsonText(kind, value));
