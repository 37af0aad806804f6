import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import * as z from 'zod';
import { parseYaml, readConfigText } from '../../../src/config/yaml-file.js';
import { addressOf, addressText } from '../../../src/subject/address.js';
import type { HostSketch } from '../../../src/subject/onboarding.js';

/** Of its old protocol; TiUP names the unit by it. */
export const TIFLASH_PORT = 9000;

const Port = z.int().min(1).max(65_535);
const Server = z.object({
  host: z.string().min(1),
  /** Where TiUP itself reaches the host, when members know it by another address. */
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
  .describe('a topology of TiUP');
/** What `tiup cluster` keeps of a cluster has the topology inside. */
const Meta = z.object({ user: z.string().optional(), topology: Topology }).describe('a cluster of TiUP');
const Either = z.looseObject({ topology: z.unknown().optional() }).describe('a topology of TiUP');

/** What a TiUP topology says that Medic needs. Everything else of it (TiDB, monitoring, ...) is left out. */
export interface TiupCluster {
  /** Origins of PD. */
  readonly endpoints: readonly string[];
  /** Absent: plain HTTP. `null`: TiUP does not keep the file beside this one. */
  readonly tls?: Readonly<Record<'ca' | 'cert' | 'key', string | null>>;
  /** Hosts with the units that TiUP makes there; each host once, in the order of the file. */
  readonly hosts: readonly HostSketch[];
}

/**
 * Reads the topology of `tiup cluster deploy`, or the `meta.yaml` that TiUP keeps of a cluster, with the certificates beside it.
 * Throws `MEDIC_CONFIG_*` with line and column.
 */
export async function loadTiup(path: string): Promise<TiupCluster> {
  const { text } = await readConfigText(path);
  const isMeta = parseYaml({ path, text }, Either).topology !== undefined;
  const meta = isMeta ? parseYaml({ path, text }, Meta) : { topology: parseYaml({ path, text }, Topology) };
  const tls = meta.topology.global.enable_tls === true;
  return {
    endpoints: meta.topology.pd_servers.map(
      ({ host, manage_host, client_port }) =>
        `${tls ? 'https' : 'http'}://${addressText({ host: addressOf(manage_host ?? host).host, port: String(client_port) })}`,
    ),
    ...(tls ? { tls: certificatesIn(dirname(resolve(path))) } : {}),
    hosts: hostsOf(meta, keptIn(dirname(resolve(path)), 'ssh', 'id_rsa')),
  };
}

/** `ca.pem` beside them is the private key of the CA: TiUP signs with it, and nobody else needs it. */
const certificatesIn = (folder: string): NonNullable<TiupCluster['tls']> => ({
  ca: keptIn(folder, 'tls', 'ca.crt'),
  cert: keptIn(folder, 'tls', 'client.crt'),
  key: keptIn(folder, 'tls', 'client.pem'),
});

function keptIn(folder: string, ...names: readonly string[]): string | null {
  const path = join(folder, ...names);
  return existsSync(path) ? path : null;
}

function hostsOf({ user, topology }: z.infer<typeof Meta>, identity: string | null): HostSketch[] {
  const { global, pd_servers, tikv_servers, tiflash_servers } = topology;
  const units = [
    ...pd_servers.map((server) => ({ ...server, unit: `pd-${server.client_port}` })),
    ...tikv_servers.map((server) => ({ ...server, ...advertised(server), unit: `tikv-${server.port}` })),
    // PD shows another port of it than its unit is named by.
    ...tiflash_servers.map((server) => ({ ...server, unit: `tiflash-${server.tcp_port}` })),
  ].map((server) => ({ ...server, host: addressOf(server.host).host }));
  const first = units.filter(({ host }, index) => units.findIndex((other) => other.host === host) === index);
  return first.map(({ host, manage_host, ssh_port = global.ssh_port ?? 22 }) => ({
    address: host,
    services: units.filter((other) => other.host === host).map(({ unit }) => unit),
    ssh: {
      user: user ?? global.user ?? 'tidb',
      ...(ssh_port === 22 ? {} : { port: ssh_port }),
      ...(manage_host ? { address: addressOf(manage_host).host } : {}),
      ...(identity ? { identity } : {}),
    },
    ...(global.systemd_mode === 'user' ? { systemd: 'user' } : {}),
  }));
}

/** The address by which PD knows a store. */
const advertised = ({ advertise_addr }: { readonly advertise_addr?: string }): { host: string } | object =>
  advertise_addr ? { host: advertise_addr } : {};
