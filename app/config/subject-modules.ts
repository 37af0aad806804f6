import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import * as z from 'zod';
import { buildConfigError } from '../../src/config/config-issue.js';
import { resolveFilePaths } from '../../src/config/file-paths.js';
import { NAME } from '../../src/config/name.js';
import { parseMedicYaml } from '../../src/config/services-key.js';
import type { YamlText } from '../../src/config/yaml-source.js';
import { toOneLine } from '../../src/domain/text/plain-text.js';
import { adaptPluginType, type PluginType } from '../../src/subject-type/define-type.js';
import type { SubjectType } from '../../src/subject-type/type.js';
import { findKnownType } from '../../subjects/registry.js';
import { addSubjectType } from './subject.js';

const Entries = z.object({ subjects: z.array(z.unknown()) });
const Entry = z.object({ module: z.string(), type: z.string() });

const Callable = z.custom((value) => typeof value === 'function');
const ExportedType = z.object({
  name: z.string().regex(NAME),
  watch: z.object({ real: z.object({}), fast: z.object({}) }),
  describe: Callable,
  open: Callable,
  openRecorded: Callable,
  rules: Callable,
});

/** Lets a module that is loaded twice be told apart from another module that uses the same type name. */
const adaptedTypes = new WeakMap<PluginType, SubjectType>();

export interface ModuleProblem {
  /** The service's index in the `subjects` list of medic.yaml. */
  readonly index: number;
  readonly message: string;
}

/** Runs the user's code. Throws `MEDIC_CONFIG_MODULE` with the position of each `module` that failed. */
export async function loadConfigModules(text: YamlText): Promise<void> {
  // Most configuration files have no `module` setting, so skip the extra YAML parse for them.
  if (!text.text.includes('module')) return;
  const source = parseMedicYaml(text);
  const problems = await loadSubjectModules(resolveFilePaths(source.value, text.path).value);
  if (problems.length === 0) return;
  throw buildConfigError(
    text.path,
    problems.map(({ index, message }) => ({
      code: 'MEDIC_CONFIG_MODULE',
      at: source.getPosition(['subjects', index, 'module']),
      message,
    })),
  );
}

/**
 * Loads the module of each service that names one, and registers its service type. `settings` is not validated yet, but
 * its paths must be absolute. Malformed entries are skipped, because schema validation reports them later.
 */
export async function loadSubjectModules(settings: unknown): Promise<readonly ModuleProblem[]> {
  const problems: ModuleProblem[] = [];
  for (const [index, subject] of (Entries.safeParse(settings).data?.subjects ?? []).entries()) {
    const entry = Entry.safeParse(subject).data;
    const message = entry && (await loadModule(entry));
    if (message) problems.push({ index, message });
  }
  return problems;
}

/** Returns the reason why the module cannot be used, or `null` once its type is registered. */
async function loadModule({ module: path, type }: z.infer<typeof Entry>): Promise<string | null> {
  if (!existsSync(path)) return `The module ${path} does not exist. Build it, or correct the path.`;
  try {
    const { default: exported } = await import(pathToFileURL(path).href);
    const parsed = ExportedType.safeParse(exported);
    if (!parsed.success)
      return `The default export of ${path} is not a service type. Export the result of \`defineSubjectType()\`.`;
    const { name } = parsed.data;
    if (name !== type.toLowerCase()) return `The module ${path} defines the type \`${name}\`, not \`${type}\`.`;
    const adapted = adaptedTypes.get(exported) ?? adaptPluginType(exported);
    adaptedTypes.set(exported, adapted);
    const registered = findKnownType(name);
    if (!registered) await addSubjectType(adapted);
    else if (registered !== adapted)
      return `The type \`${name}\` already exists. Give the type in ${path} another name.`;
    return null;
  } catch (error) {
    const advice = path.endsWith('.ts') ? ' Compile it to JavaScript first.' : '';
    return `The module ${path} failed to load: ${toOneLine(String(error), 300)}.${advice}`;
  }
}
