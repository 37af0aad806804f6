import type { Step, StepPolicyDecision } from './proposal.js';

/** A step, and the steps after it that run in the same command. Either all of them take effect, or none. */
export interface Batched {
  /** Omitted for a step that runs alone. */
  readonly followers?: readonly Step[];
}

const FOLLOWER_TIMEOUT_MS = 5_000;

export const getBatchTimeoutMs = (first: Step, followers: readonly Step[] = []): number =>
  first.timeoutMs + followers.length * FOLLOWER_TIMEOUT_MS;

export const describeBatch = (first: string, followers: readonly Step[] = []): string =>
  followers.length > 0 ? `${first} (with ${followers.length} more of its kind)` : first;

/** Lists the steps that may run together with the one at `index`. */
export function listFollowers(
  steps: readonly Step[],
  decisions: readonly StepPolicyDecision[],
  index: number,
): readonly Step[] {
  const end = steps.findIndex((_, at) => at > index && !decisions[at]?.joinsPrevious);
  return steps.slice(index + 1, end < 0 ? undefined : end);
}
