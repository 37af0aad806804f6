import { listChangesEvidence } from '../change-log/ticket-changes.js';
import { MAX_INQUIRY_WAIT_MS } from '../ticket/inquiry.js';
import type { Evidence } from './evidence.js';
import { updateHypotheses } from './hypotheses.js';
import type { Hypothesis } from './hypothesis.js';
import { MAX_CALLS_PER_QUERY, type ReasonerResult } from './next-step.js';
import { type Call, serializeCall } from './query.js';
import type { ReasonerInput } from './reasoner-input.js';
import { listKnowledgeEvidence } from './runbook.js';

export const MAX_QUESTION_TURNS = 6;
export const QUESTION_BUDGET = { looks: 48, acts: 0, tokens: 200_000, usd: 1, wallMs: 300_000 };

/** What has been found and spent so far. The loop updates it in place, so it is also known after a failure. */
export interface QuestionProgress {
  readonly queries: Evidence[];
  hypotheses: readonly Hypothesis[];
  transcript: string | null;
  usd: number;
}

/** `medic service ask` runs these in its own process, and a question on a ticket runs them as activities. */
export interface QuestionEffects {
  readonly sampleMs: number;
  buildInput(turn: number): ReasonerInput;
  think(input: ReasonerInput): Promise<ReasonerResult>;
  query(call: Call): Promise<Evidence>;
  /** Reads the cluster state again. */
  observe(): Promise<void>;
  pause(forMs: number): Promise<void>;
  /** Ends the loop although the reasoner wants to go on. */
  isOver(result: ReasonerResult): boolean;
}

/** Reasons and reads in turns, and returns the last turn's result. No step but a query or a wait is ever taken. */
export async function pursueQuestion(progress: QuestionProgress, effects: QuestionEffects): Promise<ReasonerResult> {
  for (let turn = 1; ; turn++) {
    const result = await runTurn(progress, effects, turn);
    const step = result.nextStep;
    if (turn === MAX_QUESTION_TURNS || effects.isOver(result)) return result;
    if (step.kind === 'look') await runQueries(progress, effects, step.calls);
    else if (step.kind === 'wait') await effects.pause(Math.min(step.forMs, MAX_INQUIRY_WAIT_MS));
    else return result;
    await effects.observe();
  }
}

async function runTurn(progress: QuestionProgress, effects: QuestionEffects, turn: number): Promise<ReasonerResult> {
  const input = effects.buildInput(turn);
  const result = await effects.think(input);
  progress.hypotheses = updateHypotheses(progress.hypotheses, result.hypotheses, {
    turn,
    known: new Set(input.evidence.map(({ id }) => id)),
    documents: listKnowledgeEvidence(input.evidence),
    leads: listChangesEvidence(input.evidence),
  }).hypotheses;
  progress.transcript = result.transcript ?? progress.transcript;
  progress.usd += result.usage.usd;
  return result;
}

async function runQueries({ queries }: QuestionProgress, effects: QuestionEffects, calls: readonly Call[]) {
  const before = new Set(queries.flatMap(({ call }) => (call ? [serializeCall(call)] : [])));
  // If every query has already been run, wait one sample interval so that the results have time to change.
  if (calls.every((call) => before.has(serializeCall(call)))) await effects.pause(effects.sampleMs);
  queries.push(...(await Promise.all(calls.slice(0, MAX_CALLS_PER_QUERY).map((call) => effects.query(call)))));
}
