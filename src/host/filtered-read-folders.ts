import { failure, type Result, success } from '../domain/result.js';
import type { ComparisonSource, FileSource, SearchSource, Span } from '../policy/filters/sources.js';
import { hasSecretName } from '../policy/secret-files.js';
import { quote } from '../util/quote.js';
import {
  describeCredentialFiles,
  describeUnread,
  type MaskedText,
  markChangedLines,
  mask,
  maskFiles,
  type Reader,
  redactPickedLines,
} from './filtered-read-masking.js';
import {
  buildReplayBody,
  capture,
  captureFiles,
  filterCopies,
  LIMITS,
  type Printed,
  print,
  printErrors,
  toBatches,
} from './filtered-read-scripts.js';

/*
 * Filters that need more than one look at the host: a search of a folder, a comparison of two, and a filter on both large
 * files and files that hold secrets. A filter runs on the host's own file only if redacting that file changes nothing, or
 * if it is too large to redact whole.
 */

/** A part of the command line, and the body of the shell function that stands in for it. */
export interface Replacement extends Span {
  readonly body: string;
  /** Set if the function only prints this. */
  readonly printed?: Printed;
  readonly isFileName?: true;
  /** What was left out. It is added to the query's output, where no filter or redirection can hide it. */
  readonly notes?: string;
}

const MIB = 2 ** 20;

export const TOO_LARGE = `the input is too large to redact before it is filtered (the limit is ${LIMITS.wholeBytes / MIB} MiB); pick whole lines first, as in \`grep TEXT FILE | tail -n 5000 | FILTER\``;
export const TOO_MANY_LINES = `the picked lines are too large to redact (the limit is ${LIMITS.wholeBytes / MIB} MiB); pick fewer with \`| head -n 200\` or \`| tail -n 200\`, or count them with \`grep -c\``;
export const TOO_MANY_FILES = `more than ${LIMITS.files} files would have to be redacted before they are filtered; name fewer files`;

const MAX_FOLDER_BYTES = 10 * MIB;
const MAX_FOLDER_FILES = 3_000;
const FOLDER_TOO_LARGE = `the folder is too large to redact before it is searched (the limits are ${MAX_FOLDER_FILES} files and ${MAX_FOLDER_BYTES / MIB} MiB, apart from large logs); search a subfolder, or add --include or --exclude-dir`;

export async function searchFolders(source: SearchSource, reader: Reader): Promise<Result<Replacement>> {
  const listing = await listFiles(source, reader);
  if (!listing.ok) return listing;
  const { names, large, binary, errors } = listing.value;
  const permitted = names.filter((name) => !hasSecretName(name));
  if (permitted.length > MAX_FOLDER_FILES) return failure(FOLDER_TOO_LARGE);
  const small = permitted.filter((name) => !large.has(name));
  const read = await readFiles(source, small, reader);
  if (!read.ok) return read;
  const texts = permitted.flatMap((name) => {
    const text = large.has(name) ? null : read.value.texts.get(name);
    return text === undefined ? [] : [{ name, text, errors: '', code: 0 }];
  });
  const masked = await maskFiles(texts, source.wrappers, reader);
  const files = masked.filter(({ isWithheld }) => !isWithheld);
  const withheld = [
    ...names.filter(hasSecretName),
    ...masked.flatMap(({ name, isWithheld }) => (isWithheld ? name : [])),
  ];
  const found = await filterMixedFiles(source, files, reader);
  if (!found.ok) return found;
  const notes = [
    errors + read.value.errors,
    describeCredentialFiles(withheld),
    describeUnread(binary, 'grep skips binary files unless it has -a; use zgrep for compressed logs'),
  ];
  const { printed, ...span } = found.value;
  // That nothing matches is unknown if a file was not searched.
  const isUnknown = printed.code === 1 && (errors !== '' || files.length < names.length);
  const result = isUnknown ? { ...printed, code: 2 } : printed;
  return success({ ...span, printed: result, body: buildReplayBody(result), notes: notes.join('') });
}

async function listFiles({ wrappers, operands, listing, isSilent }: SearchSource, { fetch, redact }: Reader) {
  const { depth, choices, readsBinary } = listing;
  const list = (flags: string) => `${wrappers} grep -${flags}lZ${depth} -D skip ${choices} -e '' -- ${operands}`;
  const findSizes = `${wrappers} find -${depth === 'R' ? 'L' : 'H'} ${operands} ${depth ? '' : '-maxdepth 0'} -type f -size +64k -printf '%s %p\\0' 2> /dev/null`;
  const commands = [list(isSilent ? 's' : ''), list(readsBinary ? 's' : 'sI'), findSizes];
  const fetched = await fetch(commands.map((command) => capture('whole', command, LIMITS.pickableBytes)).join('; '));
  if (!fetched.ok) return fetched;
  const [all, names, sizes] = fetched.value.map(({ text }) => text?.toString().split('\0').filter(Boolean));
  if (!all || !names || !sizes) return failure(FOLDER_TOO_LARGE);
  const searched = new Set(names);
  const [{ errors } = { errors: '' }] = fetched.value;
  return success({
    names,
    binary: all.filter((name) => !searched.has(name)),
    large: chooseLargeFiles(sizes, searched),
    errors: mask({ name: '', text: null, errors, code: 0 }, redact).errors,
  });
}

/** Each of `sizes` is a size in bytes and a name. Many rotated logs count as one large log. */
function chooseLargeFiles(sizes: readonly string[], searched: ReadonlySet<string>): ReadonlySet<string> {
  const large = new Set<string>();
  let totalBytes = 0;
  for (const entry of sizes) {
    const [name, bytes] = [entry.slice(entry.indexOf(' ') + 1), Number.parseInt(entry, 10)];
    if (!searched.has(name)) continue;
    if (bytes > LIMITS.pickableBytes || (totalBytes > LIMITS.logBytes && /\/logs?\/|\.log/.test(name))) large.add(name);
    else totalBytes += bytes;
  }
  return large;
}

/** With these options, grep prints each file as its name and its text, both ended by a NUL. */
async function readFiles({ wrappers }: SearchSource, names: readonly string[], { fetch, redact }: Reader) {
  const texts = new Map<string, Buffer>();
  if (names.length === 0) return success({ texts, errors: '' });
  const batches = toBatches(names).map((batch) => `"$@" grep -azZH -e '' -- ${batch}`);
  const command = capture('whole', `medic_files ${wrappers}`, MAX_FOLDER_BYTES);
  const fetched = await fetch(command, `medic_files() {\n${batches.join('\n')}\n}`);
  if (!fetched.ok) return fetched;
  const [dump] = fetched.value;
  if (!dump?.text) return failure(FOLDER_TOO_LARGE);
  const fields = dump.text.toString('latin1').split('\0');
  for (let at = 0; at + 1 < fields.length; at += 2) {
    const name = Buffer.from(fields[at] ?? '', 'latin1').toString();
    const [earlier, part] = [texts.get(name), Buffer.from(fields[at + 1] ?? '', 'latin1')];
    texts.set(name, earlier ? Buffer.concat([earlier, Buffer.alloc(1), part]) : part);
  }
  return success({ texts, errors: mask({ ...dump, text: null }, redact).errors });
}

/** The option that makes a filter name each file, for the filters whose output is that of each file in turn. */
const NAMING_OPTIONS: Readonly<Record<string, string>> = {
  grep: '-H',
  egrep: '-H',
  fgrep: '-H',
  head: '-v',
  tail: '-v',
  cat: '',
};

export const filtersEachFile = ({ program }: FileSource): boolean => Object.hasOwn(NAMING_OPTIONS, program);

/** Runs a filter on redacted copies of the files that hold secrets, and on the host's own files otherwise. */
export async function filterMixedFiles(
  source: FileSource | SearchSource,
  files: readonly MaskedText[],
  { fetch, redact }: Reader,
): Promise<Result<Replacement & { readonly printed: Printed }>> {
  const { program, original, args, wrappers, redirections, selection } = source;
  const hasLarge = files.some(({ isLarge }) => isLarge);
  if (hasLarge && !selection) return failure(TOO_LARGE);
  if (files.filter(({ isChanged }) => isChanged).length > LIMITS.files) return failure(TOO_MANY_FILES);
  // `head` and `tail` accept a bare number only as their first argument.
  const spelledOut = /grep$/.test(program) ? args : args.replace(/^-(\d+)/, '-n $1');
  const allArgs = `${NAMING_OPTIONS[program]} ${spelledOut}`;
  const runs = groupNeighbours(files).flatMap((group) => {
    const [first] = group;
    if (first && first.code !== 0 && !first.isLarge) return printErrors(first.errors);
    if (first?.isChanged) return `(${filterCopies({ ...source, args: allArgs }, group)}; exit $PIPESTATUS) && code=0`;
    return toBatches(group.map(({ name }) => name)).map((batch) => `"$@" ${original} ${allArgs} ${batch} && code=0`);
  });
  const definition = ['medic_filter() (', 'code=1', ...runs, 'exit $code', ')'].join('\n');
  const pipeline = `${source.assignments} medic_filter ${wrappers} ${redirections}${selection?.stages ?? ''}`;
  const fetched = await fetch(capture('picked', pipeline, LIMITS.wholeBytes), definition);
  if (!fetched.ok) return fetched;
  const [picked] = fetched.value;
  if (!picked?.text) return failure(TOO_MANY_LINES);
  const printed = mask(picked, hasLarge ? redactPickedLines(redact) : redact);
  const { pos, end } = selection ?? source;
  return success({ pos, end, printed, body: buildReplayBody(printed) });
}

/** Keeps the order of the files. One that could not be read, or needs a copy, is a group by itself. */
function groupNeighbours(files: readonly MaskedText[]): readonly (readonly MaskedText[])[] {
  const isOnHost = (file: MaskedText | undefined) => file && !file.isChanged && (file.code === 0 || file.isLarge);
  const groups: MaskedText[][] = [];
  for (const file of files) {
    const last = groups.at(-1);
    if (isOnHost(file) && isOnHost(last?.[0])) last?.push(file);
    else groups.push([file]);
  }
  return groups;
}

const MAX_COMPARED_PAIRS = 50;

/** Asks the host which files differ, and compares redacted copies of those. */
export async function compareFolders(source: ComparisonSource, reader: Reader): Promise<Result<Replacement>> {
  const { pos, end, wrappers, left, right, listingArgs, isBrief, redirections } = source;
  const list = `LC_ALL=C ${wrappers} diff -rq ${listingArgs} -- ${quote(left)} ${quote(right)}`;
  const listed = await reader.fetch(capture('whole', list, LIMITS.pickableBytes));
  if (!listed.ok) return listed;
  const [listing] = listed.value;
  if (!listing?.text) return failure('too many files differ to list them; compare a subfolder, or add -x NAME');
  const lines = listing.text.toString().match(/.+/g) ?? [];
  const pairs = isBrief ? [] : lines.flatMap((line) => parsePair(line, source));
  const permitted = pairs.filter(({ names }) => !names.some(hasSecretName));
  const chosen = permitted.slice(0, MAX_COMPARED_PAIRS);
  const operands = chosen.flatMap(({ names }) => names.map(quote)).join(' ');
  const read = operands
    ? await reader.fetch(captureFiles(`${wrappers} cat`, operands, LIMITS.pickableBytes))
    : success([]);
  if (!read.ok) return read;
  const files = new Map((await maskFiles(read.value, wrappers, reader)).map((file) => [file.name, file]));
  const outputs = lines.map((line) => {
    const [before, after] = chosen.find((pair) => pair.line === line)?.names.map((name) => files.get(name)) ?? [];
    return before && after ? comparePair(source, line, [before, after]) : { command: printLine(line), note: '' };
  });
  const listRight = (some: typeof pairs) => some.map(({ names }) => names[1]);
  const notes = [
    ...outputs.map(({ note }) => note),
    describeCredentialFiles(listRight(pairs.filter((pair) => !permitted.includes(pair)))),
    describeUnread(
      listRight(permitted.slice(MAX_COMPARED_PAIRS)),
      `only the first ${MAX_COMPARED_PAIRS} pairs of files are compared; compare a subfolder, or add -x NAME`,
    ),
  ];
  const commands = [printErrors(mask(listing, reader.redact).errors), ...outputs.map(({ command }) => command)];
  const body = `{\n${commands.join('\n')}\nexit ${listing.code}\n} ${redirections}`;
  return success({ pos, end, body, notes: notes.join('') });
}

const printLine = (line: string): string => `printf '%s\\n' ${quote(line)}`;

/** Parses `Files LEFT/NAME and RIGHT/NAME differ`. A name that diff has quoted is not recognised, and stays such a line. */
function parsePair(line: string, { left, right }: ComparisonSource) {
  const middle = line.indexOf(` and ${right}`);
  if (!line.startsWith(`Files ${left}`) || !line.endsWith(' differ') || middle < 0) return [];
  const names = [line.slice('Files '.length, middle), line.slice(middle + ' and '.length, -' differ'.length)] as const;
  return [{ line, names }];
}

function comparePair(
  { args, showsNewFiles }: ComparisonSource,
  line: string,
  files: readonly [MaskedText, MaskedText],
) {
  const [before, after] = files;
  const skip = (note: string) => ({ command: printLine(line), note });
  const large = files.filter(({ isLarge }) => isLarge).map(({ name }) => name);
  if (large.length > 0) return skip(describeUnread(large, `the limit is ${LIMITS.pickableBytes / MIB} MiB for a file`));
  const unread = files.find(({ code, errors }) => code !== 0 && !(showsNewFiles && errors.includes('No such file')));
  if (unread) return skip(unread.errors);
  if (files.some(({ text }) => text.includes(0)))
    return { command: printLine(line.replace('Files', 'Binary files')), note: '' };
  if (before.text.equals(after.text)) return { command: printLine(`${line} only in redacted values`), note: '' };
  const labels = files.map(({ name }) => `--label ${quote(name)}`).join(' ');
  const compare = `diff ${args} ${labels} <(${print(before.text)}) <(${print(markChangedLines(before, after).text)})`;
  return { command: `${printLine(`diff ${before.name} ${after.name}`)}; ${compare}`, note: '' };
}
