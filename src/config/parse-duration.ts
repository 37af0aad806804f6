import ms from 'ms';

/** Parses a duration to milliseconds. Returns `null` unless it is positive and has a unit. */
export function parseDuration(text: string): number | null {
  if (!/^[0-9]+(?:\.[0-9]+)? ?(?:ms|s|m|h|d)$/.test(text)) return null;
  const value = ms(text as ms.StringValue);
  return value > 0 ? value : null;
}
