import { isDeepStrictEqual } from 'node:util';
import { parseJsonOrUndefined } from '../domain/text/json.js';
import { describeExpected, type Mask, quoteName, quoteValue } from './mcp-listing.js';
import {
  getItemSchema,
  getJsonType,
  isOpen,
  isRecord,
  listAllowedValues,
  listAlternatives,
  listFields,
  listTypes,
  type Schema,
} from './mcp-schema.js';

/** Converts a query's parameters to the types that a tool takes. */
export function buildToolArguments(parameters: URLSearchParams, root: Schema): Record<string, unknown> {
  const fields = listFields(listAlternatives(root, root));
  return Object.fromEntries(
    [...parameters.keys()].map((name) => {
      const alternatives = listAlternatives(root, fields.find((field) => field.name === name)?.schema);
      return [name, parseArgument(root, parameters.getAll(name), alternatives)];
    }),
  );
}

/** An array may also be written as a single item, or by repeating the parameter. */
function parseArgument(root: Schema, texts: readonly string[], alternatives: readonly Schema[]): unknown {
  const value = parseValue(texts.at(-1) ?? '', alternatives);
  const isWhole = texts.length === 1 && (Array.isArray(value) || alternatives.some((one) => hasType(one, value)));
  if (isWhole || !alternatives.flatMap(listTypes).includes('array')) return value;
  return texts.flatMap((text) => parseValue(text, listAlternatives(root, getItemSchema(alternatives))));
}

/**
 * Parses a value as JSON, falling back to text. If the argument may be a string, the value stays text unless it is an
 * array or object that the argument also accepts. A revision such as `1234567` is therefore not sent as a number.
 */
function parseValue(text: string, alternatives: readonly Schema[]): unknown {
  const value = parseJsonOrUndefined(text);
  if (value === undefined) return text;
  const [type, types] = [getJsonType(value), alternatives.flatMap(listTypes)];
  return !types.includes('string') || (['array', 'object'].includes(type) && types.includes(type)) ? value : text;
}

const MAX_PROBLEMS = 3;
const MAX_NAMES = 30;
const MAX_DEPTH = 6;

/**
 * Says what is wrong with a tool's arguments and what is allowed instead, which many servers do not. Patterns and
 * formats are left for the server to check, because its regular expression could stall the worker.
 */
export function findArgumentProblems(input: Schema, root: Schema, mask: Mask): readonly string[] {
  const checkValue = (value: unknown, schema: Schema, path: readonly string[]): string[] => {
    if (value === null || path.length > MAX_DEPTH) return [];
    const alternatives = listAlternatives(root, schema);
    const fitting = alternatives.filter((one) => fits(one, value));
    if (fitting.length === 0)
      return [
        `${path.join('.')} must be ${describeExpected(root, alternatives, mask)}, not ${quoteValue(value, mask)}`,
      ];
    if (isRecord(value)) return checkFields(value, fitting, path);
    const items = getItemSchema(fitting);
    return Array.isArray(value) ? value.flatMap((item, at) => checkValue(item, items, [...path, String(at)])) : [];
  };

  const checkFields = (given: Schema, alternatives: readonly Schema[], path: readonly string[]): string[] => {
    const fields = listFields(alternatives);
    const extend = (name: string) => [...path, quoteName(name, mask)];
    const known = new Set(fields.map(({ name }) => name));
    const unknown = alternatives.some(isOpen) ? [] : Object.keys(given).filter((name) => !known.has(name));
    return [
      ...unknown.map((name) => `${extend(name).join('.')} is unknown (use ${formatNames([...known], mask)})`),
      ...fields.flatMap(({ name, schema, isRequired }) => {
        if (Object.hasOwn(given, name)) return checkValue(given[name], schema, extend(name));
        if (!isRequired) return [];
        return `${extend(name).join('.')} is required (${describeExpected(root, listAlternatives(root, schema), mask)})`;
      }),
    ];
  };

  return checkFields(input, listAlternatives(root, root), []).slice(0, MAX_PROBLEMS);
}

export function formatNames(names: readonly string[], mask: Mask): string {
  const shown = names.slice(0, MAX_NAMES).map((name) => quoteName(name, mask));
  const left = names.length - shown.length;
  return `${shown.join(', ') || 'none'}${left > 0 ? ` and ${left} more` : ''}`;
}

function hasType(schema: Schema, value: unknown): boolean {
  const types = listTypes(schema);
  const isInteger = types.includes('integer') && Number.isInteger(value);
  return types.length === 0 || types.includes(getJsonType(value)) || isInteger;
}

/** Checks a value itself, without its items or fields. */
function fits(schema: Schema, value: unknown): boolean {
  const isAllowed = listAllowedValues(schema)?.some((one) => isDeepStrictEqual(one, value)) ?? true;
  if (!isAllowed || !hasType(schema, value)) return false;
  if (typeof value === 'string') return isWithin([...value].length, schema.minLength, schema.maxLength);
  if (Array.isArray(value)) return isWithin(value.length, schema.minItems, schema.maxItems);
  if (typeof value !== 'number') return true;
  const { minimum, maximum, exclusiveMinimum: above, exclusiveMaximum: below } = schema;
  return isWithin(value, minimum, maximum) && isWithin(value, above, below) && value !== above && value !== below;
}

const isWithin = (value: number, min: unknown, max: unknown): boolean =>
  (typeof min !== 'number' || value >= min) && (typeof max !== 'number' || value <= max);
