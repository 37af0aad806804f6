import { stringify } from 'yaml';
import { counted } from '../../../src/domain/render/story.js';
import { addressOf } from '../../../src/subject/address.js';
import type { HostSketch, Sketch } from '../../../src/subject/onboarding.js';
import type { TikvInventory } from '../inventory.js';
import type { Discovered } from '../observe/discover.js';
import type { PdSettings } from '../settings.js';
import { TIFLASH_PORT, type TiupCluster } from './tiup.js';

/** Paths of PEM files; `null`: one is needed and has to be filled in. */
export type PemFiles = Readonly<Partial<Record<'ca' | 'cert' | 'key', string | null>>>;

/** `pem`: those of the command line, before any that TiUP keeps. */
export const sketchOfTiup = (
  { endpoints, tls, hosts }: TiupCluster,
  { from, pem }: { readonly from: string; readonly pem: PemFiles },
): Sketch => ({
  from,
  lines: pdLines(endpoints, tls && { ...tls, ...pem }),
  hosts,
  words: counted(endpoints.length, 'PD endpoint'),
});

/** `given`: as the command line names PD, which works for certain. */
export function sketchOfPd(
  { clusterId, inventory }: Discovered,
  { given, pem }: { readonly given: PdSettings; readonly pem: PemFiles },
): Sketch {
  // Advertised addresses may be of another scheme or network than the ones that were given and work.
  const isHttps = given.endpoints.some((url) => url.startsWith('https:'));
  const told = inventory.pd.map(({ clientUrl }) => clientUrl).filter((url) => url.startsWith('https:') === isHttps);
  const endpoints = [...new Set([...given.endpoints, ...told])];
  return {
    from: `the PD of cluster ${clusterId}`,
    lines: pdLines(endpoints, given.tls && pem, given.tls?.serverName),
    hosts: hostsOf(inventory),
    words: counted(endpoints.length, 'PD endpoint'),
  };
}

const TLS_EXAMPLE = [
  '  # With https endpoints; without `ca` those of the system are trusted:',
  '  # tls: { ca: { file: ca.crt }, cert: { file: client.crt }, key: { file: client.pem } }',
];

function pdLines(endpoints: readonly string[], pem: PemFiles | undefined, serverName?: string): string[] {
  const place = (part: keyof PemFiles, example: string) =>
    pem?.[part] === undefined ? [] : [`    ${part}: { file: ${scalar(pem[part] ?? `/etc/medic/${example}`)} }`];
  const tls = pem && [
    '  # PEM. A certificate of the CA of the cluster for Medic, which needs no more than to read.',
    '  tls:',
    ...place('ca', 'ca.pem'),
    ...place('cert', 'medic.pem'),
    ...place('key', 'medic.key'),
    ...(serverName === undefined ? [] : [`    serverName: ${scalar(serverName)}`]),
  ];
  return [
    'pd:',
    '  # Some members are enough: the others are asked of them.',
    '  endpoints:',
    ...endpoints.map((endpoint) => `    - ${scalar(endpoint)}`),
    ...(tls ?? TLS_EXAMPLE),
    '  # Where a proxy in front of PD asks for one (only with https):',
    '  # token: { env: MEDIC_PD_TOKEN }',
  ];
}

const scalar = (text: string): string => stringify(text, { lineWidth: 0 }).trim();

/** Units as TiUP calls them, by the ports. PD does not show the one by which that of a TiFlash is called: it is taken for the usual. */
function hostsOf({ pd, stores }: TikvInventory): HostSketch[] {
  const units = [
    ...pd.map(({ clientUrl }) => ({ ...addressOf(new URL(clientUrl).host), kind: 'pd' })),
    ...stores.map(({ address, engine }) =>
      engine === 'tiflash'
        ? { ...addressOf(address), kind: engine, port: TIFLASH_PORT }
        : { ...addressOf(address), kind: 'tikv' },
    ),
  ];
  return [...new Set(units.map(({ host }) => host))].map((address) => ({
    address,
    services: units.filter(({ host }) => host === address).map(({ kind, port }) => `${kind}-${port}`),
  }));
}
