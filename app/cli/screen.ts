import { randomInt } from 'node:crypto';
import pc from 'picocolors';
import { type KnownSecrets, sanitizeForDisplay } from '../../src/domain/text/clean.js';
import { listEnvSecrets } from '../../src/evidence/own-secrets.js';
import { withCommandName } from '../../src/util/command-name.js';
import type { Env } from '../../src/util/env.js';

const COLOUR_NAMES = ['bold', 'dim', 'green', 'red'] as const;

/** Colour functions. They return the text unchanged if colour is disabled. */
type Paint = Readonly<Record<(typeof COLOUR_NAMES)[number], (text: string) => string>>;

interface Colours {
  readonly paint: Paint;
  /** Only the colours added by `paint` become escape sequences, whatever else the text contains. */
  toTerminalText(text: string): string;
}

/**
 * Creates the colour functions. They wrap text in markers that are random in each process, so that untrusted text
 * cannot forge them. The markers become escape sequences after all other control characters have been neutralised.
 */
function createColours(isWanted: boolean, secrets: KnownSecrets): Colours {
  const mark = privateCharacter() + privateCharacter();
  const codes = COLOUR_NAMES.flatMap((name) => pc.createColors(isWanted)[name]('\n').split('\n'));
  const getMarker = (name: (typeof COLOUR_NAMES)[number], end: 0 | 1) =>
    `${mark}${2 * COLOUR_NAMES.indexOf(name) + end}`;
  const painter = (name: (typeof COLOUR_NAMES)[number]) => (text: string) =>
    isWanted ? `${getMarker(name, 0)}${text}${getMarker(name, 1)}` : text;
  const marks = new RegExp(`${mark}(\\d)`);
  return {
    paint: { bold: painter('bold'), dim: painter('dim'), green: painter('green'), red: painter('red') },
    // Sanitise the parts between markers separately, so that redacting a secret cannot remove the marker that ends a
    // colour.
    toTerminalText: (text) =>
      text
        .split(marks)
        .map((part, i) => (i % 2 === 0 ? sanitizeForDisplay(part, secrets) : codes[Number(part)]))
        .join(''),
  };
}

/** A marker is as long as the colour escape code that it stands in for, so line wrapping is unaffected. */
const privateCharacter = (): string => String.fromCodePoint(randomInt(0xf0000, 0xffffe));

/**
 * A command's output streams: data goes to stdout and everything else to stderr. The screen is passed to commands so
 * that they can be tested without a terminal. Secrets, control characters and bidirectional marks are masked, except
 * for the colour codes from `paint`.
 */
export interface Screen {
  out(line: string): void;
  err(line: string): void;
  /** Writes to stdout without a newline. The next call to `out` or `err` ends the line first. */
  writePartial(text: string): void;
  /** True if the last write was a `writePartial`, so the line is unfinished. */
  readonly isLineOpen: boolean;
  /** Ends a line left open by `writePartial`. */
  endLine(): void;
  readonly isTty: boolean;
  /** Width of the terminal, or 80 if there is none. */
  readonly columns: number;
  /** Height of the terminal, or 24 if there is none. */
  readonly rows: number;
  /** Width of the terminal attached to stderr, or `null` if there is none. */
  readonly errColumns: number | null;
  readonly paint: Paint;
}

/** The part of a Node.js stream that a screen needs. */
export interface Output {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
}

export interface ScreenOptions {
  readonly stdout: Output;
  readonly stderr: Output;
  readonly env: Env;
}

export function createScreen({ stdout, stderr, env }: ScreenOptions): Screen {
  const wanted = wantsColour({ env, isTty: stdout.isTTY === true });
  const { paint, toTerminalText: masked } = createColours(wanted, { known: listEnvSecrets(env) });
  const shown = (text: string) => withCommandName(masked(text));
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
    writePartial(text) {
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

/** NO_COLOR overrides FORCE_COLOR. Without either, any terminal except `dumb` gets colour. */
export function wantsColour({ env, isTty }: { readonly env: ScreenOptions['env']; readonly isTty: boolean }): boolean {
  if (env.NO_COLOR) return false;
  if (env.FORCE_COLOR && env.FORCE_COLOR !== '0') return true;
  return isTty && env.TERM !== 'dumb';
}

/** Formats one value as versioned JSON, indented by two spaces. */
export const jsonText = (kind: string, value: unknown): string =>
  JSON.stringify({ apiVersion: 'medic/v1', kind, value }, null, 2);

export const printJson = (screen: Screen, kind: string, value: unknown): void => screen.out(jsonText(kind, value));
