import * as z from 'zod';

const Command = z.string().trim().min(1).max(1_000);

const RELATIVE_PATH_ERROR = "must be a path relative to the service's folder, like `config/limits.yaml`";
const RelativePath = z
  .string()
  .min(1)
  .max(500)
  .refine((path) => !/^[/~]|(^|\/)\.\.(\/|$)|\n/.test(path), { error: RELATIVE_PATH_ERROR });

/** A `deploy` command must be a single plain command, so that policy can recognise it in a plan. */
const DEPLOY_COMMAND_ERROR =
  'must be a single command with `{{revision}}` as an argument; use a script if you need quotes or several commands';
const Deploy = Command.refine((text) => /^[\w@%+=:,./{} -]+$/.test(text) && text.includes('{{revision}}'), {
  error: DEPLOY_COMMAND_ERROR,
});

const Fetch = z
  .boolean()
  .optional()
  .describe(
    "Whether Medic fetches the repository's `origin` into a copy of its own, with the machine's git credentials.",
  );

/** A service's `source` setting, which says where its code is and how to deploy a revision. */
export const Source = z
  .strictObject({
    repository: z.string().min(1).describe("A clone or bare repository on Medic's machine. Medic never changes it."),
    fetch: Fetch,
    within: RelativePath.optional().describe(
      "The service's folder in the repository. Only commits that change it can be blamed.",
    ),
    running: Command.optional().describe(
      'A read-only command that prints the running revision. The policy does not check it.',
    ),
    deploy: Deploy.optional().describe(
      'One plain command that deploys `{{revision}}`, and exits once it runs, within 10 minutes. Needs `running`.',
    ),
    on: z.string().min(1).optional().describe("The host for `running` and `deploy`. The default is Medic's machine."),
    configuration: z
      .array(RelativePath)
      .max(20)
      .default([])
      .describe('The paths of the configuration, relative to `within`.'),
    schema: z
      .array(RelativePath)
      .max(20)
      .default([])
      .describe('The paths of the database schema, relative to `within`.'),
    test: Command.optional().describe('The command that tests a proposed patch.'),
  })
  // Verifying a rollback requires `running`, the command that reports the deployed revision.
  .refine(({ running, deploy }) => running !== undefined || deploy === undefined, {
    path: ['deploy'],
    error: 'needs `running` to be set too: a command that prints the deployed revision',
  })
  .describe("a service's source section");

/** A service's `configSource` setting. */
export const ConfigSource = z
  .strictObject({
    repository: z.string().min(1).describe("A git repository on Medic's machine. Medic never changes it."),
    fetch: Fetch,
    folders: z.array(RelativePath).max(20).default([]).describe('The folders to search. By default, all of them.'),
    publish: Command.optional().describe(
      'A command that sends an approved repair for review, within 2 minutes. It runs once, in a private clone.',
    ),
  })
  .describe("a service's configSource section");
