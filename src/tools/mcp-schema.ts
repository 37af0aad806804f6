/** A JSON Schema from an MCP server. Nothing in it is trusted, not even the types of its keywords. */
export type Schema = Readonly<Record<string, unknown>>;

export const isRecord = (value: unknown): value is Schema =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const asRecord = (value: unknown): Schema => (isRecord(value) ? value : {});
const asList = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** A limit for each value is needed because references can form a cycle. */
const MAX_SUBSCHEMAS = 200;

/**
 * Resolves `$ref`, `allOf`, `anyOf` and `oneOf` into plain schemas, of which a value must match one. A part that cannot
 * be resolved allows any value, so the result is never stricter than the server.
 */
export function listAlternatives(root: Schema, schema: unknown): readonly Schema[] {
  let left = MAX_SUBSCHEMAS;
  const expand = (part: unknown): readonly Schema[] => {
    if (left-- <= 0) return [{}];
    const { $ref, allOf, anyOf, oneOf, ...own } = asRecord(part);
    const choices = [asList(anyOf), asList(oneOf)].filter(({ length }) => length > 0 && length <= left);
    const parts = [...(typeof $ref === 'string' ? [resolve(root, $ref)] : []), ...asList(allOf).slice(0, left)];
    return [...parts.map(expand), ...choices.map((list) => list.flatMap(expand))].reduce(combine, [own]);
  };
  return expand(schema);
}

function resolve(root: Schema, reference: string): unknown {
  const [start, ...keys] = reference.split('/').map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
  return start === '#' ? keys.reduce<unknown>((part, key) => (part as Schema | null)?.[key], root) : {};
}

const combine = (outer: readonly Schema[], inner: readonly Schema[]): readonly Schema[] =>
  outer.length * inner.length > MAX_SUBSCHEMAS
    ? outer
    : outer.flatMap((a) =>
        inner.map((b) => ({
          ...b,
          ...a,
          properties: { ...asRecord(b.properties), ...asRecord(a.properties) },
          required: [...asList(b.required), ...asList(a.required)],
        })),
      );

export function getJsonType(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

const JSON_TYPES: readonly unknown[] = ['string', 'number', 'integer', 'boolean', 'array', 'object', 'null'];

/** Lists the JSON types that a plain schema allows, or none if it does not say. */
export function listTypes(schema: Schema): readonly string[] {
  const types = schema.type === undefined ? (listAllowedValues(schema) ?? []).map(getJsonType) : [schema.type].flat();
  return [...new Set(types)].filter((type): type is string => JSON_TYPES.includes(type));
}

/** Returns `null` if the schema has no fixed values. */
export function listAllowedValues(schema: Schema): readonly unknown[] | null {
  if (schema.const !== undefined) return [schema.const];
  return asList(schema.enum).length > 0 ? asList(schema.enum) : null;
}

const selectByType = (alternatives: readonly Schema[], type: string): readonly Schema[] =>
  alternatives.filter((one) => listTypes(one).includes(type) || listTypes(one).length === 0);

/** Returns the schema of an array's items. The positions of a tuple are not told apart. */
export const getItemSchema = (alternatives: readonly Schema[]): Schema => ({
  anyOf: selectByType(alternatives, 'array').flatMap(({ items = {}, prefixItems }) =>
    [items, asList(prefixItems)].flat(),
  ),
});

export interface Field {
  readonly name: string;
  readonly schema: Schema;
  readonly isRequired: boolean;
}

/** Lists an object's fields, the required ones first. A field is required only if every alternative requires it. */
export function listFields(alternatives: readonly Schema[]): readonly Field[] {
  const objects = selectByType(alternatives, 'object');
  const names = new Set(objects.flatMap(({ properties }) => Object.keys(asRecord(properties))));
  const fields = [...names].map((name) => {
    const anyOf = objects.flatMap((one) => asRecord(one.properties)[name] ?? (isOpen(one) ? {} : []));
    // Some servers list an argument as required although they fill in its default.
    const hasDefault = anyOf.some((one) => asRecord(one).default !== undefined);
    const isRequired = !hasDefault && objects.every(({ required }) => asList(required).includes(name));
    return { name, schema: { anyOf }, isRequired };
  });
  return fields.sort((a, b) => Number(b.isRequired) - Number(a.isRequired));
}

/**
 * Checks whether an object takes fields that it does not list. JSON Schema allows them by default, but a server then
 * ignores a misspelt filter, and its answer misleads.
 */
export const isOpen = ({ properties, additionalProperties, patternProperties }: Schema): boolean =>
  Boolean(patternProperties || (additionalProperties ?? Object.keys(asRecord(properties)).length === 0));
