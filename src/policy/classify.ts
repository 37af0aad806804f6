import { parse } from 'unbash';
import { type Call, describeCall, type HttpCall, type ShellCall } from '../domain/diagnosis/query.js';
import type { ErrorCode } from '../domain/errors.js';
import type { Target } from '../domain/ids.js';
import {
  ANY_MUTATION,
  type Capacity,
  type CommandClass,
  type CommandClassifier,
  EVERY_PROGRAM,
  READ,
  restrictedQuery,
  UNKNOWN_MUTATION,
  type Word,
} from './classifier.js';
import { buildHttpClientClassifiers, CURL_ADVICE, type HttpClientRules } from './classifiers/curl.js';
import { classifyHttp } from './classifiers/http.js';
import { OTHER_CLASSIFIERS } from './classifiers/other-classifiers.js';
import { isReadable } from './classifiers/restricted-paths.js';
import { findSelfAccess, isOwnEndpoint, type SelfScope } from './classifiers/self.js';
import {
  classifyListedRead,
  describeListedReads,
  entersDoubtfulFolder,
  isListedAsRoutine,
  keepShipped,
  type ListedCommand,
  listRootNames,
  type TableRules,
} from './commands/listed.js';
import { describeArgv } from './display.js';
import { type Inventory, isKnownHost } from './inventory.js';
import { findAlternative } from './readers/explain.js';
import { FILE_READERS } from './readers/files.js';
import { FIND_CLASSIFIER } from './readers/find.js';
import { NETWORK_CLASSIFIERS, NETWORK_READERS } from './readers/network.js';
import { buildProgramClassifiers, MAX_WAIT_SECONDS, resolveRelativePath } from './readers/reader.js';
import { SERVER_TOOL_CLASSIFIERS } from './readers/server-tools.js';
import { SERVICE_CLASSIFIERS } from './readers/services.js';
import { canReadThroughSudo, isSudo } from './readers/sudo.js';
import { SYSTEM_READERS } from './readers/system.js';
import { checkText, type Refusal } from './shell/text.js';
import { isFormattingVariable } from './shell/variables.js';
import type { FlatArgv } from './shell/walk.js';
import { flattenScript, type ParseRejection } from './shell/walk.js';
import { isLiteral, literal } from './shell/words.js';
import { getProgramName } from './shell/wrappers.js';

interface ParsedCommand {
  readonly commands: readonly FlatArgv[];
  /** Any refusal makes the command line `forbidden`. If there are none, `commands` is known to be complete. */
  readonly refusals: readonly Refusal[];
  /** Reasons that an otherwise read-only command line needs approval. */
  readonly approvalReasons: readonly ParseRejection[];
}

const READ_CLASSIFIERS: readonly CommandClassifier[] = [
  ...buildProgramClassifiers({ ...FILE_READERS, ...SYSTEM_READERS, ...NETWORK_READERS }),
  FIND_CLASSIFIER,
  ...NETWORK_CLASSIFIERS,
  ...SERVICE_CLASSIFIERS,
  ...SERVER_TOOL_CLASSIFIERS,
];

export interface ClassificationRules extends HttpClientRules, TableRules {
  /** Service-specific classifiers, which take precedence over the generic ones. */
  readonly commandClassifiers: readonly CommandClassifier[];
  readonly self: SelfScope;
}

/** One part of a call: an argv that would run, or the HTTP request. */
export interface ClassifiedPart {
  /** Human-readable form, such as `in tikv-0: kill -9 1`. */
  readonly text: string;
  readonly class: CommandClass;
  readonly code: ErrorCode | null;
  /** For a command that is not known to be a read: why not, and what would be one. */
  readonly advice?: string;
  /** Set for a change that the table lists as routine. Its class is the same as without that, so every guard applies. */
  readonly isRoutine?: true;
}

export interface Classification {
  readonly parts: readonly ClassifiedPart[];
  /** The classification of the whole call: that of its first refused part, or else the combined effect of all parts. */
  readonly worst: CommandClass;
  /** Set if the call changes something, and every part of it is a read or is routine. */
  readonly isRoutine?: true;
  readonly code: ErrorCode | null;
}

/** This is pure and handles any input. Anything unknown is treated as not read-only. */
export function classify(call: Call, rules: ClassificationRules): Classification {
  const parts = call.kind === 'shell' ? classifyShellCall(call, rules) : [classifyHttpPart(call, rules)];
  const refused = parts.find((part) => part.code !== null);
  return {
    parts,
    ...(areRoutine(parts) && { isRoutine: true }),
    worst: refused?.class ?? combineClasses(parts.map((part) => part.class)),
    code: refused?.code ?? null,
  };
}

const areRoutine = (parts: readonly ClassifiedPart[]): boolean =>
  parts.some(({ isRoutine }) => isRoutine) && parts.every((part) => part.isRoutine || part.class.kind === 'read');

function classifyShellCall({ command, host }: ShellCall, given: ClassificationRules): ClassifiedPart[] {
  const rules = { ...given, units: given.commandClassifiers.flatMap((row) => row.listDeclaredUnits?.(host) ?? []) };
  const { commands, refusals, approvalReasons } = parseCommand(command);
  const parts = [
    ...refusals.map((refusal) => toRefusedPart(command, refusal)),
    ...classifyCommands(commands, { rules, host }),
    ...approvalReasons.map(({ text, why }) => ({ text, class: restrictedQuery(why), code: null })),
  ];
  return parts.some(({ code }) => code !== null)
    ? parts
    : [...parts, ...checkTotalWait(command, parts), ...checkSelfMention(command, rules)];
}

/** Requires approval if the short waits in a command line add up to more than the time limit. */
function checkTotalWait(command: string, parts: readonly ClassifiedPart[]): ClassifiedPart[] {
  const seconds = parts.reduce((sum, part) => sum + (part.class.kind === 'read' ? (part.class.seconds ?? 0) : 0), 0);
  if (seconds <= MAX_WAIT_SECONDS) return [];
  return [{ text: command, class: restrictedQuery(`the command takes longer than ${MAX_WAIT_SECONDS} s`), code: null }];
}

/** Checks the raw line, because loops, tests and assignments can name Medic's paths outside any argv. */
function checkSelfMention(command: string, { self }: ClassificationRules): ClassifiedPart[] {
  const reason = findSelfAccess({ words: [literal(':'), literal(command)], reads: [], writes: [] }, self, 'named');
  return reason ? [{ text: command, class: { kind: 'self', reason }, code: 'MEDIC_POLICY_SELF' }] : [];
}

const toRefusedPart = (text: string, { code, reason }: Refusal): ClassifiedPart => ({
  text,
  class: { kind: 'forbidden', reason },
  code,
});

interface ArgvContext {
  readonly rules: ClassificationRules;
  readonly host: string;
}

/** `sudo` adds nothing to the commands that it starts if they are reads or routine, so those are classified first. */
function classifyCommands(commands: readonly FlatArgv[], context: ArgvContext): ClassifiedPart[] {
  const parts: ClassifiedPart[] = [];
  const mayBeRoutine = !commands.some((argv) => isForeignWrapper(argv) || entersDoubtfulFolder(argv));
  const rootNames = commands.flatMap((argv) => listRootNames(keepShipped(lookUp(argv, context.rules))));
  for (const argv of commands.toReversed()) {
    const started = parts.slice(0, argv.starts ?? 0);
    const onlyReads =
      started.length > 0 &&
      started.every((part) => isQuery(part.class)) &&
      canReadThroughSudo(argv, context.rules.commands);
    const part = classifyArgvPart(onlyReads ? { ...argv, transparent: true } : argv, context, rootNames);
    const isPlainChange = mayBeRoutine && part.class.kind === 'mutate' && !part.class.query && !doesMore(argv);
    const isRoutine =
      isPlainChange && (isSudo(argv) ? areRoutine(started) : isListedAsRoutine(lookUp(argv, context.rules)));
    parts.unshift(isRoutine ? { ...part, isRoutine } : part);
  }
  const isEmpty = ({ words, env, reads, writes }: FlatArgv) => [words, env, reads, writes].flat().length === 0;
  return parts.filter((_, at) => !isEmpty(commands[at] as FlatArgv));
}

const isForeignWrapper = ({ transparent, words }: FlatArgv): boolean => transparent && findProgram(words).includes('/');

const isQuery = (verdict: CommandClass): boolean =>
  verdict.kind === 'read' || (verdict.kind === 'mutate' && verdict.query !== undefined);

/** `rootNames` are those of the whole command line, because a wrapper's words include those of the command it starts. */
function classifyArgvPart(argv: FlatArgv, { rules, host }: ArgvContext, rootNames: readonly Word[]): ClassifiedPart {
  const [into, further] = argv.where;
  const carried = into !== undefined && further === undefined ? { from: host, into } : undefined;
  const own = classifyArgv({ ...argv, carried }, rules, into === undefined ? host : null);
  const isRelativeRead = own.kind === 'read' && argv.isInStartFolder;
  const resolve = (word: Word) =>
    resolveRelativePath(
      word,
      argv.folder ?? (isRelativeRead && isLiteral(word) && word.text.includes('/') ? '' : undefined),
    );
  // A routine command leaves the files below its operands alone, as in `xfs_growfs /`.
  const isShallow = own.kind === 'read' ? !isRecursive(argv) : isListedAsRoutine(keepShipped(lookUp(argv, rules)));
  const words = argv.words.filter((word) => !rootNames.includes(word));
  const self = findSelfAccess(
    { ...argv, words: [...words, ...words.slice(1).map(resolve)] },
    rules.self,
    isShallow ? 'named' : 'below',
  );
  const verdict: CommandClass = self ? { kind: 'self', reason: self } : own;
  const part = { text: describeArgv(argv), class: verdict, code: getErrorCode(verdict) };
  const advice =
    verdict.kind === 'mutate' ? (verdict.query ?? (verdict.influence.unknown && explainUnknown(argv, rules))) : null;
  return advice ? { ...part, advice } : part;
}

function explainUnknown(argv: FlatArgv, rules: ClassificationRules): string | undefined {
  if (writesFile(argv)) return 'it writes to a file; leave out the redirection to see the output';
  if (hasRestrictedInput(argv)) return 'its input may be secret, or is known only at run time; give the file to `cat`';
  if (hasUnsafeEnv(argv))
    return 'a variable can change what a program does; only those for language and time zone may be set';
  const program = findProgram(argv.words);
  if (program === 'sudo')
    return canReadThroughSudo(argv, rules.commands)
      ? undefined
      : 'a read can use sudo as `sudo -n COMMAND`, or with `-u USER` for a status command';
  if (program === 'curl') return CURL_ADVICE;
  const explanation = GENERIC_CLASSIFIERS.get(program)
    ?.find((row) => row.explain)
    ?.explain?.(argv);
  const unknown = `Medic does not know ${program} to only read; its logs, files and HTTP status can be read instead`;
  return findAlternative(program) ?? explanation ?? describeListedReads(program, lookUp(argv, rules)) ?? unknown;
}

function classifyArgv(argv: FlatArgv, rules: ClassificationRules, host: string | null): CommandClass {
  const refusal = rules.commandClassifiers
    .filter(({ program }) => program === EVERY_PROGRAM)
    .map((guard) => guard.classify(argv, host, rules))
    .find((verdict) => verdict?.kind === 'forbidden');
  if (refusal) return refusal;
  const own =
    argv.transparent || argv.words.length === 0 ? classifyWrapper(argv, rules) : applyClassifiers(argv, rules, host);
  if (own.kind === 'forbidden') return own;
  const whole = doesMore(argv) ? combineClasses([own, UNKNOWN_MUTATION]) : own;
  if (whole.kind === 'read' && whole.seconds) return classifyWait(whole.seconds * argv.times);
  // Assume that a mutation whose arguments contain a variable may affect any member. The classifier saw the variable as
  // plain text, but its value could be anything at run time.
  return whole.kind === 'mutate' && !whole.query && !argv.words.every(isLiteral) ? ANY_MUTATION : whole;
}

const doesMore = (argv: FlatArgv): boolean => writesFile(argv) || hasRestrictedInput(argv) || hasUnsafeEnv(argv);

/** The wait time is kept so that it can be summed over the whole command line. */
const classifyWait = (seconds: number): CommandClass =>
  seconds === Number.POSITIVE_INFINITY
    ? restrictedQuery('the command waits repeatedly, and the total wait is only known at run time')
    : { kind: 'read', seconds };

/** A wrapper that only starts other commands needs approval if it connects to a host outside the inventory. */
const classifyWrapper = ({ host }: FlatArgv, inventory: Inventory): CommandClass =>
  host === undefined || isKnownHost(host, inventory) ? READ : restrictedQuery(`${host} is not in the host inventory`);

/**
 * Matches programs in the standard folders, where a program named `cat` is trusted to be the real `cat`. The root
 * folder is included, because container images keep some programs there, and so are the folders of PostgreSQL's
 * packages. A program in any other folder is treated as unknown, unless a classifier names its full path.
 */
const PROGRAM_FOLDERS = /^((\/usr(\/local|\/lib\/postgresql\/\d+|\/pgsql-\d+)?)?\/s?bin)?\/[^/]+$/;

/** Vendors install a server's tools beside it. Only names that no other program is likely to have are trusted there. */
const VENDOR_TOOL =
  /^\/(opt|usr\/(local|share|lib))(\/\w[\w.-]*)+\/s?bin\/(pg_\w+|pgbackrest|patronictl|kafka-[\w.-]+|zk(Server|Cli)\.sh|nodetool|etcdctl|promtool|amtool|rabbitmq[\w-]+|(redis|valkey)-cli|mysqladmin|jstat|jps)$/;

function findProgram(words: readonly Word[]): string {
  const name = words[0]?.text ?? '';
  return name.includes('/') && !PROGRAM_FOLDERS.test(name) && !VENDOR_TOOL.test(name) ? name : getProgramName(words);
}

const GENERIC_CLASSIFIERS = new Map<string, CommandClassifier[]>();
for (const row of [...READ_CLASSIFIERS, ...OTHER_CLASSIFIERS])
  GENERIC_CLASSIFIERS.set(row.program, [...(GENERIC_CLASSIFIERS.get(row.program) ?? []), row]);

function applyClassifiers(argv: FlatArgv, rules: ClassificationRules, host: string | null): CommandClass {
  const name = argv.words[0]?.text ?? '';
  const program = findProgram(argv.words);
  const own = [...rules.commandClassifiers, ...buildHttpClientClassifiers(rules)].filter(
    (row) => row.program === program || row.program === name,
  );
  for (const row of [...own, ...(GENERIC_CLASSIFIERS.get(program) ?? [])]) {
    const verdict = row.classify(argv, host, rules);
    if (verdict) return verdict;
  }
  return classifyListedRead(lookUp(argv, rules), own.length > 0 || hasBuiltInRules(program)) ?? UNKNOWN_MUTATION;
}

export const hasBuiltInRules = (program: string): boolean =>
  GENERIC_CLASSIFIERS.has(getProgramName([literal(program)]));

function lookUp(argv: FlatArgv, rules: ClassificationRules): ListedCommand {
  const names = new Set([findProgram(argv.words), argv.words[0]?.text ?? '']);
  const known = [...names].flatMap((name) => rules.commands?.(name) ?? []);
  // In a container or on another host, the same name is another unit.
  return { argv, known, rules: argv.where.length === 0 ? rules : { ...rules, units: [] } };
}

export const writesFile = ({ writes }: FlatArgv): boolean =>
  writes.some((path) => !/^\/dev\/(null|stdout|stderr)$/.test(path));

/**
 * Checks whether an input redirection (`< file`) may read a restricted file. A path that is decided at run time is
 * recognized by the `$` in it. `<(..)` is exempt, because its commands are classified separately.
 */
const hasRestrictedInput = ({ reads }: FlatArgv): boolean =>
  reads.some((path) => !/^<\(/.test(path) && (/[$`*?[~]/.test(path) || !isReadable(literal(path))));

/**
 * Checks whether a command sets an environment variable that could change what a program does. An assignment to a
 * lower-case name with no command, such as `n=1`, is assumed to set only a shell variable.
 */
const hasUnsafeEnv = ({ env, words }: FlatArgv): boolean =>
  env.some((name) => !isFormattingVariable(name) && (words.length > 0 || !/^[a-z_][a-z0-9_]*$/.test(name)));

function isRecursive({ words }: FlatArgv): boolean {
  return (
    /^([ef]?grep|diff)$/.test(getProgramName(words)) &&
    words.some(({ text }) => /^-[a-zA-Z]*[rR]|^--recursive$/.test(text))
  );
}

function classifyHttpPart(call: HttpCall, { httpClassifiers, self, endpoints }: ClassificationRules): ClassifiedPart {
  const refusal = checkText(call.path) ?? checkText(call.body ?? '');
  if (refusal) return toRefusedPart(describeCall(call), refusal);
  const own = Object.entries(endpoints).find(([endpoint, api]) => api === call.api && isOwnEndpoint(endpoint, self));
  const verdict: CommandClass = own
    ? { kind: 'self', reason: `${own[0]} belongs to Medic` }
    : classifyHttp(call, httpClassifiers);
  return { text: describeCall(call), class: verdict, code: getErrorCode(verdict) };
}

function getErrorCode(verdict: CommandClass): ErrorCode | null {
  if (verdict.kind === 'self') return 'MEDIC_POLICY_SELF';
  return verdict.kind === 'forbidden' ? 'MEDIC_POLICY_FORBIDDEN' : null;
}

/** The result affects every target. It is `reversible` or `restorative` only if every mutating command is. */
function combineClasses(classes: readonly CommandClass[]): CommandClass {
  const mutations = classes.flatMap((one) => (one.kind === 'mutate' ? [one] : []));
  if (mutations.length === 0) return READ;
  const queries = mutations.flatMap((one) => one.query ?? []);
  if (queries.length === mutations.length) return restrictedQuery([...new Set(queries)].join('; '));
  return {
    kind: 'mutate',
    influence: {
      touches: distinct(mutations.flatMap(({ influence }) => influence.touches)),
      takesAway: distinct(mutations.flatMap(({ influence }) => influence.takesAway)),
      ...(mutations.some(({ influence }) => influence.unknown) ? { unknown: true } : {}),
      ...(mutations.some(({ influence }) => influence.anything) ? { anything: true } : {}),
    },
    reversible: mutations.every(({ reversible }) => reversible),
    restorative: mutations.every(({ restorative }) => restorative),
    ...(mutations.every(({ unblocks }) => unblocks) && { unblocks: true }),
    ...getStrictestCapacity(mutations.map(({ capacity }) => capacity)),
  };
}

/** `always` is stricter than `when-healthy`. */
function getStrictestCapacity(parts: readonly (Capacity | undefined)[]): { readonly capacity?: Capacity } {
  const capacity = parts.includes('always') ? 'always' : parts.find((part) => part !== undefined);
  return capacity ? { capacity } : {};
}

const distinct = (targets: readonly Target[]): Target[] => [...new Set(targets)].sort();

/**
 * Flattens a command line into every argv that would run. This covers pipes, lists, loops, substitutions, and scripts
 * inside `sh -c`, `docker exec`, `ssh`, `env`, `xargs`, `trap` and similar. The line is parsed as bash parses it, so it
 * must be run unchanged by `bash --noprofile --norc -c`.
 *
 * The function fails closed. The parser itself continues past syntax errors, so this function refuses a line with an
 * error at any nesting level. It also refuses any construct that could redefine a command, or run a command that would
 * be missing from the result. The result for a refused line may still list the commands that were found, for display.
 */
export function parseCommand(command: string): ParsedCommand {
  const out = { commands: [] as FlatArgv[], refusals: [] as Refusal[], approvalReasons: [] as ParseRejection[] };
  flattenScript(command, { shell: 'bash', where: [], depth: 0, isShared: false, times: 1 }, out);
  if (out.refusals.length === 0 && parse(command).commands.length === 0) {
    out.refusals.push({ code: 'MEDIC_POLICY_PARSE', reason: 'the command line is empty' });
  }
  return out;
}
