import type { ContentBlockParam, MessageParam } from '@anthropic-ai/sdk/resources/messages';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { ModelFailure } from '../model-failure.js';
import { DETAIL_LEVELS, type DetailLevel } from './evidence-text.js';
import { type RenderedInput, type RenderOptions, renderReasonerInput } from './input-text.js';
import { BYTES_PER_TOKEN } from './token-counts.js';
import type { Transcript, TranscriptTurn } from './transcript.js';

export interface Context {
  /** Turns that were dropped to fit the context limit stay in the list, with empty `messages`. */
  readonly turns: readonly TranscriptTurn[];
  /** The messages that start this turn. */
  readonly opening: readonly MessageParam[];
  /** Describes the content that was summarised to fit the context limit, or `null` if none was. */
  readonly note: string | null;
}

export interface ContextOptions extends Pick<RenderOptions, 'guides' | 'toolListings'> {
  readonly contextTokens: number;
  /** Size of the tool definitions and system prompt, which start every request. */
  readonly prefixBytes: number;
  /** Tokens reserved for what the model reads and writes during the investigation round. */
  readonly reserveTokens: number;
}

/** Share of the context for a restarted conversation's first message. The rest is left for later rounds. */
const FIRST_MESSAGE_SHARE = 0.5;

/**
 * Fits the conversation and the ticket's current state into the model's context limit. Once the conversation no longer
 * fits, a new one is started from the ticket's state alone. Summarising only the older turns is not possible, because
 * that would invalidate the thinking blocks of the recent ones.
 *
 * If the ticket's state is still too large, excerpts are dropped first and then uncited evidence. Hypotheses are never
 * dropped. Throws a non-retryable `ModelFailure` if even the shortest form does not fit.
 */
export function fitConversationContext(
  reasonerInput: ReasonerInput,
  transcript: Transcript,
  options: ContextOptions,
): Context {
  const { contextTokens, reserveTokens, prefixBytes, guides, toolListings } = options;
  const availableBytes = (contextTokens - reserveTokens) * BYTES_PER_TOKEN - prefixBytes;
  const { turns, open } = transcript;
  const earlier = JSON.stringify(turns);
  const wasShown = (part: string) => earlier.includes(JSON.stringify(part).slice(1, -1));
  const rendered = renderReasonerInput(reasonerInput, {
    ...transcript,
    detail: 'excerpts',
    wasShown,
    guides,
    toolListings,
  });
  if (countBytes(earlier, rendered.observations, rendered.instructions) <= availableBytes) {
    const opening =
      open.length > 0 ? [answerOpenCalls(transcript, rendered)] : buildFirstRead(reasonerInput, rendered, { turns });
    return { turns, opening, note: null };
  }
  return restartConversation(reasonerInput, turns, availableBytes, options);
}

function restartConversation(
  reasonerInput: ReasonerInput,
  turns: readonly TranscriptTurn[],
  availableBytes: number,
  { contextTokens, guides, toolListings }: ContextOptions,
): Context {
  const earlier = turns.length === 0 ? '' : `EARLIER TURNS, omitted here: ${turns.map(formatTurn).join(', ')}.\n\n`;
  for (const detail of DETAIL_LEVELS) {
    const rendered = renderReasonerInput(reasonerInput, { detail, seenUpTo: 0, guides, toolListings });
    const bytes = countBytes(earlier, rendered.observations, rendered.instructions);
    if (bytes > (detail === 'cited' ? availableBytes : availableBytes * FIRST_MESSAGE_SHARE)) continue;
    const left = turns.map((turn) => ({ ...turn, messages: [] }));
    const opening = buildFirstRead(reasonerInput, rendered, { turns, preface: earlier });
    return { turns: left, opening, note: describeOmissions(turns, detail) };
  }
  throw new ModelFailure(
    'final',
    `the hypotheses and cited evidence alone exceed the context limit of ${contextTokens} tokens (contextTokens in the models file)`,
  );
}

/** Observations go in a tool result, because Claude is trained to distrust instructions there, and to follow the user's text. */
function answerOpenCalls(
  { turns, open, skipped }: Transcript,
  { observations, instructions }: RenderedInput,
): MessageParam {
  const step = findStepCall(turns) ?? open.at(-1);
  const outcome = skipped ? `${skipped}.\n\n${observations}` : observations;
  const results = open.map((id) => buildResult(id, id === step ? outcome : 'Received.'));
  return { role: 'user', content: [...results, { type: 'text', text: instructions }] };
}

/** Returns the ID of the call that ended the last turn. */
function findStepCall(turns: readonly TranscriptTurn[]): string | undefined {
  const { messages, ended } = turns.at(-1) ?? {};
  const content = messages?.at(-1)?.content;
  const calls = Array.isArray(content) ? content.flatMap((block) => (block.type === 'tool_use' ? [block] : [])) : [];
  return calls.find(({ name }) => name === ended)?.id;
}

/** A tool result must answer a call. If the model has made none, Medic writes one that reads the cluster state. */
function buildFirstRead(
  { ticket, at, picture }: ReasonerInput,
  { observations, instructions }: RenderedInput,
  { turns, preface = '' }: { readonly turns: readonly TranscriptTurn[]; readonly preface?: string },
): MessageParam[] {
  const id = `medic_${turns.length}`;
  const input = { id: picture.evidence, range: null, grep: null };
  return [
    { role: 'user', content: [{ type: 'text', text: `${preface}Investigate ticket ${ticket} as of ${at}.` }] },
    { role: 'assistant', content: [{ type: 'tool_use', id, name: 'read_evidence', input }] },
    { role: 'user', content: [buildResult(id, observations), { type: 'text', text: instructions }] },
  ];
}

const buildResult = (id: string, content: string): ContentBlockParam => ({
  type: 'tool_result',
  tool_use_id: id,
  content,
});

const formatTurn = ({ turn, ended }: TranscriptTurn): string => `${turn} (${ended})`;

function describeOmissions(turns: readonly TranscriptTurn[], detail: DetailLevel): string | null {
  const dropped = turns.filter(({ messages }) => messages.length > 0);
  const parts = [
    ...(dropped.length > 0 ? [`turns ${dropped[0]?.turn} to ${dropped.at(-1)?.turn} of the conversation`] : []),
    ...(detail === 'excerpts' ? [] : ['evidence excerpts']),
    ...(detail === 'cited' ? ['uncited evidence'] : []),
  ];
  return parts.length === 0 ? null : `the model's context window is full: summarised ${parts.join(', ')}`;
}

const countBytes = (...texts: readonly string[]): number => Buffer.byteLength(texts.join(''));
