import type { CommandClassifier } from '../../src/policy/classifier.js';
import { checkJqFilter } from '../../src/policy/readers/jq.js';
import {
  buildProgramClassifiers,
  buildSubcommandClassifiers,
  type ReadOnlySpec,
} from '../../src/policy/readers/reader.js';
import { ETCDCTL_CLASSIFIERS } from '../../src/policy/readers/server-tools.js';

/*
 * Classifiers for the read-only commands of the TiKV, PD and etcd tools. All their other commands fall through to later
 * classifiers.
 */

const ID = /^\d+$/;
const WORD = /^[\w-]+$/;

const PD_CTL: ReadOnlySpec = {
  flags: 'd',
  longs: ['detach'],
  values: { 'u pd': 'host', 'cacert cert key': 'place', jq: checkJqFilter },
};

/** Read-only `pd-ctl` commands. `region` requires an ID, because without one it lists every region in the cluster. */
const PD_SUBCOMMANDS: Readonly<Record<string, ReadOnlySpec>> = {
  'cluster|health|member|ping|label|service-gc-safepoint|min-resolved-ts|store|stores': {},
  'member leader show, cluster status, store limit, stores show, stores show limit, scheduler show, operator show': {},
  'hot (read|write|store), config placement-rules show, unsafe remove-failed-stores show': { operands: [ID] },
  'store|region|tso, region (store|sibling), operator check': { operands: [ID], minOperands: 1 },
  'store check': { operands: [WORD], minOperands: 1, maxOperands: 1 },
  'config show, region check, operator show, scheduler (show|describe)': { operands: [WORD], minOperands: 0 },
  'region (topread|topwrite|topsize|topconfver|topversion|topcpu)': { operands: [WORD], maxOperands: 2 },
  'region key': { values: { format: WORD }, operands: ['text'], minOperands: 1, maxOperands: 1 },
  'label store': { operands: ['text'], minOperands: 1 },
};

const TIKV_CTL: ReadOnlySpec = {
  values: { 'host pd': 'host', 'ca-path cert-path key-path': 'place', 'log-level': WORD },
  // Without `--host` or `--pd`, `tikv-ctl` opens a store's files directly, so it does not count as read-only.
  checkOptions: ({ given }) => (given.some(({ name }) => name === 'host' || name === 'pd') ? 'reads' : 'unknown'),
};

const TIKV_SUBCOMMANDS: Readonly<Record<string, ReadOnlySpec>> = {
  'store|cluster|metrics': { values: { t: WORD } },
  'size|region-properties': { values: { 'r region c cf': /^[\w,]+$/ } },
  'raft region': { values: { 'r region': /^[\d,]+$/ }, must: 'r' },
};

/**
 * Options of the read-only TiUP commands. TiUP installs missing components on demand, but these commands do not trigger
 * an installation, because they need only the components that were used to deploy the cluster.
 */
const TIUP: ReadOnlySpec = { values: { 'R role N node format': /^[\w.:,-]+$/ }, longs: ['version', 'uptime'] };

const needsOption: ReadOnlySpec['checkOptions'] = ({ given }) => (given.length > 0 ? 'reads' : 'unknown');

const READ_ONLY_TOOL_CLASSIFIERS: readonly CommandClassifier[] = [
  ...buildSubcommandClassifiers('pd-ctl', PD_CTL, PD_SUBCOMMANDS),
  ...buildSubcommandClassifiers('tiup', PD_CTL, prefixSubcommands(String.raw`ctl(:v?[\w.-]+)? pd`, PD_SUBCOMMANDS)),
  ...buildSubcommandClassifiers('tikv-ctl', TIKV_CTL, TIKV_SUBCOMMANDS),
  ...buildSubcommandClassifiers(
    'tiup',
    TIKV_CTL,
    prefixSubcommands(String.raw`ctl(:v?[\w.-]+)? tikv`, TIKV_SUBCOMMANDS),
  ),
  ...ETCDCTL_CLASSIFIERS,
  ...buildSubcommandClassifiers('tiup', TIUP, {
    '': { checkOptions: needsOption },
    'cluster (list|audit), status': {},
    'cluster (display|audit)': { operands: [/^(?!cleanup$)[\w-]+$/], minOperands: 1, maxOperands: 1 },
  }),
  ...buildProgramClassifiers(
    Object.fromEntries(
      ['pd-ctl', 'tikv-ctl', 'tikv-server', 'pd-server'].map((program) => [
        program,
        { flags: 'V', longs: ['version'], checkOptions: needsOption },
      ]),
    ),
  ),
];

function prefixSubcommands(text: string, subcommands: typeof PD_SUBCOMMANDS): typeof PD_SUBCOMMANDS {
  const prefix = (names: string) => `${text} ${names.replaceAll(', ', `, ${text} `)}`;
  return Object.fromEntries(Object.entries(subcommands).map(([names, reader]) => [prefix(names), reader]));
}

/**
 * Classifiers for the TiKV and PD command-line tools. Each of their commands is either read-only or reserved for a
 * person to run manually. Commands that start and stop nodes are classified by the process manager.
 */
export const TOOL_CLASSIFIERS: readonly CommandClassifier[] = [
  ...READ_ONLY_TOOL_CLASSIFIERS,
  forbidProgram('pd-recover', 'the command rewrites the identity of the PD cluster'),
  forbidProgram('tikv-ctl', "the command modifies a store's data directly"),
  forbidProgram('etcdctl', "the command writes directly to PD's storage"),
  forbidProgram('pd-server', 'a manually started PD can bootstrap a second cluster for the existing stores'),
  forbidProgram('tikv-server', 'two processes with the same store identity corrupt the store'),
];

function forbidProgram(program: string, why: string): CommandClassifier {
  return {
    program,
    classify: () => ({ kind: 'forbidden', reason: `${why}, so Medic never runs this program` }),
  };
}
