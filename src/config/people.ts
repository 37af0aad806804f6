import * as z from 'zod';
import type { Authority } from '../policy/authority.js';
import { AUTONOMY } from '../policy/policy-file.js';
import { PUBLIC_KEY } from '../policy/signature.js';

/** Pattern for people's names, which also applies to `--name` and `--by`. */
export const PERSON_NAME = /^[a-z][a-z0-9._-]{0,39}$/;

const SHORT_NAME = /^[a-z][a-z0-9-]{0,39}$/;
const ShortName = z.string().regex(SHORT_NAME, { error: 'must be a short name like `db-oncall`' });

const APPROVABLE_ERROR =
  'must be `reversible`, `irreversible`, `unproven`, or the name of an action like `start-store`';
const Approvable = z.string().regex(SHORT_NAME, { error: APPROVABLE_ERROR });
const Subjects = z.array(ShortName).min(1);

const Person = z
  .strictObject({
    name: z.string().regex(PERSON_NAME, { error: 'must be a name like `ana`' }),
    key: z.string().regex(PUBLIC_KEY, { error: 'must be a public key as printed by `./medic identity show`' }),
    roles: z.array(ShortName).min(1),
  })
  .describe('a person');

const Role = z.strictObject({ approve: z.array(Approvable).min(1), subjects: Subjects }).describe('a role');

const Anonymous = z
  .strictObject({
    approve: z.array(Approvable).superRefine(checkAnonymousApprovals),
    subjects: Subjects.default(['all']),
  })
  .describe('the unsigned approvals section');

/** The part of medic.yaml that defines who may approve, and what runs without approval. */
export const AUTHORITY = {
  people: z.array(Person).default([]),
  roles: z.record(z.string(), Role).default({}).superRefine(checkShortNames),
  anonymous: Anonymous.nullable().default(null),
  autonomy: z.record(z.string(), z.enum(AUTONOMY)).default({}).superRefine(checkShortNames),
};

type ParsedAuthority = z.infer<z.ZodObject<typeof AUTHORITY>>;

/** Extracts the authorisation settings from the parsed file. */
export const toAuthority = ({ people, roles, anonymous, autonomy }: ParsedAuthority): Authority => ({
  people,
  roles,
  anonymous,
  autonomy,
});

/**
 * Rejects duplicate names and keys. Two people who share a key would be indistinguishable, so one could approve for
 * both.
 */
export function checkPeople({ people }: Pick<ParsedAuthority, 'people'>, context: z.RefinementCtx): void {
  for (const [index, person] of people.entries()) {
    const before = people.slice(0, index);
    if (before.some(({ name }) => name === person.name))
      addCustomIssue(context, {
        path: ['people', index, 'name'],
        message: 'must be unique',
        input: person.name,
      });
    if (before.some(({ key }) => key === person.key))
      addCustomIssue(context, {
        path: ['people', index, 'key'],
        message: 'must be unique to one person',
        input: person.key,
      });
  }
}

/**
 * Rejects settings that allow anonymous approval of plans that are irreversible or cannot be shown to be safe
 * (`unproven`). Those plans need two distinct, identified approvers.
 */
function checkAnonymousApprovals(words: readonly string[], context: z.RefinementCtx): void {
  for (const [index, word] of words.entries())
    if (word === 'irreversible' || word === 'unproven')
      addCustomIssue(context, {
        path: [index],
        message: 'must not be `irreversible` or `unproven`, which need signed approvals from two people',
        input: word,
      });
}

function checkShortNames(named: Readonly<Record<string, unknown>>, context: z.RefinementCtx): void {
  for (const name of Object.keys(named).filter((each) => !SHORT_NAME.test(each)))
    addCustomIssue(context, { path: [name], message: 'must be a short name like `db-oncall`', input: name });
}

const addCustomIssue = (
  context: z.RefinementCtx,
  issue: { readonly message: string; readonly input: unknown; readonly path?: PropertyKey[] },
): void => context.addIssue({ code: 'custom', ...issue });
