import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { type Call, isSameQuery, serializeCall } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { type Instant, msBetween } from '../../domain/ids.js';
import type { Facts, QueryResponse } from '../../subject/candidate.js';
import type { ReasonerTools } from '../reasoner.js';

/** Older queries are rerun, because an action or a long wait for a person may have changed the cluster. */
const MAX_RESULT_AGE_MS = 30_000;
/**
 * What a read takes beyond this does not make other results older, up to `MAX_SLOW_RESULT_AGE_MS`. Otherwise, results
 * would expire while a slow host answers, and no investigation round would ever have them all.
 */
const NORMAL_READ_MS = 4_000;
const MAX_SLOW_RESULT_AGE_MS = 180_000;

export interface GatherFactsOptions<P> {
  readonly reasonerInput: ReasonerInput;
  readonly clusterState: P;
  readonly calls: readonly Call[];
  readonly body: ReasonerTools['body'];
}

/** Collects the cluster state and the latest fresh result of each query in `calls`, with its full body. */
export async function gatherFacts<P>({
  reasonerInput,
  clusterState,
  calls,
  body,
}: GatherFactsOptions<P>): Promise<Facts<P>> {
  const answers = new Map<string, QueryResponse>();
  for (const call of calls) {
    const evidence = getLatestEvidence(reasonerInput, call);
    if (evidence) answers.set(serializeCall(call), { evidence, body: await body(evidence.id) });
  }
  return {
    state: clusterState,
    stateId: reasonerInput.picture.evidence,
    getResponse: (call) => answers.get(serializeCall(call)) ?? null,
  };
}

/** Returns `null` if there is no recent result. A recorded failure to respond also counts as a result. */
export function getLatestEvidence(reasonerInput: ReasonerInput, call: Call): Evidence | null {
  return listFreshEvidence(reasonerInput, call).at(-1) ?? null;
}

/** Newest last. Skips results that have expired, or are from before the ticket was reopened. */
export function listFreshEvidence({ evidence, at, reopenedAt = '' }: ReasonerInput, call: Call): readonly Evidence[] {
  const isRecent = (readAt: Instant) => {
    const ageMs = msBetween(readAt, at);
    if (ageMs <= MAX_RESULT_AGE_MS) return true;
    return ageMs <= MAX_SLOW_RESULT_AGE_MS && ageMs <= MAX_RESULT_AGE_MS + sumSlowReadsMs(evidence, readAt);
  };
  return evidence.filter(
    (one) => one.call !== null && isSameQuery(one.call, call) && one.at >= reopenedAt && isRecent(one.at),
  );
}

/** Reads that ran side by side count once. */
function sumSlowReadsMs(evidence: readonly Evidence[], since: Instant): number {
  let [totalMs, countedUntilMs] = [0, 0];
  const slow = evidence.filter(({ durationMs }) => durationMs > NORMAL_READ_MS);
  for (const { at, durationMs } of slow.toSorted((a, b) => msBetween(b.at, a.at))) {
    const startMs = msBetween(since, at);
    const addedMs = startMs + durationMs - Math.max(startMs + NORMAL_READ_MS, countedUntilMs);
    if (addedMs > 0) [totalMs, countedUntilMs] = [totalMs + addedMs, startMs + durationMs];
  }
  return totalMs;
}
