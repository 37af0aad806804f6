import { toOneLine } from '../domain/text/plain-text.js';
import {
  getItemSchema,
  listAllowedValues,
  listAlternatives,
  listFields,
  listTypes,
  type Schema,
} from './mcp-schema.js';

/** A tool as its server describes it. */
export interface ServerTool {
  readonly description?: string;
  readonly inputSchema: Schema;
  readonly annotations?: { readonly readOnlyHint?: boolean };
}

/** Masks secrets. It is applied to each text before the text is cut. */
export type Mask = (text: string) => string;

/** How much is shown of one tool. */
interface Detail {
  readonly toolChars: number;
  readonly argumentChars: number;
  readonly values: number;
  /** Levels of fields below an argument. */
  readonly depth: number;
  /** The fields of each object. There may be as many nested fields in all. */
  readonly fields: number;
}

const FULL: Detail = { toolChars: 4_000, argumentChars: 1_000, values: 200, depth: 4, fields: 100 };
const USUAL: Detail = { toolChars: 600, argumentChars: 240, values: 25, depth: 3, fields: 30 };
const SHORT: Detail = { toolChars: 200, argumentChars: 80, values: 12, depth: 1, fields: 20 };
const TERSE: Detail = { toolChars: 100, argumentChars: 0, values: 8, depth: 0, fields: 12 };

const MAX_VALUE_CHARS = 100;
const MAX_ALTERNATIVES = 6;
const MAX_HELP_CHARS = 64_000;

interface View extends Detail {
  readonly root: Schema;
  readonly mask: Mask;
}

/**
 * Lists tools with their arguments, and shortens the longest until the list fits in `maxChars`. Every tool keeps at
 * least its name. The server's text is always quoted and on one line, so it cannot pass for a tool or an argument.
 *
 * @param tools - The allowed tools by name, with `undefined` for one that the server lacks.
 */
export function describeTools(
  tools: ReadonlyMap<string, ServerTool | undefined>,
  maxChars: number,
  mask: Mask,
): string {
  const entries = [...tools].map(([name, tool]) => {
    if (!tool) return { text: `/${name} is not offered by the server`, shorter: [] };
    const shorten = (detail: Detail) => () => describeTool(name, tool, detail, mask);
    const shorter = [shorten(SHORT), shorten(TERSE), () => `/${name} (left out)`];
    return { text: describeTool(name, tool, USUAL, mask), shorter };
  });
  for (;;) {
    const listing = entries.map(({ text }) => text).join('\n');
    const [longest] = entries.filter(({ shorter }) => shorter.length > 0).sort((a, b) => b.text.length - a.text.length);
    const shorten = longest?.shorter.shift();
    if (listing.length <= maxChars || !longest || !shorten) return listing;
    longest.text = shorten();
  }
}

export function describeToolInFull(name: string, tool: ServerTool, mask: Mask): string {
  const text = describeTool(name, tool, FULL, mask);
  return text.length <= MAX_HELP_CHARS ? text : `${text.slice(0, MAX_HELP_CHARS)}… (the rest is left out)`;
}

function describeTool(
  name: string,
  { description, inputSchema: root }: ServerTool,
  detail: Detail,
  mask: Mask,
): string {
  const view = { ...detail, root, mask };
  let nestedLeft = view.fields;
  const describeFields = (owner: readonly Schema[], depth: number): string[] => {
    const indent = '  '.repeat(depth + 1);
    const fields = listFields(owner);
    const shown = fields.slice(0, depth === 0 ? view.fields : depth > view.depth ? 0 : nestedLeft);
    if (depth > 0) nestedLeft -= shown.length;
    const lines = shown.flatMap(({ name, schema, isRequired }) => {
      const alternatives = listAlternatives(root, schema);
      const items = listAlternatives(root, getItemSchema(alternatives));
      return [
        `${indent}${quoteName(name, mask)} ${describeField(alternatives, isRequired, view)}`,
        ...describeFields([...alternatives, ...items].filter(hasFields), depth + 1),
      ];
    });
    const left = fields.length - shown.length;
    return left > 0 ? [...lines, `${indent}(${left} of ${fields.length} fields left out)`] : lines;
  };
  const heading = `/${name}${quoteDescription(description, view.toolChars, mask)}`;
  return [heading, ...describeFields(listAlternatives(root, root), 0)].join('\n');
}

const hasFields = (schema: Schema): boolean => listFields([schema]).length > 0;

function describeField(alternatives: readonly Schema[], isRequired: boolean, view: View): string {
  const find = (keyword: string) => alternatives.map((one) => one[keyword]).find((value) => value != null);
  const fallback = find('default');
  const facts = [
    isRequired ? 'required' : 'optional',
    describeValue(alternatives, view),
    ...(fallback === undefined ? [] : [`default ${quoteValue(fallback, view.mask)}`]),
  ];
  return `(${facts.join('; ')})${quoteDescription(find('description'), view.argumentChars, view.mask)}`;
}

/** Describes the values that fit, such as `integer, at most 100`, for the message about a wrong argument. */
export const describeExpected = (root: Schema, alternatives: readonly Schema[], mask: Mask): string =>
  describeValue(alternatives, { ...USUAL, root, mask });

function describeValue(all: readonly Schema[], view: View, nesting = 0): string {
  // Python's servers mark each optional argument as nullable, which tells the reader nothing.
  const notNull = all.filter((one) => listTypes(one).join() !== 'null');
  const alternatives = notNull.length > 0 ? notNull : all;
  const values = alternatives.flatMap((one) => listAllowedValues(one) ?? []);
  const free = alternatives.filter((one) => listAllowedValues(one) === null);
  const texts = [
    ...(values.length > 0 ? [describeChoice(values, view)] : []),
    ...new Set(free.slice(0, MAX_ALTERNATIVES).map((one) => describeType(one, view, nesting))),
    ...(free.length > MAX_ALTERNATIVES ? [`${free.length - MAX_ALTERNATIVES} forms that are left out`] : []),
  ];
  return texts.join(' or ');
}

function describeChoice(values: readonly unknown[], view: View): string {
  const shown = values.slice(0, view.values).map((value) => quoteValue(value, view.mask));
  const left = values.length - shown.length;
  return `${values.length === 1 ? 'exactly' : 'one of'} ${shown.join(', ')}${left > 0 ? ` and ${left} left out` : ''}`;
}

const BOUNDS: Readonly<Record<string, (limit: number) => string>> = {
  minimum: (limit) => `at least ${limit}`,
  exclusiveMinimum: (limit) => `above ${limit}`,
  maximum: (limit) => `at most ${limit}`,
  exclusiveMaximum: (limit) => `below ${limit}`,
  multipleOf: (limit) => `a multiple of ${limit}`,
  minLength: (limit) => `length at least ${limit}`,
  maxLength: (limit) => `length at most ${limit}`,
  minItems: (limit) => `length at least ${limit}`,
  maxItems: (limit) => `length at most ${limit}`,
};

function describeType(schema: Schema, view: View, nesting: number): string {
  const types = listTypes(schema).filter((type, _, all) => type !== 'null' || all.length === 1);
  const describeItems = () => describeValue(listAlternatives(view.root, getItemSchema([schema])), view, nesting + 1);
  const names = types.map((type) => (type === 'array' && nesting < 2 ? `array of [${describeItems()}]` : type));
  const bounds = Object.entries(BOUNDS).flatMap(([keyword, describe]) => {
    const limit = schema[keyword];
    // Zod gives every integer the bounds of a safe one.
    return typeof limit === 'number' && Math.abs(limit) !== Number.MAX_SAFE_INTEGER ? describe(limit) : [];
  });
  const forms = ['format', 'pattern'].flatMap((keyword) =>
    typeof schema[keyword] === 'string' ? `${keyword} ${quoteValue(schema[keyword], view.mask)}` : [],
  );
  return [names.join(' or ') || 'any value', ...bounds, ...forms].join(', ');
}

/** Only this much of a text is searched for secrets, because no more of it can be shown. */
const MAX_READ_CHARS = 4 * FULL.toolChars;

function quoteDescription(text: unknown, maxChars: number, mask: Mask): string {
  if (typeof text !== 'string' || text.trim() === '') return '';
  return maxChars === 0 ? ' …' : ` ${JSON.stringify(toOneLine(mask(text.slice(0, MAX_READ_CHARS)), maxChars))}`;
}

export const quoteValue = (value: unknown, mask: Mask): string =>
  toOneLine(mask(JSON.stringify(value).slice(0, MAX_READ_CHARS)), MAX_VALUE_CHARS);

export const quoteName = (name: string, mask: Mask): string =>
  /^[\w$.-]{1,100}$/.test(name) ? mask(name) : quoteValue(name, mask);
