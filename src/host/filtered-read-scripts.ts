import { gunzipSync } from 'node:zlib';
import type { Setup } from '../policy/filters/plan.js';
import type { FileSource, Source } from '../policy/filters/sources.js';
import { quote } from '../util/quote.js';
import { readShellFile } from '../util/shell-file.js';
import type { ReadRequest } from './read.js';

export const LIMITS = {
  /** The largest text that is redacted for a filter. */
  wholeBytes: 4 * 2 ** 20,
  /** The largest text that is read whole if the host could pick lines from it instead. */
  pickableBytes: 2 ** 20,
  /** All the text of one query, in base64. */
  totalBytes: 16 * 2 ** 20,
  /** Logs beyond this much text in one query count as large. */
  logBytes: 6 * 2 ** 20,
  /** The most redacted files that one filter can be given. Each costs a process. */
  files: 200,
} as const;

export type Script = Pick<ReadRequest, 'command' | 'input'>;

/** Sends function definitions on standard input, which has no size limit and does not show in process lists. */
export const withDefinitions = (command: string, definitions: string): Script => ({
  command: `eval "$(cat)"; ${command}`,
  input: definitions,
});

/** One step of the read script: a command that affects later steps, or one that prints records. */
export type ReadStep = Setup | { readonly kind: 'records'; readonly index: number; readonly command: string };

export function buildReadScript(steps: readonly ReadStep[], mark: string, definitions = ''): Script {
  const lines = steps.map((step) =>
    step.kind === 'setup' ? `${step.command} 2> /dev/null` : `index=${step.index}; ${step.command}`,
  );
  const variables = `mark=${mark} max_log_chars=${(LIMITS.logBytes / 3) * 4}`;
  const functions = [variables, readShellFile('src/host/filtered-read.sh'), definitions];
  return withDefinitions([...lines, 'finish'].join('\n'), functions.join('\n'));
}

/** Builds the command that records a source's text, and the lines that its selection picks. */
export function buildSourceCommand(source: Exclude<Source, { kind: 'search' | 'comparison' }>): string {
  const limit = source.selection ? LIMITS.pickableBytes : LIMITS.wholeBytes;
  const pick = source.selection ? capture('picked', source.selection.command, LIMITS.wholeBytes) : ':';
  if (source.kind === 'command') {
    // If the text turns out to hold no secret, picking its lines now saves sending it back to the host.
    const stages = source.selection?.stages;
    const pickFromText = stages ? capture('picked', `replay${stages}`, LIMITS.wholeBytes) : ':';
    return `if ${capture('whole', source.command, limit)}; then ${pickFromText}; else ${pick}; fi`;
  }
  const printer = source.kind === 'files' ? source.printer : 'cat';
  const wrappers = source.kind === 'files' ? source.wrappers : '';
  const modes = capture('modes', `${wrappers} ${PRINT_MODES} ${source.operands} < /dev/null 2> /dev/null`, limit);
  return `${captureFiles(printer, source.operands, limit)}; ${modes}; ${pick}`;
}

export const PRINT_MODES = "stat -L -c '%a %n' --";

export const capture = (role: Capture['role'], command: string, limitBytes: number): string =>
  `text=$({ ${command}; } | take ${limitBytes}; exit $PIPESTATUS); record ${role} ${limitBytes}`;

export const captureFiles = (printer: string, operands: string, limitBytes: number): string =>
  `for file in ${operands}; do ${capture('whole', `${printer} "$file" < /dev/null`, limitBytes)} "$file"; done`;

/** A privileged read's arguments must fit in one request to the host's broker. */
const MAX_BATCH_BYTES = 2_000;

export function toBatches(names: readonly string[]): readonly string[] {
  const batches: string[] = [];
  for (const name of names.map(quote)) {
    const last = batches.at(-1);
    if (last === undefined || Buffer.byteLength(last + name) > MAX_BATCH_BYTES) batches.push(name);
    else batches[batches.length - 1] = `${last} ${name}`;
  }
  return batches;
}

export interface Printed {
  readonly text: Buffer;
  readonly errors: string;
  readonly code: number;
}

export interface NamedText extends Printed {
  readonly name: string;
}

/** One record of the read script. Its `text` is `null` if there was more than the limit. */
export interface Capture extends Omit<Printed, 'text'> {
  readonly index: number;
  /** `whole` is a file or a command's output, `picked` that of the source's line selection, and `modes` that of `stat`. */
  readonly role: 'whole' | 'picked' | 'modes';
  /** The file's name, or empty for a command. */
  readonly name: string;
  readonly text: Buffer | null;
}

/**
 * Parses the records of the read script that arrived whole. Returns `null` if their texts exceed the limit or are
 * damaged. `hasEnded` says whether the script ran to its end.
 */
export function parseCaptures(output: string, mark: string): { captures: Capture[]; hasEnded: boolean } | null {
  const [first = '', ...records] = output.split(`\0${mark}\0`);
  const captures: Capture[] = [];
  let leftBytes = (LIMITS.totalBytes / 4) * 3;
  let errors = first;
  for (const record of records) {
    const [index, role, code, name = '', text = '', ...rest] = record.split('\0');
    if (rest.length === 0) break;
    const bytes = unpack(text);
    if (bytes === null || bytes.length > leftBytes) return null;
    leftBytes -= bytes.length;
    captures.push({
      index: Number(index),
      role: role === 'picked' || role === 'modes' ? role : 'whole',
      code: Number(code),
      name,
      text: text === '-' ? null : bytes,
      errors,
    });
    errors = rest.join('\0');
  }
  return { captures, hasEnded: records.at(-1) === '' };
}

function unpack(text: string): Buffer | null {
  if (!text.startsWith('*')) return Buffer.from(text, 'base64');
  try {
    return gunzipSync(Buffer.from(text.slice(1), 'base64'), { maxOutputLength: LIMITS.totalBytes });
  } catch {
    return null;
  }
}

export const print = (text: Buffer | string): string =>
  `printf %s ${quote(Buffer.from(text).toString('base64'))} | base64 -d`;

export const printErrors = (errors: string): string => (errors === '' ? ':' : `${print(errors)} >&2`);

/** Builds a subshell's body that prints what a command printed, and exits as it did. */
export const buildReplayBody = ({ text, errors, code }: Printed): string =>
  `${printErrors(errors)}; ${print(text)}; exit ${code}`;

/** Three digits, so that no file's stand-in name is the start of another's. */
const FIRST_DESCRIPTOR = 100;

/**
 * Builds a subshell's body that runs a filter on redacted copies of its files. The copies are pipes, so nothing is
 * written to the host's disk. Their names are changed back in the filter's output.
 */
export function buildFilterBody(source: FileSource, files: readonly NamedText[]): string {
  const { program, redirections, isSilent } = source;
  const copies = files.filter(({ code }) => code === 0);
  const errors = files.map((file) => file.errors.replace(/^cat:/gm, `${program}:`)).join('');
  const names = /grep$/.test(program) && files.length > 1 ? '-H' : '';
  const run = copies.length > 0 ? filterCopies({ ...source, args: `${names} ${source.args}` }, copies) : 'false';
  const unreadableCode = /grep$|awk$|^(sed|sort|diff|cmp|jq)$/.test(program) ? 2 : 1;
  const exit = copies.length < files.length ? unreadableCode : '$PIPESTATUS';
  return `{ ${printErrors(isSilent ? '' : errors)}; ${run}; exit ${exit}; } ${redirections}`;
}

/** Builds a pipeline whose first stage is the filter. */
export function filterCopies(
  { filter, args }: Pick<FileSource, 'filter' | 'args'>,
  files: readonly Pick<NamedText, 'name' | 'text'>[],
): string {
  const copies = files.map((file, at) => ({ ...file, fd: FIRST_DESCRIPTOR + at }));
  const operands = copies.map(({ fd, text }) => `/dev/fd/${fd} ${fd}< <(${print(text)})`).join(' ');
  const renames = copies.map(({ fd, name }) => `s,/dev/fd/${fd},${name.replace(/[,&\\\n]/g, '\\$&')},g`).join('\n');
  return `${filter} ${args} ${operands} | LC_ALL=C sed ${quote(renames)}`;
}
