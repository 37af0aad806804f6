import { formatCause } from './diagnosis/cause.js';
import { type QueryFailure, UNAVAILABLE_LABEL } from './diagnosis/evidence.js';
import type { PastProposal, ReasonerInput } from './diagnosis/reasoner-input.js';
import type { Gap } from './monitor/reading.js';

/* Versions up to 0.2.0 stored some facts only inside messages. This file alone reads them back into fields. */

export const parseStoredState = (json: string): unknown =>
  // A reviver makes parsing several times slower.
  JSON.parse(json, json.includes(UNAVAILABLE_LABEL) ? restoreGap : undefined);

const restoreGap = (_: string, value: Partial<Gap> | null): unknown =>
  value?.known === false && value.reason?.startsWith(UNAVAILABLE_LABEL) ? { ...value, unavailable: true } : value;

export function restoreInputFields(input: ReasonerInput): ReasonerInput {
  const causes = input.hypotheses.map(({ cause }) => cause);
  const restoreProposal = (past: PastProposal): PastProposal =>
    past.end === 'returned' && !past.unrefuted
      ? { ...past, unrefuted: causes.filter((cause) => past.note.includes(formatCause(cause))) }
      : past;
  return {
    ...input,
    evidence: input.evidence.map(restoreFailureFields),
    proposals: input.proposals.map(restoreProposal),
  };
}

export function restoreFailureFields<T extends QueryFailure>(query: T): T {
  const { failure = '' } = query;
  if (failure.startsWith(UNAVAILABLE_LABEL)) return { ...query, unavailable: true };
  if (failure === 'connection refused') return { ...query, connection: { kind: 'refused' } };
  const [, stage, ms] = /^(connected, but no answer|no connection) within (\d+) ms$/.exec(failure) ?? [];
  return stage
    ? { ...query, connection: { kind: 'silent', afterMs: Number(ms), connected: stage !== 'no connection' } }
    : query;
}
