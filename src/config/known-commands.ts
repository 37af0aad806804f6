import { posix } from 'node:path';
import * as z from 'zod';
import { hasBuiltInRules } from '../policy/classify.js';
import { matchExactly } from '../policy/commands/match.js';
import { parseSynopsis } from '../policy/commands/synopsis.js';
import {
  ALLOWING_CLASSES,
  type CommandEntry,
  compileForms,
  listForms,
  listPrograms,
  REFUSING_CLASSES,
} from '../policy/commands/table.js';
import { keepError } from './config-issue.js';
import { crossCheck } from './cross-check.js';
import { addIssue } from './schema-issues.js';

const MAX_ENTRIES = 200;
const MAX_FORMS = 50;
const MAX_FORM_LENGTH = 300;
const PROGRAM = /^(\/[\w.+-]+)+$|^[\w*]([\w.*-]|<version>)*$/;

const forms = (description: string) =>
  z
    .union([z.string(), z.array(z.string())], { error: 'must be a form in quotes, or a list of them' })
    .optional()
    .describe(description);

export const KnownCommand = z
  .strictObject({
    program: z.string().min(1).max(MAX_FORM_LENGTH).describe('Its names or absolute paths, separated by spaces.'),
    options: forms('Options that may come before or after any read or routine form.'),
    read: forms('Arguments with which it only reads, such as `status [<name>]`. It runs in the sandbox.'),
    privilegedRead: forms('Reads that need root or a Unix socket. They run outside the sandbox, without approval.'),
    needsRoot: z
      .boolean()
      .optional()
      .describe('Runs the privileged reads as root even without `sudo`, where Medic reads as root.'),
    needsModule: z
      .string()
      .regex(/^\w+$/, { error: 'must be the name of a kernel module, like `ip_vs`' })
      .optional()
      .describe('A kernel module that the privileged reads would load. They run only if it is loaded already.'),
    notRead: z.string().max(MAX_FORM_LENGTH).optional().describe('A test: arguments that must not match a read.'),
    routine: forms('Changes that one approver may allow, with any argument that the form matches.'),
    destructive: forms('Words with which it destroys or rewrites data. Such a step is refused.'),
    changesCredentials: forms('Words with which it changes accounts or credentials. Such a step is refused.'),
    widensPrivilege: forms('Words with which it removes a protection. Such a step is refused.'),
    unless: forms("Words that cancel this entry's own refusals, such as `--dry-run`."),
  })
  .describe("a program's commands")
  .check(crossCheck(checkEntry));

export const KnownCommands = z.array(KnownCommand.check(crossCheck(checkAddedReads))).max(MAX_ENTRIES);

type Problem = readonly [key: keyof CommandEntry, message: string, value: string | number];

function checkEntry(entry: CommandEntry, context: z.RefinementCtx): void {
  const problems = [...checkPrograms(entry), ...checkForms(entry)];
  for (const [key, message, input] of problems.length > 0 ? problems : checkNotRead(entry)) {
    const { path, offset } = locateForm(entry[key], String(input));
    context.addIssue({ code: 'custom', path: [key, ...path], message, input, params: { offset } });
  }
}

/** Finds a form in a list or a `|` block, so that its error names its own line. */
function locateForm(forms: unknown, form: string): { readonly path: readonly number[]; readonly offset?: number } {
  const lines: readonly string[] = typeof forms === 'string' ? forms.split('\n') : Array.isArray(forms) ? forms : [];
  const at = lines.findIndex((line) => line.trim() === form);
  if (at < 0) return { path: [] };
  if (typeof forms !== 'string') return { path: [at] };
  return { path: [], offset: lines.slice(0, at).join('\n').length + Math.sign(at) + (lines[at]?.indexOf(form) ?? 0) };
}

function checkPrograms(entry: CommandEntry): Problem[] {
  const allows = ALLOWING_CLASSES.some((key) => entry[key]);
  if (!allows && !REFUSING_CLASSES.some((key) => entry[key]))
    return [['program', 'must come with forms under `read`, `routine` or `destructive`', entry.program]];
  return listPrograms(entry).flatMap((name): Problem[] => {
    if (!PROGRAM.test(name) || (allows && name.includes('*')))
      return [['program', 'must be a name like `shopctl`, or an absolute path', name]];
    return entry.privilegedRead && name.includes('/')
      ? [['program', "must be a name on the host's PATH to have a `privilegedRead`", name]]
      : [];
  });
}

function checkForms(entry: CommandEntry): Problem[] {
  const looseKeys = [...REFUSING_CLASSES, 'unless'] as const;
  return (['options', ...ALLOWING_CLASSES, ...looseKeys] as const).flatMap((key): Problem[] => {
    const list = listForms(entry[key]);
    if (list.length > MAX_FORMS) return [[key, `must have at most ${MAX_FORMS} forms`, list.length]];
    const isLoose = looseKeys.some((one) => one === key);
    const isPrivileged = entry.privilegedRead !== undefined && (key === 'privilegedRead' || key === 'options');
    return list.flatMap((form): Problem[] => {
      const problem = findProblem(form, entry, { isLoose, isPrivileged });
      return problem ? [[key, problem, form]] : [];
    });
  });
}

function findProblem(
  form: string,
  entry: CommandEntry,
  { isLoose, isPrivileged }: { readonly isLoose: boolean; readonly isPrivileged: boolean },
): string | null {
  if (form.length > MAX_FORM_LENGTH || /[^ -~]/.test(form))
    return `must be at most ${MAX_FORM_LENGTH} printable ASCII characters`;
  if (startsWithProgram(form, entry)) return "must leave out `sudo` and the program's name";
  if (isLoose && /"|(^| )'/.test(form)) return 'must list single words without quotes';
  const slip = findSlip(form, isLoose);
  if (slip) return slip;
  if (isPrivileged && /<(file|host|unit)>/.test(form))
    return 'must do without `<file>`, `<host>` and `<unit>` in a privileged read, because the host cannot check them';
  try {
    parseSynopsis(form, { isLoose });
    return null;
  } catch (error) {
    return keepError(error).message;
  }
}

function startsWithProgram(form: string, entry: CommandEntry): boolean {
  const names = ['sudo', ...listPrograms(entry).map((name) => posix.basename(name))];
  return [...form.matchAll(/(?:^|\|) *([\w./-]+) (?!\|)/g)].some(([, word = '']) =>
    names.includes(posix.basename(word)),
  );
}

/** Each of these would be a valid form that matches nothing, so that a refusal would silently not apply. */
function findSlip(form: string, isLoose: boolean): string | null {
  const words = form.replace(/"[^"]*"|\\.|\{\S*\}/g, '_');
  if ((isLoose ? /[,;]/ : /[,;]( |$)/).test(words))
    return 'must have `|` between forms instead of a comma or a semicolon';
  if (words.startsWith('- ')) return 'must be a list or a `|` block, but not both';
  return /(^| )#/.test(words) ? 'must have no comment inside a `|` block' : null;
}

function checkNotRead(entry: CommandEntry): Problem[] {
  if (entry.notRead === undefined) return [];
  const { read, privilegedRead } = compileForms(entry);
  const args = entry.notRead.match(/\S+/g) ?? [];
  const isRead = [read, privilegedRead].some((form) => matchExactly(form, args, { endpoints: {} }) !== 'no');
  return isRead ? [['notRead', "must match none of the entry's reads", entry.notRead]] : [];
}

function checkAddedReads(entry: CommandEntry, context: z.RefinementCtx): void {
  const name = (entry.read ?? entry.privilegedRead) && listPrograms(entry).find(hasBuiltInRules);
  if (name) addIssue(context, ['program'], 'must be a program without built-in rules to have added reads', name);
}
