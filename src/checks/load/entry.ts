import type * as z from 'zod';
import type { ConfigIssue, Position } from '../../config/config-issue.js';
import { validateYaml } from '../../config/yaml-file.js';
import { selectYaml, type YamlPath, type YamlSource } from '../../config/yaml-source.js';
import { PLACEHOLDER } from '../../playbooks/fill.js';
import type { ClassificationRules } from '../../policy/classify.js';
import type { CheckSet, CheckSupport, Mistake, SourceProtocol } from '../definition.js';
import { suggestName } from '../expression/translation.js';
import { isMapping } from '../expression/value.js';

/** A section of a YAML file, such as the definition of one health check or data source. */
export interface Entry {
  readonly file: string;
  readonly yaml: YamlSource;
  /** Whether the file is medic.yaml, a file that medic.yaml lists, or a built-in check file. */
  readonly origin: 'config' | 'included' | 'shipped';
}

/** What the check loader knows about a service without connecting to it. */
export interface LoadContext extends CheckSupport {
  readonly placeholders: readonly string[];
  readonly codedChecks: CheckSet['codedChecks'];
  readonly causes: readonly string[];
  readonly rules: ClassificationRules;
  /** The names of the service's hosts. Omitted for a local test cluster. */
  readonly hosts?: readonly string[];
  readonly hasPrometheus: boolean;
  readonly protocols: readonly SourceProtocol[];
}

/** Thrown when a check or source definition is invalid, so that the loader skips it. */
export class InvalidEntry extends Error {
  constructor(readonly mistakes: readonly Mistake[]) {
    super(mistakes.map(({ message }) => message).join(' '));
  }
}

export const selectEntry = (entry: Entry, path: YamlPath): Entry => ({ ...entry, yaml: selectYaml(entry.yaml, path) });

export const toMistake = (file: string, { code, at, message }: ConfigIssue): Mistake => ({
  code,
  file,
  ...at,
  message,
});

export const buildMistake = ({ file }: Entry, at: Position, message: string): Mistake =>
  toMistake(file, { code: 'MEDIC_CONFIG_INVALID', at, message });

/**
 * Throws `InvalidEntry` for the entry's value at `path`, so that the entry is skipped. `offset` is a position within
 * that value's text.
 */
export function rejectEntry(entry: Entry, path: YamlPath, message: string, offset?: number): never {
  const at = offset === undefined ? entry.yaml.getPosition(path) : entry.yaml.getTextPosition(path, offset);
  throw new InvalidEntry([buildMistake(entry, at, message)]);
}

/** Runs `load`. If it throws `InvalidEntry`, appends the errors to `mistakes` and returns `undefined`. */
export function collectMistakes<T>(mistakes: Mistake[], load: () => T): T | undefined {
  try {
    return load();
  } catch (error) {
    if (!(error instanceof InvalidEntry)) throw error;
    mistakes.push(...error.mistakes);
    return undefined;
  }
}

export function parseEntry<S extends z.ZodType>(entry: Entry, schema: S): z.output<S> {
  if (!isMapping(entry.yaml.value))
    rejectEntry(entry, [], `This must be a mapping that describes ${schema.description}.`);
  const result = validateYaml(entry.yaml, schema);
  if ('data' in result) return result.data;
  throw new InvalidEntry(result.issues.map((issue) => toMistake(entry.file, issue)));
}

export function validateRoles(entry: Entry, roles: readonly string[] | undefined, { roles: known }: LoadContext): void {
  for (const [index, role] of roles?.entries() ?? [])
    if (known && !known.includes(role))
      rejectEntry(entry, ['roles', index], `\`${role}\` is not a role of this service. ${suggestName(role, known)}`);
}

/** Checks that the text at `key` uses only known placeholders. */
export function validatePlaceholders(entry: Entry, key: string, text: string, known: readonly string[]): void {
  for (const { 1: name = '', index } of text.matchAll(PLACEHOLDER)) {
    if (known.includes(name)) continue;
    const advice =
      known.length === 0 ? 'Node placeholders cannot be used with `scope: cluster`.' : suggestName(name, known);
    rejectEntry(entry, [key], `\`{{${name}}}\` is not a placeholder. ${advice}`, index);
  }
}
