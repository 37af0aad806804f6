import type { ModelCall, Usage } from '../../domain/diagnosis/next-step.js';

/**
 * Sums the usage of all calls in an investigation round. Each call resends the whole conversation, but a ticket's token
 * limit applies only to new tokens. Cache reads are therefore excluded, since those tokens were counted when they were
 * written.
 */
export const sumModelUsage = (calls: readonly ModelCall[]): Usage => ({
  inputTokens: sum(calls, ({ tokens }) => tokens.input + tokens.cacheWrite),
  outputTokens: sum(calls, ({ tokens }) => tokens.output),
  usd: sum(calls, ({ usd }) => usd),
});

const sum = (calls: readonly ModelCall[], getValue: (call: ModelCall) => number): number =>
  calls.reduce((total, call) => total + getValue(call), 0);
