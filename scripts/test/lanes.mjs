import { availableParallelism } from 'node:os';

const CORES = availableParallelism();

/** Workflow and integration tests spend much of their time waiting, so they get more workers than there are cores. */
const IO_BOUND_WORKERS = Math.min(2 * CORES, 8);

/**
 * The test lanes. A test file belongs to the lane that its suffix names, such as `ssh.integration.test.ts`; a plain `*.test.ts`
 * file is a unit test. `workers` is the number of files that run at the same time.
 */
export const LANES = {
  unit: { workers: CORES },
  workflow: { workers: IO_BOUND_WORKERS },
  integration: { workers: IO_BOUND_WORKERS },
  // These mostly wait, but their clusters run on real election timers. Each file needs a core to itself.
  e2e: { workers: Math.min(CORES, 4) },
  lab: { workers: Math.min(CORES, 4) },
};

const ALL_LANES = Object.keys(LANES);
const DEFAULT_LANES = ['unit', 'workflow', 'integration'];
const LANE_FLAG = '--lane=';

/**
 * Decides what a test command runs. `--lane=NAME` selects one lane. Otherwise a path selects its files in any lane, and no path
 * selects the default lanes. All other arguments go to Jest.
 *
 * @param {readonly string[]} args
 * @returns the selected `lanes`, the lanes that are `leftOut`, and the arguments for Jest
 */
export function planRun(args) {
  const named = args.filter((arg) => arg.startsWith(LANE_FLAG)).map((arg) => arg.slice(LANE_FLAG.length));
  const rest = args.filter((arg) => !arg.startsWith(LANE_FLAG));
  const unknown = named.find((name) => !ALL_LANES.includes(name));
  if (unknown !== undefined) throw new Error(`Unknown test lane "${unknown}". The lanes are ${ALL_LANES.join(', ')}.`);

  const isByPath = named.length === 0 && rest.some(isPath);
  const lanes = named.length > 0 ? named : isByPath ? ALL_LANES : DEFAULT_LANES;
  const workers = isByPath ? CORES : Math.max(...lanes.map((name) => LANES[name].workers));
  const hasWorkers = rest.some((arg) => /^(-i|-w|--runInBand|--maxWorkers)\b/.test(arg));
  return {
    lanes,
    leftOut: ALL_LANES.filter((name) => !lanes.includes(name)),
    // --selectProjects comes last because it takes every word that follows it.
    jestArgs: [...rest, ...(hasWorkers ? [] : [`--maxWorkers=${workers}`]), '--selectProjects', ...lanes],
  };
}

/** Names the lanes that a run left out, each with the command that runs it. */
export function formatLeftOut(lanes) {
  return `Lanes not run: ${lanes.map((name) => `${name} (npm run test:${name})`).join(', ')}.`;
}

function isPath(arg) {
  return !arg.startsWith('-') && /\/|\.test\b/.test(arg);
}
