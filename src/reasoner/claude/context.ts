import type { ContentBlockParam, MessageParam } from '@anthropic-ai/sdk/resources/messages';
import type { Digest } from '../../domain/diagnosis/digest.js';
import { ModelFailure } from '../model-failure.js';
import { DETAILS, type Detail, digestText } from './digest-text.js';
import type { Transcript, TranscriptTurn } from './transcript.js';

export interface Context {
  /** The conversation so far as it is sent; turns that are left out have no messages. */
  readonly turns: readonly TranscriptTurn[];
  /** The message that opens this turn. */
  readonly opening: MessageParam;
  /** What was summarised, in words; `null`: nothing. */
  readonly note: string | null;
}

export interface ContextBounds {
  readonly contextTokens: number;
  /** Bytes of tools and system text, which come first in every request. */
  readonly prefixBytes: number;
  /** Room for what the model reads and says within the turn. */
  readonly reserveTokens: number;
}

/**
 * English and JSON come to three or four bytes a token. This is an estimate for the size of the context only; money is
 * reserved by a true upper bound.
 */
const BYTES_PER_TOKEN = 3;

/** Of the room, for the first message of a conversation that begins anew: the rest is for it to grow. */
const SHARE_OF_FIRST = 0.5;

/**
 * The conversation so far and this turn's digest, within the limit. It only grows; once it is full it begins anew from
 * the digest, as recent turns could not keep their thinking behind a summary of the older ones. The digest in turn gives
 * up excerpts, then the uncited evidence; hypotheses are never dropped. Throws a final `ModelFailure` when not even the
 * barest telling fits.
 */
export function contextOf(digest: Digest, transcript: Transcript, bounds: ContextBounds): Context {
  const room = (bounds.contextTokens - bounds.reserveTokens) * BYTES_PER_TOKEN - bounds.prefixBytes;
  const { turns, open, seenUpTo } = transcript;
  const text = digestText(digest, { detail: 'excerpts', seenUpTo });
  if (bytesOf(JSON.stringify(turns)) + bytesOf(text) <= room)
    return { turns, opening: openingOf(open.map(taken), text), note: null };
  return begunAnew(digest, turns, { room, contextTokens: bounds.contextTokens });
}

function begunAnew(
  digest: Digest,
  turns: readonly TranscriptTurn[],
  { room, contextTokens }: { readonly room: number; readonly contextTokens: number },
): Context {
  const earlier = turns.length === 0 ? '' : `EARLIER TURNS, left out here: ${turns.map(tellTurn).join(', ')}.\n\n`;
  for (const detail of DETAILS) {
    const text = `${earlier}${digestText(digest, { detail, seenUpTo: 0 })}`;
    if (bytesOf(text) > (detail === 'cited' ? room : room * SHARE_OF_FIRST)) continue;
    const left = turns.map((turn) => ({ ...turn, messages: [] }));
    return { turns: left, opening: openingOf([], text), note: noteOf(turns, detail) };
  }
  throw new ModelFailure(
    'final',
    `the hypotheses and the cited evidence alone do not fit into the context of ${contextTokens} tokens (agents/models.yaml, contextTokens)`,
  );
}

const openingOf = (results: readonly ContentBlockParam[], text: string): MessageParam => ({
  role: 'user',
  content: [...results, { type: 'text', text }],
});

const taken = (id: string): ContentBlockParam => ({
  type: 'tool_result',
  tool_use_id: id,
  content: 'Taken. What came of it stands below.',
});

const tellTurn = ({ turn, ended }: TranscriptTurn): string => `${turn} (${ended})`;

function noteOf(turns: readonly TranscriptTurn[], detail: Detail): string | null {
  const dropped = turns.filter(({ messages }) => messages.length > 0);
  const parts = [
    ...(dropped.length > 0 ? [`turns ${dropped[0]?.turn} to ${dropped.at(-1)?.turn} of the conversation`] : []),
    ...(detail === 'excerpts' ? [] : ['excerpts of the evidence']),
    ...(detail === 'cited' ? ['evidence that nothing cites'] : []),
  ];
  return parts.length === 0 ? null : `the context is full: summarised ${parts.join(', ')}`;
}

const bytesOf = (text: string): number => Buffer.byteLength(text);
