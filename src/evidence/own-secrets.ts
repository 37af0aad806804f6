import type { Env } from '../util/env.js';

/** Matches the names of variables that contain secrets. */
const SECRET_NAME = /KEY|TOKEN|SECRET|PASSWORD|PASSWD|PASSPHRASE|CREDENTIAL/i;

/**
 * Matches variables that contain only the location of a secret. Masking them would hide paths from a diagnosis and
 * protect nothing.
 */
const LOCATION_NAME = /_(?:FILE|PATH|DIR)$/i;

/**
 * Returns the environment values that must never leave this process, for use with `redact`. They are selected by
 * variable name.
 *
 * @param env - Usually `process.env`, read either for each redaction or once at startup.
 */
export function listEnvSecrets(env: Env): string[] {
  return Object.entries(env).flatMap(([name, value]) => (value && isSecretName(name) ? [value.trim()] : []));
}

/** Checks whether a setting with this name contains a secret. */
export const isSecretName = (name: string): boolean => SECRET_NAME.test(name) && !LOCATION_NAME.test(name);
