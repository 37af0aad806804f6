import { constants } from 'node:os';

/**
 * Tests that run a whole lab or a whole Medic. They keep real time tables (an election every half second), so they run
 * one after the other, and what runs beside them comes after them in all things.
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
 * Tests that wait for servers and processes: while they wait, others compute. None that says how fast something is, or depends on it:
 * that is for full priority.
 */
const WAITING = [
  'tests/activities/',
  'tests/workflows/(ticket/|authority|budget)',
  'tests/scripts/(?!setup/|npm-scripts)',
  'tests/(app/cli|src/notify|src/telemetry)/',
  'tests/app/(?!replay/whatif/|instance/process/|eval/|cli/)',
];

/** Tests that do nothing but compute: they take what all others leave. */
const COMPUTING = [
  'tests/bench/',
  'tests/(src/(config|domain|evidence|policy|reasoner)|app/replay/whatif)/',
  'tests/subjects/tikv/(?!live-lab|observe/)',
  'lab/tests/(?!labd/|store/|pd/processes|real-pd/|machines/)',
];

/** What runs on leftovers may take its time. */
const BESIDE_TIMEOUT_MS = '180000';

const { PRIORITY_BELOW_NORMAL, PRIORITY_LOW } = constants.priority;

/**
 * The runs of jest; with arguments of a person there is one, exactly as asked.
 *
 * @returns `args`: jest's arguments of the runs that follow one another; `besides`: those that start with the first of them, at a
 *   lower priority (`nice`), and may last longer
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
