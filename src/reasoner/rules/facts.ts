import type { ReasonerInput } from '../../domain/diagnosis/digest.js';
import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { type Call, callBytes } from '../../domain/diagnosis/query.js';
import { between } from '../../domain/ids.js';
import type { Answer, Facts } from '../../subject/protocol.js';
import type { ReasonerTools } from '../reasoner.js';

/**
 * Maximum age of a query result. Older queries are rerun, because an action or a long wait for a person may have
 * changed the cluster.
 */
export const FRESH_FOR_MS = 30_000;

export interface Gathering<P> {
  readonly digest: ReasonerInput;
  readonly picture: P;
  readonly calls: readonly Call[];
  readonly body: ReasonerTools['body'];
}

/** Collects the cluster state and the latest fresh result of each call, with its full body. */
export async function gatherFacts<P>({ digest, picture, calls, body }: Gathering<P>): Promise<Facts<P>> {
  const answers = new Map<string, Answer>();
  for (const call of calls) {
    const evidence = latestAnswer(digest, call);
    if (evidence) answers.set(callBytes(call), { evidence, body: await body(evidence.id) });
  }
  return { picture, pictureId: digest.picture.evidence, answer: (call) => answers.get(callBytes(call)) ?? null };
}

/** Returns the newest fresh evidence for a call. A missing response also counts as evidence. */
export function latestAnswer(digest: ReasonerInput, call: Call): Evidence | null {
  return listFreshEvidence(digest, call).at(-1) ?? null;
}

/** Returns all fresh evidence for a call, newest last. */
export function listFreshEvidence({ evidence, at, reopenedAt = '' }: ReasonerInput, call: Call): readonly Evidence[] {
  const bytes = callBytes(call);
  return evidence.filter(
    (one) =>
      one.call !== null && callBytes(one.call) === bytes && between(one.at, at) <= FRESH_FOR_MS && one.at >= reopenedAt,
  );
}
