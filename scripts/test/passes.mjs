import { constants } from 'node:os';

/**
 * Tests that run a whole lab or a whole Medic. They depend on real timings (an election every half second), so they run
 * serially and have priority over everything that runs alongside them.
 */
const LIVE = [
  'tests/e2e/',
  'tests/install/',
  'tests/chaos/tikv/',
  'tests/subjects/tikv/live-lab',
  'lab/tests/labd/whole-lab',
  'lab/tests/pd/processes',
  'lab/tests/store/(node-kill|store)\\.test',
  'tests/app/instance/process/orphans',
  'tests/app/eval/(?!scoring/)',
  'lab/tests/real-pd/',
  'lab/tests/machines/',
];

/**
 * Tests that mostly wait for servers and processes, leaving the CPU to others. Tests that measure or depend on speed
 * must not be listed here, because they need normal priority.
 */
const WAITING = [
  'tests/activities/',
  'tests/workflows/(ticket/|authority|budget)',
  'tests/scripts/(?!setup/|npm-scripts)',
  'tests/(app/cli|src/notify|src/telemetry)/',
  'tests/app/(?!replay/whatif/|instance/process/|eval/|cli/)',
];

/** CPU-bound tests, which run at the lowest priority. */
const COMPUTING = [
  'tests/bench/',
  'tests/(src/(config|domain|evidence|policy|reasoner)|app/replay/whatif)/',
  'tests/subjects/tikv/(?!live-lab|observe/)',
  'lab/tests/(?!labd/|store/|pd/processes|real-pd/|machines/)',
];

/** A longer timeout for tests that run at reduced priority. */
const BESIDE_TIMEOUT_MS = '180000';

const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority;

/**
 * Plans the jest runs. If the user passes arguments, there is a single run with exactly those arguments.
 *
 * @returns `runs` contains the jest arguments of the sequential runs. `besides` contains the background runs, which
 *   start with the first run, have a lower priority (`nice`), and may finish later.
 */
export function passesFor(asked) {
  if (asked.length > 0) return { runs: [asked], besides: [] };
  const beside = (patterns) => ['--runInBand', '--testTimeout', BESIDE_TIMEOUT_MS, '--testPathPatterns', ...patterns];
  return {
    runs: [
      ['--runInBand', '--testPathPatterns', ...LIVE],
      ['--maxWorkers', '4', '--testPathIgnorePatterns', '/node_modules/', ...LIVE, ...WAITING, ...COMPUTING],
    ],
    besides: [
      { args: beside(WAITING), nice: PRIORITY_BELOW_NORMAL },
      { args: beside(COMPUTING), nice: PRIORITY_LOW },
    ],
  };
}
