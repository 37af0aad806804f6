import { toCanonicalJson } from '../../../src/domain/canonical.js';
import type { ReasonerResult } from '../../../src/domain/diagnosis/next-step.js';
import type { ReasonerInput } from '../../../src/domain/diagnosis/reasoner-input.js';
import { formatStepKey, getStepKey, isSameStep } from '../../../src/domain/ticket/step-key.js';
import type { EvidenceStore } from '../../../src/evidence/store.js';
import type { Reasoner } from '../../../src/reasoner/reasoner.js';
import { type RerunResult, rerunReasoner } from '../rerun-reasoner.js';

export interface TurnReasonerOptions {
  /** True if identical input would give this result again, so that no new model call is needed. */
  readonly canReuse: (recorded: ReasonerResult) => boolean;
  /** The reasoner to call when no recorded result can be reused, or `null` if none may be called. */
  readonly reasoner: Reasoner | null;
  readonly tries: number;
  readonly evidence: Pick<EvidenceStore, 'get'>;
  readonly run: string;
}

/** `recorded` is what the model or rules returned for the same input in the original run, if anything. */
export interface TurnReasoner {
  think(reasonerInput: ReasonerInput, recorded: ReasonerResult | null): Promise<TurnReasonerResult>;
  readonly spent: number;
}

export type TurnReasonerResult =
  | { readonly thought: ReasonerResult }
  | { readonly thought: null; readonly why: string };

export function createTurnReasoner({ canReuse, reasoner, ...deps }: TurnReasonerOptions): TurnReasoner {
  let spent = 0;
  return {
    get spent() {
      return spent;
    },
    async think(reasonerInput, recorded) {
      if (recorded && canReuse(recorded)) return { thought: recorded };
      if (!reasoner) return { thought: null, why: 'a new model response (choose a model with --reasoner)' };
      const again = await rerunReasoner(reasonerInput, { reasoner, ...deps }).catch(handleOutdatedState);
      spent += again.usd;
      return again.thought
        ? { thought: again.thought }
        : { thought: null, why: `a response from the model or the built-in diagnosis rules: ${again.why}` };
    },
  };
}

/** A cluster state recorded by an older Medic version may lack fields that the current code reads. */
function handleOutdatedState(error: unknown): RerunResult {
  if (!(error instanceof TypeError)) throw error;
  return { thought: null, usd: 0, why: `the recording is from an older Medic version (${error.message})` };
}

/** Compares only the next step and the hypotheses, ignoring how they were produced. */
export const isSameReasonerResult = (a: ReasonerResult, b: ReasonerResult): boolean =>
  toCanonicalJson([a.nextStep, a.hypotheses]) === toCanonicalJson([b.nextStep, b.hypotheses]);

/** Queries in a different order count as different, because their evidence gets different IDs. */
export function hasSameNextStep(a: ReasonerResult, b: ReasonerResult): boolean {
  if (!isSameStep(getStepKey(a.nextStep), getStepKey(b.nextStep))) return false;
  if (a.nextStep.kind !== 'look' || b.nextStep.kind !== 'look') return true;
  return toCanonicalJson(a.nextStep.calls) === toCanonicalJson(b.nextStep.calls);
}

export const describeNextStep = ({ nextStep }: ReasonerResult): string => formatStepKey(getStepKey(nextStep));
