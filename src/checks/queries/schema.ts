import * as z from 'zod';
import { Patterns } from '../console/schema.js';
import { SourceSchema } from '../schema.js';
import { PARAMETER_TYPES } from './parameters.js';

export const MAX_STATEMENT_LENGTH = 4_000;

const Choice = z.string().regex(/^\w[\w./:@-]{0,127}$/, { error: 'must have only letters, digits and `_./:@-`' });

const ParameterType = z.union([z.enum(PARAMETER_TYPES), z.array(Choice).min(1).max(20)], {
  error: `must be ${PARAMETER_TYPES.join(', ')}, or a list of at most 20 allowed values`,
});

export const QuerySchema = SourceSchema.pick({
  command: true,
  http: true,
  sql: true,
  format: true,
  scope: true,
  roles: true,
  timeout: true,
  on: true,
  token: true,
  user: true,
  password: true,
  tlsConfig: true,
})
  .extend({
    description: z.string().trim().min(1).max(200).describe('What the query shows. Claude chooses queries by it.'),
    parameters: z
      .record(z.string().regex(/^[a-zA-Z]\w{0,39}$/), ParameterType)
      .refine((parameters) => Object.keys(parameters).length <= 8, { error: 'must have at most 8 parameters' })
      .optional()
      .describe('The type of each value that a caller supplies. The query uses it as `{{NAME}}`.'),
  })
  .describe('a query');

const script = (description: string) => z.string().trim().min(1).max(8_000).describe(description);

export const SqlSchema = z
  .strictObject({
    command: script(
      'A shell command that runs the statement in $MEDIC_SQL, and prints one JSON object for each row, or `format: tsv` and then what `mysql --batch` prints.',
    ),
    on: SourceSchema.shape.on,
    free: z
      .strictObject({
        command: script(
          'Like `sql.command`, but under a database role that cannot change anything. It may use $MEDIC_DATABASE, and print `database: NAME` first.',
        ),
        allow: Patterns.optional().describe('Regular expressions, one of which a whole statement must match.'),
        check: script('A statement that returns one row for each way in which that role could change something.'),
        harmless: Patterns.optional().describe('Regular expressions for the rows of `check` that do not count.'),
        setup: script('The statements that create the role. `medic doctor` prints them.'),
      })
      .nullish()
      .describe('Lets Claude write its own SQL. Set it to `null` to turn that off.'),
  })
  .describe('how to run SQL');

export type SqlSettings = z.infer<typeof SqlSchema>;

/** Validated later and entry by entry, like `sources`. */
export const QUERY_FIELDS = {
  queries: z.unknown().optional().describe('Named read-only queries, which Claude and sources can use.'),
  sql: z.unknown().optional().describe('How to run SQL on a node.'),
  console: z.unknown().optional().describe('A SQL client, admin socket or CLI for approved statements.'),
};
