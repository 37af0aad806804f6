import { SIMULATION_ACTIONS, type SimulationActionName } from './actions.js';
import { Random } from './random.js';
import type { Settings } from './settings.js';
import { TICK } from './time.js';

/**
 * An action applied to a cluster at a given time. Its target depends on the random seed in `dice` and on the cluster's
 * state at that time.
 */
export interface ScheduledEvent {
  at: number;
  deed: SimulationActionName;
  dice: number;
}

/** Everything needed to repeat one Raft simulation exactly. */
export interface Schedule {
  seed: number;
  settings: Settings;
  events: ScheduledEvent[];
}

/** Duration of the fault injection phase. */
export const FAULT_PHASE_DURATION = 300 * TICK;

/** Returns the schedule for a seed. A seed always gives the same schedule unless this code changes. */
export function buildSchedule(seed: number): Schedule {
  const random = Random.forComponent(seed, 'plan');
  const settings = pickSettings(random);
  const events = [...generateRequests(random), ...generateFaults(random)].sort((a, b) => a.at - b.at);
  return { seed, settings, events };
}

function pickSettings(random: Random): Settings {
  return {
    founders: random.pick([1, 3, 3, 3, 5, 5]),
    weather: {
      loss: random.pick([0, 0.02, 0.1]),
      repeat: random.pick([0, 0.05]),
      maxDelay: random.pick([10, TICK, 6 * TICK]),
      straggle: random.pick([0, 0.02, 0.3]),
    },
    heartbeatTicks: random.between(1, 2),
    maxEntriesPerMessage: random.between(1, 8),
    trailingEntries: random.pick([0, 5]),
    compactEvery: random.pick([5, 20, 80]),
    called: random.chance(0.5),
  };
}

/**
 * Generates client requests. Some runs have no writes, which tests leader leases. Without writes, every member's log is
 * up to date, so the current leader's lease is the only thing that stops another member from being elected.
 */
function generateRequests(random: Random): ScheduledEvent[] {
  const writeShare = random.pick([0, 0.05, 0.5]);
  return generateEventTimes(random, { min: 20, max: 2 * TICK }).map((at) => ({
    at,
    deed: random.chance(writeShare) ? 'write' : 'read',
    dice: at,
  }));
}

/**
 * Generates a run's faults from a small random subset of the fault kinds (swarm testing). This produces rare
 * combinations more often than enabling every kind would.
 */
function generateFaults(random: Random): ScheduledEvent[] {
  const names = (Object.keys(SIMULATION_ACTIONS) as SimulationActionName[]).filter(
    (name) => name !== 'write' && name !== 'read',
  );
  const share = random.pick([0.1, 0.2, 0.4]);
  const chosen = names.filter(() => random.chance(share));
  if (chosen.includes('enterJoint') || chosen.includes('splitHalves')) chosen.push('leaveJoint');
  const maxDuration = random.pick([10, 20, 40]) * TICK;
  return generateEventTimes(random, { min: 2 * TICK, max: maxDuration }).map((at) => ({
    at,
    deed: random.pick<SimulationActionName>(['heal', ...chosen]),
    dice: random.between(0, 2 ** 31),
  }));
}

function generateEventTimes(random: Random, { min, max }: { min: number; max: number }): number[] {
  const all: number[] = [];
  for (let at = random.between(min, max); at < FAULT_PHASE_DURATION; at += random.between(min, max)) all.push(at);
  return all;
}
