/** A file that is cut between two records still parses, so only an earlier, complete list reveals the cut. */
export const isProperPrefix = (start: readonly string[], whole: readonly string[]): boolean =>
  start.length > 0 && start.length < whole.length && start.every((one, at) => one === whole[at]);
