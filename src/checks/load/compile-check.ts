import { basename } from 'node:path';
import { parseYamlSource, type YamlPath } from '../../config/yaml-source.js';
import { fillPlaceholders } from '../../playbooks/fill.js';
import { type Check, type FactDefinition, getFormat, type ShownExpression, type Source } from '../definition.js';
import { compileCondition, compileExpression, compileTestedValues } from '../expression/compile.js';
import type { Expression } from '../expression/scope.js';
import { ExpressionError, type SourceTraits, type Vocabulary } from '../expression/translation.js';
import type { CheckEntry } from '../schema.js';
import { type Entry, type LoadContext, rejectEntry, validatePlaceholders, validateRoles } from './entry.js';

export interface CheckContext extends LoadContext {
  readonly validSources: ReadonlyMap<string, Source>;
  /** The scope, polling interval and kind of data of every data source, even one whose definition is invalid. */
  readonly traits: ReadonlyMap<string, SourceTraits>;
}

export type CheckSettings = CheckEntry & { readonly when: string };

export const getSourceTraits = ({ scope, everyMs, variants }: Source): SourceTraits => ({
  scope,
  everyMs,
  hasMetrics: variants.some((variant) => getFormat(variant) === 'prometheus'),
});

/** A cache of compiled built-in checks, shared by all services. Compiling one check takes 3 ms and 30 KiB of memory. */
const shippedChecks = new Map<string, Check>();

/** Validates a check and compiles its expressions. Throws `InvalidEntry`. */
export function compileCheck(entry: Entry, settings: CheckSettings, context: CheckContext): Check {
  if (entry.origin !== 'shipped') return buildCheck(entry, settings, context);
  const sourceRoles = [...context.validSources].map(([name, { scope, variants }]) => [
    name,
    scope,
    variants.map((variant) => [variant.roles, getFormat(variant)]),
  ]);
  const key = JSON.stringify([entry.file, entry.pack, settings, context.disabledFiles, sourceRoles]);
  const check = shippedChecks.get(key) ?? buildCheck(entry, settings, context);
  shippedChecks.set(key, check);
  return check;
}

function buildCheck(entry: Entry, settings: CheckSettings, context: CheckContext): Check {
  const isOffByDefault = entry.origin === 'shipped' && context.disabledFiles?.includes(basename(entry.file));
  const { id, params = {}, severity = 'medium', enabled = !isOffByDefault } = settings;
  const unused = (['severity', 'for', 'risk', 'explains', 'blocks', 'oneTicket', 'impact'] as const).find(
    (key) => settings[key] !== undefined,
  );
  if (settings.symptom && unused)
    rejectEntry(
      entry,
      [unused],
      `\`${unused}\` does not apply with \`symptom\`, because the symptom opens the ticket.`,
    );
  const vocabulary = {
    // For a built-in check, time windows are not validated against polling intervals, because a team may set an
    // interval that is longer than the check's window. The window then uses the last two readings.
    sources: entry.origin === 'shipped' ? withoutIntervals(context.traits) : context.traits,
    params,
    nodeFields: ['name', 'role', ...context.placeholders],
    terms: new Map(),
  };
  const compileAt = (path: YamlPath, compile: () => Expression) => compileValue(entry, path, compile, context);
  const when = compileAt(['when'], () => compileCondition(settings.when, vocabulary));
  const show =
    settings.show?.flatMap((item, index): ShownExpression[] =>
      typeof item === 'string'
        ? [compileAt(['show', index], () => compileExpression(item, vocabulary))]
        : Object.entries(item).map(([label, text]) => ({
            ...compileAt(['show', index, label], () => compileExpression(text, vocabulary)),
            label,
          })),
    ) ?? buildDefaultShow(settings.when, vocabulary);
  const taken = ['node', 'role', 'target', ...context.placeholders, ...Object.keys(params)];
  const evidence = Object.entries(settings.evidence ?? {}).map(([name, text]) => {
    if (taken.includes(name)) rejectEntry(entry, ['evidence', name], `\`${name}\` is already a placeholder.`);
    return [name, compileAt(['evidence', name], () => compileExpression(text, vocabulary))] as const;
  });
  const scope = settings.scope ?? (when.isPerNode ? 'node' : 'cluster');
  const expressions: readonly (readonly [YamlPath, Expression])[] = [
    [['when'], when],
    ...show.map((one, index) => [['show', index], one] as const),
    ...evidence.map(([name, one]) => [['evidence', name], one] as const),
  ];
  const [perNode] = expressions.find(([, { isPerNode }]) => isPerNode) ?? [];
  if (scope === 'cluster' && perNode) {
    const message = 'This value differs by node, but the check is for the whole cluster. Wrap the value in `nodes()`.';
    rejectEntry(entry, perNode, message);
  }
  const placeholders = [...(scope === 'node' ? ['node', 'role', ...context.placeholders] : []), ...Object.keys(params)];
  const values = Object.fromEntries(Object.entries(params).map(([name, value]) => [name, `${value}`]));
  const fillParams = (key: 'title' | 'advice' | 'impact', text: string) => {
    validatePlaceholders(entry, key, text, [...placeholders, ...evidence.map(([name]) => name)]);
    return fillPlaceholders(text, values);
  };
  const { title = `${scope === 'node' ? '{{node}}' : 'The cluster'} fails the check ${id}` } = settings;
  return {
    id,
    title: fillParams('title', title),
    advice: settings.advice === undefined ? undefined : fillParams('advice', settings.advice),
    runbook: settings.runbook,
    impact: settings.impact === undefined ? undefined : fillParams('impact', settings.impact),
    severity,
    risk: settings.risk,
    explains: settings.explains,
    blocks: settings.blocks,
    oneTicket: settings.oneTicket,
    symptom: settings.symptom,
    forMs: settings.for ?? 0,
    scope,
    roles: resolveRoles(entry, settings.roles, when, context),
    params,
    when,
    show,
    evidence: Object.fromEntries(evidence),
    terms: [...new Set(expressions.flatMap(([, { terms }]) => terms))],
    enabled,
    ...(context.basicFiles?.includes(entry.file) && { isBasic: true }),
    ...(entry.pack && { pack: entry.pack }),
    origin: entry.origin === 'shipped' ? 'shipped' : `${entry.file}:${entry.yaml.getPosition([]).line}`,
  };
}

/** Compiles an expression that is evaluated on every node. Throws `InvalidEntry`. */
export function compileFact(
  { name, expression, path }: FactDefinition,
  root: Entry | null | undefined,
  context: CheckContext,
): Check {
  const file = 'medic.yaml';
  const entry = root ?? { file, origin: 'config', yaml: parseYamlSource({ path: file, text: '{}' }) };
  const nodeFields = ['name', 'role', ...context.placeholders];
  const vocabulary = { sources: context.traits, params: {}, nodeFields, terms: new Map() };
  const when = compileValue(entry, path, () => compileExpression(expression, vocabulary), context);
  const fixed = { severity: 'info', forMs: 0, scope: 'node', params: {}, show: [], enabled: true } as const;
  return { ...fixed, id: name, title: name, when, evidence: {}, terms: when.terms, origin: entry.file };
}

const withoutIntervals = (traits: CheckContext['traits']): CheckContext['traits'] =>
  new Map([...traits].map(([name, { scope, hasMetrics }]) => [name, { scope, hasMetrics }]));

function compileValue(entry: Entry, path: YamlPath, compile: () => Expression, context: CheckContext): Expression {
  try {
    const expression = compile();
    const broken = expression.uses.find(({ source }) => !context.validSources.has(source));
    if (broken)
      rejectEntry(entry, path, `This check uses the source \`${broken.source}\`, which has a configuration error.`);
    return expression;
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    return rejectEntry(entry, path, error.message, error.offset);
  }
}

const MAX_DEFAULT_SHOWN = 4;

const buildDefaultShow = (when: string, vocabulary: Vocabulary): readonly Expression[] =>
  compileTestedValues(when, vocabulary)
    .filter(({ uses }) => uses.length > 0)
    .slice(0, MAX_DEFAULT_SHOWN);

/** Defaults to the roles for which all the sources in the check's condition are available. */
function resolveRoles(
  entry: Entry,
  roles: readonly string[] | undefined,
  when: Expression,
  context: CheckContext,
): readonly string[] | undefined {
  validateRoles(entry, roles, context);
  let common = roles;
  for (const { source } of when.uses) {
    const variants = context.validSources.get(source)?.variants ?? [];
    if (variants.some((variant) => variant.roles === undefined)) continue;
    const available = variants.flatMap((variant) => variant.roles ?? []);
    common = (common ?? available).filter((role) => available.includes(role));
    if (common.length < (roles?.length ?? 1))
      rejectEntry(
        entry,
        [roles ? 'roles' : 'when'],
        `The data source \`${source}\` is defined only for these node roles: ${available.join(', ')}.`,
      );
  }
  return common;
}
