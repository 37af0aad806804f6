/**
 * Import rules. Type-only imports count as imports. `scripts/check.mjs` also fails if a source file was not analysed.
 * docs/contributing/architecture.md describes the layers.
 */

/** What each top-level folder may import besides itself and packages. `bench` and `tests` may import anything. */
const LAYERS = {
  src: [],
  workflows: ['src/domain/'],
  activities: ['src/', 'workflows/(activity-)?contract\\.ts$'],
  subjects: ['src/'],
  lab: ['src/(domain|util)/', 'subjects/tikv/profiles\\.ts$', 'subjects/shared/processes/'],
  chaos: [
    'src/(domain|subject|subject-type|util)/',
    'src/config/(name|yaml-file)\\.ts$',
    'src/host/(host|local|slowdown)\\.ts$',
    'subjects/',
    'lab/',
  ],
  app: ['src/', 'workflows/', 'activities/', 'subjects/', 'chaos/'],
};

/** The folders of `src/`, from the top layer down. Each may import only itself and the folders on later lines. */
const SRC_LAYERS = [
  ['reasoner', 'subject-type'],
  ['checks', 'source'],
  ['lasting', 'playbooks', 'tools'],
  ['agents', 'knowledge', 'kubernetes', 'notify'],
  ['config', 'drift'],
  ['changes'],
  ['subject'],
  ['host'],
  ['evidence', 'telemetry'],
  ['policy', 'util'],
  ['domain'],
];

const inSrc = (folders) => `^src/(${folders.join('|')})/`;
const NO_LAYER = { path: '^src/(?!index\\.ts$)', pathNot: inSrc(SRC_LAYERS.flat()) };

const PROJECT = '^(src|workflows|activities|subjects|lab|chaos|app|bench|tests)/';
const TESTS = '^(lab/)?tests/';
const CORE = '^(src|workflows|activities|app)/';
const CHAOS_CORE = '^chaos/(?!labs\\.ts$)[^/]+$';
const ONE_SERVICE = '^subjects/(?!shared/)[^/]+/|^chaos/[^/]+/|^lab/';

/** The files of a subject that hold its knowledge: checks, causes, repairs and rules. */
const PURE_SUBJECT = [
  '^src/subject/(action|address|candidate|contribution|definition|detected-mode|diagnosis|failure-mode|health-check|lift)\\.ts$',
  '^src/subject/(members|observer|operations|queries|released|settings|sources)\\.ts$',
  '^src/subject/(check-outcome|health|health-report|node-health|outage-severity|quorum-impact)\\.ts$',
  '^src/host/settings\\.ts$',
  '^src/util/(group-by|statistics)\\.ts$',
  '^src/checks/health-checks\\.ts$',
  '^subjects/shared/(verdicts/|node-view|(processes|host-diagnostics)/(?!observe))',
  '^subjects/[^/]+/(state|checks|causes|changes|actions|rules|profiles|services|processes|prompt-context)\\.ts$',
  '^subjects/[^/]+/(commands|classifiers|command-classifiers|http-classifiers|subject|lab|tools|signals)\\.ts$',
  '^subjects/[^/]+/(state|checks|causes|actions|rules|modes|diagnosis)/',
  '^subjects/[^/]+/(symptoms|modes|diagnosis|detection|responses|impact|gauges|operations|settings-access)\\.ts$',
];

const LAB_CLIENTS = [
  '^lab/labd/(client|launch|down|report|topology|process-status)\\.ts$',
  '^lab/store/(client|layout)\\.ts$',
  '^lab/clients/key-value-client\\.ts$',
  '^lab/connect\\.ts$',
  '^lab/limiter/(requests|client|launch|limits|live-config|source|topology)\\.ts$',
  '^lab/redis/program\\.ts$',
  '^lab/machines/(access|cluster|launch|medic-yaml|programs)\\.ts$',
];

const forbid = (name, comment, from, to) => ({ name, comment, severity: 'error', from, to });
const allowOnly = (name, comment, from, allowed) => forbid(name, comment, { path: from }, { pathNot: allowed });

module.exports = {
  forbidden: [
    ...Object.entries(LAYERS).map(([folder, below]) =>
      forbid(
        `layer-${folder}`,
        'Imports point downward.',
        { path: `^${folder}/`, pathNot: TESTS },
        { path: PROJECT, pathNot: [`${folder}/`, ...below].map((allowed) => `^${allowed}`) },
      ),
    ),
    ...SRC_LAYERS.flatMap((layer, index) =>
      layer.map((folder) =>
        forbid(
          `layer-src-${folder}`,
          'Imports point downward.',
          { path: inSrc([folder]) },
          { path: '^src/', pathNot: inSrc([folder, ...SRC_LAYERS.slice(index + 1).flat()]) },
        ),
      ),
    ),
    forbid('importer-not-in-src-layers', 'Add the folder to SRC_LAYERS.', NO_LAYER, {}),
    forbid('import-not-in-src-layers', 'Add the folder to SRC_LAYERS.', {}, NO_LAYER),
    forbid('file-not-in-src-layers', 'Add the folder to SRC_LAYERS.', { ...NO_LAYER, orphan: true }, {}),
    allowOnly('pure-domain', 'The domain imports only the list of token formats.', '^src/domain/', [
      '^src/domain/',
      '(^|/)node_modules/@secretlint/',
    ]),
    forbid(
      'workflows-do-not-redact',
      'Redaction rules change between releases, and a workflow must replay with the same results.',
      { path: '^workflows/' },
      { path: '^src/domain/text/redact\\.ts$', reachable: true },
    ),
    allowOnly('pure-policy', 'Policy uses only the domain, the shell parser and signatures.', '^src/policy/', [
      '^src/(domain|policy)/',
      '(^|/)node_modules/(unbash|@simplewebauthn/server)/',
      '^(node:)?crypto$',
    ]),
    allowOnly('pure-subject-files', "A subject's knowledge is data and pure functions.", PURE_SUBJECT, [
      '^src/(domain|policy)/',
      ...PURE_SUBJECT,
      // These only build or parse text.
      '^subjects/[^/]+/observe/pd-schemas\\.ts$',
      '^src/playbooks/fill\\.ts$',
      '^src/host/container/(machine|paths)\\.ts$',
      '^src/util/quote\\.ts$',
    ]),
    allowOnly('workflows-are-sandboxed', 'Workflow code is bundled and replayed.', '^workflows/', [
      '^(workflows|src/domain)/',
      '(^|/)node_modules/@temporalio/(workflow|common)/',
    ]),
    forbid(
      'frozen-ticket-has-one-entry',
      "Today's code shares nothing with the frozen ticket.",
      { pathNot: '^workflows/ticket-entry\\.ts$' },
      { path: '^workflows/frozen/' },
    ),
    allowOnly('contract-below-workflows', 'The contracts hold data only.', '^workflows/(activity-)?contract\\.ts$', [
      '^workflows/contract\\.ts$',
      '^src/domain/',
    ]),
    forbid(
      'core-names-no-service',
      'The core reaches a service only through subjects/registry.ts and chaos/labs.ts.',
      { path: [CORE, CHAOS_CORE] },
      { path: ONE_SERVICE },
    ),
    forbid(
      'cli-on-top',
      'The rest of the application does not import its commands.',
      { path: '^app/(?!cli/)' },
      { path: '^app/cli/' },
    ),
    forbid(
      'lab-through-its-client',
      'The lab is a separate system. Use its clients.',
      { path: '^chaos/' },
      { path: '^lab/', pathNot: LAB_CLIENTS },
    ),
    forbid('nothing-imports-tests', 'Only tests import tests.', { pathNot: TESTS }, { path: TESTS }),
    forbid('no-circular', 'No import cycles.', {}, { circular: true }),
    forbid('resolvable', 'Every import resolves.', {}, { couldNotResolve: true }),
    forbid(
      'no-development-package-in-the-product',
      'The product runs without devDependencies.',
      { path: PROJECT, pathNot: [TESTS, '^bench/'] },
      { dependencyTypes: ['npm-dev'] },
    ),
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    doNotFollow: { path: 'node_modules' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'] },
  },
};
