import type { Evidence } from '../diagnosis/evidence.js';
import type { KeyFact } from '../diagnosis/hypothesis.js';
import { getLogSeverity } from '../diagnosis/log-severity.js';
import type { Call } from '../diagnosis/query.js';
import { pickQuote, quoteLines } from '../diagnosis/quote.js';
import type { EvidenceId, Target } from '../ids.js';
import { truncateText } from '../text/plain-text.js';
import { buildDiffCall, type Comparison, type ReportedError } from './comparison.js';

export interface Responses {
  getResponse(call: Call): { readonly evidence: Evidence; readonly body: string } | null;
}

export interface RecordedComparison {
  readonly comparison: Comparison;
  readonly id: EvidenceId;
}

export function getComparison(responses: Responses, node: Target): RecordedComparison | null {
  const response = responses.getResponse(buildDiffCall(node));
  if (response?.evidence.exit !== 200) return null;
  try {
    return { comparison: JSON.parse(response.body) as Comparison, id: response.evidence.id };
  } catch {
    return null;
  }
}

/** Says what a message is known to be. */
export function labelError({ text, isFatal, isEarlier, kind }: ReportedError): string {
  if (isFatal) return 'fatal';
  if (kind === 'last-output') return 'last output';
  const label = getLogSeverity(text.split('\n', 1).join()) === 'warning' ? 'warning' : 'error';
  return isEarlier ? `${label} before this failure` : label;
}

/** A line at a fatal level, or one of the last before a failed exit, points to a cause as well as a fatal error does. */
export const isStrongClue = ({ isFatal, kind }: ReportedError): boolean => isFatal || kind !== undefined;

const LOGGED_PANIC = /\b(PANIC|FATAL)\b.*\berr(or)?=/;

/** An error from the process itself is preferred over one from its service manager, such as systemd. */
export function findFatalError({ errors }: Comparison): ReportedError | undefined {
  const fatal = errors.filter(({ isFatal }) => isFatal);
  const own = fatal.filter(({ source }) => source !== 'exit status' && source !== 'journal');
  // Prefer a panic message from the log. The copy on standard error often omits the field that gives the reason.
  const logged = own.findLast(({ text }) => LOGGED_PANIC.test(text)) ?? own.at(-1);
  return logged ?? fatal.findLast(({ context }) => context) ?? fatal.at(-1);
}

/**
 * Checks whether a node fails with an error of its own again, and none of its earlier ones has come back. Numbers are
 * ignored, because times and process IDs differ at every start.
 */
export function hasDifferentError(earlier: Comparison, current: Comparison): boolean {
  const listOwn = ({ errors }: Comparison) =>
    errors
      .filter((error) => isStrongClue(error) && error.source !== 'exit status')
      .map(({ text }) => text.replace(/\d+/g, '0'));
  const [before, now] = [listOwn(earlier), listOwn(current)];
  return before.length > 0 && now.length > 0 && !before.some((text) => now.includes(text));
}

export function describeFatalError(comparison: Comparison): string | null {
  const error = findFatalError(comparison);
  return error ? describeError(error) : null;
}

export const describeError = ({ source, text, context }: ReportedError): string =>
  `${source}: ${quoteError(text)}${context ? ` (after: ${quoteLines(context)})` : ''}`;

/** Lists the errors that a node has logged since it began to fail: the fatal one, and then the newest. */
export function listNewErrors(comparison: Comparison): readonly ReportedError[] {
  const fatal = findFatalError(comparison);
  const others = comparison.errors
    .filter((one) => one !== fatal && !one.isEarlier && one.kind !== 'last-output')
    .reverse();
  const errors = [...(fatal ? [fatal] : []), ...others];
  // The same line is often in both a log file and the journal.
  return errors.filter((one, at) => errors.findIndex(({ text }) => pickQuote(text) === pickQuote(one.text)) === at);
}

export const quoteContext = ({ text, context }: ReportedError): readonly Omit<KeyFact, 'evidence'>[] =>
  context && quoteLines(context) !== pickQuote(text)
    ? [{ text: 'just before that, it logged', quote: quoteLines(context) }]
    : [];

/** Clutter from wrapped errors: source positions such as `[server.rs:41]: `, and backslashes before quotes. */
const WRAPPER = /\[[\w./-]+\.(rs|go):\d+\]: |\\+(?=")/g;

const MAX_QUOTE_CHARS = 320;

/** Shortens a message to one line, without the time, level and source position with which many log lines begin. */
export const quoteError = (message: string): string =>
  shortenLine(message.replace(/^(\[[^\]"]*\] )+(?=\S)/, '').replace(WRAPPER, ''), MAX_QUOTE_CHARS);

export const shortenLine = (text: string, max: number): string => truncateText(text.replace(/\s+/g, ' ').trim(), max);
