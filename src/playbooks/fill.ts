import type { PlaybookParameter } from '../config/playbook.js';

/** Parameter values by name, or a description of what is missing. */
export type ResolvedParameters = { readonly values: Readonly<Record<string, string>> } | { readonly missing: string };

/**
 * Allowed formats by parameter type. No format allows whitespace or shell metacharacters, so values can be inserted
 * into a command without quoting.
 */
const PARAMETER_PATTERNS: Readonly<Record<Exclude<PlaybookParameter['type'], 'text'>, RegExp>> = {
  name: /^[A-Za-z0-9][A-Za-z0-9._:@-]{0,252}$/,
  path: /^\/[A-Za-z0-9._:@+/-]{0,1000}$/,
  integer: /^-?\d{1,15}$/,
};

/** Checks whether text is a valid value for a `name` parameter. Such a value needs no shell quoting. */
export const isName = (text: string): boolean => PARAMETER_PATTERNS.name.test(text);

/**
 * Fills in a playbook's parameters from the target node's properties. For example, a parameter with `from: address`
 * gets the node's address. If there is no such property, the parameter's default is used.
 */
export function resolveParameters(
  parameters: Readonly<Record<string, PlaybookParameter>>,
  facts: Readonly<Record<string, string>>,
): ResolvedParameters {
  const values: Record<string, string> = { ...facts };
  for (const [name, parameter] of Object.entries(parameters)) {
    const fact = parameter.from === undefined ? undefined : facts[parameter.from];
    const value = fact ?? parameter.default;
    if (value === undefined) return { missing: `\`${name}\` needs the target's ${parameter.from}, which is not known` };
    const wrong = validateValue(String(value), parameter);
    if (wrong) return { missing: `\`${name}\` ${wrong}` };
    values[name] = String(value);
  }
  return { values };
}

function validateValue(value: string, { type, min = -Infinity, max = Infinity }: PlaybookParameter): string | null {
  if (type !== 'text' && !PARAMETER_PATTERNS[type].test(value))
    return `is not a valid ${type}: ${JSON.stringify(value.slice(0, 60))}`;
  if (type !== 'integer') return null;
  return Number(value) >= min && Number(value) <= max ? null : `is ${value}, but must be between ${min} and ${max}`;
}

export const PLACEHOLDER = /\{\{\s*([a-zA-Z]\w*)\s*\}\}/g;

/** Returns the placeholder names between `{{` and `}}`. */
export const listPlaceholders = (text: string): readonly string[] =>
  [...text.matchAll(PLACEHOLDER)].map(([, name]) => name ?? '');

export const fillPlaceholders = (text: string, values: Readonly<Record<string, string>>): string =>
  text.replace(
    PLACEHOLDER,
    (placeholder, name: string) => (Object.hasOwn(values, name) ? values[name] : undefined) ?? placeholder,
  );
