import { keepError } from '../../src/config/config-issue.js';
import { createIdentity, type Identity, readIdentity } from '../../src/config/identity.js';
import { PERSON_NAME } from '../../src/config/people.js';
import { toShortName } from '../../src/config/render-config.js';
import { formatErrorLine, MedicError } from '../../src/domain/errors.js';
import { APPROVABLE, type Authority } from '../../src/policy/authority.js';
import { getLoginName } from './author.js';
import { formatCliCommand } from './format-command.js';
import { identityPath } from './identity.js';

const ROLE = 'approver';
const ALONE_NOTE =
  'The role has `alone: true`, so one key can approve a step that cannot be rolled back or adds code. See docs/team.md#approve-alone.';

export interface ApproverDraft {
  /** The top-level settings to write. */
  readonly settings: object;
  readonly notes: readonly string[];
}

/**
 * Makes the caller an approver of every kind of plan, unless the file already says who may approve. As the only
 * approver, they may approve alone, because a plan that cannot be rolled back would otherwise wait for no one.
 */
export async function draftApprover(
  { people, roles, anonymous }: Authority,
  identityFile: string | undefined,
): Promise<ApproverDraft> {
  if (people.length > 0 || Object.keys(roles).length > 0 || anonymous) return { settings: {}, notes: [] };
  const role = { roles: { [ROLE]: { approve: APPROVABLE, services: ['all'], alone: true } } };
  const path = identityPath(identityFile);
  const found = await findOrCreateIdentity(path).catch(keepError);
  if (found instanceof MedicError) return { settings: role, notes: [`warning: ${formatErrorLine(found)}`, ALONE_NOTE] };
  const { name, publicKey: key } = found.identity;
  return {
    settings: { people: [{ name, key, roles: [ROLE] }], ...role },
    notes: [
      `Approver: ${name}, with ${found.isNew ? 'a new key' : 'the key'} in ${path}. Do not share that file.`,
      ALONE_NOTE,
      'A plan that Medic cannot verify as safe still needs a second person.',
      `To add one, have them run \`${formatCliCommand('auth create-identity', {})}\`, put the line that it prints under \`people\`, and remove \`alone\`.`,
    ],
  };
}

async function findOrCreateIdentity(path: string): Promise<{ identity: Identity; isNew: boolean }> {
  const identity = await readIdentity(path);
  if (identity) return { identity, isNew: false };
  const login = getLoginName().toLowerCase();
  const name = PERSON_NAME.test(login) ? login : toShortName(login, 'u');
  return { identity: await createIdentity({ path, name }), isNew: true };
}
