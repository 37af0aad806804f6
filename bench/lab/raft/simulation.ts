import { checkHistory } from '../linearizability/history.js';
import { SIMULATION_ACTIONS } from './actions.js';
import { type CheckScope, Violation } from './checker.js';
import type { Counts } from './member.js';
import type { Mutant } from './mutants.js';
import { Random } from './random.js';
import { FAULT_PHASE_DURATION, type Schedule, type ScheduledEvent } from './schedule.js';
import { TICK } from './time.js';
import { World } from './world.js';

/**
 * Time allowed to elect a leader, catch up and commit after the faults end. This covers several election rounds, far
 * more than is needed.
 */
const RECOVERY_TIMEOUT = 200 * TICK;

export interface SimulationOptions {
  schedule: Schedule;
  mutant?: Mutant;
  /**
   * Selects the checks to run. `clients` uses only the responses that clients received.
   *
   * @default 'everybody'
   */
  judge?: CheckScope;
  /** Receives a description of each event. `at` is in ticks. */
  onTrace?: (at: number, what: string) => void;
}

export interface SimulationResult {
  seed: number;
  violation: Violation | null;
  /** Virtual time at which the run ended or the violation occurred. */
  endedAt: number;
  counts: Counts & { elections: number; changes: number };
  /** Virtual ticks from the end of fault injection until every member had applied a new write. */
  recoveryTicks: number;
}

/** Runs one cluster through faults and recovery. The same schedule produces exactly the same run. */
export function simulate({ schedule, mutant, judge, onTrace }: SimulationOptions): SimulationResult {
  const { seed, settings, events } = schedule;
  const world = new World({ seed, settings, mutant, judge, onTrace });
  world.begin();
  for (const event of events) world.agenda.schedule(event.at, () => applyEvent(world, event));
  world.run({ until: FAULT_PHASE_DURATION, shouldContinue: () => true });
  const faultsEndedAt = world.agenda.now;
  const acknowledgedBefore = world.counts.acknowledged;
  if (!world.violation) world.endFaultInjection();
  const isDone = () => world.counts.acknowledged > acknowledgedBefore && isGroupCaughtUp(world);
  world.run({ until: FAULT_PHASE_DURATION + RECOVERY_TIMEOUT, shouldContinue: () => !isDone() });
  if (!world.violation) world.runChecked(() => checkFinalState(world, isDone()));
  const { agenda, checker, counts, violation } = world;
  return {
    seed,
    violation,
    endedAt: agenda.now,
    counts: { ...counts, elections: checker.elections, changes: checker.changes },
    recoveryTicks: (agenda.now - faultsEndedAt) / TICK,
  };
}

function applyEvent(world: World, { deed, dice }: ScheduledEvent): void {
  world.runChecked(() => {
    const description = SIMULATION_ACTIONS[deed](world, new Random(dice));
    if (description !== null) world.trace(`${deed}: ${description}`);
  });
}

/** Checks whether every group member has applied all entries known to any client. */
function isGroupCaughtUp(world: World): boolean {
  return world.group().every(({ machine }) => machine.state.index >= world.checker.floor);
}

function checkFinalState(world: World, isDone: boolean): void {
  const [broken] = checkHistory(world.recorder.operations).broken;
  if (broken) throw new Violation('not-linearizable', broken.message);
  const roles = world.members.map(
    ({ id, node }) => `${id} ${node?.role} term ${node?.term} applied ${node?.appliedIndex}`,
  );
  if (!isDone)
    throw new Violation(
      'stuck',
      `no write was applied by all members after fault injection ended: ${roles.join(', ')}`,
    );
  world.checker.checkConvergence(new Map(world.group().map(({ id, machine }) => [id, machine.state])));
}
