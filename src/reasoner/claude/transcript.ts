import type { ContentBlockParam, MessageParam } from '@anthropic-ai/sdk/resources/messages';
import * as z from 'zod';
import type { Evidence } from '../../domain/diagnosis/evidence.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { MedicError } from '../../domain/errors.js';
import type { EvidenceStore } from '../../evidence/store.js';

/**
 * A ticket's conversation, turn by turn, exactly as sent and received. It is append-only, because the API accepts
 * thinking blocks only after the exact content that preceded them. It is kept in the evidence store, and the workflow
 * history contains its hash.
 */
export interface Transcript extends Seen {
  /** The prompt used for the whole conversation. `null` if the prompt is unknown or the conversation is empty. */
  readonly prompt: PromptId | null;
  readonly turns: readonly TranscriptTurn[];
  /** Tool calls in the last response that have no result yet. The next message must start with a result for each. */
  readonly open: readonly string[];
  /** Says which queries of the last response were left out. */
  readonly skipped?: string;
}

/** What the model has been sent, and is not sent again. */
export interface Seen {
  /** Number of the newest evidence item, such as 12 for `e12`. */
  readonly seenUpTo: number;
  /** Lower numbers that had no result yet, because a slow query ends after later ones. */
  readonly gaps?: readonly number[];
  readonly neighbours?: readonly string[];
}

const getEvidenceNumber = ({ id }: Evidence): number => Number(id.slice(1));

export const isUnseen = (one: Evidence, { seenUpTo, gaps = [] }: Seen): boolean =>
  getEvidenceNumber(one) > seenUpTo || gaps.includes(getEvidenceNumber(one));

export function markSeen(before: Seen, { evidence, neighbours }: ReasonerInput): Seen {
  const numbers = evidence.map(getEvidenceNumber);
  const seenUpTo = Math.max(before.seenUpTo, ...numbers);
  const added = Array.from({ length: seenUpTo - before.seenUpTo }, (_, at) => before.seenUpTo + at + 1);
  return { seenUpTo, gaps: [...(before.gaps ?? []), ...added].filter((one) => !numbers.includes(one)), neighbours };
}

export interface PromptId {
  readonly sha256: string;
  readonly version: string;
}

export interface TranscriptTurn {
  readonly turn: number;
  /** Kind of step that ended the turn, for use in summaries. */
  readonly ended: string;
  /** Empty if the turn was dropped because the context was full. */
  readonly messages: readonly MessageParam[];
}

export const EMPTY_TRANSCRIPT: Transcript = { prompt: null, turns: [], open: [], seenUpTo: 0 };

const StoredTranscript = z.object({
  v: z.literal(1),
  prompt: z.object({ sha256: z.string(), version: z.string() }).nullable().default(null),
  turns: z.array(
    z.object({ turn: z.number(), ended: z.string(), messages: z.array(z.custom<MessageParam>((m) => m !== null)) }),
  ),
  open: z.array(z.string()),
  skipped: z.string().optional(),
  seenUpTo: z.number(),
  gaps: z.array(z.number()).optional(),
  neighbours: z.array(z.string()).optional(),
});

/** Returns `null` if it is missing or corrupt, in which case the model only loses its earlier conversation. */
export async function loadTranscript(
  store: EvidenceStore,
  // The hash is missing in workflow histories recorded before transcripts existed.
  sha256: string | null | undefined,
): Promise<Transcript | null> {
  if (!sha256) return EMPTY_TRANSCRIPT;
  try {
    const parsed = StoredTranscript.safeParse(JSON.parse(await store.get(sha256)));
    return parsed.success ? parsed.data : null;
  } catch (error) {
    if (error instanceof MedicError || error instanceof SyntaxError) return null;
    throw error;
  }
}

export async function storeTranscript(store: EvidenceStore, transcript: Transcript): Promise<string> {
  const { sha256 } = await store.put(JSON.stringify({ v: 1, ...transcript }));
  return sha256;
}

/** Placeholder for an empty response. The API rejects an assistant message that does not end in text or a tool call. */
export const EMPTY_RESPONSE_BLOCK: ContentBlockParam = { type: 'text', text: '(no answer)' };

/** Lets the turns be used with another prompt. All blocks must go, as removing one invalidates later ones. */
export const withoutThinking = (turns: readonly TranscriptTurn[]): TranscriptTurn[] =>
  turns.map((turn) => ({ ...turn, messages: turn.messages.map(stripThinkingBlocks) }));

function stripThinkingBlocks(message: MessageParam): MessageParam {
  if (typeof message.content === 'string') return message;
  const content = message.content.filter(({ type }) => type !== 'thinking' && type !== 'redacted_thinking');
  return { ...message, content: content.length > 0 ? content : [EMPTY_RESPONSE_BLOCK] } as MessageParam;
}
