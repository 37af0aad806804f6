import { randomUUID } from 'node:crypto';
import type { ReasonerResult } from '../../src/domain/diagnosis/next-step.js';
import { fromStoredInput } from '../../src/domain/stored-keys.js';
import { getStepKey, isSameStep, type StepKey } from '../../src/domain/ticket/step-key.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import type { Reasoner } from '../../src/reasoner/reasoner.js';
import type { RecordedTurn } from './recorded-turns.js';
import { rerunReasoner } from './rerun-reasoner.js';

export interface RerunTurnsDeps {
  /** A reasoner that uses the current prompt or rules. */
  readonly reasoner: Reasoner;
  /** A turn recorded with the same hash is assumed to give the same result, so it is skipped at no cost. */
  readonly promptSha: string;
  /** If set, a turn that another model decided is rerun too, and a fallback model's answer is no result. */
  readonly requiredModel?: string;
  readonly onResult?: (turn: number, result: ReasonerResult) => void;
  readonly evidence: Pick<EvidenceStore, 'get'>;
  readonly tries: number;
}

/** The step chosen in one recorded investigation round, compared with the step chosen with the current prompt. */
export interface TurnComparison {
  readonly turn: number;
  readonly recorded: StepKey;
  /** The step chosen now, or `null` if the turn could not be rerun. `note` then gives the reason. */
  readonly now: StepKey | null;
  readonly differs: boolean;
  /** Origin of the current result. `recorded` means that the prompt is unchanged, so the turn was not rerun. */
  readonly source: 'recorded' | 'asked';
  readonly usd: number;
  readonly note: string;
}

/**
 * Reruns recorded turns, each with its original input, conversation and evidence. A different decision in one
 * turn is not carried into later turns, because the recording does not contain the events that would have followed that
 * decision.
 */
export async function rerunTurns(turns: readonly RecordedTurn[], deps: RerunTurnsDeps): Promise<TurnComparison[]> {
  const run = `rethink-${randomUUID()}`;
  const rows: TurnComparison[] = [];
  for (const turn of turns) rows.push(await rerunTurn(turn, run, deps));
  return rows;
}

async function rerunTurn(
  { turn, digest, thought }: RecordedTurn,
  run: string,
  deps: RerunTurnsDeps,
): Promise<TurnComparison> {
  const recorded = getStepKey(thought.nextStep);
  const isOtherModel = ({ model }: ReasonerResult) => deps.requiredModel !== undefined && model !== deps.requiredModel;
  if (thought.promptSha === deps.promptSha && !isOtherModel(thought))
    return { turn, recorded, now: recorded, differs: false, source: 'recorded', usd: 0, note: 'same prompt' };
  const again = await rerunReasoner(fromStoredInput(digest), { ...deps, run });
  const { usd } = again;
  const failed = { turn, recorded, now: null, differs: true, source: 'asked', usd } as const;
  if (again.thought === null) return { ...failed, note: again.why };
  if (isOtherModel(again.thought))
    return { ...failed, note: `${again.thought.model} answered instead of ${deps.requiredModel}` };
  deps.onResult?.(turn, again.thought);
  const now = getStepKey(again.thought.nextStep);
  const note = (again.thought.notes ?? []).join('; ');
  return { turn, recorded, now, differs: !isSameStep(recorded, now), source: 'asked', usd, note };
}
