import * as z from 'zod';
import { crossCheck } from '../../src/config/cross-check.js';
import { Duration } from '../../src/config/duration.js';
import { SubjectKubernetes } from '../../src/config/kubernetes.js';
import { checkUniqueNames, shortNameSchema } from '../../src/config/name.js';
import { listPlaceholders } from '../../src/playbooks/fill.js';
import { normalisePath } from '../../src/policy/classifiers/paths.js';
import { isReadable } from '../../src/policy/classifiers/restricted-paths.js';
import { literal } from '../../src/policy/shell/words.js';
import type { SubjectSettings } from '../../src/subject/settings.js';
import { REPLICATION_SETTINGS, Roles } from './replication-settings.js';

const MAX_NODES = 200;
const MAX_PATHS = 8;
const MAX_START_RULES = 20;
const MAX_OPERATIONS = 30;
const MAX_OPERATION_MS = 600_000;
const PLACEHOLDERS = ['node', 'role', 'host', 'hostname', 'port', 'address', 'unit', 'cluster'];

const processName = (error: string) => z.string().regex(/^[A-Za-z0-9_][A-Za-z0-9_.@-]{0,254}$/, { error });

const HostPath = z
  .string()
  .regex(/^\/[^\p{Cc}*?]{1,1000}$/u, { error: 'must be an absolute path on the host, without wildcards' })
  .transform(normalisePath)
  .refine((path) => path !== '/', { error: 'must not be the root directory' });

const ReadableFile = HostPath.refine((path) => isReadable(literal(path)), {
  error: 'must be a file that Medic may read; policy treats this path as a secret',
});

const NODE_DEFAULTS = {
  unit: processName('must be a systemd unit name, such as `nginx`')
    .transform((name) => name.replace(/\.service$/, ''))
    .optional()
    .describe('The systemd unit that runs the node.'),
  container: processName('must be a container name, such as `web`')
    .optional()
    .describe('The container that runs the node. Its host must set `containers`.'),
  port: z.int().min(1).max(65_535).optional().describe("The TCP port that Medic connects to, at the host's address."),
  logFiles: z.array(ReadableFile).max(MAX_PATHS).optional().describe('Log files that Medic reads during an incident.'),
  configFiles: z
    .array(ReadableFile)
    .max(MAX_PATHS)
    .optional()
    .describe('Configuration files that Medic reads during an incident.'),
  dataDirs: z
    .array(HostPath)
    .max(MAX_PATHS)
    .optional()
    .describe('Data directories, or `[]` for none. Commands that delete or overwrite them are forbidden.'),
};

const Node = z
  .strictObject({
    name: shortNameSchema('web-1').optional().describe("The node's name. Defaults to the name of its host."),
    host: z.string().describe('The name of the entry in `hosts` that runs the node.'),
    role: shortNameSchema('replica').optional().describe('A label that checks can select. Defaults to `node`.'),
    ...NODE_DEFAULTS,
  })
  .describe('a node')
  .transform((node) => ({ ...node, name: node.name ?? node.host }));

const UnsafeStart = z
  .strictObject({
    check: z.string().min(1).max(63).describe('The ID of a check that must pass before a node is started or resumed.'),
    roles: Roles.optional().describe('The roles of the nodes whose start depends on the check. The default is all.'),
    on: z
      .enum(['peers', 'self'])
      .optional()
      .describe(
        'Where the check must pass: on every other node that it applies to (the default), or on the node itself.',
      ),
  })
  .describe('a condition for starting a node');

const Operation = z
  .strictObject({
    run: z
      .string()
      .trim()
      .min(1)
      .max(2_000)
      .refine((command) => listPlaceholders(command).every((name) => PLACEHOLDERS.includes(name)), {
        error: `must use only these placeholders: ${PLACEHOLDERS.join(', ')}`,
      })
      .describe("The command, which runs on the node's host."),
    description: z.string().min(1).max(200).optional().describe('What it does, for the approver and for Claude.'),
    roles: Roles.optional().describe('The roles of the nodes on which it may run. The default is all.'),
    stops: z
      .boolean()
      .optional()
      .describe('Whether it takes the node out of service. True by default, except for `validate` and `reload`.'),
    starts: z
      .boolean()
      .optional()
      .describe('Whether it is refused while a start is unsafe. By default, true only for `start` and `restart`.'),
    irreversible: z.string().min(1).max(200).optional().describe('What is lost for good, if anything.'),
    timeout: Duration.refine((ms) => ms >= 1_000 && ms <= MAX_OPERATION_MS, { error: 'must be between 1s and 10m' })
      .optional()
      .describe('The time allowed for the command. The default is 2m.'),
  })
  .describe('an operation');

const Exec = z
  .strictObject({
    container: shortNameSchema('postgres')
      .optional()
      .describe('Defaults to the container that exposes `port`, or else the main one.'),
    setup: z.string().max(2_000).optional().describe('Shell text that runs before each command, such as an `export`.'),
  })
  .describe('the way to run commands in pods');

export const SERVICE_SETTINGS = {
  ...NODE_DEFAULTS,
  kubernetes: SubjectKubernetes.optional(),
  exec: z
    .union([z.literal(false), Exec], { error: 'must be `false`, or a mapping with `container` or `setup`' })
    .optional()
    .describe('How declared commands run in pods, or `false` to run none.'),
  nodes: z
    .array(Node)
    .min(1)
    .max(MAX_NODES)
    .check(crossCheck(checkUniqueNames))
    .optional()
    .describe('The nodes of the service. Defaults to one node on each host.'),
  minUp: z
    .union([z.int().min(0), z.literal('majority')], { error: 'must be a whole number of at least 0, or `majority`' })
    .optional()
    .describe('The number of nodes that must stay up, or `majority`. Defaults to all but one.'),
  ...REPLICATION_SETTINGS,
  unsafeStart: z
    .array(UnsafeStart)
    .max(MAX_START_RULES)
    .optional()
    .describe(
      'The checks that make it unsafe to start or resume a node, unless they pass. Defaults to the critical checks that are limited to other roles.',
    ),
  operations: z
    .record(shortNameSchema('reload'), Operation)
    .refine((all) => Object.keys(all).length <= MAX_OPERATIONS, {
      error: `must have at most ${MAX_OPERATIONS} entries`,
    })
    .optional()
    .describe("The service's own operations, such as `validate`, `reload`, `restart` and `switchover`."),
};

export type NodeSettings = z.output<typeof Node>;
export type ServiceSettings = SubjectSettings & { readonly autonomy?: string } & z.output<
    z.ZodObject<typeof SERVICE_SETTINGS>
  >;
