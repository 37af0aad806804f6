import { isDeepStrictEqual } from 'node:util';
import type { MessageParam } from '@anthropic-ai/sdk/resources/messages';
import * as z from 'zod';
import type { ReasonerResult } from '../../domain/diagnosis/next-step.js';
import type { PastProposal, ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { MedicError } from '../../domain/errors.js';
import type { EvidenceStore } from '../../evidence/store.js';
import { StaleThinking } from '../model-failure.js';
import type { Reasoner, ReasonerTools } from '../reasoner.js';
import { dropMisquotedFacts, dropUnreadRunbook } from './check-quotes.js';
import { checkTargets, type KnownTargets } from './check-targets.js';
import { type ContextOptions, fitConversationContext } from './context.js';
import { type ExcerptSources, widenExcerpts } from './excerpts.js';
import { type ExchangeResult, runExchange, tryReadBody } from './exchange.js';
import { callModel, type ModelCallDeps } from './model-call.js';
import type { Prompt } from './prompt.js';
import { toSystemBlocks } from './prompt.js';
import { resolveExplained } from './symptoms.js';
import { findTopics, type TopicSources } from './topics.js';
import type { PromptId } from './transcript.js';
import {
  EMPTY_TRANSCRIPT,
  loadTranscript,
  markSeen,
  storeTranscript,
  type Transcript,
  type TranscriptTurn,
  withoutThinking,
} from './transcript.js';
import { sumModelUsage } from './usage.js';

const StoredPrompt = z.object({ tools: z.array(z.unknown()), system: z.array(z.string()) });

/**
 * Returns the prompt for a conversation's next investigation round. This is normally the prompt that the conversation
 * started with, because the API may reject the model's earlier thinking blocks if the prompt changes. The current
 * prompt (`present`) is used instead if the original is lost, or if the tools have changed, since the model's responses
 * must match the current tool definitions.
 */
async function resolveConversationPrompt(
  kept: PromptId | null,
  present: Prompt,
  evidence: EvidenceStore,
): Promise<Prompt> {
  if (kept === null || kept.sha256 === present.sha256) return present;
  const text = await evidence.get(kept.sha256).catch(nullOnMedicError);
  const stored = text === null ? null : StoredPrompt.parse(JSON.parse(text));
  if (stored === null || text === null || !isDeepStrictEqual(stored.tools, toStoredForm(present.tools))) return present;
  return { ...present, ...kept, text, system: toSystemBlocks(stored.system) };
}

function nullOnMedicError(error: unknown): null {
  if (error instanceof MedicError) return null;
  throw error;
}

const toStoredForm = (tools: Prompt['tools']): unknown => JSON.parse(JSON.stringify(tools));

export interface ClaudeDeps
  extends ModelCallDeps,
    Pick<ContextOptions, 'toolListings'>,
    Pick<ExcerptSources, 'condense'>,
    Pick<TopicSources, 'listSuspects'> {
  readonly contextTokens: number;
  readonly prompt: Prompt;
  /** `conversation` keeps the prompt that it started with. `today` reruns recorded turns with the current one. */
  readonly promptFrom: 'conversation' | 'today';
  readonly evidence: EvidenceStore;
  /** For text from people or reports. Evidence does not need this, because it is masked when it is collected. */
  readonly redact: (text: string) => string;
  /** If omitted, the model's targets are taken as written. */
  readonly listTargets?: (stateText: string, input: ReasonerInput) => KnownTargets;
}

/**
 * Creates a `Reasoner` that asks a Claude model for each next step of an investigation. A ticket's conversation grows
 * with each round and is kept in the evidence store. Every request starts with the same prefix, so that the prompt
 * cache can be used. Each response is validated against its tool's schema, and nothing in it is executed here.
 */
export function createClaudeReasoner(deps: ClaudeDeps): Reasoner {
  return {
    name: deps.model,
    reason: (reasonerInput, tools) => reason(deps, redactReasonerInput(reasonerInput, deps.redact), tools),
  };
}

async function reason(deps: ClaudeDeps, reasonerInput: ReasonerInput, tools: ReasonerTools): Promise<ReasonerResult> {
  const loaded = await loadTranscript(deps.evidence, reasonerInput.transcript);
  const { prompt, transcript } = await resumeTranscript(deps, loaded ?? EMPTY_TRANSCRIPT);
  const widened = await widenExcerpts(reasonerInput, { ...transcript, body: tools.body, condense: deps.condense });
  const topics = await findTopics(widened, {
    catalogue: prompt.catalogue,
    body: tools.body,
    listSuspects: deps.listSuspects,
  });
  const context = fitConversationContext(widened, transcript, {
    contextTokens: deps.contextTokens,
    prefixBytes: Buffer.byteLength(JSON.stringify([prompt.tools, prompt.system], null, 1)),
    reserveTokens: EVIDENCE_READ_TOKENS + Math.min(deps.maxTokens, deps.contextTokens / 4),
    guides: prompt.listGuides(topics),
    toolListings: deps.toolListings,
  });
  await deps.evidence.put(prompt.text);
  const notes = new Set<string>();
  const { decided, turns } = await decide(deps, { reasonerInput, tools, prompt, notes, ...context });
  const grown: Transcript = {
    prompt: { sha256: prompt.sha256, version: prompt.version },
    turns: [...turns, { turn: reasonerInput.turn, ended: decided.step.kind, messages: decided.messages }],
    open: decided.open,
    ...(decided.skipped && { skipped: decided.skipped }),
    ...markSeen(transcript, reasonerInput),
  };
  const updates = decided.updates.map((update) => resolveExplained(update, reasonerInput));
  const hypotheses = await dropMisquotedFacts(updates, { input: reasonerInput, body: tools.body }, (note) =>
    notes.add(note),
  );
  const conversation = [...transcript.turns, ...grown.turns].flatMap(({ messages }) => messages);
  const nextStep = dropUnreadRunbook(decided.step, { ...reasonerInput, conversation }, (note) => notes.add(note));
  const { calls } = tools.attempt;
  return {
    ...omitOwnService({ nextStep, hypotheses }, reasonerInput.subject),
    reasoner: 'claude',
    model: deps.model,
    requestId: calls.at(-1)?.requestId ?? null,
    promptSha: prompt.sha256,
    promptVersion: prompt.version,
    usage: sumModelUsage(calls),
    calls,
    notes: [
      ...(loaded === null
        ? ['the earlier conversation could not be loaded: the model restarts from the ticket summary']
        : []),
      ...(context.note === null ? [] : [context.note]),
      ...(decided.skipped ? [decided.skipped] : []),
      ...notes,
    ],
    transcript: await storeTranscript(deps.evidence, grown),
  };
}

/** A model may name the ticket's own service, which everything else recognises by the absence of a name. */
const omitOwnService = <T>(decision: T, own: string): T =>
  JSON.parse(JSON.stringify(decision), (key, value: unknown) =>
    key === 'service' && (value === own || value === '') ? undefined : value,
  );

/** Selects the prompt with which to resume the transcript. Drops the thinking blocks if the prompt has changed. */
async function resumeTranscript(
  { prompt: present, evidence, promptFrom }: ClaudeDeps,
  transcript: Transcript,
): Promise<{ readonly prompt: Prompt; readonly transcript: Transcript }> {
  const prompt =
    promptFrom === 'today' ? present : await resolveConversationPrompt(transcript.prompt, present, evidence);
  if (prompt.sha256 === transcript.prompt?.sha256) return { prompt, transcript };
  return { prompt, transcript: { ...transcript, turns: withoutThinking(transcript.turns) } };
}

/** Tokens reserved in each turn for reading evidence: six reads of up to 8,000 characters. */
const EVIDENCE_READ_TOKENS = 16_000;

interface Turn {
  readonly reasonerInput: ReasonerInput;
  readonly tools: ReasonerTools;
  readonly prompt: Prompt;
  readonly turns: readonly TranscriptTurn[];
  readonly opening: readonly MessageParam[];
  /** Collects this investigation round's notes for the ticket's timeline. */
  readonly notes: Set<string>;
}

interface TurnResult {
  readonly decided: ExchangeResult;
  /** The earlier turns, as they were sent. */
  readonly turns: readonly TranscriptTurn[];
}

async function decide(deps: ClaudeDeps, turn: Turn): Promise<TurnResult> {
  try {
    return { decided: await runTurnExchange(deps, turn), turns: turn.turns };
  } catch (error) {
    if (!(error instanceof StaleThinking)) throw error;
    turn.notes.add('the API rejected earlier thinking blocks: the model continues without them');
    const turns = withoutThinking(turn.turns);
    return { decided: await runTurnExchange(deps, { ...turn, turns }), turns };
  }
}

async function runTurnExchange(
  deps: ClaudeDeps,
  { reasonerInput, tools, prompt, turns, opening, notes }: Turn,
): Promise<ExchangeResult> {
  const { body, signal, attempt } = tools;
  const before = turns.flatMap(({ messages }) => messages);
  const state = deps.listTargets && (await tryReadBody(reasonerInput.picture.evidence, body));
  const targets = state?.kind === 'body' && deps.listTargets?.(state.body, reasonerInput);
  return runExchange({
    opening,
    toolbox: targets ? checkTargets(prompt.toolbox, targets) : prompt.toolbox,
    body,
    requestResponse: (messages, tokenMultiplier) =>
      callModel(deps, {
        prompt,
        tokenMultiplier,
        messages: [...before, ...messages],
        getPayer: () => ({
          id: `${attempt.run}.${reasonerInput.turn}.${attempt.number}.${attempt.calls.length + 1}`,
          ticket: reasonerInput.ticket,
          agent: reasonerInput.agent,
        }),
        promptSha: prompt.sha256,
        signal,
        recordCall: (call) => attempt.calls.push(call),
        addNote: (note) => notes.add(note),
      }),
  });
}

function redactReasonerInput(reasonerInput: ReasonerInput, mask: (text: string) => string): ReasonerInput {
  const { retry } = reasonerInput;
  const redactProposal = (past: PastProposal): PastProposal => ({
    ...past,
    note: mask(past.note),
    ...(past.verification && { verification: mask(past.verification) }),
  });
  return {
    ...reasonerInput,
    hints: reasonerInput.hints.map((hint) => ({ ...hint, text: mask(hint.text) })),
    refusals: reasonerInput.refusals.map(mask),
    proposals: reasonerInput.proposals.map(redactProposal),
    ...(retry && { retry: { ...retry, note: mask(retry.note), earlier: retry.earlier.map(redactProposal) } }),
  };
}
