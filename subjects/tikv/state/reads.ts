import { getValueOrNull } from '../../../src/domain/monitor/reading.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import type { FailedReads, TestReads, TikvState } from '../state.js';
import { getTimings } from './lookup.js';

export const getTestReads = ({ health: { reads } }: TikvState): TestReads | null =>
  reads ? getValueOrNull(reads) : null;

/** A client retries while a region elects a leader, which takes up to twice the election timeout. */
export function outlastsElection(state: TikvState, { longestMs }: FailedReads): boolean {
  const { raftTickMs, raftElectionTicks } = getTimings(state);
  return longestMs >= 2 * raftElectionTicks * raftTickMs;
}

/** Such as `12 of 12 sampled regions`. */
export const countFailedRegions = ({ served }: TestReads, { regions }: FailedReads): string =>
  `${regions} of ${formatCountWithNoun(served + regions, 'sampled region')}`;

/** Such as `3 timeout from kv-1:20160; region IDs include 14, 22, 30`. */
export function describeReadErrors({ errors, examples, store }: FailedReads): string {
  const kinds = Object.entries(errors).map(([kind, count]) => `${count} ${kind}`);
  return `${kinds.join(', ')}${store ? ` from ${store}` : ''}; region IDs include ${examples.join(', ')}`;
}

/** Summarises the test reads in one line. Returns `null` for a state that an earlier version saved. */
export function summarizeReads({ health: { reads } }: TikvState): string | null {
  if (!reads) return null;
  if (!reads.known) return `test reads: ${reads.reason}`;
  const { served, servingStores, failed, lost, neverReached } = reads.value;
  const unreached = [lost, neverReached].flatMap((one) => one?.stores ?? []).length;
  const parts = [
    failed
      ? `failing on ${countFailedRegions(reads.value, failed)} (${describeReadErrors(failed)})`
      : `${formatCountWithNoun(served, 'sampled region')} served, by ${formatCountWithNoun(servingStores, 'store')}`,
    ...(unreached > 0
      ? [`no answer from ${formatCountWithNoun(unreached, 'store')} (${(lost ?? neverReached)?.why})`]
      : []),
  ];
  return `test reads: ${parts.join('; ')}`;
}
