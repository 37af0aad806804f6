import { randomUUID } from 'node:crypto';
import { failure, type Result, success } from '../domain/result.js';
import { findPrintedFile, planFilters, type Setup } from '../policy/filters/plan.js';
import type { Source } from '../policy/filters/sources.js';
import type { Redact } from '../policy/secret-files.js';
import { type CollectedOutput, explainMissingExitCode } from './collect.js';
import {
  compareFolders,
  filterMixedFiles,
  filtersEachFile,
  type Replacement,
  searchFolders,
  TOO_LARGE,
  TOO_MANY_FILES,
  TOO_MANY_LINES,
} from './filtered-read-folders.js';
import {
  type MaskedText,
  markChangedLines,
  mask,
  maskByModes,
  maskFiles,
  type Reader,
  redactPickedLines,
} from './filtered-read-masking.js';
import {
  buildFilterBody,
  buildReadScript,
  buildReplayBody,
  buildSourceCommand,
  type Capture,
  LIMITS,
  parseCaptures,
  type ReadStep,
  type Script,
  withDefinitions,
} from './filtered-read-scripts.js';
import { type CommandOutcome, EMPTY_OUTCOME, type Host } from './host.js';
import { type ReadRequest, runRead } from './read.js';

interface FilteredReadRequest extends Omit<ReadRequest, 'input'> {
  readonly redact: Redact;
}

type Parts = readonly (Source | Setup)[];
type Run = (script: Script, maxBytes: number) => Promise<CollectedOutput>;

/**
 * Runs a read-only command line so that its filters see only redacted text. The line's sources run first, and each
 * one's text is redacted whole. The line then runs on the same host, with that text in place of the sources. The caller
 * must still redact the output. Each run may take `timeoutMs`. If the output was cut, `outcome.bytes` is its full size.
 */
export function runFilteredRead(
  host: Host,
  request: FilteredReadRequest,
  signal?: AbortSignal,
): Promise<CollectedOutput> {
  const run = (place: Host) => runStages(place, request, signal);
  return host.runRedacted?.({ ...request, signal, run }) ?? run(host);
}

async function runStages(
  host: Host,
  { redact, ...request }: FilteredReadRequest,
  signal?: AbortSignal,
): Promise<CollectedOutput> {
  const { command, maxBytes } = request;
  const plan = planFilters(command);
  if (plan.kind === 'unsupported') return fail(plan.why);

  const run: Run = (script, limit) => runRead(host, { ...request, ...script, maxBytes: limit }, signal);
  if (plan.kind === 'direct')
    return maskPrintedFile(command, await run({ command }, maxBytes), createReader(run, [], redact));
  const read = await readRecords(run, listFirstSteps(plan.parts), redact);
  if (!read.ok) return fail(read.why);
  const { captures, outcome } = read.value;
  if (explainMissingExitCode(outcome) !== null)
    return toOutput(outcome, Buffer.from(printFinishedParts(plan.parts, captures, redact)), maxBytes);

  const replacements: Replacement[] = [];
  const needsEveryExit = /pipefail|PIPESTATUS/.test(command);
  for (const [index, part] of plan.parts.entries()) {
    if (part.kind === 'setup') continue;
    const own = captures.filter((capture) => capture.index === index);
    // Picked lines come with only the last stage's exit code.
    const filtersAgain = needsEveryExit && own.length > 0 && own.every(({ text }) => text !== null);
    const reader = createReader(run, plan.parts.slice(0, index), redact);
    const result = await replaceSource(filtersAgain ? { ...part, selection: undefined } : part, own, reader);
    if (!result.ok) return fail(result.why);
    replacements.push(result.value);
  }
  const [{ pos, end, printed } = { pos: 0, end: 0 }] = replacements;
  const answer =
    printed && command.slice(pos, end) === command.trim()
      ? toOutput(
          { ...outcome, exitCode: printed.code },
          Buffer.concat([Buffer.from(printed.errors), printed.text]),
          maxBytes,
        )
      : await run(rewriteLine(command, replacements), maxBytes);
  const notes = replacements.map((replacement) => replacement.notes ?? '').join('');
  return notes === '' ? answer : { ...answer, output: answer.output.replace(/[^\n]$/, '$&\n') + notes };
}

/** A plain `cat FILE` has no filter, so the file is redacted after it has been printed. */
async function maskPrintedFile(command: string, printed: CollectedOutput, reader: Reader): Promise<CollectedOutput> {
  const file = findPrintedFile(command);
  // The host's own remarks, such as that sudo gave no root, come before the text.
  const text = printed.output.replace(/^(?:(?:medic|sudo|cat): .*\n)+/, '');
  if (!file || text === '') return printed;
  const raw = { name: file.path, text: Buffer.from(text), errors: printed.output.slice(0, -text.length), code: 0 };
  const [masked] = await maskFiles([raw], file.wrappers, reader);
  // The caller runs the redactor anyway, and counts what it masks.
  if (!masked || String(masked.text) === reader.redact(text)) return printed;
  const output = masked.errors + String(masked.text);
  const { outcome } = printed;
  return masked.isWithheld
    ? toOutput({ ...outcome, exitCode: masked.code }, Buffer.from(output), LIMITS.wholeBytes)
    : { outcome: { ...outcome, head: '', tail: '' }, output };
}

const fail = (why: string): CollectedOutput => ({ outcome: { ...EMPTY_OUTCOME, failure: why }, output: '' });

const toOutput = (outcome: CommandOutcome, text: Buffer, maxBytes: number): CollectedOutput => ({
  outcome: { ...outcome, head: '', tail: '', bytes: text.length },
  output: text.subarray(0, maxBytes).toString(),
});

/** Folders are read later, in runs of their own. */
function listFirstSteps(parts: Parts): readonly ReadStep[] {
  const steps = parts.flatMap((part, index): ReadStep[] => {
    if (part.kind === 'search' || part.kind === 'comparison') return [];
    return [part.kind === 'setup' ? part : { kind: 'records', index, command: buildSourceCommand(part) }];
  });
  return steps.some(({ kind }) => kind === 'records') ? steps : [];
}

const TOO_MUCH_TEXT = `the query's inputs are too large to redact before they are filtered (the limit is ${((LIMITS.totalBytes / 4) * 3) / 2 ** 20} MiB); name fewer files, or put 2>&1 before the pipe if a log goes to standard error`;

/** If the run was cut off, the result has the records that arrived. */
async function readRecords(run: Run, steps: readonly ReadStep[], redact: Redact, definitions?: string) {
  if (steps.length === 0) return success({ captures: [] as Capture[], outcome: { ...EMPTY_OUTCOME, exitCode: 0 } });
  const mark = randomUUID();
  const { outcome, output } = await run(buildReadScript(steps, mark, definitions), LIMITS.totalBytes);
  const parsed = parseCaptures(output, mark);
  if (!parsed || outcome.bytes > LIMITS.totalBytes) return failure(TOO_MUCH_TEXT);
  if (!parsed.hasEnded && explainMissingExitCode(outcome) === null)
    return failure(`the query's input could not be read: ${redact(output.split('\0')[0] ?? '').slice(0, 500)}`);
  return success({ captures: parsed.captures, outcome });
}

/** Each of its runs repeats the earlier changes of folder and locale, but does not wait again. */
function createReader(run: Run, earlier: Parts, redact: Redact): Reader {
  const setups = earlier.flatMap((part) => (part.kind === 'setup' && !/^sleep\b/.test(part.command) ? [part] : []));
  return {
    redact,
    async fetch(command, definitions) {
      const read = await readRecords(run, [...setups, { kind: 'records', index: 0, command }], redact, definitions);
      if (!read.ok) return read;
      const why = explainMissingExitCode({ ...read.value.outcome, bytes: 0 });
      return why === null ? success(read.value.captures) : failure(why);
    },
  };
}

/** For a query that was cut off, prints the lines that it had already picked, each set under its command. */
function printFinishedParts(parts: Parts, captures: readonly Capture[], redact: Redact): string {
  const sections = parts.map((part, index) => {
    if (part.kind === 'setup' || !part.selection) return '';
    const own = captures.filter((capture) => capture.index === index);
    const wholes = maskWholes(own, redact);
    const picked = usePickedLines(part, wholes, own, redact);
    return picked && !picked.isLarge ? `$ ${part.selection.command}\n${picked.errors}${picked.text.toString()}` : '';
  });
  return sections.join('');
}

const maskWholes = (captures: readonly Capture[], redact: Redact): readonly MaskedText[] =>
  maskByModes(
    captures.filter(({ role }) => role === 'whole'),
    captures.find(({ role }) => role === 'modes'),
    redact,
  );

/** Lines that the host picked from the raw text may be used if redacting it whole changes nothing, or it is too large. */
function usePickedLines(
  { kind, selection }: Source,
  wholes: readonly MaskedText[],
  captures: readonly Capture[],
  redact: Redact,
): MaskedText | null {
  const picked = captures.find(({ role }) => role === 'picked');
  if (!selection || !picked || wholes.some(({ isChanged }) => isChanged)) return null;
  const isLarge = wholes.some((whole) => whole.isLarge);
  if (selection.isOnlyForLargeText && !isLarge) return null;
  // A command that was read whole ran only once, so its errors came with that text.
  const earlier = kind === 'command' && !isLarge ? (captures[0]?.errors ?? '') : '';
  return mask({ ...picked, errors: earlier + picked.errors }, isLarge ? redactPickedLines(redact) : redact);
}

/** Decides what stands in for a source. */
async function replaceSource(
  source: Source,
  captures: readonly Capture[],
  reader: Reader,
): Promise<Result<Replacement>> {
  if (source.kind === 'search') return searchFolders(source, reader);
  if (source.kind === 'comparison') return compareFolders(source, reader);
  const wholes = maskWholes(captures, reader.redact);
  const picked = usePickedLines(source, wholes, captures, reader.redact);
  if (picked && source.selection)
    return picked.isLarge
      ? failure(TOO_MANY_LINES)
      : success({ ...source.selection, body: buildReplayBody(picked), printed: picked });
  const large = wholes.find(({ isLarge }) => isLarge);
  if (large && !source.selection) return failure(TOO_LARGE);
  if (large)
    return source.kind === 'files' && filtersEachFile(source)
      ? filterMixedFiles(source, wholes, reader)
      : failure(`${large.name} is too large to filter with files that hold secrets; query it alone`);
  const { pos, end } = source;
  if (source.kind === 'files')
    return wholes.length > LIMITS.files
      ? failure(TOO_MANY_FILES)
      : success({ pos, end, body: buildFilterBody(source, markCompared(source.program, wholes)) });
  const [printed = { text: Buffer.alloc(0), errors: '', code: 1 }] = wholes;
  const body = buildReplayBody(printed);
  return success(source.kind === 'redirected' ? { pos, end, body, isFileName: true } : { pos, end, body, printed });
}

function markCompared(program: string, files: readonly MaskedText[]): readonly MaskedText[] {
  const [first, second, ...more] = files;
  const isComparison = /^(diff|cmp)$/.test(program) && more.length === 0;
  return isComparison && first && second ? [first, markChangedLines(first, second)] : files;
}

function rewriteLine(line: string, replacements: readonly Replacement[]): Script {
  const ordered = replacements.toSorted((a, b) => b.pos - a.pos);
  const command = ordered.reduce(
    (text, { pos, end, isFileName }) =>
      `${text.slice(0, pos)}${isFileName ? ` <(medic_${pos})` : `medic_${pos}`}${text.slice(end)}`,
    line,
  );
  return withDefinitions(command, ordered.map(({ pos, body }) => `medic_${pos}() (\n${body}\n)`).join('\n'));
}
