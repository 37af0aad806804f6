import { type DetectedMode, defineDetectedMode, type Problem } from '../../src/subject/detected-mode.js';
import { whenPassing } from './diagnosis.js';
import { getDurationMs, predatesMedic } from './state/durations.js';
import { getSampleMs } from './state/lookup.js';
import type { RedisState } from './state.js';

export interface RedisProblem extends Problem {
  /**
   * Set if the condition is normal for a short time. The problem is then reported only after it has been found with the
   * same `id` for `samples` consecutive samples.
   */
  readonly lasts?: { readonly samples: number; readonly id: string };
}

interface Definition extends Omit<DetectedMode<RedisState>, 'reads' | 'find'> {
  /** The nodes whose responses `find` needs. */
  readonly reads: 'servers' | 'sentinels';
  find(state: RedisState): readonly RedisProblem[];
}

/** Like `defineDetectedMode`, for problems that may have to last. The observer times each of `listConditions`. */
export function defineRedisMode({ reads, find, ...definition }: Definition) {
  const getKey = ({ lasts }: RedisProblem) => `${definition.check.name} ${lasts?.id ?? ''}`;
  function getDuration(state: RedisState, problem: RedisProblem): Problem['duration'] {
    const neededMs = (problem.lasts?.samples ?? 0) * getSampleMs(state);
    if (state.history?.isOnDemand || getDurationMs(state, getKey(problem)) >= neededMs) return undefined;
    // A restart of Medic must not clear an ongoing problem from its ticket.
    return predatesMedic(state, getKey(problem)) ? 'unknown' : 'brief';
  }
  const mode = defineDetectedMode<RedisState>({
    ...definition,
    reads: (state) =>
      Object.fromEntries(state[reads].map((node) => [node.name, 'info' in node ? node.info : node.watched])),
    find: (state) =>
      find(state).map((one) => ({ ...one, advice: `${one.advice}.`, duration: getDuration(state, one) })),
  });
  return {
    ...mode,
    find,
    isGone: whenPassing(mode.check),
    listConditions: (state: RedisState) => find(state).map(getKey),
  };
}
