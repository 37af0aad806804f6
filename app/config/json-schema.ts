import * as z from 'zod';
import { ConsoleSchema } from '../../src/checks/console/schema.js';
import { QUERY_FIELDS, QuerySchema, SqlSchema } from '../../src/checks/queries/schema.js';
import {
  buildChecksFileSchema,
  CHECK_FIELDS,
  CheckSchema,
  DEFERRED_REPAIR,
  RepairSchema,
} from '../../src/checks/schema.js';
import { PlaybookSchema } from '../../src/config/playbook.js';
import { readConfigText } from '../../src/config/yaml-file.js';
import { listSourceProtocols } from '../../subjects/registry.js';
import { Host } from './host-schema.js';
import { buildMedicConfigSchema } from './medic.js';
import { HostSelector } from './select-hosts.js';
import { COMMON_FIELDS } from './subject.js';
import { loadConfigModules } from './subject-modules.js';

export type SchemaName = 'medic' | 'checks' | 'playbook';

const ChecksFileSchema = buildChecksFileSchema(listSourceProtocols());

const SCHEMAS: Readonly<Record<SchemaName, () => z.ZodType>> = {
  medic: buildMedicConfigSchema,
  checks: () => ChecksFileSchema,
  playbook: () => PlaybookSchema,
};

/** Full schemas for editors. medic.yaml's own schema accepts anything here, as entries are validated later. */
const DEFERRED = new Map<z.core.$ZodType, z.ZodType>([
  [QUERY_FIELDS.queries, z.record(z.string(), QuerySchema)],
  [QUERY_FIELDS.sql, SqlSchema],
  [QUERY_FIELDS.console, ConsoleSchema.partial().describe('a console')],
  [CHECK_FIELDS.sources, ChecksFileSchema.shape.sources],
  [CHECK_FIELDS.checks, z.union([z.string(), z.array(z.union([z.string(), CheckSchema]))])],
]);

/** `configFile` is a medic.yaml whose modules add service types. The rest of it need not be valid. */
export async function loadJsonSchema(name: SchemaName, configFile: string | null): Promise<object> {
  if (name === 'medic' && configFile !== null)
    await loadConfigModules({ path: configFile, text: (await readConfigText(configFile)).text });
  const repair = { ...convert(z.union([z.string(), RepairSchema])), $schema: undefined };
  return { ...convert(SCHEMAS[name]()), ...(name !== 'playbook' && { definitions: { repair } }) };
}

function convert(schema: z.ZodType): object {
  return z.toJSONSchema(schema, {
    // Editors support this JSON Schema version best.
    target: 'draft-7',
    io: 'input',
    unrepresentable: 'any',
    override: ({ zodSchema, jsonSchema }) => {
      const actual = DEFERRED.get(zodSchema);
      if (zodSchema === DEFERRED_REPAIR) jsonSchema.allOf = [{ $ref: '#/definitions/repair' }];
      allowAnyCase(jsonSchema);
      if (jsonSchema.properties?.use) {
        jsonSchema.required = jsonSchema.required?.filter((key) => key !== 'type');
        jsonSchema.anyOf = [{ required: ['type'] }, { required: ['use'] }];
      }
      allowServicesKey(jsonSchema);
      if (zodSchema === COMMON_FIELDS.hosts) allowSharedHosts(jsonSchema);
      if (actual) Object.assign(jsonSchema, convert(actual), { $schema: undefined });
    },
  });
}

/** People write `services` for the schema's `subjects`. Either is valid, but not both. */
function allowServicesKey(schema: z.core.JSONSchema.BaseSchema): void {
  const { properties, required } = schema;
  if (!properties?.subjects || properties.services) return;
  // The list at the top level of medic.yaml is most of the schema, so it is not repeated.
  const same = properties.version ? { $ref: '#/properties/services' } : properties.subjects;
  const renamed = Object.entries(properties).map(([key, value]) => [key === 'subjects' ? 'services' : key, value]);
  schema.properties = {
    ...Object.fromEntries(renamed),
    subjects: { description: 'The older name of `services`.', allOf: [same] },
  };
  schema.not = { required: ['services', 'subjects'] };
  if (!required?.includes('subjects')) return;
  schema.required = required.filter((key) => key !== 'subjects');
  schema.allOf = [{ anyOf: [{ required: ['services'] }, { required: ['subjects'] }] }];
}

/** A service's own schema does not know names and groups, because they are replaced before it is validated. */
function allowSharedHosts(schema: z.core.JSONSchema.BaseSchema): void {
  const choices = z.union([z.array(z.union([Host, HostSelector, z.string()])), HostSelector, z.string()]);
  Object.assign(schema, convert(choices), { $schema: undefined, type: undefined, items: undefined });
}

/** Keeps the usual spelling for completion. A JSON Schema pattern has no flags, so it lists both cases of each letter. */
function allowAnyCase(schema: z.core.JSONSchema.BaseSchema): void {
  const words = schema.enum ?? (schema.const === undefined ? [] : [schema.const]);
  if (words.length === 0 || !words.every((word) => typeof word === 'string')) return;
  const patterns = words.map((word) =>
    word
      .replaceAll(/[^\w-]/g, '\\$&')
      .replaceAll(/[a-z]/gi, (letter) => `[${letter.toLowerCase()}${letter.toUpperCase()}]`),
  );
  delete schema.enum;
  delete schema.const;
  schema.anyOf = [{ enum: words }, { pattern: `^(${patterns.join('|')})$` }];
}
