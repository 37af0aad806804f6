import type { Env } from '../util/env.js';

const SECRET_NAME = /KEY|TOKEN|SECRET|PASSWORD|PASSWD|PASSPHRASE|CREDENTIAL/i;

/** These variables only locate a secret. Masking them would hide paths from a diagnosis and protect nothing. */
const LOCATION_NAME = /_(?:FILE|PATH|DIR)$/i;

/** Returns the values that must never leave this process, for use with `redact`. They are selected by name. */
export function listEnvSecrets(env: Env): string[] {
  return Object.entries(env).flatMap(([name, value]) => {
    if (!value) return [];
    return HEADERS_NAME.test(name) ? listHeaderSecrets(value) : isSecretName(name) ? [value.trim()] : [];
  });
}

/** Matches variables that list HTTP headers, such as `ANTHROPIC_CUSTOM_HEADERS` and `OTEL_EXPORTER_OTLP_HEADERS`. */
const HEADERS_NAME = /_HEADERS$/i;

/** Returns the credentials in a list of `Name: value` lines or `name=value` pairs, without a scheme such as `Bearer`. */
const listHeaderSecrets = (headers: string): string[] =>
  [...headers.matchAll(/([\w-]+)\s*[:=]\s*(?:(?:Bearer|Basic)(?: |%20))?([^\n,]+)/gi)].flatMap(
    ([, name = '', value = '']) => (isSecretName(name) || /auth|cookie/i.test(name) ? value.trim() : []),
  );

export const isSecretName = (name: string): boolean => SECRET_NAME.test(name) && !LOCATION_NAME.test(name);
