import * as z from 'zod';
import { Duration } from '../../config/duration.js';

const MAX_TIMEOUT_MS = 600_000;

function isRegExp(text: string): boolean {
  try {
    return Boolean(new RegExp(text));
  } catch {
    return false;
  }
}

const Pattern = z.string().min(1).max(1_000).refine(isRegExp, { error: 'must be a regular expression' });
export const Patterns = z.array(Pattern).max(50);

const Command = z.string().trim().min(1).max(2_000);

export const ConsoleSchema = z
  .strictObject({
    language: z.enum(['sql', 'commands']).describe('Medic knows which SQL statements are administrative.'),
    command: Command.describe(
      'A shell command that runs the statement on its standard input. It gets $CONSOLE_DATABASE and $CONSOLE_TIMEOUT_MS.',
    ),
    description: z.string().min(1).max(600).optional().describe('What the console is for. Claude reads it.'),
    user: z
      .string()
      .regex(/^\w[\w.-]{0,31}$/, { error: 'must be the name of a user' })
      .optional()
      .describe('Who runs the command, through the root shell. The default is the login user.'),
    enabled: z
      .union([z.boolean(), z.literal('repair-hosts')], { error: 'must be `true`, `false` or `repair-hosts`' })
      .optional()
      .describe('The default is true. Shipped packs set `repair-hosts`: only on hosts with `access: repair`.'),
    allow: Patterns.optional().describe(
      'Regular expressions for whole statements that are safe and stop nothing. With `commands`, unlisted ones are then refused.',
    ),
    routine: Patterns.optional().describe(
      'If set, only these statements of `allow` stop nothing. The others get the quorum and failover checks.',
    ),
    stops: Patterns.optional().describe('Like `allow`, for statements that take the node out of service.'),
    refuse: Patterns.optional().describe('Statements that are always left to a person.'),
    error: Pattern.optional().describe('The step fails if a line of output matches this pattern for `grep -E`.'),
    success: Pattern.optional().describe('The step fails unless each line of output is empty or matches this one.'),
    timeout: Duration.refine((ms) => ms >= 1_000 && ms <= MAX_TIMEOUT_MS, { error: 'must be between 1s and 10m' })
      .optional()
      .describe('The time allowed for a statement. The default is 2m.'),
    read: z
      .strictObject({
        allow: Patterns.describe('Statements that change nothing and show no secret.'),
        command: Command.optional().describe('Replaces `console.command` for them.'),
      })
      .nullish()
      .describe('Lets Claude run these statements as queries, as the login user and without approval.'),
  })
  .describe('a console');

export type ConsoleSettings = z.infer<typeof ConsoleSchema>;
