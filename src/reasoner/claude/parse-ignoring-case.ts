import type * as z from 'zod';

/**
 * Validates model input, ignoring the case of enum values. Strict tools may return an enum value in a different case,
 * which is corrected to the schema's spelling.
 */
export function parseIgnoringCase(schema: z.ZodType, input: unknown): z.ZodSafeParseResult<unknown> {
  const result = schema.safeParse(input);
  if (result.success) return result;
  const respelt = structuredClone(input);
  const found = result.error.issues.filter((issue) => fixEnumCase(respelt, issue));
  return found.length > 0 ? parseIgnoringCase(schema, respelt) : result;
}

/** Replaces a value with the expected enum value if they differ only in case. Returns whether it did. */
function fixEnumCase(root: unknown, issue: z.core.$ZodIssue): boolean {
  const holder = issue.path.slice(0, -1).reduce((node, key) => (node as Fields)[key], root) as Fields;
  const key = issue.path.at(-1);
  const given = key === undefined ? undefined : holder[key];
  if (key === undefined || typeof given !== 'string') return false;
  const word = getExpectedValues(issue).find((due) => String(due).toLowerCase() === given.toLowerCase());
  if (word === undefined) return false;
  holder[key] = word;
  return true;
}

type Fields = Record<PropertyKey, unknown>;

function getExpectedValues(issue: z.core.$ZodIssue): readonly unknown[] {
  if (issue.code === 'invalid_value') return issue.values;
  return issue.code === 'invalid_union' && 'options' in issue ? ((issue.options as unknown[]) ?? []) : [];
}
