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

type Problem = readonly [key: keyof CommandEntry, message: string, value: unknown];

function checkEntry(entry: CommandEntry, context: z.RefinementCtx): void {
  const problems = [...checkPrograms(entry), ...checkForms(entry)];
  for (const [key, message, value] of problems.length > 0 ? problems : checkNotRead(entry))
    addIssue(context, [key], message, value);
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
  if (listPrograms(entry).some((name) => form.startsWith(`${name} `))) return "must leave out the program's name";
  if (isLoose && form.includes('"')) return 'must list single words without quotes';
  if (isPrivileged && /<(file|host|unit)>/.test(form))
    return 'must do without `<file>`, `<host>` and `<unit>` in a privileged read, because the host cannot check them';
  try {
    parseSynopsis(form, { isLoose });
    return null;
  } catch (error) {
    return keepError(error).message;
  }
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
