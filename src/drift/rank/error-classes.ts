import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import * as z from 'zod';
import type { Dependencies } from '../../domain/drift/comparison.js';
import { packageRoot } from '../../util/package-root.js';

const FILE = 'src/drift/rank/error-classes.yaml';

const Pattern = z
  .string()
  .regex(/^\/.+\/i?$/)
  .transform((text) => new RegExp(text.slice(1, text.lastIndexOf('/')), text.endsWith('i') ? 'i' : ''));

const ErrorClass = z.strictObject({
  name: z.string(),
  pattern: Pattern,
  kinds: z.array(z.string()).default([]),
  settings: Pattern.optional(),
  isSetup: z.boolean().default(false),
});

export type ErrorClass = z.output<typeof ErrorClass>;

let loaded: readonly ErrorClass[] | undefined;

function listErrorClasses(): readonly ErrorClass[] {
  loaded ??= z.array(ErrorClass).parse(parse(readFileSync(join(packageRoot(), FILE), 'utf8')));
  return loaded;
}

export const classifyError = (message: string): readonly ErrorClass[] =>
  listErrorClasses().filter(({ pattern }) => pattern.test(message));

const HOME_DIRECTORY = /^\/(home|root|run\/user)(\/|$)/;

/**
 * Finds a class of error, such as a lack of memory, that matches `error` and that the setting can cause on this node.
 * Omit `error` if the failure left no error message. All classes are then searched except systemd's setup errors, which
 * always leave a message.
 */
export function findCausedClass(
  setting: string,
  { startFiles, dataDirs, paths, workingDirectory }: Dependencies,
  error: { readonly classes: readonly ErrorClass[]; readonly paths: readonly string[] } = {
    classes: listErrorClasses().filter(({ isSetup }) => !isSetup),
    paths: [],
  },
): ErrorClass | undefined {
  const used = [startFiles, dataDirs, paths, workingDirectory ?? [], error.paths];
  if (setting === 'ProtectHome' && !used.flat().some((path) => HOME_DIRECTORY.test(path))) return undefined;
  return error.classes.find(({ settings }) => settings?.test(setting));
}

export const RESOURCE_LIMIT = /^(Limit[A-Z]|Memory(Max|High|Limit|$)|TasksMax|(fs|kernel|vm)\.\S*(max|nr_open))/;
