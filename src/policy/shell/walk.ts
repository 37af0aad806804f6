import type * as bash from 'unbash';
import { forEachChild, parse } from 'unbash';
import type { Argv, Word } from '../classifier.js';
import { checkArithmetic } from './arithmetic.js';
import { checkBuiltin } from './builtins.js';
import { checkConstruct } from './constructs.js';
import { checkDialect, type Shell } from './dialect.js';
import { expandWord, type KnownVariables, MAX_EXPANSIONS } from './expand.js';
import { getLoopPattern, listLoopIterations } from './loops.js';
import { countIterations, getUnboundedReason } from './termination.js';
import { checkText, type Refusal } from './text.js';
import { checkVariableName, isPublicVariable } from './variables.js';
import { formatAssignment, getSampleValue, isLiteral, isPidLookup, literal, readWord } from './words.js';
import { changesDirectory, inferWorkingDirectory } from './working-directory.js';
import type { Invocation } from './wrapped-command.js';
import { getProgramName, unwrapCommand } from './wrappers.js';

/** A simple command extracted from a command line, with the context in which it runs. */
export interface FlatArgv extends Argv {
  /** The containers and hosts that the command enters, as with `docker exec` or `ssh`, outermost first. */
  readonly where: readonly string[];
  /** Names of the variables set for this command only or, if `words` is empty, in the shell itself. */
  readonly env: readonly string[];
  /** True if the command only starts another command, in which case only the inner command is classified. */
  readonly transparent: boolean;
  /** How many of the commands that follow in the list are started by this one. */
  readonly starts?: number;
  /** The host that a wrapper such as `ssh` connects to in order to start its inner command. */
  readonly host?: string;
  /** Maximum number of times that the command runs, or `Infinity` if that is decided at run time. */
  readonly times: number;
}

/** A part of a command line that needs approval even if read-only, because it may never end or may reveal secrets. */
export interface ParseRejection {
  readonly text: string;
  readonly why: string;
}

export interface Flattened {
  readonly commands: FlatArgv[];
  readonly refusals: Refusal[];
  readonly approvalReasons: ParseRejection[];
}

function addRefusal(out: Flattened, refusal: Refusal | null): void {
  if (refusal && !out.refusals.some(({ reason }) => reason === refusal.reason)) out.refusals.push(refusal);
}

/** Maximum nesting depth of scripts. Deeper nesting would be too hard for an approver to review. */
const MAX_DEPTH = 8;

export interface ScriptContext {
  readonly shell: Shell;
  readonly where: readonly string[];
  readonly depth: number;
  /** True if the script runs in the calling shell and shares its variables (`eval`, `trap`). */
  readonly isShared: boolean;
  /** Maximum number of times that the script runs, or `Infinity` if that is decided at run time. */
  readonly times: number;
}

interface WalkContext extends ScriptContext {
  readonly within: 'script' | 'substitution';
  readonly script: bash.SyntaxNode;
  readonly known: KnownVariables;
  readonly own: ReadonlySet<string>;
  /** Maps each loop variable that iterates over a glob or PID lookup to that glob or lookup. */
  readonly patterns: KnownVariables;
  readonly folder?: string;
  /** How often this part appears in the flattened command list, because the loops around it are unrolled. */
  readonly rounds: number;
}

/** Extracts the simple commands from a script and all scripts nested in it, in source order. */
export function flattenScript(text: string, scriptContext: ScriptContext, out: Flattened): void {
  const refusal = scriptContext.depth > MAX_DEPTH ? createTooDeepRefusal() : checkText(text);
  if (refusal) return addRefusal(out, refusal);
  const script = parse(text);
  walk(
    script,
    {
      ...scriptContext,
      within: 'script',
      script,
      own: listScriptVariables(script),
      known: new Map(),
      patterns: new Map(),
      rounds: 1,
    },
    out,
  );
}

function walk(node: bash.SyntaxNode, walkContext: WalkContext, out: Flattened): void {
  const checks = [
    checkConstruct(node),
    checkArithmetic(node),
    checkDialect(node, walkContext.shell),
    checkHereDocument(node, walkContext),
  ];
  for (const refusal of checks) addRefusal(out, refusal);
  collectRejections(node, walkContext, out);
  if (node.type === 'Command') addCommand(node, walkContext, out);
  if (node.type === 'Redirected') addRedirections(node.redirects, walkContext, out);
  const inner: WalkContext = isSubstitution(node) ? { ...walkContext, within: 'substitution' } : walkContext;
  const rounds = node.type === 'For' ? unrollLoop(node, walkContext) : null;
  if (node.type !== 'For' || !rounds) {
    const within = getChildContext(node, inner);
    return forEachChild(node, (child) => walk(child, within, out));
  }
  for (const word of node.wordlist ?? []) walk(word, inner, out);
  for (const known of rounds) walk(node.body, { ...inner, known, rounds: walkContext.rounds * rounds.length }, out);
}

/** A loop changes how many times its children may run, and `cd FOLDER &&` changes their working directory. */
function getChildContext(node: bash.SyntaxNode, walkContext: WalkContext): WalkContext {
  if (node.type === 'While' || node.type === 'ArithmeticFor')
    return { ...walkContext, times: Number.POSITIVE_INFINITY };
  if (node.type === 'AndOr') return { ...walkContext, ...inferWorkingDirectory(node, walkContext.script) };
  if (node.type !== 'For') return walkContext;
  const pattern = getLoopPattern(node, walkContext.script);
  const patterns =
    pattern === null ? walkContext.patterns : new Map([...walkContext.patterns, [node.name.value, pattern]]);
  return { ...walkContext, times: walkContext.times * countIterations(node), patterns };
}

function collectRejections(node: bash.SyntaxNode, { own, times }: WalkContext, out: Flattened): void {
  const variable = findRevealedVariable(node, own);
  const why =
    (variable && `${variable} is an environment variable, which may contain a secret`) ??
    getUnboundedReason(node) ??
    (times === Number.POSITIVE_INFINITY && node.type === 'For' ? 'a nested loop may take a very long time' : null);
  if (why && !out.approvalReasons.some((known) => known.why === why))
    out.approvalReasons.push({ text: getNodeText(node), why });
}

const getNodeText = (node: bash.SyntaxNode): string =>
  'text' in node ? String(node.text) : node.type === 'While' ? node.kind : 'for';

/** Unrolls a loop if all its iterations are known and there are few enough for a person to review. */
function unrollLoop(
  loop: bash.For,
  { isShared, script, known, rounds: times }: WalkContext,
): readonly KnownVariables[] | null {
  const rounds = isShared ? null : listLoopIterations(loop, script, known);
  return rounds && times * rounds.length <= MAX_EXPANSIONS ? rounds : null;
}

const isSubstitution = ({ type }: bash.SyntaxNode): boolean =>
  type === 'CommandExpansion' || type === 'ProcessSubstitution' || type === 'ArithmeticCommandExpansion';

/**
 * Refuses a here-document inside a substitution. Bash 5.2 converts a parsed substitution back to text and parses it
 * again. In doing so it drops a `;` that follows a here-document, so `a; X=1 b` becomes `a X=1 b`.
 */
function checkHereDocument(node: bash.SyntaxNode, { within }: WalkContext): Refusal | null {
  if (node.type !== 'HereDoc' || within === 'script') return null;
  return {
    code: 'MEDIC_POLICY_PARSE',
    reason: 'a here-document inside a substitution is not allowed: bash could run something other than what is written',
  };
}

function addCommand(node: bash.Command, walkContext: WalkContext, out: Flattened): void {
  const env = node.prefix.flatMap((part) => (part.type === 'Assignment' ? [part.name] : []));
  const redirects = readRedirections(node.redirects);
  if (node.name) {
    const words = [readWord(node.name), ...node.args.flatMap((argument) => readArgument(argument, walkContext))];
    const { folder, depth, script } = walkContext;
    const isInStartFolder = depth === 0 && !changesDirectory(script);
    addArgv({ words, env, ...redirects, folder, isInStartFolder }, walkContext, out);
  } else
    out.commands.push({
      words: [],
      env,
      ...redirects,
      where: walkContext.where,
      times: walkContext.times,
      transparent: false,
    });
}

function addRedirections(redirections: readonly bash.Redirection[], walkContext: WalkContext, out: Flattened): void {
  const { reads, writes } = readRedirections(redirections);
  if (reads.length + writes.length === 0) return;
  out.commands.push({
    words: [],
    env: [],
    reads,
    writes,
    where: walkContext.where,
    times: walkContext.times,
    transparent: false,
  });
}

type BareArgv = Omit<FlatArgv, 'where' | 'transparent' | 'times' | 'host'>;

function addArgv(argv: BareArgv, walkContext: WalkContext, out: Flattened): void {
  const name = argv.words[0];
  if (!name || !isLiteral(name) || name.text === '') {
    addRefusal(out, {
      code: 'MEDIC_POLICY_DYNAMIC_COMMAND',
      reason: `the command name \`${name?.text ?? ''}\` is only known at run time`,
    });
    return;
  }
  refuseArguments(argv, out);
  const carried = unwrapCommand(argv.words, walkContext.shell);
  const transparent = carried.kind === 'runs' && carried.transparent;
  const host = carried.kind === 'runs' && carried.host ? { host: carried.host } : {};
  const listed = { ...argv, where: walkContext.where, times: walkContext.times, transparent, ...host };
  const end = out.commands.push(listed);
  if (carried.kind === 'unclear') addRefusal(out, createUnclearRefusal(argv.words, carried.reason));
  if (carried.kind !== 'runs') return;
  const times = carried.often ? Number.POSITIVE_INFINITY : walkContext.times;
  for (const run of carried.runs) flattenInvocation(run, argv, { ...walkContext, times }, out);
  out.commands[end - 1] = { ...listed, starts: out.commands.length - end };
}

function refuseArguments({ words, env }: BareArgv, out: Flattened): void {
  const builtin = checkBuiltin(getProgramName(words), words.slice(1));
  for (const refusal of [builtin, ...env.map(checkVariableName)]) addRefusal(out, refusal);
}

function flattenInvocation(run: Invocation, carrier: BareArgv, walkContext: WalkContext, out: Flattened): void {
  const where = run.where ? [...walkContext.where, run.where] : walkContext.where;
  const isShared = walkContext.isShared || /^(eval|trap)$/.test(getProgramName(carrier.words));
  const inner = { ...walkContext, where, isShared, depth: walkContext.depth + 1 };
  if (run.kind === 'script') flattenScript(run.text, { ...inner, shell: run.shell }, out);
  else if (inner.depth > MAX_DEPTH) addRefusal(out, createTooDeepRefusal());
  else {
    const { folder, isInStartFolder } = keepsFolder(carrier, run.words) ? carrier : {};
    const env = [...carrier.env, ...run.env];
    addArgv({ words: run.words, env, reads: [], writes: [], folder, isInStartFolder }, inner, out);
  }
}

/** Other wrappers, and other options of sudo, may start their command in another folder. */
const keepsFolder = ({ words }: BareArgv, started: readonly Word[]): boolean =>
  /^sudo( -n)?$/.test(
    words
      .slice(0, -started.length)
      .map(({ text }) => text)
      .join(' '),
  );

function readArgument(argument: bash.CommandArgument, { known, patterns }: WalkContext): readonly Word[] {
  if (argument.type !== 'Word') return [readAssignment(argument)];
  const word = readWord(argument);
  if (isLiteral(word)) return [word];
  const pattern = /^"\$(\w+|\{\w+\})"$/.test(argument.text) ? patterns.get(word.text.replace(/[${}]/g, '')) : undefined;
  if (pattern !== undefined && !isPidLookup(pattern)) return [{ text: pattern, dynamic: false, multi: true }];
  const sample = getSampleValue(inlineProcessSearches(argument.text, patterns));
  if (sample !== undefined) return [{ ...word, sample }];
  return expandWord(argument, known)?.map(literal) ?? [word];
}

/** Replaces each loop variable that iterates over a PID lookup, such as `$(pgrep tikv)`, with the lookup. */
const inlineProcessSearches = (text: string, patterns: KnownVariables): string =>
  text.replace(/\$(?:\{(\w+)\}|(\w+))/g, (whole, braced: string | undefined, bare: string) => {
    const search = patterns.get(braced ?? bare);
    return search !== undefined && isPidLookup(search) ? search : whole;
  });

function readAssignment(assignment: bash.Assignment): Word {
  if (assignment.value.type !== 'Word') return { ...literal(assignment.text), dynamic: true };
  return { ...readWord(assignment.value), text: formatAssignment(assignment), multi: false };
}

function readRedirections(redirections: readonly bash.Redirection[]): { reads: string[]; writes: string[] } {
  const reads: string[] = [];
  const writes: string[] = [];
  for (const redirection of redirections) {
    if (redirection.type !== 'Redirect' || isDescriptorRedirect(redirection)) continue;
    const path = redirection.target?.value ?? '';
    if (redirection.operator.includes('>')) writes.push(path);
    if (redirection.operator.includes('<')) reads.push(path);
  }
  return { reads, writes };
}

/** Checks for a descriptor redirection such as `2>&1` or `>&-`, which names no file. `>& name` does name one. */
const isDescriptorRedirect = ({ operator, target }: bash.Redirect): boolean =>
  (operator === '>&' || operator === '<&') && /^(\d+-?|-)$/.test(target?.text ?? '');

const createUnclearRefusal = (words: readonly Word[], why: string): Refusal => ({
  code: 'MEDIC_POLICY_DYNAMIC_COMMAND',
  reason: `cannot determine what \`${getProgramName(words)}\` would run: ${why}`,
});

const createTooDeepRefusal = (): Refusal => ({
  code: 'MEDIC_POLICY_PARSE',
  reason: `scripts are nested more than ${MAX_DEPTH} levels deep`,
});

function listScriptVariables(script: bash.SyntaxNode): ReadonlySet<string> {
  const names = new Set<string>();
  const collect = (node: bash.SyntaxNode): void => {
    for (const name of listAssignedNames(node)) names.add(name);
    forEachChild(node, collect);
  };
  collect(script);
  return names;
}

function listAssignedNames(node: bash.SyntaxNode): readonly string[] {
  if (node.type === 'Assignment') return [node.name];
  if (node.type === 'For') return [node.name.value];
  if (node.type !== 'Command' || node.name?.value !== 'read') return [];
  return node.args.map(({ text }) => text);
}

function findRevealedVariable(node: bash.SyntaxNode, own: ReadonlySet<string>): string | null {
  const name =
    node.type === 'SimpleExpansion' ? node.text.slice(1) : node.type === 'ParameterExpansion' ? node.parameter : null;
  return name === null || own.has(name) || isPublicVariable(name) ? null : name;
}
