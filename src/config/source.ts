import * as z from 'zod';

const Command = z.string().trim().min(1).max(1_000);

const RELATIVE_PATH_ERROR = "must be a path relative to the service's folder, like `config/limits.yaml`";
const RelativePath = z
  .string()
  .min(1)
  .max(500)
  .refine((path) => !/^[/~]|(^|\/)\.\.(\/|$)|\n/.test(path), { error: RELATIVE_PATH_ERROR });

/** The command must be simple, because policy has to recognise it when it is proposed. */
const DEPLOY_COMMAND_ERROR =
  'must be a single command with `{{revision}}` as an argument; use a script if you need quotes or several commands';
const Deploy = Command.refine((text) => /^[\w@%+=:,./{} -]+$/.test(text) && text.includes('{{revision}}'), {
  error: DEPLOY_COMMAND_ERROR,
});

/** A subject's `source`: where its code is, and how a revision is deployed. */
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
  // Only the running revision shows whether a rollback took effect.
  .refine(({ running, deploy }) => running !== undefined || deploy === undefined, {
    path: ['deploy'],
    error: 'needs `running`, which is used to verify the deploy',
  })
  .describe("a service's source section");
