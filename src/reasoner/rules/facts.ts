import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { type Call, serializeCall } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { msBetween } from '../../domain/ids.js';
import type { Facts, QueryResponse } from '../../subject/candidate.js';
import type { ReasonerTools } from '../reasoner.js';

/** Older queries are rerun, because an action or a long wait for a person may have changed the cluster. */
export const MAX_RESULT_AGE_MS = 30_000;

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

/** Newest last. Skips results older than `MAX_RESULT_AGE_MS` or from before the ticket was reopened. */
export function listFreshEvidence({ evidence, at, reopenedAt = '' }: ReasonerInput, call: Call): readonly Evidence[] {
  const bytes = serializeCall(call);
  return evidence.filter(
    (one) =>
      one.call !== null &&
      serializeCall(one.call) === bytes &&
      msBetween(one.at, at) <= MAX_RESULT_AGE_MS &&
      one.at >= reopenedAt,
  );
}
