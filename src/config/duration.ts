import * as z from 'zod';
import { parseDuration } from './parse-duration.js';

const DURATION_ERROR = 'must be a duration like `30s` or `1h`';

/**
 * Parses a duration such as `90s`, `1h` or `1.5 d` to milliseconds. A bare number is rejected, because its unit is
 * unknown.
 */
export const Duration = z.string({ error: DURATION_ERROR }).transform((text, context) => {
  const value = parseDuration(text);
  if (value !== null) return value;
  context.addIssue({ code: 'custom', message: DURATION_ERROR, input: text });
  return z.NEVER;
});
