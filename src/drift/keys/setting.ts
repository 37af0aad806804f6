import { createHash } from 'node:crypto';

/** A range of characters in a file's text. `end` is exclusive. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

/** Where a setting is written. */
export interface Place {
  /** Empty for an item of a list. */
  readonly name: string;
  /** The key and its value. `null` for a table that is only implied, such as `a` by the TOML header `[a.b]`. */
  readonly entry: Span | null;
  /** The value alone. `null` for a TOML table or an INI section, whose parts may be spread over the file. */
  readonly body: Span | null;
}

/** A key of a JSON, YAML, TOML or INI file, or an item of a list, with everything below it. */
export interface Setting extends Place {
  readonly kind: 'scalar' | 'table' | 'list';
  /** Equal for two settings if they mean the same, however they are written. */
  readonly value: string;
  /** In the order of the file. Several children of a table can have the same name. */
  readonly children: readonly Setting[];
  /** The YAML anchor that the value comes from. */
  readonly alias?: string;
}

/** A parsed file, or the offset of its first syntax error. */
export type Parsed = { readonly root: Setting } | { readonly errorAt: number };

export const ROOT: Place = { name: '', entry: null, body: null };

export const buildScalar = (place: Place, value: string): Setting => ({
  ...place,
  kind: 'scalar',
  value,
  children: [],
});

export function buildCollection(place: Place, kind: 'table' | 'list', children: readonly Setting[]): Setting {
  // The sort is stable, so list items and repeated keys keep their order.
  const sorted = children.toSorted((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
  const content = JSON.stringify(sorted.map(({ name, value }) => [name, value]));
  return { ...place, kind, value: `${kind} ${createHash('sha256').update(content).digest('base64')}`, children };
}

export const contains = (outer: Span | null, inner: Span | null): boolean =>
  outer !== null && inner !== null && outer.start <= inner.start && inner.end <= outer.end;

export const getLineStart = (text: string, offset: number): number =>
  offset === 0 ? 0 : text.lastIndexOf('\n', offset - 1) + 1;

export const getLineNumber = (text: string, offset: number): number => text.slice(0, offset).split('\n').length;

/** Extends a span to whole lines, including the last line break. `text` ends with a line break. */
export const toWholeLines = (text: string, { start, end }: Span): Span => ({
  start: getLineStart(text, start),
  end: text.indexOf('\n', end) + 1 || text.length,
});

/** Checks whether a span shares its lines with nothing but a comma, a comment or the dash of a list item. */
export function hasOwnLines(text: string, span: Span): boolean {
  const { start, end } = toWholeLines(text, span);
  return /^\s*(- +)?$/.test(text.slice(start, span.start)) && /^,?\s*(#|$)/.test(text.slice(span.end, end).trimStart());
}
