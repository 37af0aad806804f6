/**
 * Checks whether a list is the start of a longer one. An input that is cut between two records is still valid, so this
 * resemblance to an earlier, complete list of records is the only sign of the cut.
 */
export const isProperPrefix = (start: readonly string[], whole: readonly string[]): boolean =>
  start.length > 0 && start.length < whole.length && start.every((one, at) => one === whole[at]);
