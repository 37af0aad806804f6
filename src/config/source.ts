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

/** A service's `source` setting, which says where its code is and how to deploy a revision. */
export const Source = z
  .strictObject({
    repository: z.string().min(1),
    within: RelativePath.optional(),
    running: Command.optional(),
    deploy: Deploy.optional(),
    on: z.string().min(1).optional(),
    configuration: z.array(RelativePath).max(20).default([]),
    schema: z.array(RelativePath).max(20).default([]),
    test: Command.optional(),
  })
  // Verifying a rollback requires `running`, the command that reports the deployed revision.
  .refine(({ running, deploy }) => running !== undefined || deploy === undefined, {
    path: ['deploy'],
    error: 'needs `running` to be set too: a command that prints the deployed revision',
  })
  .describe("a service's source section");
