/**
 * Checks whether a list is a prefix of a longer list. A file that is truncated between two records still parses, so the
 * truncation can be detected only by comparing the file's records with an earlier, complete list.
 */
export const isProperPrefix = (start: readonly string[], whole: readonly string[]): boolean =>
  start.length > 0 && start.length < whole.length && start.every((one, at) => one === whole[at]);
