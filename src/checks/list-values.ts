import { toOneLine } from '../domain/text/plain-text.js';
import { formatValue, isMapping, Metric } from './expression/value.js';
import type { Redactor } from './redactor.js';

export interface ListedValue {
  readonly expression: string;
  readonly value: string;
}

const MAX_VALUE_LENGTH = 200;
const MAX_DEPTH = 10;

/** For an array of objects, only the size and the first item are listed. */
export function listValues(expression: string, value: unknown, redactor: Redactor, depth = 0): ListedValue[] {
  const descend = (path: string, item: unknown) => listValues(path, item, redactor, depth + 1);
  if (value instanceof Metric)
    return value.series.flatMap(({ key, value: number }) =>
      descend(key === '' ? expression : redactor.redact(`${expression}.where('${key.slice(1, -1)}')`), number),
    );
  if (depth < MAX_DEPTH && Array.isArray(value) && typeof value[0] === 'object')
    return [...descend(`size(${expression})`, value.length), ...descend(`${expression}[0]`, value[0])];
  if (depth < MAX_DEPTH && isMapping(value) && Object.keys(value).length > 0)
    return Object.entries(value).flatMap(([name, item]) => descend(formatField(expression, name), item));
  return [{ expression, value: toOneLine(redactor.redactField(expression, formatValue(value)), MAX_VALUE_LENGTH) }];
}

function formatField(path: string, name: string): string {
  // In dot notation, an underscore also matches a hyphen in the field's name. A field whose name contains both
  // underscores and hyphens needs bracket notation.
  const isPlain = /^[a-zA-Z_]\w*$/.test(name) || /^[a-zA-Z][a-zA-Z0-9-]*$/.test(name);
  return isPlain && name !== 'in' ? `${path}.${name.replaceAll('-', '_')}` : `${path}[${JSON.stringify(name)}]`;
}
