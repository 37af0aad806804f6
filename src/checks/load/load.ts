import type { Check, CheckSet, Mistake, Source, Tuning } from '../definition.js';
import { type SourceTraits, suggestName } from '../expression/translation.js';
import { isMapping } from '../expression/value.js';
import { type CheckEntry, CheckSchema } from '../schema.js';
import { type CheckContext, type CheckSettings, compileCheck, getSourceTraits } from './compile-check.js';
import { compileSource } from './compile-source.js';
import {
  buildMistake,
  collectMistakes,
  type Entry,
  InvalidEntry,
  type LoadContext,
  parseEntry,
  rejectEntry,
} from './entry.js';
import type { Entries } from './files.js';

const MAX_SOURCES = 200;
const MAX_CHECKS = 10_000;
const TUNABLE_KEYS = ['id', 'enabled', 'severity', 'for', 'params'];

/** Validates and compiles a service's data sources and checks, skipping any invalid definitions. */
export function compileCheckSet(allEntries: Entries, fullContext: LoadContext): CheckSet {
  const [entries, loadContext] = dropReplacedSources(allEntries, fullContext);
  const mistakes = [...entries.mistakes];
  const context = compileSources(entries, loadContext, mistakes);
  const parsed = limitCount(
    entries.checks,
    { max: MAX_CHECKS, what: 'checks', getEntry: (one) => one },
    mistakes,
  ).flatMap((entry) => collectMistakes(mistakes, () => ({ entry, settings: parseEntry(entry, CheckSchema) })) ?? []);
  const definitions = new Map<string, Definition>();
  for (const { entry, settings } of parsed) {
    const { when } = settings;
    if (when === undefined) continue;
    const definition = collectMistakes(mistakes, () => define(entry, { ...settings, when }, definitions, context));
    if (definition) definitions.set(settings.id, definition);
  }
  const known = [...definitions.keys(), ...context.codedChecks.map(({ name }) => name)];
  const named = new Set([...known, ...parsed.filter((one) => one.settings.when).map((one) => one.settings.id)]);
  // A check's `explains` list must name checks that exist. Skip this validation for built-in checks if the user has
  // replaced a built-in data source, because the checks that used that source were dropped but may still be listed.
  for (const definition of definitions.values())
    if (entries === allEntries || definition.entry.origin !== 'shipped')
      collectMistakes(mistakes, () => validateExplains(definition, named));
  const tunings = new Map<string, Tuning>();
  const tuned = new Set<string>();
  for (const { entry, settings } of parsed.filter((one) => one.settings.when === undefined))
    collectMistakes(mistakes, () => {
      const { id } = settings;
      const definition = definitions.get(id);
      validateTuning(entry, settings, { known, tuned });
      if (definition) definitions.set(id, tuneDefinition(entry, settings, definition, context));
      else tunings.set(id, tuneCodedCheck(entry, settings));
      tuned.add(id);
    });
  return {
    sources: context.validSources,
    checks: [...definitions.values()].map(({ check }) => check),
    codedChecks: context.codedChecks,
    tunings: [...tunings.values()],
    mistakes: mistakes.sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line || a.column - b.column),
  };
}

function limitCount<T>(
  items: readonly T[],
  { max, what, getEntry }: { readonly max: number; readonly what: string; readonly getEntry: (item: T) => Entry },
  mistakes: Mistake[],
): readonly T[] {
  const extra = items[max];
  if (extra === undefined) return items;
  const message = `A service can have at most ${max} ${what}. This entry and all later entries are skipped.`;
  mistakes.push(buildMistake(getEntry(extra), getEntry(extra).yaml.getPosition([]), message));
  return items.slice(0, max);
}

function compileSources(entries: Entries, context: LoadContext, mistakes: Mistake[]): CheckContext {
  const validSources = new Map<string, Source>(
    Object.entries(context.sources ?? {}).map(([name, variants]) => [
      name,
      {
        name,
        scope: variants.some((one) => one.kind === 'state' && one.scope === 'cluster') ? 'cluster' : 'node',
        variants,
        isShipped: true,
      },
    ]),
  );
  const traits = new Map<string, SourceTraits>();
  const limit = { max: MAX_SOURCES, what: 'sources', getEntry: ({ entry }: { entry: Entry }) => entry };
  for (const { name, entry } of limitCount(entries.sources, limit, mistakes)) {
    const source = collectMistakes(mistakes, () => compileSource(name, entry, validSources.get(name), context));
    if (source) validSources.set(name, entry.origin === 'shipped' ? { ...source, isShipped: true } : source);
    else traits.set(name, { scope: 'node', hasMetrics: false });
  }
  for (const [name, source] of validSources) traits.set(name, getSourceTraits(source));
  return { ...context, validSources, traits };
}

interface Definition {
  readonly entry: Entry;
  readonly settings: CheckSettings;
  readonly check: Check;
}

function define(
  entry: Entry,
  settings: CheckSettings,
  definitions: ReadonlyMap<string, Definition>,
  context: CheckContext,
): Definition {
  const { id } = settings;
  const origin = context.codedChecks.some(({ name }) => name === id) ? 'built in' : definitions.get(id)?.check.origin;
  // A team's own check replaces a built-in check with the same ID. A new built-in check in a later release therefore
  // cannot break an existing configuration.
  const replacesShipped = origin === 'shipped' && entry.origin !== 'shipped';
  if (origin !== undefined && !replacesShipped)
    rejectEntry(
      entry,
      ['id'],
      `There is already a check \`${id}\` (${origin}). Choose another ID, or leave out \`when\` to tune that check.`,
    );
  if (['other', ...context.causes].includes(id))
    rejectEntry(
      entry,
      ['id'],
      `\`${id}\` is already the name of one of the causes that Medic can diagnose for this service. Choose another ID.`,
    );
  return { entry, settings, check: compileCheck(entry, settings, context) };
}

/**
 * Reports any ID in a check's `explains` list that does not match an existing check. A check with such an ID in its
 * list is loaded anyway, because it can still detect failures.
 */
function validateExplains({ entry, settings: { explains = [] } }: Definition, ids: ReadonlySet<string>): void {
  for (const [index, id] of explains.entries())
    if (!ids.has(id))
      rejectEntry(
        entry,
        ['explains', index],
        `\`explains\` lists \`${id}\`, but no check has that ID. ${suggestName(id, [...ids])}`,
      );
}

function validateTuning(
  entry: Entry,
  settings: CheckEntry,
  { known, tuned }: { readonly known: readonly string[]; readonly tuned: ReadonlySet<string> },
): void {
  const { id } = settings;
  const other = Object.keys(settings).find((key) => !TUNABLE_KEYS.includes(key));
  if (!known.includes(id)) {
    const suggestion = other === undefined ? ` ${suggestName(id, known)}` : '';
    rejectEntry(
      entry,
      ['id'],
      `There is no valid check \`${id}\` to tune. To define a new check, add \`when\`.${suggestion}`,
    );
  }
  if (other !== undefined)
    rejectEntry(
      entry,
      [other],
      `\`${other}\` cannot be tuned. Only \`enabled\`, \`severity\`, \`for\` and \`params\` can.`,
    );
  if (tuned.has(id)) rejectEntry(entry, ['id'], `The check \`${id}\` is tuned more than once.`);
}

function tuneDefinition(entry: Entry, changes: CheckEntry, definition: Definition, context: CheckContext): Definition {
  const { params = {} } = definition.settings;
  for (const [name, value] of Object.entries(changes.params ?? {})) {
    if (!Object.hasOwn(params, name))
      rejectEntry(
        entry,
        ['params', name],
        `\`${name}\` is not a parameter of this check. ${suggestName(name, Object.keys(params))}`,
      );
    if (typeof params[name] === 'number' && (typeof value === 'object' || !Number.isFinite(Number(value))))
      rejectEntry(entry, ['params', name], `\`${name}\` must be a number, like its default \`${params[name]}\`.`);
  }
  const settings = {
    ...definition.settings,
    ...changes,
    when: definition.settings.when,
    params: { ...params, ...changes.params },
  };
  try {
    return { ...definition, settings, check: compileCheck(definition.entry, settings, context) };
  } catch (error) {
    if (!(error instanceof InvalidEntry)) throw error;
    return rejectEntry(entry, ['params'], error.message);
  }
}

function tuneCodedCheck(entry: Entry, { id, enabled, severity, for: forMs, params }: CheckEntry): Tuning {
  if (params)
    rejectEntry(
      entry,
      ['params'],
      `The built-in check \`${id}\` has no parameters. Disable it, and write a check with your own threshold.`,
    );
  return { id, enabled, severity, forMs };
}

/**
 * Lets a team's own data source for health checks replace a built-in one with the same name, whether that is defined in
 * code or in YAML. A new built-in source in a later release therefore cannot break an existing configuration. The
 * built-in checks that use the replaced source are left out.
 */
function dropReplacedSources(entries: Entries, context: LoadContext): readonly [Entries, LoadContext] {
  const isDefinition = ({ origin, yaml: { value } }: Entry) =>
    origin !== 'shipped' && isMapping(value) && Object.keys(value).some((key) => key !== 'every' && key !== 'timeout');
  const own = new Set(entries.sources.filter(({ entry }) => isDefinition(entry)).map(({ name }) => name));
  if (own.size === 0) return [entries, context];
  const usesOwnSource = ({ yaml: { value } }: Entry) => {
    const { when, show = [] } = value as { readonly when?: string; readonly show?: readonly (string | object)[] };
    const shown = show.flatMap((one) => (typeof one === 'string' ? one : Object.values(one)));
    const names = [when, ...shown].join(' ').match(/(?<![\w.'"])[a-zA-Z]\w*(?![\w(])/g) ?? [];
    return names.some((name) => own.has(name));
  };
  return [
    {
      ...entries,
      sources: entries.sources.filter(({ name, entry }) => entry.origin !== 'shipped' || !own.has(name)),
      checks: entries.checks.filter((entry) => entry.origin !== 'shipped' || !usesOwnSource(entry)),
    },
    {
      ...context,
      sources: Object.fromEntries(Object.entries(context.sources ?? {}).filter(([name]) => !own.has(name))),
    },
  ];
}
