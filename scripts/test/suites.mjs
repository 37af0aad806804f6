/**
 * The suites of `.ci/run`. Every test file is in exactly one.
 *
 * - `lanes`: whole lanes, see `lanes.mjs`.
 * - `script`: an npm script, which runs on idle CPU time.
 * - `files`: end-to-end tests, without `.e2e.test.ts`. Each gets a core of its own.
 * - `tolerant`: such tests that run no cluster with short timers, so three can share two cores.
 * - `solitary`: such tests that run one at a time. Chromium, the hosts of the service packs and each container engine can
 *   fill two cores, as can 40 tickets at once, so beside another test their requests time out.
 * - `prepare`: what `tests/support/prepare-e2e.ts` can download or build for them in advance.
 */
import { DEFAULT_LANES } from './lanes.mjs';

const machines = (...names) => names.map((name) => `lab/tests/machines/${name}`);
const e2e = (...names) => names.map((name) => `tests/e2e/${name}`);

export const SUITES = {
  test: { isCore: true, lanes: DEFAULT_LANES },
  check: { isCore: true, script: 'check' },
  simulation: { isCore: true, script: 'simulate -- --kept --seed 4 --count 5' },
  integration: { isCore: true, lanes: ['integration'] },
  temporal: { isCore: true, lanes: ['temporal'] },
  demo: { isCore: true, files: e2e('demo') },
  hosts: {
    isCore: true,
    files: [...machines('hosts', 'changes'), 'tests/bench/kills', 'tests/src/host/old-hosts'],
    prepare: ['hosts'],
  },
  upgrade: { isCore: true, files: ['tests/compatibility/pending-approval', 'tests/compatibility/running-instance'] },
  injection: { isCore: true, solitary: ['tests/workflows/obedient-model'] },
  machines: {
    files: [...machines('cluster', 'machines', 'network'), 'tests/src/drift/runners'],
    tolerant: [
      ...machines('deployment', 'diff'),
      'tests/src/host/supervisor',
      'tests/subjects/shared/host-diagnostics/firewall',
      'tests/subjects/shared/host-diagnostics/firewall-property',
    ],
    prepare: ['hosts'],
  },
  packs: { files: machines('patroni'), solitary: machines('templates'), prepare: ['packs'] },
  instance: {
    files: [
      ...e2e('any-alert', 'one-medic', 'safety', 'start-up', 'workers'),
      'tests/app/cli/processes',
      'tests/app/eval/resume',
      'tests/app/eval/trial',
      'tests/subjects/rate-limiter/live-lab',
      'tests/subjects/tikv/live-lab',
      'tests/workflows/deploy',
    ],
    tolerant: [
      ...e2e('checks', 'service'),
      'tests/app/instance/process/orphans',
      'tests/docs/tutorial',
      'tests/src/evidence/full-disk',
      'tests/workflows/disk-full',
    ],
  },
  model: { files: e2e('model', 'model-faults') },
  tools: {
    files: ['tests/src/tools/alert-rules'],
    tolerant: ['tests/src/tools/monitoring', 'tests/src/evidence/object-store'],
    prepare: ['s3'],
  },
  web: { solitary: e2e('web', 'temporal-ui') },
  install: { files: ['tests/install/install'] },
  containers: {
    files: ['tests/subjects/shared/processes/containers-live'],
    solitary: e2e('docker'),
    prepare: ['image'],
  },
  kubernetes: {
    tolerant: ['tests/deploy/chart', 'tests/src/tools/kubernetes'],
    solitary: e2e('kubernetes'),
    prepare: ['kubernetes', 'image'],
  },
  lab: { lanes: ['lab'] },
};

const NAMES = Object.keys(SUITES);
const GROUPS = new Map([
  ['core', NAMES.filter((name) => SUITES[name].isCore)],
  ['all', NAMES],
]);

/**
 * Gathers what the named suites run, or the core ones if none is named.
 *
 * @param {string[]} given - Suites, `core` or `all`.
 */
export function planSuites(given) {
  const wanted = (given.length > 0 ? given : ['core']).flatMap((name) => GROUPS.get(name) ?? name);
  const unknown = wanted.find((name) => !NAMES.includes(name));
  if (unknown !== undefined)
    throw new Error(`Unknown suite "${unknown}". Choose from ${[...GROUPS.keys(), ...NAMES].join(', ')}.`);
  const suites = NAMES.filter((name) => wanted.includes(name));
  const gather = (key) => [...new Set(suites.flatMap((name) => SUITES[name][key] ?? []))];
  const gatherFiles = (key) => gather(key).map((name) => `${name}.e2e.test.ts`);
  return {
    suites,
    omitted: NAMES.filter((name) => !wanted.includes(name)),
    lanes: gather('lanes'),
    scripts: gather('script'),
    prepare: gather('prepare'),
    files: gatherFiles('files'),
    tolerant: gatherFiles('tolerant'),
    solitary: gatherFiles('solitary'),
  };
}
