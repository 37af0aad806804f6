import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { WebConfig, WebSettings } from '../../src/config/web.js';
import { writeAtomically } from '../../src/evidence/write-atomically.js';
import type { InstanceHandle } from './instance-handle.js';

const DEFAULT_WEB_PORT = 8470;

/** `uiUrl` is the UI of the Temporal server that Medic started. Returns `undefined` if there is no page. */
export async function claimWebSettings(
  config: WebConfig | undefined,
  handle: Pick<InstanceHandle, 'port'> & { readonly home: string },
  uiUrl: string | null,
): Promise<WebSettings | undefined> {
  if (!config?.enabled) return undefined;
  const { listen, url, auth, oidc, proxies, temporalUi } = config;
  const port = listen
    ? await handle.port('`web.listen`', listen.port, listen.port)
    : await claimUsualPort(handle.port, handle.home);
  return {
    listen: { host: listen?.host ?? '127.0.0.1', port },
    url: new URL(url ?? `http://localhost:${port}`).origin,
    auth,
    oidc,
    proxies,
    temporalUi: temporalUi?.replace(/\/+$/, '') ?? uiUrl ?? undefined,
  };
}

/** Prefers the port saved in `home`, because another would break passkeys and links in past notifications. */
async function claimUsualPort(claim: InstanceHandle['port'], home: string): Promise<number> {
  const file = join(home, 'web-port');
  const usual = Number(await readFile(file, 'utf8').catch(() => ''));
  // Medic never chooses a privileged port, so a smaller number is what remains of a truncated file.
  const isKnown = Number.isInteger(usual) && usual >= 1024 && usual < 65_000;
  const port = await claim('the web page', isKnown ? usual : DEFAULT_WEB_PORT);
  // Ignore a failed write, so that Medic can start even if the disk is full.
  if (!isKnown) await writeAtomically(file, `${port}\n`).catch(() => undefined);
  return port;
}
