import type { Call } from '../domain/diagnosis/query.js';
import { failure, type Result, success } from '../domain/result.js';
import { parseCommand } from './classify.js';
import { readOptions } from './shell/options.js';

export const KUBECTL_PATH = '/kubectl';

/** Where there is no host to run `kubectl` on, the `kubernetes` tool answers it. Any other call is returned as it is. */
export function redirectKubectl(call: Call, apis: readonly string[] = [], hosts: Iterable<string> = []): Call {
  if (call.kind !== 'shell' || !apis.includes('kubernetes') || [...hosts].includes(call.host)) return call;
  const path = `${KUBECTL_PATH}?${new URLSearchParams({ command: call.command })}`;
  return /(^|[;&|(]|sudo)\s*kubectl\b/.test(call.command)
    ? { kind: 'http', api: 'kubernetes', method: 'GET', path }
    : call;
}

const VERB_OPTIONS = {
  get: 'all-namespaces selector field-selector output sort-by label-columns show-labels show-kind no-headers',
  describe: 'all-namespaces selector show-events',
  events: 'all-namespaces for types no-headers',
  logs: 'selector container all-containers previous tail since since-time timestamps prefix',
  top: 'all-namespaces selector',
  'api-resources': '',
} as const;

const LONG_NAMES: Readonly<Record<string, string>> = {
  A: 'all-namespaces',
  p: 'previous',
  n: 'namespace',
  l: 'selector',
  o: 'output',
  c: 'container',
  L: 'label-columns',
};
const SWITCHES =
  'all-namespaces show-labels show-kind no-headers show-events all-containers previous timestamps prefix'.split(' ');

const NAME = String.raw`\w[\w.:@-]{0,252}`;
const FIELD = String.raw`(\.([\w/-]|\\\.)+|\[(\*|\d+)\])+`;

/** For each option with a value: the values that it takes, and how a refusal describes them. */
const VALUES: Readonly<Record<string, readonly [pattern: string, expected: string]>> = {
  namespace: [NAME, 'a name'],
  container: [NAME, 'a name'],
  selector: ['.+', 'a selector'],
  'field-selector': ['.+', 'a selector'],
  'label-columns': ['.+', 'labels'],
  output: [
    String.raw`wide|name|yaml|json|jsonpath=(\{${FIELD}\} ?)+`,
    "wide, name, yaml, json or a plain path such as jsonpath='{.spec.ports[*].port}'",
  ],
  'sort-by': [String.raw`\{?\w*${FIELD}\}?|\w+`, 'a field such as .metadata.name'],
  for: [`${NAME}/${NAME}`, 'KIND/NAME'],
  types: ['[Ww]arning|[Nn]ormal', 'Warning or Normal'],
  tail: [String.raw`-1|\d{1,4}`, 'a number below 10000'],
  since: [String.raw`(\d{1,6}[hms]){1,3}`, 'a duration such as 10m'],
  'since-time': [String.raw`\d[\dTZ:.+-]+`, 'an RFC 3339 time'],
};

export interface KubectlRead {
  readonly verb: keyof typeof VERB_OPTIONS;
  /** `kind` is as written, so it may be a short name. */
  readonly objects: readonly { readonly kind: string; readonly name?: string }[];
  /** By long name. A switch has the value `true`. */
  readonly options: Readonly<Record<string, string | undefined>>;
}

const MAX_LENGTH = 2_000;
const MAX_OBJECTS = 12;
const ALL = ['pods', 'services', 'daemonsets', 'deployments', 'replicasets', 'statefulsets', 'jobs', 'cronjobs'];
const USAGE = `Medic runs kubectl through the API, and has only ${Object.keys(VERB_OPTIONS).join(', ')}`;

/** The policy and the query both use this parser, so that they agree on what can run. */
export function parseKubectl(command: string): Result<KubectlRead> {
  if (command.length > MAX_LENGTH) return failure(`a kubectl command can have up to ${MAX_LENGTH} characters`);
  const {
    commands: [argv, ...others],
    refusals,
  } = parseCommand(command);
  // No shell runs the command, so `[0]` and `*` are plain text.
  const [program, ...words] = argv?.words.map((word) => ({ ...word, multi: false })) ?? [];
  const verb =
    words.find(({ text }, at) => !text.startsWith('-') && !/^(-n|--namespace)$/.test(words[at - 1]?.text ?? ''))
      ?.text ?? '';
  if (program?.text === 'kubectl' && !isVerb(verb)) return failure(USAGE);
  const extras = [others, refusals, argv?.env, argv?.reads, argv?.writes.filter((path) => path !== '/dev/null')].flat();
  if (program?.text !== 'kubectl' || !isVerb(verb) || extras.length > 0 || words.some(({ dynamic }) => dynamic))
    return failure('Medic runs kubectl through the API, without a shell: send one command, with no pipe or variable');
  const longValued = [...Object.keys(VALUES), ...SWITCHES];
  const parsed = readOptions(words, { flags: 'Ap', valued: 'nlocL', longs: SWITCHES, longValued, order: 'mixed' });
  const given =
    parsed?.given.map(({ name, value }) => [LONG_NAMES[name] ?? name, value?.replace(/^=/, '') ?? 'true'] as const) ??
    [];
  const allowed = `namespace ${VERB_OPTIONS[verb]}`.trim().split(' ');
  if (parsed?.operands[0]?.text !== verb || given.some(([name]) => !allowed.includes(name)))
    return failure(`kubectl ${verb} takes only these options here: --${allowed.join(', --')}`);
  for (const [name, value] of given) {
    const [pattern, expected] = VALUES[name] ?? ['true', 'no value'];
    if (!matches(pattern, value)) return failure(`--${name} takes ${expected}`);
  }
  return addObjects(
    { verb, options: Object.fromEntries(given) },
    parsed.operands.slice(1).map(({ text }) => text),
  );
}

const isVerb = (text: string): text is KubectlRead['verb'] => Object.hasOwn(VERB_OPTIONS, text);
const matches = (pattern: string, text: string): boolean => new RegExp(`^(${pattern})$`).test(text);

function addObjects({ verb, options }: Omit<KubectlRead, 'objects'>, operands: readonly string[]): Result<KubectlRead> {
  const [first = '', container = options.container] = operands;
  if (verb === 'events' || verb === 'api-resources')
    return first
      ? failure(`kubectl ${verb} takes no names`)
      : success({ verb, options, objects: options.for ? [toObject(options.for)] : [] });
  const pod = first.includes('/') ? first : !first && options.selector ? 'pods' : `pods/${first}`;
  const names = verb === 'logs' ? [pod] : listNames(operands);
  if (names.length > MAX_OBJECTS || !names.every((one) => matches(`${NAME}(/${NAME})?`, one)))
    return failure(`name 1 to ${MAX_OBJECTS} kinds or objects, as in \`get svc,pods\` or \`logs deploy/web\``);
  return success({
    verb,
    objects: names.map(toObject),
    options: verb === 'logs' ? { ...options, container } : options,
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
