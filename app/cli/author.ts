import { userInfo } from 'node:os';

/** Returns the author's name for an unsigned message. */
export const getAuthorName = (by: string | undefined): string => by ?? loginName();

/** Returns the login name. A user in a container may not have one. */
function loginName(): string {
  try {
    return userInfo().username;
  } catch {
    return 'anonymous';
  }
}
