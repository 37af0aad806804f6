import { parseJsonOrUndefined } from '../domain/text/json.js';

export interface InputSchema {
  readonly properties?: Readonly<Record<string, unknown>>;
  readonly required?: readonly string[];
}

export function buildToolArguments(parameters: URLSearchParams, schema: InputSchema): Record<string, unknown> {
  return Object.fromEntries(
    [...parameters].map(([name, text]) => [name, parseArgument(text, listTypes(schema, name))]),
  );
}

/**
 * Parses a value as JSON, falling back to text. If the argument may be a string, the value stays text unless it is an
 * array or object that the argument also accepts. A revision such as `1234567` is therefore not sent as a number. Other
 * type mismatches are left for the server to report.
 */
function parseArgument(text: string, types: readonly string[]): unknown {
  const value = parseJsonOrUndefined(text);
  if (value === undefined) return text;
  const type = getJsonType(value);
  return !types.includes('string') || (['array', 'object'].includes(type) && types.includes(type)) ? value : text;
}

const getJsonType = (value: unknown): string => {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
};

/** A limit for each argument is needed because schema references can form a cycle. */
const MAX_SUBSCHEMAS = 100;

/** Lists the JSON types that an argument may have, or none if the schema does not say. */
function listTypes(root: InputSchema, name: string): readonly string[] {
  const pending = [root.properties?.[name]];
  const types: unknown[] = [];
  for (let at = 0; at < Math.min(pending.length, MAX_SUBSCHEMAS); at += 1) {
    const { type, enum: choices, const: only, anyOf, oneOf, allOf, $ref } = asRecord(pending[at]);
    const values = type === undefined ? [choices, only].flat().filter((value) => value !== undefined) : [];
    types.push(...[type].flat(), ...new Set(values.map(getJsonType)));
    pending.push(...[anyOf, oneOf, allOf].filter(Array.isArray).flat().slice(0, MAX_SUBSCHEMAS));
    if (typeof $ref === 'string' && $ref.startsWith('#/'))
      pending.push(
        $ref
          .split('/')
          .slice(1)
          .reduce<unknown>((part, key) => asRecord(part)[key], root),
      );
  }
  return [...new Set(types.filter((type): type is string => JSON_TYPES.includes(type as string)))];
}

const JSON_TYPES = ['string', 'number', 'integer', 'boolean', 'array', 'object', 'null'];

const asRecord = (value: unknown): Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : {};

const NAME_PATTERN = /^\w{1,60}$/;
const MAX_ARGUMENTS_SHOWN = 12;

/**
 * Describes a tool's parameters, for example `?query=string&limit=integer`. Includes only names and types, because the
 * server's descriptions are untrusted. Returns an empty string if the schema is not known yet.
 */
export function describeToolArguments(schema: InputSchema = {}): string {
  const { properties = {}, required = [] } = schema;
  const names = Object.keys(properties).filter((name) => NAME_PATTERN.test(name));
  const sorted = names
    .sort((a, b) => Number(required.includes(b)) - Number(required.includes(a)))
    .slice(0, MAX_ARGUMENTS_SHOWN);
  const argumentTexts = sorted.map((name) => `${name}=${formatTypes(listTypes(schema, name))}`);
  return argumentTexts.length > 0 ? `?${argumentTexts.join('&')}` : '';
}

const formatTypes = (types: readonly string[]): string => types.filter((type) => type !== 'null').join('|') || 'value';
