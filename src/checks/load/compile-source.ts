import { resolveFilePaths } from '../../config/file-paths.js';
import { parseQuery } from '../../domain/diagnosis/query.js';
import { OWN_HOST } from '../../host/own-host.js';
import { parseAddress } from '../../subject/address.js';
import type { Query, RequestVariant, Source } from '../definition.js';
import { checkArguments } from '../queries/parameters.js';
import { buildSourceSchema, SOURCE_KINDS, type SourceEntry } from '../schema.js';
import { fillTemplate } from '../sources/placeholders.js';
import { findObjection } from '../sources/read-only.js';
import {
  type Entry,
  type LoadContext,
  parseEntry,
  rejectEntry,
  requireKnown,
  validatePlaceholders,
  validateRoles,
} from './entry.js';

type Kind = RequestVariant['kind'];

const RESERVED_NAMES = ['node', 'params', 'in', 'true', 'false', 'null'];
const MAX_TIMEOUT_MS = 60_000;
const MAX_EVERY_MS = 24 * 3_600_000;

/** Maps a setting to the kinds of data source that support it. Settings that every kind supports are not listed. */
const KINDS_BY_SETTING: Readonly<Partial<Record<keyof SourceEntry, readonly Kind[]>>> = {
  format: ['http', 'command', 'api'],
  on: ['command', 'sql'],
  readOnly: ['command'],
  token: ['http', 'prometheus'],
  user: ['http', 'prometheus', 'protocol'],
  password: ['http', 'prometheus', 'protocol'],
  tlsConfig: ['http', 'prometheus', 'protocol', 'tls'],
};

/**
 * Validates and compiles the YAML definition of a data source for health checks. Throws `InvalidEntry`.
 *
 * @param existing - An earlier source with the same name, if any. `entry` may override only its `every` and `timeout`.
 */
export function compileSource(name: string, entry: Entry, existing: Source | undefined, context: LoadContext): Source {
  if (!/^[a-zA-Z]\w{0,39}$/.test(name) || RESERVED_NAMES.includes(name))
    rejectEntry(
      entry,
      [],
      `\`${name}\` cannot name a source. Use letters, digits and \`_\`, but not \`node\` or \`params\`.`,
    );
  const settings = resolveFilePaths(parseEntry(entry, buildSourceSchema(context.protocols)), entry.file).value;
  const { every: everyMs, timeout: timeoutMs, scope = 'node' } = settings;
  if ((everyMs ?? 0) > MAX_EVERY_MS) rejectEntry(entry, ['every'], '`every` must be at most `24h`.');
  if ((timeoutMs ?? 0) > MAX_TIMEOUT_MS) rejectEntry(entry, ['timeout'], '`timeout` must be at most `60s`.');
  if (!existing && settings.query !== undefined) return { name, everyMs, ...bindQuery(entry, settings, context) };
  if (!existing) return { name, scope, everyMs, timeoutMs, variants: [compileVariant(entry, settings, context)] };
  if (Object.keys(settings).some((key) => key !== 'every' && key !== 'timeout'))
    rejectEntry(
      entry,
      [],
      `There is already a source \`${name}\`. Choose another name, or set only \`every\` and \`timeout\` to adjust the existing source.`,
    );
  return { ...existing, everyMs: everyMs ?? existing.everyMs, timeoutMs: timeoutMs ?? existing.timeoutMs };
}

const QUERY_SOURCE_KEYS = ['query', 'with', 'roles', 'every', 'timeout'];

/** Compiles a source that reads one of the service's declared queries. */
function bindQuery(entry: Entry, settings: SourceEntry, context: LoadContext): Omit<Source, 'name'> {
  const { query: name = '', with: given = {}, roles, timeout } = settings;
  const { queries = new Map<string, Query>() } = context;
  const other = Object.keys(settings).find((key) => !QUERY_SOURCE_KEYS.includes(key));
  if (other) rejectEntry(entry, [other], `A source with \`query\` cannot set \`${other}\`. Set it on the query.`);
  requireKnown(entry, ['query'], name, 'a valid query of this service', [...queries.keys()]);
  const { scope, parameters, timeoutMs, variants } = queries.get(name) as Query;
  const texts = Object.fromEntries(Object.entries(given).map(([key, value]) => [key, String(value)]));
  const values = checkArguments(parameters, texts);
  if (!values.ok)
    rejectEntry(entry, ['query'], `Cannot use this query: ${values.why}. Give the values under \`with\`.`);
  validateRoles(entry, roles, context);
  const variant = { ...variants[0], arguments: values.value, roles: roles ?? variants[0].roles };
  return { scope, timeoutMs: timeout ?? timeoutMs, variants: [variant] };
}

/** `parameters` are further placeholders, those of a declared query. */
export function compileVariant(
  entry: Entry,
  settings: SourceEntry,
  context: LoadContext,
  parameters: readonly string[] = [],
): RequestVariant {
  if (settings.with) rejectEntry(entry, ['with'], '`with` applies only to a source that has `query`.');
  const { key, kind, protocol } = findKind(entry, settings, context);
  const { format = protocol?.format, roles, on, readOnly, token, user, password, tlsConfig, scope } = settings;
  const template = String((settings as Record<string, unknown>)[key]).trim();
  if (roles && scope === 'cluster') rejectEntry(entry, ['roles'], 'A source with `scope: cluster` cannot set `roles`.');
  validateRoles(entry, roles, context);
  validatePlaceholders(entry, key, template, [
    ...parameters,
    ...(scope === 'cluster' ? [] : ['node', 'role', ...context.placeholders]),
  ]);
  const variant = { kind, protocol, template, format, roles, on, readOnly, token, user, password, tlsConfig };
  const filled = fillTemplate(variant, buildExampleValues(kind, [...context.placeholders, ...parameters]));
  if (filled.kind !== 'filled') rejectEntry(entry, [kind], 'A placeholder in a PromQL query must be inside quotes.');
  VALIDATORS[kind](filled.text, { entry, settings, kind: key, context });
  return kind === 'sql' ? { ...variant, client: context.sql?.command, on: on ?? context.sql?.on } : variant;
}

/** Finds the one key that names the source's kind, and checks that the other settings apply to that kind. */
function findKind(entry: Entry, settings: SourceEntry, { protocols }: LoadContext) {
  const all = [
    ...SOURCE_KINDS.map((kind) => ({ key: kind, kind, protocol: undefined })),
    ...protocols.map((protocol) => ({ key: protocol.name, kind: 'protocol' as const, protocol })),
  ];
  const listKeys = (kinds: typeof all) => kinds.map(({ key }) => key).join(', ');
  const [found, other] = all.filter(({ key }) => key in settings);
  if (!found || other) rejectEntry(entry, other ? [other.key] : [], `A source needs exactly one of ${listKeys(all)}.`);
  for (const [key, kinds] of Object.entries(KINDS_BY_SETTING)) {
    const allowed = all.filter(({ kind }) => kinds.includes(kind));
    if (key in settings && !allowed.includes(found))
      rejectEntry(entry, [key], `\`${key}\` applies only to these kinds of source: ${listKeys(allowed)}.`);
  }
  return found;
}

/** Builds example values for the placeholders, so that a template can be validated before any node is known. */
function buildExampleValues(kind: Kind, placeholders: readonly string[]): Record<string, string> {
  const getExample = (name: string) => {
    if (/address$/i.test(name)) return '127.0.0.1:1';
    if (/port$|^id$/i.test(name)) return '1';
    return name === 'hostname' ? '127.0.0.1' : kind === 'command' && /(dir|path|file)$/i.test(name) ? '/srv/x' : name;
  };
  return Object.fromEntries(['node', 'role', ...placeholders].map((name) => [name, getExample(name)]));
}

interface Validation {
  readonly entry: Entry;
  readonly settings: SourceEntry;
  readonly kind: string;
  readonly context: LoadContext;
}

function validateUrl(url: string, { entry, settings: { token, user, password }, kind }: Validation): void {
  if (!/^https?:\/\//i.test(url) || !URL.canParse(url))
    rejectEntry(
      entry,
      [kind],
      `\`${kind}\` must be a URL like \`http://{{address}}/path\`. \`{{address}}\` includes the port.`,
    );
  if (new URL(url).username !== '' || new URL(url).password !== '')
    rejectEntry(entry, [kind], 'A URL must not contain credentials. Set `user` and `password` instead.');
  if ((user === undefined) !== (password === undefined)) rejectEntry(entry, [], 'Set `user` and `password` together.');
  if (token && password) rejectEntry(entry, ['token'], 'Set `token` or `password`, not both.');
}

function validateAddress(address: string, { entry, kind }: Validation): void {
  const port = Number(parseAddress(address).port);
  if (port < 1 || port > 65_535 || /[/@\s]/.test(address))
    rejectEntry(entry, [kind], `\`${kind}\` must be a host and a port, like \`{{address}}\` or \`{{hostname}}:443\`.`);
}

function validateCommand(command: string, { entry, settings: { on, readOnly, scope }, context }: Validation): void {
  const hosts = context.hosts && [...context.hosts, OWN_HOST];
  if (on === undefined && scope === 'cluster')
    rejectEntry(entry, ['command'], 'A command with `scope: cluster` needs `on`, which names the host to run it on.');
  if (on !== undefined && hosts) requireKnown(entry, ['on'], on, "one of the service's hosts", hosts);
  if (readOnly && entry.origin === 'included')
    rejectEntry(
      entry,
      ['readOnly'],
      '`readOnly` is allowed only in medic.yaml, not in a checks file. Move this source to medic.yaml.',
    );
  const call = { kind: 'shell', host: on ?? hosts?.[0] ?? 'lab', command } as const;
  const objection = findObjection(call, context.rules, readOnly === true);
  if (!objection) return;
  const advice = objection.canBeVouchedFor
    ? 'If the command changes nothing, set `readOnly: true` on this source in medic.yaml.'
    : 'A data source must be read-only.';
  rejectEntry(entry, ['command'], `${objection.reason}. ${advice}`);
}

function validateApiRequest(text: string, { entry, context: { rules } }: Validation): void {
  const call = parseQuery(text);
  if (call?.kind !== 'http')
    rejectEntry(
      entry,
      ['api'],
      '`api` must be a request like `pd GET /pd/api/v1/config` or `redis {{node}} GET /INFO`.',
    );
  const apis = [...new Set(rules.httpClassifiers.map(({ api }) => api))];
  requireKnown(entry, ['api'], call.api, 'an API of this service', apis);
  const objection = findObjection(call, rules, false);
  if (objection) rejectEntry(entry, ['api'], `${objection.reason}. A data source must be read-only.`);
}

/** For a source that ships with Medic, a missing Prometheus is unavailable data, not a configuration error. */
function validatePromql(_: string, { entry, context }: Validation): void {
  if (!context.hasPrometheus && entry.origin !== 'shipped')
    rejectEntry(entry, ['promql'], 'A `promql` source needs `tools.prometheus` in medic.yaml.');
}

function validateSql(_: string, { entry, settings: { on, scope }, context: { sql, hosts } }: Validation): void {
  if (!sql) rejectEntry(entry, ['sql'], "A statement needs the service's `sql` setting, which says how to connect.");
  if (scope === 'cluster' && (on ?? sql.on) === undefined)
    rejectEntry(entry, ['sql'], 'A statement with `scope: cluster` needs `on`, which names the host to run it on.');
  if (on !== undefined && hosts) requireKnown(entry, ['on'], on, "one of the service's hosts", [...hosts, OWN_HOST]);
}

const VALIDATORS: Readonly<Record<Kind, (text: string, validation: Validation) => void>> = {
  http: validateUrl,
  prometheus: validateUrl,
  protocol: validateAddress,
  tcp: validateAddress,
  tls: validateAddress,
  command: validateCommand,
  api: validateApiRequest,
  promql: validatePromql,
  sql: validateSql,
};
