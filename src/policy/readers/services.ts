import type { CommandClassifier } from '../classifier.js';
import { type OptionSpec, readOptions } from '../shell/options.js';
import { literal } from '../shell/words.js';
import {
  checkInspectFormat,
  checkKubernetesFormat,
  checkKubernetesOutput,
  checkTopArguments,
  checkUnitProperties,
} from './environment.js';
import { buildProgramClassifiers, buildSubcommandClassifiers, type Finding, type ReadOnlySpec } from './reader.js';

const UNIT = /^[A-Za-z0-9][\w@.:*?\\-]*$/;
const NAME = /^[\w][\w./:@-]*$/;

const SYSTEMD: readonly CommandClassifier[] = [
  ...buildSubcommandClassifiers(
    'systemctl',
    {
      flags: 'lqar',
      longs: ['no-pager', 'all', 'full', 'failed', 'plain', 'no-legend', 'value', 'quiet', 'user', 'system', 'reverse'],
      values: { 'n t o p lines type state output property': 'text' },
      checkOptions: checkUnitProperties,
    },
    {
      '': {},
      'status|is-active|is-enabled|is-failed|is-system-running|show|cat|list-(units|unit-files|timers|sockets|jobs|dependencies)|get-default':
        {
          operands: [UNIT],
        },
    },
  ),
  ...buildProgramClassifiers({
    journalctl: {
      flags: 'abeklqrxm0',
      digits: true,
      longs: [
        'no-pager',
        'utc',
        'quiet',
        'reverse',
        'dmesg',
        'no-hostname',
        'list-boots',
        'disk-usage',
        'catalog',
        'pager-end',
        'all',
        'full',
        'no-full',
        'no-tail',
        'system',
        'user',
        'header',
        'merge',
        'boot',
      ],
      values: {
        'u n p t o S U g c since until unit lines output priority boot grep identifier facility case-sensitive output-fields user-unit':
          'text',
        'D directory file': 'place',
      },
      endless: ['f', 'follow'],
      operands: [/^[A-Z_]+=|^\+$|^\/(usr\/)?(local\/)?s?bin\//],
    },
  }),
  ...buildSubcommandClassifiers('loginctl', { longs: ['no-pager'] }, { '': {}, 'list-(sessions|users|seats)': {} }),
  ...buildSubcommandClassifiers(
    'systemd-analyze',
    { longs: ['no-pager'] },
    { '': {}, 'time|blame': {}, 'critical-chain': { operands: [UNIT] } },
  ),
];

const COMPOSE: Readonly<Record<string, ReadOnlySpec>> = {
  'ps|ls|images|top|version': {
    flags: 'aq',
    longs: ['all', 'quiet', 'services'],
    values: { 'format status filter': 'text' },
    operands: [NAME],
  },
  logs: {
    flags: 't',
    longs: ['no-color', 'timestamps', 'no-log-prefix'],
    values: { 'n tail since until': 'text' },
    endless: ['f', 'follow'],
    operands: [NAME],
  },
};

/** Before the subcommand, `-f` names a file. After `logs`, it follows the log. */
const COMPOSE_PROJECT: OptionSpec = { valued: 'fp', longValued: ['file', 'project-name'] };

/** @param start - The words before Compose's own options. */
const buildComposeClassifiers = (...start: readonly [string, ...string[]]): readonly CommandClassifier[] =>
  buildSubcommandClassifiers(start[0], {}, COMPOSE).map(({ program, classify }) => ({
    program,
    classify(argv, host, inventory) {
      if (!start.slice(1).every((text, at) => argv.words[at + 1]?.text === text)) return null;
      const { given = [], operands } = readOptions(argv.words.slice(start.length), COMPOSE_PROJECT) ?? {};
      // Compose quotes a file that it cannot parse, and can fetch one from a URL.
      const areLocal = given.every(({ name, value }) => !name.startsWith('f') || /^[\w./-]+\.ya?ml$/.test(value ?? ''));
      return operands && areLocal
        ? classify({ ...argv, words: [literal(program), ...operands] }, host, inventory)
        : null;
    },
  }));

const CONTAINERS: Readonly<Record<string, ReadOnlySpec>> = {
  'ps|pods|images|version|info, (container|image|volume|network) (ls|list), system (df|info), (volume|network) inspect':
    {
      flags: 'aqlsnv',
      longs: ['all', 'quiet', 'no-trunc', 'latest', 'size', 'digests'],
      values: { 'f filter format o output name state label last': 'text' },
      operands: [NAME],
    },
  top: { operands: [NAME, /^-?[\w,]+$/], minOperands: 1, checkOptions: checkTopArguments },
  'port|diff': { operands: [NAME, /^-?[\w,]+$/], minOperands: 1 },
  'inspect, (container|image) inspect': {
    flags: 's',
    longs: ['size'],
    values: { 'f format o output type': 'text' },
    checkOptions: checkInspectFormat,
    operands: [NAME],
    minOperands: 1,
  },
  'logs, (container|service) logs': {
    flags: 't',
    longs: ['timestamps', 'details'],
    values: { 'n tail since until': 'text' },
    endless: ['f', 'follow'],
    operands: [NAME],
    minOperands: 1,
    maxOperands: 1,
  },
  // Without `--until`, it never ends.
  events: { values: { 'f filter since until': 'text' }, needs: 'until' },
  'stats, container stats': {
    flags: 'a',
    longs: ['no-stream', 'all', 'no-trunc'],
    values: { format: 'text' },
    operands: [NAME],
    needs: 'no-stream',
  },
  'service (ls|ps), node (ls|ps), stack (ls|ps|services)': {
    flags: 'q',
    longs: ['no-trunc', 'quiet'],
    values: { 'f filter format': 'text' },
    operands: [NAME],
  },
};

/** Secrets need approval, even within a list of resource types, because fetching one reveals its content. */
const checkKubernetesResource = (text: string): Finding => {
  if (/(^|[,/])secrets?([./,]|$)/i.test(text)) return { ask: 'the command reads Kubernetes secrets' };
  return NAME.test(text.replaceAll(',', '.')) ? 'reads' : 'unknown';
};

const KUBERNETES = buildSubcommandClassifiers(
  'kubectl',
  { values: { 'n namespace request-timeout': 'text' } },
  {
    'get|describe|events, top (nodes?|no|pods?|po)': {
      flags: 'A',
      longs: [
        'all-namespaces',
        'show-labels',
        'no-headers',
        'ignore-not-found',
        'show-managed-fields',
        'containers',
        'show-events',
        'show-kind',
      ],
      values: {
        'l selector field-selector sort-by L label-columns chunk-size for types': 'text',
        'o output': /^(?!.*-file)/,
      },
      endless: ['w', 'watch', 'watch-only'],
      operands: [checkKubernetesResource],
      checkOptions: checkKubernetesOutput,
    },
    logs: {
      flags: 'p',
      longs: ['previous', 'timestamps', 'all-containers', 'prefix', 'ignore-errors'],
      values: { 'c container l selector tail since since-time limit-bytes max-log-requests': 'text' },
      endless: ['f', 'follow'],
      operands: [NAME],
    },
    'version|cluster-info|api-resources|api-versions|explain, auth can-i, config (current-context|get-contexts)': {
      flags: 'A',
      longs: ['client', 'short', 'list'],
      values: { 'o output': 'text' },
      operands: [/^[\w./*-]+$/],
    },
    'rollout history': { values: { 'o output': 'text' }, operands: [NAME], checkOptions: checkKubernetesFormat },
    'rollout status': {
      longs: ['watch=false'],
      values: { timeout: 'text' },
      operands: [NAME],
      minOperands: 1,
      needs: 'watch=false',
    },
  },
);

export const SERVICE_CLASSIFIERS: readonly CommandClassifier[] = [
  ...SYSTEMD,
  ...['docker', 'podman', 'crictl', 'nerdctl'].flatMap((program) =>
    buildSubcommandClassifiers(program, {}, CONTAINERS),
  ),
  ...['docker', 'podman', 'nerdctl'].flatMap((program) => buildComposeClassifiers(program, 'compose')),
  ...buildComposeClassifiers('docker-compose'),
  ...KUBERNETES,
];
