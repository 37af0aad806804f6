import { anyNumberOf, NOTHING, parseSynopsis, type Synopsis } from './synopsis.js';
import { compileWord } from './word-pattern.js';

/** A form of these classes must match all of a command's arguments. */
export const ALLOWING_CLASSES = ['read', 'privilegedRead', 'routine'] as const;
/** A form of these classes matches if its words are among the arguments, in that order. */
export const REFUSING_CLASSES = ['destructive', 'changesCredentials', 'widensPrivilege'] as const;

export type AllowingClass = (typeof ALLOWING_CLASSES)[number];
export type RefusingClass = (typeof REFUSING_CLASSES)[number];
type FormKey = AllowingClass | RefusingClass | 'unless';

/** A list, or text with one form on each line. */
type Forms = string | readonly string[];

/** What is known about a program. policies/commands/README.md describes the keys. */
export interface CommandEntry extends Readonly<Partial<Record<FormKey | 'options', Forms>>> {
  readonly program: string;
  readonly needsRoot?: boolean;
  readonly needsModule?: string;
  readonly notRead?: string;
}

export interface KnownProgram {
  readonly entry: CommandEntry;
  /** False for the entries of a team or a pack. */
  readonly isShipped: boolean;
  readonly forms: Readonly<Partial<Record<FormKey | 'options', Synopsis>>>;
}

/** Finds the entries for a program's name. */
export type CommandTable = (program: string) => readonly KnownProgram[];

export const listForms = (forms: Forms = []): readonly string[] =>
  (typeof forms === 'string' ? forms.split('\n') : forms).map((form) => form.trim()).filter(Boolean);

export const listPrograms = ({ program }: CommandEntry): readonly string[] => program.trim().split(/\s+/);

/** An entry's forms are compiled when its program is first looked up. */
export function buildCommandTable(entries: readonly CommandEntry[], isShipped: boolean): CommandTable {
  const rows = entries.map((entry): { entry: CommandEntry; names: RegExp; known?: KnownProgram } => {
    const names = listPrograms(entry).map((name) => compileWord(name, true).source);
    return { entry, names: new RegExp(`^(${names.join('|')})$`) };
  });
  return (program) =>
    rows
      .filter(({ names }) => names.test(program))
      .map((row) => {
        row.known ??= { entry: row.entry, isShipped, forms: compileForms(row.entry) };
        return row.known;
      });
}

export function compileForms(entry: CommandEntry): KnownProgram['forms'] {
  function parse(key: FormKey | 'options', dialect?: Parameters<typeof parseSynopsis>[1]): Synopsis | undefined {
    const items = listForms(entry[key]).map((form) => parseSynopsis(form, dialect));
    return items.length > 0 ? { kind: 'choice', items } : undefined;
  }
  const option = parse('options');
  const options = option ? anyNumberOf(option) : NOTHING;
  const forms: Partial<Record<FormKey | 'options', Synopsis>> = { options: option };
  for (const key of ALLOWING_CLASSES) {
    const form = parse(key, { options });
    forms[key] = form && { kind: 'sequence', items: [options, form, options] };
  }
  for (const key of [...REFUSING_CLASSES, 'unless'] as const) forms[key] = parse(key, { isLoose: true });
  return forms;
}
