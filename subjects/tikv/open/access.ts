import { readSecret } from '../../../src/config/secret-source.js';
import { readTls } from '../../../src/config/tls-files.js';
import type { Env } from '../../../src/util/env.js';
import type { HttpAccess } from '../observe/http.js';
import type { PdSettings } from '../settings.js';

/**
 * Reads PD's certificates and token from the locations in medic.yaml.
 *
 * @throws MedicError `MEDIC_SECRET_MISSING` or `MEDIC_TLS_UNUSABLE`, naming the location.
 */
export async function readAccess({ tls, token }: PdSettings, env: Env): Promise<HttpAccess> {
  const texts = tls && (await readTls(tls, env));
  const bearer = token && (await readSecret(token, env));
  return {
    ...(tls ? { tls: { ...texts, servername: tls.serverName } } : {}),
    ...(bearer === undefined ? {} : { token: bearer }),
  };
}
