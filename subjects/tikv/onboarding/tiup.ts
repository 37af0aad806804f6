import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import * as z from 'zod';
import { parseYaml, readConfigText } from '../../../src/config/yaml-file.js';
import { formatAddress, parseAddress } from '../../../src/subject/address.js';
import type { HostDraft } from '../../../src/subject/onboarding.js';

/** Default port of TiFlash's legacy protocol. TiUP names the unit after it. */
export const TIFLASH_PORT = 9000;

const Port = z.int().min(1).max(65_535);
const Server = z.object({
  host: z.string().min(1),
  /** The address at which TiUP reaches the host, if it differs from the address that the cluster's members use. */
  manage_host: z.string().optional(),
  ssh_port: Port.optional(),
});
const Topology = z
  .object({
    global: z
      .object({
        user: z.string().optional(),
        ssh_port: Port.optional(),
        enable_tls: z.boolean().optional(),
        systemd_mode: z.enum(['system', 'user']).optional(),
      })
      .default({}),
    pd_servers: z.array(Server.extend({ client_port: Port.default(2379) })).min(1),
    tikv_servers: z.array(Server.extend({ port: Port.default(20160), advertise_addr: z.string().optional() })).min(1),
    tiflash_servers: z.array(Server.extend({ tcp_port: Port.default(TIFLASH_PORT) })).default([]),
  })
  .describe('a TiUP topology');
/** The metadata that `tiup cluster` stores for a cluster, which contains the topology. */
const Meta = z.object({ user: z.string().optional(), topology: Topology }).describe('TiUP cluster metadata');
const TopologyOrMeta = z.looseObject({ topology: z.unknown().optional() }).describe('a TiUP topology');

/** The parts of a TiUP topology that Medic needs. The rest, such as TiDB and monitoring, is ignored. */
export interface TiupCluster {
  /** Base URLs of the PD members. */
  readonly endpoints: readonly string[];
  /** Omitted for plain HTTP. A path is `null` if TiUP does not store that file next to the topology. */
  readonly tls?: Readonly<Record<'ca' | 'cert' | 'key', string | null>>;
  /** Hosts with the units that TiUP creates on them. Each host appears once, in file order. */
  readonly hosts: readonly HostDraft[];
}

/** Reads a `tiup cluster deploy` topology or a cluster's `meta.yaml`, and finds the certificates beside it. */
export async function loadTiup(path: string): Promise<TiupCluster> {
  const { text } = await readConfigText(path);
  const isMeta = parseYaml({ path, text }, TopologyOrMeta).topology !== undefined;
  const meta = isMeta ? parseYaml({ path, text }, Meta) : { topology: parseYaml({ path, text }, Topology) };
  const tls = meta.topology.global.enable_tls === true;
  return {
    endpoints: meta.topology.pd_servers.map(
      ({ host, manage_host, client_port }) =>
        `${tls ? 'https' : 'http'}://${formatAddress({ host: parseAddress(manage_host ?? host).host, port: String(client_port) })}`,
    ),
    ...(tls ? { tls: findCertificates(dirname(resolve(path))) } : {}),
    hosts: draftHosts(meta, findExistingFile(dirname(resolve(path)), 'ssh', 'id_rsa')),
  };
}

/** Deliberately ignores `ca.pem`, which is the CA's private key and which only TiUP needs. */
const findCertificates = (folder: string): NonNullable<TiupCluster['tls']> => ({
  ca: findExistingFile(folder, 'tls', 'ca.crt'),
  cert: findExistingFile(folder, 'tls', 'client.crt'),
  key: findExistingFile(folder, 'tls', 'client.pem'),
});

function findExistingFile(folder: string, ...names: readonly string[]): string | null {
  const path = join(folder, ...names);
  return existsSync(path) ? path : null;
}

function draftHosts({ user, topology }: z.infer<typeof Meta>, identity: string | null): HostDraft[] {
  const { global, pd_servers, tikv_servers, tiflash_servers } = topology;
  const units = [
    ...pd_servers.map((server) => ({ ...server, unit: `pd-${server.client_port}` })),
    ...tikv_servers.map((server) => ({ ...server, ...getAdvertisedHost(server), unit: `tikv-${server.port}` })),
    // A TiFlash unit is named after a different port from the one that PD reports.
    ...tiflash_servers.map((server) => ({ ...server, unit: `tiflash-${server.tcp_port}` })),
  ].map((server) => ({ ...server, host: parseAddress(server.host).host }));
  const first = units.filter(({ host }, index) => units.findIndex((other) => other.host === host) === index);
  return first.map(({ host, manage_host, ssh_port = global.ssh_port ?? 22 }) => ({
    address: host,
    services: units.filter((other) => other.host === host).map(({ unit }) => unit),
    ssh: {
      user: user ?? global.user ?? 'tidb',
      ...(ssh_port === 22 ? {} : { port: ssh_port }),
      ...(manage_host ? { address: parseAddress(manage_host).host } : {}),
      ...(identity ? { identity } : {}),
    },
    ...(global.systemd_mode === 'user' ? { systemd: 'user' } : {}),
  }));
}

const getAdvertisedHost = ({ advertise_addr }: { readonly advertise_addr?: string }): { host: string } | object =>
  advertise_addr ? { host: advertise_addr } : {};
