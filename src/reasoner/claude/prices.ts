import type { TokenCounts } from '../../domain/diagnosis/next-step.js';

/** What a million tokens cost in US dollars. */
export interface Rates {
  readonly input: number;
  readonly output: number;
  readonly cacheWrite: number;
  readonly cacheRead: number;
}

/** Rates from a day (UTC, `2026-10-07`) on. */
export interface Price extends Rates {
  readonly from: string;
  /** Of a whole call whose input is over so many tokens, cached ones included; absent: the same. */
  readonly long?: (Rates & { readonly over: number }) | undefined;
}

/** Prices of each model, the oldest first. */
export type PriceTable = Readonly<Record<string, readonly Price[]>>;

/** The price that holds at a moment; `null` before the first day of the table and for a model that it does not know. */
export function priceAt(table: PriceTable, model: string, atMs: number): Price | null {
  const day = new Date(atMs).toISOString().slice(0, 10);
  return table[model]?.findLast(({ from }) => from <= day) ?? null;
}

/** Millionths of a dollar, rounded up: dollars per million tokens are millionths of a dollar per token. */
export function microsOf({ input, output, cacheWrite, cacheRead }: TokenCounts, price: Price): number {
  const rates = ratesFor(input + cacheWrite + cacheRead, price);
  return upTo(
    input * rates.input + output * rates.output + cacheWrite * rates.cacheWrite + cacheRead * rates.cacheRead,
  );
}

const ratesFor = (inputTokens: number, price: Price): Rates =>
  price.long && inputTokens > price.long.over ? price.long : price;

/** Tokens that the API adds by itself for tools; a few hundred in its documentation. */
const OVERHEAD_TOKENS = 2_000;

/**
 * The most that one call can cost: a token is at least one byte of the request, all of it is written to the cache (the
 * dearest way to read it), and the answer is as long as it may be.
 */
export function worstCaseMicros(
  { requestBytes, maxTokens }: { readonly requestBytes: number; readonly maxTokens: number },
  price: Price,
): number {
  const inputTokens = requestBytes + OVERHEAD_TOKENS;
  const rates = ratesFor(inputTokens, price);
  return upTo(inputTokens * Math.max(rates.input, rates.cacheWrite) + maxTokens * rates.output);
}

/** Products of prices like 0.1 leave dust behind the point; a millionth of a millionth is no money. */
const upTo = (micros: number): number => Math.ceil(micros - 1e-6);
