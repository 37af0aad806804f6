import type { EvidenceId, HypothesisId } from '../ids.js';
import type { Cause } from './cause.js';

export type HypothesisStatus = 'open' | 'supported' | 'refuted' | 'confirmed';

export interface Hypothesis {
  readonly id: HypothesisId;
  readonly claim: string;
  readonly cause: Cause;
  readonly status: HypothesisStatus;
  /** Append-only history of the confidence in this hypothesis, from 0 to 1. The last value is current. */
  readonly confidence: readonly { readonly turn: number; readonly value: number }[];
  readonly for: readonly EvidenceId[];
  readonly against: readonly EvidenceId[];
  readonly because: string;
  readonly advice?: string;
  /** For an intermittent cause, the time for which its symptom may disappear before returning. */
  readonly returnsWithinMs?: number;
  /** The playbook whose probe found this cause, unless a model or the rules have since updated the hypothesis. */
  readonly playbook?: string;
}

/** An update to a hypothesis, made by the model or the rules. A new cause creates a new hypothesis. */
export interface HypothesisUpdate extends Omit<Hypothesis, 'id' | 'confidence'> {
  readonly confidence: number;
}
