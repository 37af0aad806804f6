import * as z from 'zod';
import { ChangeSchema } from '../changes/kinds.js';
import { isCauseClassName } from '../domain/diagnosis/cause.js';
import { MAX_PROBE_TEXT_LENGTH } from '../domain/diagnosis/probe.js';
import { Duration } from './duration.js';
import { NAME } from './name.js';

const Text = z.string().trim().min(1);
const ShortName = z.string().regex(NAME, { error: 'must be a short name like `free-disk-space`' });
const TypeName = z
  .string()
  .regex(/^[A-Za-z][A-Za-z0-9-]{0,39}$/, { error: 'must be a service type like `service`' })
  .toLowerCase();
const MAX_STEPS = 8;

const Parameter = z
  .strictObject({
    from: ShortName.optional().describe("The node's property or the check's evidence that supplies the value."),
    type: z
      .enum(['name', 'path', 'integer', 'text'])
      .default('name')
      .describe("`text` is allowed only in a play's `variables` and in a `change`."),
    default: z.union([z.string(), z.int()]).optional().describe('Used if `from` is not set or has no value.'),
    min: z.int().optional(),
    max: z.int().optional(),
  })
  .describe('a parameter')
  .refine((one) => one.from !== undefined || one.default !== undefined, {
    error: 'needs a value: set `from` to a property of the target node (such as `host`), or set a `default`',
  });

/** A step's rollback: a command, an Ansible play, or the reason why the step cannot be rolled back. */
const Undo = z
  .strictObject({
    run: Text.optional().describe('A command that undoes the step.'),
    play: Text.optional().describe('A play that undoes the step.'),
    needless: Text.optional().describe('Why nothing needs to be undone.'),
    impossible: Text.optional().describe('Why the step cannot be undone. It then needs two approvers.'),
  })
  .describe('an undo entry')
  .refine((undo) => Object.keys(undo).length === 1, {
    error:
      'must have exactly one of `run`, `play`, `needless` (nothing to roll back) or `impossible`; for `needless` and `impossible`, give the reason as the value',
  });

const STEP_KIND_ERROR = 'must have exactly one of `check`, `run`, `play`, `action`, `operation` or `change`';

const Step = z
  .strictObject({
    check: Text.optional().describe('A read-only command. The plan stops unless it exits with 0.'),
    run: Text.optional().describe('A command.'),
    play: Text.optional().describe("The path of an Ansible play, relative to the playbook's folder."),
    action: ShortName.optional().describe('A built-in repair. The step can have no other key.'),
    operation: ShortName.optional().describe("One of the service's `operations`. The step can have no other key."),
    change: ChangeSchema.optional().describe(
      'A typed change, for which Medic generates the rollback. The step can have no other key.',
    ),
    on: Text.optional().describe('The host to run on. The default is that of the node that is being repaired.'),
    describe: Text.optional().describe('What the step does. Required for `run` and `play`.'),
    variables: z
      .record(z.string().regex(/^[a-z_][a-z0-9_]*$/i), z.union([z.string(), z.number(), z.boolean()]))
      .optional()
      .describe('The variables of a play.'),
    timeout: Duration.optional().describe('The default is `20s` for a check, `1m` for a command and `5m` for a play.'),
    stops: z
      .literal(false)
      .optional()
      .describe('Set to false if a `run` command of unknown effect takes no node out of service.'),
    undo: Undo.optional().describe('Exactly one way to roll back. Required for `run` and `play`.'),
  })
  .describe('a step')
  .superRefine((step, context) => {
    const reportIssue = (message: string) => context.addIssue({ code: 'custom', message, path: [], input: {} });
    const stepKinds = [step.check, step.run, step.play, step.action, step.operation, step.change].filter(
      (stepKind) => stepKind !== undefined,
    );
    if (stepKinds.length !== 1) return reportIssue(STEP_KIND_ERROR);
    if (step.change && Object.keys(step).length > 1)
      return reportIssue('is a typed change: remove every field except `change`');
    if (step.operation && Object.keys(step).length > 1)
      return reportIssue('is an operation: remove every field except `operation`');
    const changes = step.run !== undefined || step.play !== undefined;
    if (changes && !step.describe) reportIssue('needs a `describe` field that says what the step does');
    if (changes && !step.undo) reportIssue('needs an `undo` field that says how to roll the step back');
    if (!changes && step.undo)
      reportIssue('must not have `undo`: a check changes nothing, and an action has its own rollback');
    if (step.action !== undefined && (step.on || step.describe || step.timeout))
      reportIssue('is a built-in action: remove every field except `action`');
    if (step.stops === false && step.run === undefined) reportIssue('has `stops`, which is only allowed with `run`');
    if (step.variables && step.play === undefined) reportIssue('has `variables`, which are only allowed with `play`');
  })
  .overwrite((step) =>
    step.operation && Object.keys(step).length === 1
      ? { change: { kind: 'run-operation' as const, name: step.operation } }
      : step,
  );

const MAX_QUERY_LENGTH = 2_200;
const MAX_VALUE_LENGTH = 8_192;
const FactValue = z.string().max(MAX_VALUE_LENGTH).nullable();

/** Detects the problem that a playbook repairs, with a read-only query and a condition on the query's result. */
const Probe = z
  .strictObject({
    query: Text.max(MAX_QUERY_LENGTH)
      .regex(/^(\S+\$ |\S+ (\S+ )?GET \/)/, {
        error: 'must be `HOST$ COMMAND` or `API GET /PATH`',
      })
      .describe('A read such as `kv-1$ df -h` or `pd GET /pd/api/v1/stores`. A node name may precede `GET`.'),
    faultWhen: z
      .discriminatedUnion('result', [
        z.strictObject({ result: z.enum(['contains', 'lacks']), text: z.string().min(1).max(MAX_PROBE_TEXT_LENGTH) }),
        z.strictObject({ result: z.enum(['succeeds', 'fails']) }),
      ])
      .describe('The result that shows the fault.'),
    difference: z
      .strictObject({ healthy: FactValue.optional(), current: FactValue })
      .optional()
      .describe('The values that a query to the `diff` API must report. `null` means that the item does not exist.'),
  })
  .describe('a probe')
  .refine(({ query, difference }) => /^diff GET \/.*\?fact=/.test(query) === (difference !== undefined), {
    error: 'must have `difference` if `query` is like `diff GET /...?fact=...`, and must not have it otherwise',
  });

export const PlaybookSchema = z
  .strictObject({
    version: z.literal(1),
    name: ShortName.describe('The name of the file, without `.yaml`.'),
    title: Text.describe('What the repair does. Tickets show it, and a model chooses the playbook by it.'),
    subjects: z.array(TypeName).min(1).describe('The types of service that it applies to.'),
    roles: z
      .array(Text)
      .min(1)
      .optional()
      .describe('With a `probe`, the roles of the nodes that it applies to. The default is all.'),
    cures: z
      .array(
        z.string().refine((name) => NAME.test(name) || isCauseClassName(name), {
          error: 'must be a short name like `disk-full`',
        }),
      )
      .min(1)
      .describe('The causes, or the IDs of the checks, that it repairs.'),
    claim: Text.optional().describe('With a `probe`, the cause in a sentence.'),
    observedIn: Text.optional().describe('The ticket whose unverified recovery it repeats.'),
    refutedBy: Text.describe('A finding that would show that the diagnosis is wrong.'),
    effect: Text.describe('What the approver can expect.'),
    risk: Text.describe('What could go wrong.'),
    parameters: z
      .record(z.string().regex(/^[a-z][a-zA-Z0-9]*$/), Parameter)
      .default({})
      .describe('Values that the steps use as `{{NAME}}`.'),
    probe: Probe.optional().describe('A query that detects the fault, so that no other diagnosis is needed.'),
    steps: z
      .array(Step)
      .min(1)
      .max(MAX_STEPS)
      .describe('Each has exactly one of `check`, `run`, `play`, `action`, `operation` and `change`.'),
  })
  .describe('a playbook')
  .refine(({ probe, roles, claim }) => probe !== undefined || (roles ?? claim) === undefined, {
    error: 'needs a `probe`, because it has `roles` or `claim`',
  });

export type PlaybookDefinition = z.output<typeof PlaybookSchema>;
export type PlaybookStep = PlaybookDefinition['steps'][number];
export type PlaybookProbe = z.output<typeof Probe>;
export type PlaybookParameter = z.output<typeof Parameter>;
