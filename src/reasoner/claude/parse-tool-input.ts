import type * as z from 'zod';

/**
 * Validates the input of a model's tool call, tolerating two harmless mistakes. With strict tool use, a model may
 * return an enum value in the wrong case. Without it, a model may leave out a field that should be `null`.
 */
export function parseToolInput(schema: z.ZodType, input: unknown): z.ZodSafeParseResult<unknown> {
  const result = schema.safeParse(input);
  if (result.success) return result;
  const corrected = structuredClone(input);
  const fields = result.error.issues.flatMap((issue) => findField(corrected, issue));
  if (fields.filter(fixEnumCase).length > 0) return parseToolInput(schema, corrected);
  const missing = fields.filter(({ holder, key }) => holder[key] === undefined);
  for (const { holder, key } of missing) holder[key] = null;
  const withNulls = schema.safeParse(corrected);
  return withNulls.success ? withNulls : result;
}

interface InvalidField {
  readonly holder: Fields;
  readonly key: PropertyKey;
  readonly issue: z.core.$ZodIssue;
}

function findField(root: unknown, issue: z.core.$ZodIssue): InvalidField[] {
  const holder = issue.path.slice(0, -1).reduce((node, key) => (node as Fields | undefined)?.[key], root);
  const key = issue.path.at(-1);
  return key === undefined || typeof holder !== 'object' || !holder ? [] : [{ holder: holder as Fields, key, issue }];
}

/** Replaces a value with the expected enum value if they differ only in case. Returns whether it did. */
function fixEnumCase({ holder, key, issue }: InvalidField): boolean {
  const given = holder[key];
  if (typeof given !== 'string') return false;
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
