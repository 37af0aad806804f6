import { basename } from 'node:path';
import * as z from 'zod';
import { Duration } from './duration.js';
import { NAME } from './name.js';
import { parseYaml } from './yaml-file.js';
import type { YamlText } from './yaml-source.js';

const Text = z.string().trim().min(1);
const ShortName = z.string().regex(NAME, { error: 'must be a short name like `free-disk-space`' });
const MAX_STEPS = 8;

/** A parameter's source and allowed values. */
const Parameter = z
  .strictObject({
    /** A fact about the target that its subject provides, such as `host` or `unit`. If omitted, `default` is used. */
    from: ShortName.optional(),
    type: z.enum(['name', 'path', 'integer', 'text']).default('name'),
    default: z.union([z.string(), z.int()]).optional(),
    min: z.int().optional(),
    max: z.int().optional(),
  })
  .describe('a parameter')
  .refine((one) => one.from !== undefined || one.default !== undefined, {
    error: 'needs a value: set `from` to a fact about the target, or set a `default`',
  });

/** A step's rollback: a command, a play, or the reason that there is none. */
const Undo = z
  .strictObject({
    run: Text.optional(),
    play: Text.optional(),
    needless: Text.optional(),
    impossible: Text.optional(),
  })
  .describe('an undo entry')
  .refine((undo) => Object.keys(undo).length === 1, {
    error:
      'must have exactly one of `run`, `play`, `needless` (nothing to roll back) or `impossible`; the last two take the reason',
  });

const STEP_KIND_ERROR = 'must have exactly one of `check`, `run`, `play` or `action`';

const Step = z
  .strictObject({
    /** A query that must exit with 0, or the plan stops. */
    check: Text.optional(),
    /** A command on a host. */
    run: Text.optional(),
    /** Path of an Ansible play, relative to the playbook's folder. */
    play: Text.optional(),
    /** The name of a built-in action. */
    action: ShortName.optional(),
    /** The host to run on. Defaults to the target's host. */
    on: Text.optional(),
    describe: Text.optional(),
    variables: z
      .record(z.string().regex(/^[a-z_][a-z0-9_]*$/i), z.union([z.string(), z.number(), z.boolean()]))
      .optional(),
    timeout: Duration.optional(),
    undo: Undo.optional(),
  })
  .describe('a step')
  .superRefine((step, context) => {
    const reportIssue = (message: string) => context.addIssue({ code: 'custom', message, path: [], input: {} });
    const stepKinds = [step.check, step.run, step.play, step.action].filter((stepKind) => stepKind !== undefined);
    if (stepKinds.length !== 1) return reportIssue(STEP_KIND_ERROR);
    const changes = step.run !== undefined || step.play !== undefined;
    if (changes && !step.describe) reportIssue('needs a `describe` field that says what the step does');
    if (changes && !step.undo) reportIssue('needs an `undo` field that says how to roll the step back');
    if (!changes && step.undo)
      reportIssue('must not have `undo`: a check changes nothing, and an action has its own rollback');
    if (step.action !== undefined && (step.on || step.describe || step.timeout))
      reportIssue('is a built-in action: remove every field except `action`');
    if (step.variables && step.play === undefined) reportIssue('has `variables`, which are only allowed with `play`');
  });

export const PlaybookSchema = z
  .strictObject({
    version: z.literal(1),
    name: ShortName,
    title: Text,
    subjects: z.array(ShortName).min(1),
    cures: z.array(ShortName).min(1),
    refutedBy: Text,
    effect: Text,
    risk: Text,
    parameters: z.record(z.string().regex(/^[a-z][a-zA-Z0-9]*$/), Parameter).default({}),
    steps: z.array(Step).min(1).max(MAX_STEPS),
  })
  .describe('a playbook');

export type PlaybookDefinition = z.output<typeof PlaybookSchema>;
export type PlaybookStep = PlaybookDefinition['steps'][number];
export type PlaybookParameter = z.output<typeof Parameter>;

/** Reads `playbooks/<name>.yaml`. Throws `MEDIC_CONFIG_*` with line and column. */
export function parsePlaybook(text: YamlText): PlaybookDefinition {
  const called = basename(text.path).replace(/\.ya?ml$/, '');
  return parseYaml(
    text,
    PlaybookSchema.refine(({ name }) => name === called, {
      path: ['name'],
      error: `must be \`${called}\` to match the file name`,
    }),
  );
}
