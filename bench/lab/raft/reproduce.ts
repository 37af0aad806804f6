import type { CheckScope, ViolationKind } from './checker.js';
import type { Mutant } from './mutants.js';
import type { Schedule, ScheduledEvent } from './schedule.js';
import type { Settings } from './settings.js';
import { minimise } from './shrink.js';
import { simulate } from './simulation.js';

/** Simulation options other than the schedule. The default is the real implementation with all checks enabled. */
export interface TrialOptions {
  mutant?: Mutant;
  judge?: CheckScope;
}

export interface Reproduction {
  schedule: Schedule;
  kind: ViolationKind;
  /** Number of simulations run. */
  runs: number;
}

/** Maximum number of simulations run while shrinking a schedule. One takes roughly 10 ms, so this allows about 30 s. */
const MAX_RUNS = 3000;

/**
 * Shrinks a schedule to the fewest events and mildest network conditions that cause the same kind of violation. Returns
 * `null` if the schedule causes none.
 */
export function reproduce(schedule: Schedule, trial: TrialOptions = {}): Reproduction | null {
  const { violation, endedAt } = simulate({ schedule, ...trial });
  if (!violation) return null;
  const { kind } = violation;
  const fails = (candidate: Schedule) => simulate({ schedule: candidate, ...trial }).violation?.kind === kind;
  const events = schedule.events.filter(({ at }) => at <= endedAt);
  let best = { ...schedule, events };
  if (!fails(best)) best = schedule;
  best = { ...best, settings: minimiseImpairments(best, fails) };
  const minimal = minimise<ScheduledEvent>({
    items: best.events,
    fails: (items) => fails({ ...best, events: items }),
    maxRuns: MAX_RUNS,
  });
  best = { ...best, events: minimal.items };
  return { schedule: { ...best, settings: minimiseImpairments(best, fails) }, kind, runs: minimal.runs };
}

/** Removes each network impairment in turn if the schedule still fails without it. */
function minimiseImpairments(schedule: Schedule, fails: (candidate: Schedule) => boolean): Settings {
  let { settings } = schedule;
  for (const disabledFault of [{ straggle: 0 }, { repeat: 0 }, { loss: 0 }, { maxDelay: 10 }]) {
    const calmer = { ...settings, weather: { ...settings.weather, ...disabledFault } };
    if (fails({ ...schedule, settings: calmer })) settings = calmer;
  }
  return settings;
}
