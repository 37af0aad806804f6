/** Millionths of a dollar. Always an integer, so that sums are exact. */
export type Micros = number;

export const MICROS_PER_USD = 1_000_000;

export const usdToMicros = (usd: number): Micros => Math.round(usd * MICROS_PER_USD);

/** Gives `12.34 USD`. Amounts below one dollar, typical of single calls, get four decimals: `0.0412 USD`. */
export const formatUsd = (micros: Micros): string => `${formatUsdAmount(micros)} USD`;

export function formatUsdAmount(micros: Micros): string {
  const isSmall = micros !== 0 && Math.abs(micros) < MICROS_PER_USD;
  return (micros / MICROS_PER_USD).toFixed(isSmall ? 4 : 2);
}
