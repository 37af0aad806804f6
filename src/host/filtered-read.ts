import { randomUUID } from 'node:crypto';
import { getQueryAccess } from '../policy/classifiers/restricted-paths.js';
import { type FilterPlan, planFilters } from '../policy/filters/plan.js';
import type { Source, Span } from '../policy/filters/sources.js';
import { literal } from '../policy/shell/words.js';
import { type CollectedOutput, explainMissingExitCode } from './collect.js';
import {
  buildFilterBody,
  buildReadScript,
  buildReplayBody,
  type Capture,
  LIMITS,
  type Printed,
  parseCaptures,
  withDefinitions,
} from './filtered-read-scripts.js';
import { type CommandOutcome, EMPTY_OUTCOME, type Host } from './host.js';
import { type ReadRequest, runRead } from './read.js';

interface FilteredReadRequest extends Omit<ReadRequest, 'input'> {
  readonly redact: (text: string) => string;
}

/**
 * Runs a read-only command line so that its filters see only redacted text. The line's sources run first, and each
 * one's text is redacted whole. The line then runs on the same host, with that text in place of the sources. The caller
 * must still redact the output. Each run may take `timeoutMs`.
 */
export async function runFilteredRead(
  host: Host,
  { redact, ...request }: FilteredReadRequest,
  signal?: AbortSignal,
): Promise<CollectedOutput> {
  const plan = planFilters(request.command);
  if (plan.kind === 'direct') return runRead(host, request, signal);
  if (plan.kind === 'unsupported') return fail(plan.why);

  const mark = randomUUID();
  const script = buildReadScript(plan.parts, mark);
  const { outcome, output } = await runRead(host, { ...request, ...script, maxBytes: LIMITS.totalBytes }, signal);
  const parsed = parseCaptures(output, mark);
  if (!parsed || outcome.bytes > LIMITS.totalBytes) return fail(TOO_MANY_FILES);
  const { captures, hasEnded } = parsed;
  if (explainMissingExitCode(outcome) !== null) {
    const text = Buffer.from(printFinishedParts(plan.parts, captures, redact)).subarray(0, request.maxBytes);
    return { outcome: { ...withoutText(outcome), bytes: text.length }, output: text.toString() };
  }
  if (!hasEnded)
    return fail(`the query's input could not be read: ${redact(output.split('\0')[0] ?? '').slice(0, 500)}`);

  const replacements: Replacement[] = [];
  const needsEveryExit = /pipefail|PIPESTATUS/.test(request.command);
  for (const [index, part] of plan.parts.entries()) {
    if (part.kind === 'setup') continue;
    const own = captures.filter((capture) => capture.index === index);
    // Picked lines come with only the last stage's exit code.
    const filtersAgain = needsEveryExit && own.every(({ text }) => text !== null);
    const result = replaceSource(filtersAgain ? { ...part, selection: undefined } : part, own, redact);
    if ('failure' in result) return fail(result.failure);
    replacements.push(result);
  }
  const [{ pos, end, printed } = { pos: 0, end: 0 }] = replacements;
  if (printed && request.command.slice(pos, end) === request.command.trim()) {
    const text = Buffer.concat([Buffer.from(printed.errors), printed.text]).subarray(0, request.maxBytes);
    return { outcome: { ...withoutText(outcome), exitCode: printed.code }, output: text.toString() };
  }
  return runRead(host, { ...request, ...rewriteLine(request.command, replacements) }, signal);
}

const fail = (failure: string): CollectedOutput => ({ outcome: { ...EMPTY_OUTCOME, failure }, output: '' });

const withoutText = (outcome: CommandOutcome): CommandOutcome => ({ ...outcome, head: '', tail: '', bytes: 0 });

const TOO_MANY_FILES = 'the files are too many to redact before they are filtered; name fewer files';
const TOO_LARGE = `the input is too large to redact before it is filtered (the limit is ${LIMITS.wholeBytes / 2 ** 20} MiB); pick whole lines first, as in \`grep TEXT FILE | tail -n 5000 | FILTER\``;

/** A part of the command line, and the body of the shell function that stands in for it. */
interface Replacement extends Span {
  readonly body: string;
  /** Set if the function only prints this. */
  readonly printed?: Printed;
  readonly isFileName?: true;
}

type Redact = FilteredReadRequest['redact'];

/** For a query that was cut off, prints the lines that it had already picked, each set under its command. */
function printFinishedParts(
  parts: Extract<FilterPlan, { kind: 'staged' }>['parts'],
  captures: readonly Capture[],
  redact: Redact,
): string {
  const sections = parts.map((part, index) => {
    const own = captures.filter((capture) => capture.index === index);
    if (part.kind === 'setup' || !part.selection || own.at(-1)?.role !== 'picked') return '';
    const result = replaceSource(part, own, redact);
    if ('failure' in result || !result.printed || result.end !== part.selection.end) return '';
    return `$ ${part.selection.command}\n${result.printed.errors}${result.printed.text.toString()}`;
  });
  return sections.join('');
}

/**
 * Decides what stands in for a source. Lines that the host picked from the raw text are used if the text is too large to
 * redact whole, or if redacting it whole changes nothing.
 */
function replaceSource(
  source: Source,
  captures: readonly Capture[],
  redact: Redact,
): Replacement | { readonly failure: string } {
  const wholes = captures.filter(({ role }) => role === 'whole').map((capture) => clean(capture, redact));
  const picked = captures.find(({ role }) => role === 'picked');
  const isLarge = wholes.some((whole) => whole.isLarge);
  if (source.selection && picked && wholes.every(({ isChanged }) => !isChanged)) {
    // A command that was read whole ran only once, so its errors came with that text.
    const earlier = source.kind === 'command' && !isLarge ? (wholes[0]?.errors ?? '') : '';
    const printed = clean(
      { ...picked, errors: earlier + picked.errors },
      isLarge ? (text) => maskKeyLines(redact(text)) : redact,
    );
    return printed.isLarge ? { failure: TOO_LARGE } : { ...source.selection, body: buildReplayBody(printed), printed };
  }
  if (isLarge) {
    const large = wholes.find((whole) => whole.isLarge)?.name;
    return {
      failure: picked ? `${large} is too large to filter with files that hold secrets; query it alone` : TOO_LARGE,
    };
  }
  const { pos, end } = source;
  if (source.kind === 'files')
    return wholes.length > LIMITS.files
      ? { failure: TOO_MANY_FILES }
      : { pos, end, body: buildFilterBody(source, wholes) };
  const [printed = { text: Buffer.alloc(0), errors: '', code: 1 }] = wholes;
  const body = buildReplayBody(printed);
  return source.kind === 'redirected' ? { pos, end, body, isFileName: true } : { pos, end, body, printed };
}

/** Redacts a capture. A restricted file, which a glob or a recursive search can reach, is withheld altogether. */
function clean({ name, text, errors, code }: Capture, redact: Redact) {
  if (name !== '' && getQueryAccess(literal(name.startsWith('/') ? name : `/${name}`)) === 'secret') {
    const refusal = `medic: ${name} was not read: it may contain secrets, so reading it needs approval\n`;
    return { name, text: Buffer.alloc(0), errors: refusal, code: 1, isChanged: true, isLarge: false };
  }
  const before = text?.toString() ?? '';
  const after = redact(before);
  const isChanged = after !== before;
  // Unchanged text keeps its bytes, because it may not be UTF-8.
  const kept = text === null || isChanged ? Buffer.from(after) : text;
  return { name, text: kept, errors: redact(errors), code, isChanged, isLarge: text === null };
}

/** Masks the lines of a private key that were picked without the markers around them. */
const maskKeyLines = (text: string): string =>
  text.replace(/(?<![A-Za-z0-9+/])[A-Za-z0-9+/]{64,76}(?=\r?$)/gm, (run) =>
    /[A-Z]/.test(run) && /[a-z]/.test(run) && (run.match(/\//g)?.length ?? 0) < 6 ? '[redacted]' : run,
  );

function rewriteLine(line: string, replacements: readonly Replacement[]): Pick<ReadRequest, 'command' | 'input'> {
  const ordered = replacements.toSorted((a, b) => b.pos - a.pos);
  const command = ordered.reduce(
    (text, { pos, end, isFileName }) =>
      `${text.slice(0, pos)}${isFileName ? ` <(medic_${pos})` : `medic_${pos}`}${text.slice(end)}`,
    line,
  );
  return withDefinitions(command, ordered.map(({ pos, body }) => `medic_${pos}() (\n${body}\n)`).join('\n'));
}
