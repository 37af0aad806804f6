import * as z from 'zod';
import { Duration } from '../config/duration.js';
import { parseDurationOrZero } from '../config/parse-duration.js';
import { PlaybookSchema } from '../config/playbook.js';
import { parsedText } from '../config/schema-issues.js';
import { SecretSource } from '../config/secret-source.js';
import { tlsSettingsSchema } from '../config/tls-settings.js';

export const SOURCE_KINDS = ['http', 'prometheus', 'command', 'tcp', 'tls', 'promql', 'api', 'sql'] as const;

const text = (description: string, max = 4_000) => z.string().min(1).max(max).optional().describe(description);
const roles = (description: string) => z.array(z.string().min(1)).min(1).max(20).optional().describe(description);
const scope = (description: string) => z.enum(['node', 'cluster']).optional().describe(description);

export const SourceSchema = z
  .strictObject({
    http: text('A URL to GET. A JSON body is parsed.'),
    prometheus: text('The URL of an endpoint in the Prometheus text format.'),
    command: text("A read-only shell command that runs on the node's host. JSON output is parsed."),
    tcp: text('A host:port to connect to.'),
    tls: z
      .string({ error: 'must be the `host:port` of a TLS probe (certificates and keys belong in `tlsConfig`)' })
      .min(1)
      .optional()
      .describe('A host:port whose certificate is read.'),
    promql: text('A PromQL instant query, sent to the server configured in `tools.prometheus`.'),
    api: text("A read-only request to one of the service's own APIs, such as `pd GET /pd/api/v1/config`."),
    sql: text("A statement, which is run as the service's `sql` setting says. The value is a list of rows.", 8_000),
    query: text("The name of one of the service's `queries`."),
    with: z
      .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
      .optional()
      .describe("The values of that query's parameters."),
    format: z
      .enum(['auto', 'prometheus', 'info'])
      .optional()
      .describe(
        'How an http, command or api response is parsed. `auto` parses valid JSON as JSON, and anything else as text.',
      ),
    scope: scope('Whether the source is read for each node (the default), or once for the whole cluster.'),
    roles: roles('The roles of the nodes that have this source. The default is all.'),
    every: Duration.optional().describe('The time between reads, such as `30s`. At most `24h`.'),
    timeout: Duration.optional().describe(
      'The time allowed for one read. The default is `5s`, and the most is `60s`, or `10s` for a query.',
    ),
    on: text("The host on which a command runs, or `medic` for Medic's own machine. The default is the node's host."),
    readOnly: z
      .boolean()
      .optional()
      .describe(
        'Set to true to allow a command that you know is read-only but that Medic cannot verify. This setting is allowed in medic.yaml, but not in a separate checks file.',
      ),
    token: SecretSource.optional().describe(
      'A bearer token. HTTP credentials are sent only over HTTPS or to loopback.',
    ),
    user: text('The user name that goes with `password`.'),
    password: SecretSource.optional().describe('For an `http`, `prometheus` or `redis` source.'),
    tlsConfig: tlsSettingsSchema('a source').optional().describe('An empty mapping turns on TLS for a `redis` source.'),
  })
  .describe('a source');

export type SourceEntry = z.infer<typeof SourceSchema>;

type Protocols = readonly { readonly name: string; readonly description: string }[];

/** Builds the schema of a data source, with an extra key for each service-specific protocol. */
export const buildSourceSchema = (protocols: Protocols): z.ZodType<SourceEntry> =>
  SourceSchema.extend(Object.fromEntries(protocols.map(({ name, description }) => [name, text(description)]))).describe(
    'a source',
  );

const Scalar = z.union([z.string().max(1_000), z.number()]);
const Parameter = z.union([Scalar, z.boolean(), z.array(Scalar).max(100)], {
  error: 'must be a number, text, a boolean or a list of at most 100 items',
});

/** Unlike other durations, `for` may be zero, so that a team can make a built-in check fail at once. */
const Delay = z.preprocess(
  (value) => (value === 0 ? '0s' : value),
  parsedText(parseDurationOrZero, 'must be a duration like `30s` or `1h`'),
);

const SHOWN_EXPRESSION_ERROR = {
  error:
    'must be an expression, or one `label: expression` whose label has at most 40 letters, digits, spaces, `.` or `-`',
};

const ShownExpression = z.union(
  [
    z.string().min(1),
    z
      .record(z.string().regex(/^[\w .-]{1,40}$/), z.string().min(1))
      .refine((entry) => Object.keys(entry).length === 1, SHOWN_EXPRESSION_ERROR),
  ],
  SHOWN_EXPRESSION_ERROR,
);

const CheckId = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,62}$/, { error: 'must be lower-case words joined by `-`, like `no-leader`' });

/** A playbook inside a check. The check supplies the playbook's other settings. */
export const RepairSchema = z
  .strictObject(PlaybookSchema.shape)
  .pick({ name: true, title: true, refutedBy: true, effect: true, risk: true, parameters: true, steps: true })
  .partial({ name: true, refutedBy: true, effect: true })
  .describe('a repair');

/** Validated separately, because a union would report a mistake deep in a step as a mistake in the whole repair. */
export const DEFERRED_REPAIR = z
  .unknown()
  .optional()
  .describe('The name of a playbook, or a playbook written in place.');

export const CheckSchema = z
  .strictObject({
    id: CheckId.describe('The name of the check. An entry without `when` tunes the existing check with this ID.'),
    title: text('What is wrong when the check fails. It may contain {{node}}, {{role}} and parameters.', 200),
    severity: z
      .enum(['critical', 'high', 'medium', 'info'])
      .optional()
      .describe('The default is `medium`. An `info` check opens no ticket.'),
    when: text('A CEL expression that is true while the check fails.'),
    for: Delay.optional().describe('How long `when` must stay true before the check fails, such as `2m`.'),
    roles: roles(
      'The roles of the nodes to check. The default is every role for which the data sources of the check are defined.',
    ),
    scope: scope(
      'Whether the check is evaluated for each node, or once for the whole cluster. By default, this is inferred from `when`.',
    ),
    params: z
      .record(z.string().regex(/^[a-zA-Z]\w*$/), Parameter)
      .optional()
      .describe('Named thresholds, which expressions use as `params.NAME`.'),
    show: z
      .array(ShownExpression)
      .max(10)
      .optional()
      .describe(
        'Expressions whose values the ticket shows, each optionally as `label: expression`. The default is the values that `when` compares.',
      ),
    evidence: z
      .record(z.string().regex(/^[a-z][a-z0-9]{0,39}$/), z.string().min(1))
      .refine((values) => Object.keys(values).length <= 10, { error: 'must have at most 10 values' })
      .optional()
      .describe(
        "Named expressions. The title, advice and impact use their values as {{name}}, and a repair's parameters with `from: name`.",
      ),
    advice: text('What a person should do next.', 1_000),
    runbook: text('The name, path or URL of a runbook in the knowledge base.', 300),
    impact: text(
      'What a failure means for clients, in one sentence. It may contain the same placeholders as `title`.',
      200,
    ),
    risk: z
      .enum(['latent', 'deadline'])
      .optional()
      .describe(
        'Set if the check finds a risk, not a current failure. A `latent` risk, such as too few replicas, opens a ticket only if the check has passed before. A `deadline` risk, such as an expiring certificate, always opens one.',
      ),
    explains: z
      .array(CheckId)
      .max(50)
      .optional()
      .describe(
        'The IDs of checks that fail as a result of this one. Their failures are added to the ticket for this check.',
      ),
    blocks: z
      .array(CheckId)
      .max(50)
      .optional()
      .describe('The IDs of checks whose repairs must not run while this one fails.'),
    oneTicket: z
      .boolean()
      .optional()
      .describe(
        'Set to true to report the failures of this check on all nodes in one ticket, instead of one for each node.',
      ),
    symptom: z
      .union([CheckId.transform((id) => [id]), z.array(CheckId).min(1).max(50)], {
        error: 'must be the ID of a check, or a list of at most 50',
      })
      .optional()
      .describe(
        'The checks whose failure this condition can cause. It then opens no ticket itself, and is tested as a cause when one of them fails.',
      ),
    repair: DEFERRED_REPAIR,
    enabled: z.boolean().optional().describe('Set to false to turn the check off.'),
  })
  .describe('a check');

export type CheckEntry = z.infer<typeof CheckSchema>;

const SOURCES_DESCRIPTION = 'Named data sources, such as URLs or commands, that checks can read.';
const CHECKS_DESCRIPTION = 'Checks, and the paths of files or folders that contain more of them.';

export const buildChecksFileSchema = (protocols: Protocols) =>
  z
    .strictObject({
      sources: z.record(z.string(), buildSourceSchema(protocols)).optional().describe(SOURCES_DESCRIPTION),
      checks: z.array(CheckSchema).optional().describe('The checks.'),
      ...CheckSchema.partial().shape,
    })
    .describe('a checks file');

/** Validated later and entry by entry, so that one mistake does not make all of medic.yaml unusable. */
export const CHECK_FIELDS = {
  sources: z.unknown().optional().describe(SOURCES_DESCRIPTION),
  checks: z.unknown().optional().describe(CHECKS_DESCRIPTION),
};
