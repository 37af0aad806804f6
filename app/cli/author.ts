import { userInfo } from 'node:os';
import { getDefaultIdentityFile, getUserHome, readIdentityName } from '../../src/config/identity.js';

/** Returns the author's name for an unsigned message: `--by`, the name in the user's identity, or the login name. */
export const getAuthorName = (by: string | undefined, identityFile = process.env.MEDIC_IDENTITY): string =>
  by ?? readIdentityName(identityFile || getDefaultIdentityFile(process.env, getUserHome())) ?? getLoginName();

/** A user in a container may not have a login name. */
export function getLoginName(): string {
  try {
    return userInfo().username;
  } catch {
    return 'anonymous';
  }
}
