import type { ReasonerResult } from '../../src/domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../../src/domain/diagnosis/reasoner-input.js';
import { MedicError } from '../../src/domain/errors.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { sumModelUsage } from '../../src/reasoner/claude/usage.js';
import { ModelFailure } from '../../src/reasoner/model-failure.js';
import type { Attempt, Reasoner } from '../../src/reasoner/reasoner.js';

export interface RerunReasonerDeps {
  readonly reasoner: Reasoner;
  readonly evidence: Pick<EvidenceStore, 'get'>;
  readonly tries: number;
  /** Identifies the caller when it reserves part of the model's spending budget. Example: `rethink-<uuid>`. */
  readonly run: string;
}

/** On failure, `thought` is `null` and `why` gives the reason. The cost is reported in both cases. */
export type RerunResult =
  | { readonly thought: ReasonerResult; readonly usd: number }
  | { readonly thought: null; readonly usd: number; readonly why: string };

/** Runs outside any workflow. Retries transient failures, and throws only errors that indicate a bug. */
export async function rerunReasoner(
  reasonerInput: ReasonerInput,
  { reasoner, evidence, tries, run }: RerunReasonerDeps,
): Promise<RerunResult> {
  const hashes = new Map(reasonerInput.evidence.map(({ id, sha256 }) => [id, sha256]));
  const attempt: Attempt = { run, number: 1, calls: [], failures: [] };
  for (let number = 1; ; number += 1)
    try {
      const reasonerResult = await reasoner.reason(reasonerInput, {
        body: (id) => evidence.get(hashes.get(id) ?? ''),
        attempt: { ...attempt, number },
      });
      return { thought: reasonerResult, usd: sumModelUsage(attempt.calls).usd };
    } catch (error) {
      if (error instanceof ModelFailure && error.kind === 'retry' && number < tries) continue;
      if (!(error instanceof ModelFailure) && !(error instanceof MedicError)) throw error;
      return { thought: null, usd: sumModelUsage(attempt.calls).usd, why: error.message };
    }
}
