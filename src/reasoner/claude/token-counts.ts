import type { Message, RawMessageStreamEvent, Usage } from '@anthropic-ai/sdk/resources/messages';
import type { TokenCounts } from '../../domain/diagnosis/next-step.js';

export const NO_TOKENS: TokenCounts = { input: 0, output: 0, cacheRead: 0, cacheWrite: 0 };

/** English and JSON average three to four. The estimate is used only for token limits, never for costs. */
export const BYTES_PER_TOKEN = 3;

/** Returns the reported token counts, or `null` if they are missing or impossible. Some gateways report zeros. */
export function getReportedTokens({ usage, content }: Message): TokenCounts | null {
  const tokens = getInputTokens(usage);
  const output = usage?.output_tokens;
  return tokens && isCount(output) && (output > 0 || content.length === 0) ? { ...tokens, output } : null;
}

export const estimateTokens = (requestBytes: number, { content }: Message): TokenCounts => ({
  ...NO_TOKENS,
  input: Math.ceil(requestBytes / BYTES_PER_TOKEN),
  output: Math.ceil(countBytes(content) / BYTES_PER_TOKEN),
});

/**
 * Returns an upper bound on the tokens used by a stream that ended in a server error, or `null` if the input count is
 * unknown. The output count arrives only at the end of a stream, so each byte received counts as one token. If the
 * response includes thinking, which is billed but not streamed in full, the output is assumed to be `maxTokens`.
 */
export function boundStreamTokens(events: readonly RawMessageStreamEvent[], maxTokens: number): TokenCounts | null {
  const tokens = getInputTokens(events.find((event) => event.type === 'message_start')?.message?.usage);
  const blocks = events.flatMap((event) => (event.type === 'content_block_start' ? [event.content_block] : []));
  const deltas = events.flatMap((event) => (event.type === 'content_block_delta' ? [event.delta] : []));
  const hasThinking = blocks.some((block) => block?.type !== 'text' && block?.type !== 'tool_use');
  const bytes = blocks.length === 0 ? 0 : countBytes([blocks, deltas]);
  return tokens && { ...tokens, output: hasThinking ? maxTokens : Math.min(bytes, maxTokens) };
}

function getInputTokens(usage: Usage | undefined): TokenCounts | null {
  const input = usage?.input_tokens;
  const cacheRead = usage?.cache_read_input_tokens ?? 0;
  const cacheWrite = usage?.cache_creation_input_tokens ?? 0;
  if (!isCount(input) || !isCount(cacheRead) || !isCount(cacheWrite)) return null;
  return input + cacheRead + cacheWrite > 0 ? { input, output: 0, cacheRead, cacheWrite } : null;
}

/** Largest plausible token count. No model has a context of a billion tokens. */
const MAX_COUNT = 1e9;

const isCount = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0 && value < MAX_COUNT;

const countBytes = (value: unknown): number => Buffer.byteLength(JSON.stringify(value));
