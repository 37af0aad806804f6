import * as bash from 'unbash';
import { failure, type Result, success } from '../../domain/result.js';
import type { Word } from '../../policy/classifier.js';
import { parseCommand } from '../../policy/classify.js';
import { readOptions } from '../../policy/shell/options.js';
import { readWord } from '../../policy/shell/words.js';
import { parseFilter } from './filters/parse.js';
import type { Filter } from './filters/stage.js';
import { parseColumns, parsePath, parseTemplate } from './jsonpath.js';

const VERB_OPTIONS = {
  get: 'all-namespaces selector field-selector output sort-by label-columns show-labels show-kind no-headers watch ignore-not-found chunk-size raw',
  describe: 'all-namespaces selector show-events',
  events: 'all-namespaces for types no-headers watch',
  logs: 'selector container all-containers all-pods previous tail since since-time limit-bytes timestamps prefix follow max-log-requests ignore-errors',
  top: 'all-namespaces selector containers sort-by no-headers use-protocol-buffers',
  'rollout status': 'watch timeout',
  'rollout history': 'revision',
  'auth can-i': 'all-namespaces as subresource list',
  'api-resources': 'api-group namespaced output no-headers',
  'api-versions': '',
  version: 'short output',
  'cluster-info': '',
  'config current-context': '',
} as const;

export type Verb = keyof typeof VERB_OPTIONS;

const LONG_NAMES: Readonly<Record<string, string>> = {
  A: 'all-namespaces',
  p: 'previous',
  w: 'watch',
  f: 'follow',
  n: 'namespace',
  l: 'selector',
  o: 'output',
  c: 'container',
  L: 'label-columns',
};
const SWITCHES =
  `all-namespaces show-labels show-kind no-headers show-events all-containers all-pods previous timestamps prefix
  watch follow ignore-not-found ignore-errors containers use-protocol-buffers list namespaced short`.split(/\s+/);

const NAME = String.raw`\w[\w.:@-]{0,252}`;
const NUMBER = [String.raw`\d{1,9}`, 'a number'] as const;
const DURATION = [String.raw`0|(\d{1,6}[hms]){1,3}`, 'a duration such as 10m'] as const;

/** For each option with a value: the values that it takes, and how a refusal describes them. */
const VALUES: Readonly<Record<string, readonly [pattern: string, expected: string]>> = {
  namespace: [NAME, 'a name'],
  container: [NAME, 'a name'],
  as: [NAME, 'a name'],
  subresource: [NAME, 'a name'],
  'api-group': [`(${NAME})?`, 'a name'],
  selector: ['.+', 'a selector'],
  'field-selector': ['.+', 'a selector'],
  'label-columns': ['.+', 'labels'],
  output: [
    'wide|name|yaml|json|(jsonpath|custom-columns)=.+',
    'wide, name, yaml, json, jsonpath=TEMPLATE or custom-columns=SPEC. For anything else, pipe `-o json` to jq',
  ],
  'sort-by': ['.+', 'a field'],
  raw: [
    String.raw`/((healthz|livez|readyz)(/\w[\w-]*)*(\?verbose(=\w+)?)?|version|metrics(/slis)?|apis/\w[\w.-]*/v\w+/?)`,
    '/healthz, /livez, /readyz, /version, /metrics or /apis/GROUP/VERSION. Read objects with `get KIND`',
  ],
  for: [`${NAME}/${NAME}`, 'KIND/NAME'],
  types: ['[Ww]arning|[Nn]ormal', 'Warning or Normal'],
  tail: [`-1|${NUMBER[0]}`, NUMBER[1]],
  'limit-bytes': NUMBER,
  'max-log-requests': NUMBER,
  'chunk-size': NUMBER,
  revision: NUMBER,
  since: DURATION,
  timeout: DURATION,
  'request-timeout': DURATION,
  'since-time': [String.raw`\d[\dTZ:.+-]+`, 'an RFC 3339 time'],
};

export interface KubectlRead {
  readonly verb: Verb;
  /** `kind` is as written, so it may be a short name. */
  readonly objects: readonly { readonly kind: string; readonly name?: string }[];
  /** By long name. A switch has the value `true` or `false`. `auth can-i` has the verb that it asks about in `action`. */
  readonly options: Readonly<Record<string, string | undefined>>;
  readonly filters: readonly Filter[];
}

const MAX_LENGTH = 2_000;
const MAX_COMMANDS = 5;
const MAX_FILTERS = 8;
const MAX_OBJECTS = 12;
const ALL = ['pods', 'services', 'daemonsets', 'deployments', 'replicasets', 'statefulsets', 'jobs', 'cronjobs'];
const USAGE = `Medic runs kubectl through the API, and has only ${Object.keys(VERB_OPTIONS).join(', ')}`;
const NO_SHELL = `Medic runs kubectl through the API, without a shell: send up to ${MAX_COMMANDS} commands, with no variable, substitution or file. Select pods with -l, or as deploy/NAME`;

/** The policy and the query both use this parser, so that they agree on what can run. `kubectl` itself is optional. */
export function parseKubectl(line: string): Result<readonly KubectlRead[]> {
  if (line.length > MAX_LENGTH) return failure(`a kubectl command can have up to ${MAX_LENGTH} characters`);
  const pipelines = listPipelines(line);
  if (!pipelines || pipelines.length > MAX_COMMANDS) return failure(NO_SHELL);
  const reads: KubectlRead[] = [];
  for (const [command = [], ...stages] of pipelines) {
    const read = parseArguments(command);
    if (!read.ok) return read;
    if (stages.length > MAX_FILTERS) return failure(`a pipeline can have up to ${MAX_FILTERS} filters`);
    const filters: Filter[] = [];
    for (const stage of stages) {
      // A description is YAML here, whose keys differ from kubectl's headings mostly in their case.
      const filter = parseFilter(stage, { ignoresCase: read.value.verb === 'describe' });
      if (!filter.ok) return filter;
      filters.push(filter.value);
    }
    reads.push({ ...read.value, filters });
  }
  return success(reads);
}

/** Returns the words of each stage of each pipeline, or `null` if the line needs a shell. */
function listPipelines(line: string): Word[][][] | null {
  const { commands, refusals } = parseCommand(line);
  const hasExtras = commands.some(
    ({ env, reads, writes }) => env.length + reads.length > 0 || writes.some((path) => path !== '/dev/null'),
  );
  if (refusals.length > 0 || hasExtras) return null;
  const pipelines = bash
    .parse(line)
    .commands.flatMap(({ command }): readonly bash.SyntaxNode[] =>
      command.type === 'AndOr' && !command.operators.includes('||') ? command.commands : [command],
    )
    .map((node) => (node.type === 'Pipeline' ? node.commands : [node]).map(readStage));
  return pipelines.every((stages): stages is Word[][] => stages.every(Boolean)) ? pipelines : null;
}

function readStage(node: bash.SyntaxNode): Word[] | null {
  if (node.type !== 'Command' || !node.name) return null;
  // No shell runs the command, so `[0]` and `*` are plain text.
  const words = [node.name, ...node.args].map((word) => word.type === 'Word' && { ...readWord(word), multi: false });
  const readsText = node.redirects.some(({ operator }) => operator.startsWith('<'));
  return !readsText && words.every((word): word is Word => word !== false && !word.dynamic) ? words : null;
}

function parseArguments(all: readonly Word[]): Result<Omit<KubectlRead, 'filters'>> {
  const start = all.findIndex(({ text }) => text === 'kubectl');
  const wrappers = all.slice(0, start + 1).map(({ text }) => text);
  const words = /^(sudo )?(watch( -[nd]?\d*| \d+)* )?kubectl$/.test(wrappers.join(' ')) ? all.slice(start + 1) : all;
  const operands = words.flatMap(({ text }, at) =>
    text.startsWith('-') || /^(-n|--namespace|--context|--kubeconfig)$/.test(words[at - 1]?.text ?? '') ? [] : text,
  );
  const verb = [operands[0] ?? '', operands.slice(0, 2).join(' ')].find(isVerb);
  if (!verb) return failure(USAGE);
  if (words.some(({ text }) => /^--(context|kubeconfig|cluster)(=|$)/.test(text)))
    return failure('Medic reads only the cluster in medic.yaml: leave out --context, --cluster and --kubeconfig');
  const longValued = [...Object.keys(VALUES), ...SWITCHES];
  const parsed = readOptions(words, { flags: 'Apwf', valued: 'nlocL', longs: SWITCHES, longValued, order: 'mixed' });
  const given =
    parsed?.given.map(({ name, value }) => [LONG_NAMES[name] ?? name, value?.replace(/^=/, '') ?? 'true'] as const) ??
    [];
  const allowed = `namespace request-timeout ${VERB_OPTIONS[verb]}`.trim().split(' ');
  const names = parsed?.operands.map(({ text }) => text) ?? [];
  if (names.splice(0, verb.split(' ').length).join(' ') !== verb || given.some(([name]) => !allowed.includes(name)))
    return failure(`kubectl ${verb} takes only these options here: --${allowed.join(', --')}`);
  const [problem] = given.flatMap(([name, value]) => checkValue(name, value) ?? []);
  if (problem) return failure(problem);
  const options = Object.fromEntries([...given, ...(wrappers[0] === 'watch' ? [['watch', 'true']] : [])]);
  return addObjects({ verb, options }, names);
}

const isVerb = (text: string): text is Verb => Object.hasOwn(VERB_OPTIONS, text);
const matches = (pattern: string, text: string): boolean => new RegExp(`^(${pattern})$`, 's').test(text);

function checkValue(name: string, value: string): string | null {
  const [pattern, expected] = VALUES[name] ?? ['true|false', 'true or false'];
  if (!matches(pattern, value)) return `--${name} takes ${expected}`;
  const [, format, text = ''] = /^(jsonpath|custom-columns)=(.*)/s.exec(value) ?? [];
  const isValid =
    name === 'sort-by'
      ? parsePath(value)
      : name !== 'output' || !format || (format === 'jsonpath' ? parseTemplate(text) : parseColumns(text));
  return isValid ? null : `--${name} has a JSONPath that Medic cannot read; pipe \`-o json\` to jq instead`;
}

type Command = Pick<KubectlRead, 'verb' | 'options'>;

function addObjects({ verb, options }: Command, operands: readonly string[]): Result<Omit<KubectlRead, 'filters'>> {
  const [first = '', second] = operands;
  if (options.raw ?? (options.list === 'true' || !/^(get|describe|logs|top|rollout|auth)/.test(verb)))
    return first
      ? failure(`this kubectl ${verb} takes no names`)
      : success({ verb, options, objects: options.for ? [toObject(options.for)] : [] });
  if (verb === 'auth can-i')
    return operands.length === 2 && operands.every((one) => matches(`\\*|${NAME}(/${NAME})?`, one))
      ? success({ verb, options: { ...options, action: first }, objects: [toObject(second ?? '')] })
      : failure('kubectl auth can-i takes a verb and a kind, as in `auth can-i list pods`');
  const pod = first.includes('/') ? first : !first && options.selector ? 'pods' : `pods/${first}`;
  const names = verb === 'logs' ? [pod] : listNames(operands);
  if (names.length > MAX_OBJECTS || !names.every((one) => matches(`${NAME}(/${NAME})?`, one)))
    return failure(`name 1 to ${MAX_OBJECTS} kinds or objects, as in \`get svc,pods\` or \`logs deploy/web\``);
  return success({
    verb,
    objects: names.map(toObject),
    options: verb === 'logs' ? { ...options, container: second ?? options.container } : options,
  });
}

function listNames([first = '', ...rest]: readonly string[]): readonly string[] {
  if (first.includes('/')) return [first, ...rest];
  const kinds = first.split(',').flatMap((kind) => (kind === 'all' ? ALL : kind));
  return rest.length === 0 ? kinds : kinds.flatMap((kind) => rest.map((name) => `${kind}/${name}`));
}

function toObject(text: string): KubectlRead['objects'][number] {
  const [kind = '', name] = text.split('/');
  return { kind, name };
}
