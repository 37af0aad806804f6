import type * as z from 'zod';
import { formatYamlPath } from './yaml-source.js';

/** A mapping's description and valid keys, for reporting unknown keys. */
export interface MappingInfo {
  readonly noun: string;
  readonly keys: readonly string[];
}

/**
 * Returns the message for a zod validation issue, or `undefined` to use zod's own message. The message is a phrase that
 * will be appended to the name of the key. For an unknown key, also records which mapping contained the key, because
 * zod does not report that.
 */
export function formatZodIssue(issue: z.core.$ZodRawIssue, mappings: Map<string, MappingInfo>): string | undefined {
  switch (issue.code) {
    case 'unrecognized_keys': {
      const definition = issue.inst?._zod.def as { shape?: object } | undefined;
      const noun = (issue.inst as z.ZodType | undefined)?.description ?? 'this mapping';
      mappings.set(formatYamlPath(issue.path ?? []), { noun, keys: Object.keys(definition?.shape ?? {}) });
      return undefined;
    }
    case 'invalid_type':
      return `must be ${TYPE_DESCRIPTIONS[issue.expected] ?? issue.expected}`;
    case 'invalid_value':
      return `must be ${issue.values.length > 1 ? 'one of ' : ''}${issue.values.map((value) => `\`${String(value)}\``).join(', ')}`;
    case 'too_small':
      return `must be ${issue.inclusive ? 'at least' : 'more than'} ${formatLimit(issue.minimum, issue.origin)}`;
    case 'too_big':
      return `must be ${issue.inclusive ? 'at most' : 'less than'} ${formatLimit(issue.maximum, issue.origin)}`;
    case 'invalid_union':
      return issue.discriminator === undefined ? undefined : describeUnknownType(issue, issue.discriminator);
    default:
      return undefined;
  }
}

function describeUnknownType({ inst, input }: z.core.$ZodRawIssue, key: string): string {
  const types = [...((inst as z.ZodType | undefined)?._zod.propValues?.[key] ?? [])].map(
    (type) => `\`${String(type)}\``,
  );
  const given = (input as Readonly<Record<string, unknown>>)[key];
  return `must be ${types.length > 1 ? 'one of ' : ''}${types.join(', ')}, ${given == null ? 'and is missing' : `not \`${String(given)}\``}`;
}

const TYPE_DESCRIPTIONS: Readonly<Record<string, string>> = {
  object: 'a mapping',
  array: 'a list',
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: '`true` or `false`',
};
const UNITS: Readonly<Record<string, readonly [one: string, many: string]>> = {
  string: ['character', 'characters'],
  array: ['entry', 'entries'],
};

/** Formats a size limit for an error message, such as `1 entry long`, `3 characters long` or `65535`. */
function formatLimit(limit: number | bigint, origin: string): string {
  const unit = UNITS[origin];
  return unit ? `${limit} ${unit[Number(limit) === 1 ? 0 : 1]} long` : String(limit);
}
