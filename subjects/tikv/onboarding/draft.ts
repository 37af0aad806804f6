import { isDeepStrictEqual } from 'node:util';
import { stringify } from 'yaml';
import { formatSettings } from '../../../src/config/render-config.js';
import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
import { parseAddress } from '../../../src/subject/address.js';
import type { CompanionDraft, HostDraft, SubjectDraft } from '../../../src/subject/onboarding.js';
import type { TikvInventory } from '../inventory.js';
import type { DiscoveredCluster } from '../observe/discover.js';
import type { PdSettings } from '../settings.js';
import { TIFLASH_PORT, type TiupCluster, type TiupService } from './tiup.js';

/** Paths of PEM files. `null` marks a required file that the operator has to fill in. */
export type PemFiles = Readonly<Partial<Record<'ca' | 'cert' | 'key', string | null>>>;

/** Drafts a configuration from a TiUP cluster. The `pem` files from the command line take precedence over TiUP's. */
export const draftFromTiup = (
  { endpoints, tls, hosts, services, tools, leftOut }: TiupCluster,
  { from, pem }: { readonly from: string; readonly pem: PemFiles },
): SubjectDraft => ({
  from,
  lines: formatPdSettings(endpoints, tls && { ...tls, ...pem }),
  hosts,
  summary: formatCountWithNoun(endpoints.length, 'PD endpoint'),
  companions: services.map((service) => ({
    ...draftService(service),
    from,
    behind: services.find(({ name }) => name === service.behind)?.name,
  })),
  tools,
  notes: leftOut.length > 0 ? [`left out: ${leftOut.join(', ')}`] : [],
});

/** Lists the nodes only if they differ. */
function draftService({ name, nodes }: TiupService): Omit<CompanionDraft, 'from'> {
  const hosts = [...new Set(nodes.map(({ host }) => host))];
  const settings = nodes.map(({ host: _, ...own }) => own);
  const common = settings.every((one) => isDeepStrictEqual(one, settings[0])) ? settings[0] : undefined;
  const listed = nodes.map(({ host, ...own }) => ({
    ...(hosts.length < nodes.length && { name: `${host.name}-${own.port}` }),
    host: host.name,
    ...own,
  }));
  const units = [...new Set(nodes.map(({ unit }) => unit))];
  return {
    name,
    hosts,
    lines: formatSettings(common ?? { nodes: listed }),
    summary: `${units.length > 1 ? 'units' : 'unit'} ${units.join(', ')}`,
  };
}

/** `given` holds the PD settings from the command line, which are known to work. */
export function draftFromPd(
  { clusterId, inventory }: DiscoveredCluster,
  { given, pem }: { readonly given: PdSettings; readonly pem: PemFiles },
): SubjectDraft {
  // Add only the advertised addresses with the same scheme as the given endpoints. The given ones are known to work,
  // but advertised ones may use a different scheme or network.
  const isHttps = given.endpoints.some((url) => url.startsWith('https:'));
  const clientUrls = inventory.pd
    .map(({ clientUrl }) => clientUrl)
    .filter((url) => url.startsWith('https:') === isHttps);
  const endpoints = [...new Set([...given.endpoints, ...clientUrls])];
  return {
    from: `the PD of cluster ${clusterId}`,
    lines: formatPdSettings(endpoints, given.tls && pem, given.tls?.serverName),
    hosts: draftHosts(inventory),
    summary: formatCountWithNoun(endpoints.length, 'PD endpoint'),
  };
}

const TLS_EXAMPLE = [
  '  # For https endpoints. Without `ca`, the system CAs are trusted:',
  '  # tls: { ca: { file: ca.crt }, cert: { file: client.crt }, key: { file: client.pem } }',
];

function formatPdSettings(endpoints: readonly string[], pem: PemFiles | undefined, serverName?: string): string[] {
  const formatPemLines = (part: keyof PemFiles, example: string) =>
    pem?.[part] === undefined ? [] : [`    ${part}: { file: ${toYamlScalar(pem[part] ?? `/etc/medic/${example}`)} }`];
  const tls = pem && [
    '  # PEM files. Give Medic a client certificate signed by the cluster CA.',
    '  tls:',
    ...formatPemLines('ca', 'ca.pem'),
    ...formatPemLines('cert', 'medic.pem'),
    ...formatPemLines('key', 'medic.key'),
    ...(serverName === undefined ? [] : [`    serverName: ${toYamlScalar(serverName)}`]),
  ];
  return [
    'pd:',
    '  # A subset of the members is enough: Medic discovers the rest.',
    '  endpoints:',
    ...endpoints.map((endpoint) => `    - ${toYamlScalar(endpoint)}`),
    ...(tls ?? TLS_EXAMPLE),
    '  # If a proxy in front of PD requires a token (https only):',
    '  # token: { env: MEDIC_PD_TOKEN }',
  ];
}

const toYamlScalar = (text: string): string => stringify(text, { lineWidth: 0 }).trim();

/** TiUP names each unit after its port. PD does not report that port for TiFlash, so the default is assumed. */
function draftHosts({ pd, stores }: TikvInventory): HostDraft[] {
  const units = [
    ...pd.map(({ clientUrl }) => ({ ...parseAddress(new URL(clientUrl).host), kind: 'pd' })),
    ...stores.map(({ address, engine }) =>
      engine === 'tiflash'
        ? { ...parseAddress(address), kind: engine, port: TIFLASH_PORT }
        : { ...parseAddress(address), kind: 'tikv' },
    ),
  ];
  return [...new Set(units.map(({ host }) => host))].map((address) => ({
    address,
    services: units.filter(({ host }) => host === address).map(({ kind, port }) => `${kind}-${port}`),
  }));
}
