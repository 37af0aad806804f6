import { readSecret } from '../../../src/config/secret-source.js';
import { readTls } from '../../../src/config/tls-files.js';
import type { Env } from '../../../src/util/env.js';
import type { HttpAccess } from '../observe/http.js';
import type { PdSettings } from '../settings.js';

export async function readAccess({ tls, token }: PdSettings, env: Env): Promise<HttpAccess> {
  const texts = tls && (await readTls(tls, env));
  const bearer = token && (await readSecret(token, env));
  return {
    ...(tls ? { tls: { ...texts, servername: tls.serverName } } : {}),
    ...(bearer === undefined ? {} : { token: bearer }),
  };
}
