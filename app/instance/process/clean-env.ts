import { isSecretName } from '../../../src/evidence/own-secrets.js';

/** Returns the environment without keys and tokens, for children that do not need them. */
export const withoutSecrets = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(env).filter(([name]) => !isSecretName(name)));
