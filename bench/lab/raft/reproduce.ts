import type { CheckScope, ViolationKind } from './checker.js';
import type { Mutant } from './mutants.js';
import type { Schedule, ScheduledEvent } from './schedule.js';
import type { Settings } from './settings.js';
import { minimise } from './shrink.js';
import { simulate } from './simulation.js';

/** Options for a Raft simulation. By default, it runs with no injected bug (`mutant`) and with all checks enabled. */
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

/** Maximum number of simulations run to minimise a failing test case. At roughly 10 ms each, they take about 30 s. */
const MAX_RUNS = 3000;

/**
 * Minimises a failing Raft simulation: finds the fewest events and mildest network faults that still cause the same
 * kind of violation. Returns `null` if simulating `schedule` causes no violation.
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

/** Turns off each network fault in turn, such as message loss, and leaves it off if the simulation still fails. */
function minimiseImpairments(schedule: Schedule, fails: (candidate: Schedule) => boolean): Settings {
  let { settings } = schedule;
  for (const disabledFault of [{ straggle: 0 }, { repeat: 0 }, { loss: 0 }, { maxDelay: 10 }]) {
    const calmer = { ...settings, weather: { ...settings.weather, ...disabledFault } };
    if (fails({ ...schedule, settings: calmer })) settings = calmer;
  }
  return settings;
}
