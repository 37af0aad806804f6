import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { isBaseUrl } from '../../src/config/address.js';
import { toShortName } from '../../src/config/render-config.js';
import { readConfigText } from '../../src/config/yaml-file.js';
import { parseYamlSource } from '../../src/config/yaml-source.js';
import { MedicError } from '../../src/domain/errors.js';
import { findAlertmanager } from '../../src/tools/alert-rules/find-alertmanager.js';
import { loadMedicConfig, type MedicConfig, parseMedicConfig } from '../config/medic.js';
import type { EstateSettings } from '../config/shared-hosts.js';
import { parseTarget } from './init-host/targets.js';

export interface EstateFlags {
  readonly prometheus?: string;
  readonly alertmanager?: string;
  readonly inventory?: string;
  readonly host?: readonly string[];
  readonly sshConfig?: string;
}

/**
 * Applies the flags to medic.yaml, which need not exist. A flag replaces a tool's whole entry, so the file's credentials
 * never go to another address. Returns `undefined` if no flag was given.
 */
export async function applyEstateFlags(
  flags: EstateFlags,
  configFile: string | null,
  warn: (why: string) => void,
): Promise<MedicConfig | undefined> {
  if ((flags.prometheus ?? flags.alertmanager ?? flags.inventory ?? flags.host ?? flags.sshConfig) === undefined)
    return undefined;
  // Loaded first, so that the file's own mistakes are reported with their lines.
  const { tools = {} } = await loadMedicConfig(configFile);
  const path = configFile ?? resolve('(command line)');
  const text = configFile ? (await readConfigText(path)).text : 'version: 1';
  const file = parseYamlSource({ path, text }).value as EstateSettings & { readonly tools?: object };
  const [prometheus, given] = (['prometheus', 'alertmanager'] as const).map((name) => {
    const url = flags[name] === undefined ? undefined : parseServerUrl(name, flags[name]);
    return url === undefined ? undefined : url === tools[name]?.url ? tools[name] : { url };
  });
  const isOther = prometheus && prometheus !== tools.prometheus;
  const found = isOther && !given ? await findAlertmanager(prometheus, process.env) : null;
  if (found?.failure) warn(`warning: cannot read the Alertmanager at ${found.url}: ${found.failure}`);
  const alertmanager = given ?? (found && !found.failure ? { url: found.url } : undefined);
  const settings = {
    ...file,
    tools: { ...file.tools, ...(isOther && { prometheus }), ...((isOther || given) && { alertmanager }) },
    ...buildHostSettings(flags, file),
  };
  return parseMedicConfig({ path, text: JSON.stringify(settings) });
}

/** Also accepts an address without a scheme, or one copied from the browser. */
export function parseServerUrl(flag: string, text: string): string {
  const url = (text.includes('://') ? text : `http://${text}`).replace(/\/(graph|query|alerts)?([?#].*)?$/, '');
  if (isBaseUrl(url) && !new URL(url).password) return url;
  throw new MedicError(
    'MEDIC_USAGE',
    `--${flag} must be a URL like http://10.0.1.9:9090`,
    'If it needs credentials, set them under `tools` in medic.yaml.',
  );
}

function buildHostSettings(flags: EstateFlags, file: EstateSettings) {
  const config = resolveExisting('ssh-config', flags.sshConfig);
  const ansible = resolveExisting('inventory', flags.inventory) ?? file.inventory?.ansible;
  if (config && !ansible && !flags.host)
    throw new MedicError('MEDIC_USAGE', '--ssh-config needs --inventory or --host');
  const named = flags.host?.map((text) => {
    const host = parseTarget(text, config, undefined);
    return { ...host, name: toShortName(host.transport === 'local' ? hostname() : host.address, 'h') };
  });
  const ssh = config && { ssh: { ...file.inventory?.ssh, config } };
  return {
    ...(ansible && { inventory: { ...(file.inventory ?? { access: 'read' }), ansible, ...ssh } }),
    ...(named && {
      hosts: [...(file.hosts ?? []).filter(({ name }) => named.every((one) => one.name !== name)), ...named],
    }),
  };
}

function resolveExisting(flag: string, path: string | undefined): string | undefined {
  if (path !== undefined && !existsSync(path)) throw new MedicError('MEDIC_USAGE', `--${flag}: ${path} does not exist`);
  return path && resolve(path);
}
