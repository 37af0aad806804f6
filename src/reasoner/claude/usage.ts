import type { ModelCall, Usage } from '../../domain/diagnosis/next-step.js';

/**
 * Over all calls of a turn. What came out of the cache was counted when it went in: each call sends the whole conversation again,
 * and a ticket's limit of tokens is about what is new.
 */
export const usageOf = (calls: readonly ModelCall[]): Usage => ({
  inputTokens: sum(calls, ({ tokens }) => tokens.input + tokens.cacheWrite),
  outputTokens: sum(calls, ({ tokens }) => tokens.output),
  usd: sum(calls, ({ usd }) => usd),
});

const sum = (calls: readonly ModelCall[], of: (call: ModelCall) => number): number =>
  calls.reduce((total, call) => total + of(call), 0);
