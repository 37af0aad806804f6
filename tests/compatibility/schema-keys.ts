import type * as z from 'zod';

type Schema = z.core.JSONSchema._JSONSchema | undefined;

/**
 * Lists each key of a JSON Schema as a dotted path, and each enumerated value as `path=value`.
 *
 * @param resolve - Returns the schema that a `$ref` names. By default, references are not followed.
 */
export function listSchemaKeys(schema: Schema, path: string, resolve?: (reference: string) => Schema): string[] {
  if (typeof schema !== 'object') return [];
  if (schema.$ref) return listSchemaKeys(resolve?.(schema.$ref), path, resolve);
  const { properties = {}, additionalProperties, items = [], anyOf = [], oneOf = [], allOf = [] } = schema;
  const values = schema.enum ?? (schema.const === undefined ? [] : [schema.const]);
  return [
    ...values.map((value) => `${path}=${value}`),
    ...Object.entries(properties).flatMap(([key, child]) => {
      const childPath = path ? `${path}.${key}` : key;
      return [childPath, ...listSchemaKeys(child, childPath, resolve)];
    }),
    ...listSchemaKeys(additionalProperties, `${path}.*`, resolve),
    ...[items].flat().flatMap((item) => listSchemaKeys(item, `${path}[]`, resolve)),
    ...[...anyOf, ...oneOf, ...allOf].flatMap((variant) => listSchemaKeys(variant, path, resolve)),
  ];
}
