import { existsSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';
import * as z from 'zod';
import { createNamer, toShortName } from '../../../src/config/render-config.js';
import { parseYaml, readConfigText } from '../../../src/config/yaml-file.js';
import { formatAddress, parseAddress } from '../../../src/subject/address.js';
import type { HostDraft, SubjectDraft } from '../../../src/subject/onboarding.js';
import { groupBy } from '../../../src/util/group-by.js';
import { COMPONENTS, type Component } from './tiup-components.js';

/** Default port of TiFlash's legacy protocol. TiUP names the unit after it. */
export const TIFLASH_PORT = 9000;

const Port = z.int().min(1).max(65_535);
const Server = z.object({
  host: z.string().min(1),
  /** The address at which TiUP reaches the host, if it differs from the address that the cluster's members use. */
  manage_host: z.string().optional(),
  ssh_port: Port.optional(),
});
const Folder = z.string().nullish();
const FOLDERS = { deploy_dir: Folder, data_dir: Folder, log_dir: Folder };
/** The most nodes that a plain service can have. */
const MAX_SERVERS = 200;
/** A section whose entries are all commented out is `null`. */
const section = <T extends z.ZodType>(entry: T) => z.array(entry).max(MAX_SERVERS).nullish();
/** `offline` marks a server that is being scaled in. */
const Instances = section(Server.extend({ ...FOLDERS, port: Port.optional(), offline: z.boolean().optional() }));
const Alertmanagers = section(Server.extend({ web_port: Port.default(9093) }));
const SECTIONS = Object.keys(COMPONENTS) as (keyof typeof COMPONENTS)[];
const Topology = z
  .looseObject({
    global: z
      .object({
        ...FOLDERS,
        user: z.string().optional(),
        ssh_port: Port.optional(),
        enable_tls: z.boolean().optional(),
        systemd_mode: z.enum(['system', 'user']).optional(),
      })
      .default({}),
    pd_servers: z.array(Server.extend({ client_port: Port.default(2379) })).min(1),
    tikv_servers: z.array(Server.extend({ port: Port.default(20160), advertise_addr: z.string().optional() })).min(1),
    tiflash_servers: z.array(Server.extend({ tcp_port: Port.default(TIFLASH_PORT) })).nullish(),
    ...(Object.fromEntries(SECTIONS.map((key) => [key, Instances])) as Record<
      keyof typeof COMPONENTS,
      typeof Instances
    >),
    monitoring_servers: section(
      Server.extend({
        port: Port.default(9090),
        enable_prom_agent_mode: z.boolean().optional(),
        external_alertmanagers: Alertmanagers,
      }),
    ),
    alertmanager_servers: Alertmanagers,
  })
  .describe('a TiUP topology');
/** The metadata that `tiup cluster` stores for a cluster, which contains the topology. */
const Meta = z.object({ user: z.string().optional(), topology: Topology }).describe('TiUP cluster metadata');
const TopologyOrMeta = z.looseObject({ topology: z.unknown().optional() }).describe('a TiUP topology');

type NamedHost = HostDraft & { readonly name: string };

export interface TiupService extends Pick<Component, 'name' | 'behind'> {
  readonly nodes: readonly {
    readonly host: NamedHost;
    readonly unit: string;
    readonly port: number;
    readonly configFiles?: readonly string[];
    readonly logFiles?: readonly string[];
    readonly dataDirs: readonly string[];
  }[];
}

export interface TiupCluster extends Pick<SubjectDraft, 'tools'> {
  /** Base URLs of the PD members. */
  readonly endpoints: readonly string[];
  /** Omitted for plain HTTP. A path is `null` if TiUP does not store that file next to the topology. */
  readonly tls?: Readonly<Record<'ca' | 'cert' | 'key', string | null>>;
  /** The hosts of PD and the stores, with their units. Each host appears once, in file order. */
  readonly hosts: readonly HostDraft[];
  readonly services: readonly TiupService[];
  /** The sections with servers that become neither a service nor a tool. */
  readonly leftOut: readonly string[];
}

/** Reads a `tiup cluster deploy` topology or a cluster's `meta.yaml`, and finds the certificates beside it. */
export async function loadTiup(path: string): Promise<TiupCluster> {
  const file = { path, text: (await readConfigText(path)).text, hasMergeKeys: true };
  const isMeta = parseYaml(file, TopologyOrMeta).topology !== undefined;
  const meta = isMeta ? parseYaml(file, Meta) : { topology: parseYaml(file, Topology) };
  const { topology } = meta;
  const tls = topology.global.enable_tls === true;
  const draftHost = createHostDrafter(meta, findExistingFile(dirname(resolve(path)), 'ssh', 'id_rsa'));
  const tools = findTools(topology);
  const isUsed = (key: string) => (key === 'monitoring_servers' ? tools?.prometheus : key in Topology.shape);
  return {
    endpoints: topology.pd_servers.map((server) => formatUrl(tls ? 'https' : 'http', server, server.client_port)),
    ...(tls ? { tls: findCertificates(dirname(resolve(path))) } : {}),
    hosts: draftClusterHosts(topology, draftHost),
    services: SECTIONS.map((key) => readService(meta, key, draftHost)).filter(({ nodes }) => nodes.length > 0),
    tools,
    leftOut: Object.entries(topology).flatMap(([key, list]) =>
      Array.isArray(list) && list.length > 0 && !isUsed(key) ? key : [],
    ),
  };
}

const formatUrl = (scheme: string, { host, manage_host }: z.infer<typeof Server>, port: number): string =>
  `${scheme}://${formatAddress({ host: parseAddress(manage_host || host).host, port: String(port) })}`;

/** TiUP serves these without TLS, and its replicas hold the same data. A Prometheus agent answers no queries. */
function findTools({ monitoring_servers, alertmanager_servers }: z.infer<typeof Topology>): TiupCluster['tools'] {
  const prometheus = monitoring_servers?.find((server) => !server.enable_prom_agent_mode);
  const alertmanager = alertmanager_servers?.[0] ?? prometheus?.external_alertmanagers?.[0];
  if (!prometheus && !alertmanager) return undefined;
  return {
    ...(prometheus && { prometheus: { url: formatUrl('http', prometheus, prometheus.port) } }),
    ...(alertmanager && { alertmanager: { url: formatUrl('http', alertmanager, alertmanager.web_port) } }),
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

const getUser = ({ user, topology }: z.infer<typeof Meta>): string => user ?? topology.global.user ?? 'tidb';

type HostDrafter = (server: z.infer<typeof Server>) => NamedHost;

/** A host gets the same name and login in every service: those of its first server. */
function createHostDrafter(meta: z.infer<typeof Meta>, identity: string | null): HostDrafter {
  const { global } = meta.topology;
  const claimName = createNamer([]);
  const hosts = new Map<string, NamedHost>();
  return ({ host, manage_host, ssh_port = global.ssh_port ?? 22 }) => {
    const address = parseAddress(host).host;
    const draft = hosts.get(address) ?? {
      name: claimName(toShortName(`h-${address}`, 'h')),
      address,
      ssh: {
        user: getUser(meta),
        ...(ssh_port === 22 ? {} : { port: ssh_port }),
        ...(manage_host ? { address: parseAddress(manage_host).host } : {}),
        ...(identity ? { identity } : {}),
      },
      ...(global.systemd_mode === 'user' ? { systemd: 'user' } : {}),
    };
    hosts.set(address, draft);
    return draft;
  };
}

function draftClusterHosts(topology: z.infer<typeof Topology>, draftHost: HostDrafter): HostDraft[] {
  const { pd_servers, tikv_servers, tiflash_servers } = topology;
  const units = [
    ...pd_servers.map((server) => ({ ...server, unit: `pd-${server.client_port}` })),
    ...tikv_servers.map((server) => ({ ...server, ...getAdvertisedHost(server), unit: `tikv-${server.port}` })),
    // A TiFlash unit is named after a different port from the one that PD reports.
    ...(tiflash_servers ?? []).map((server) => ({ ...server, unit: `tiflash-${server.tcp_port}` })),
  ];
  return [...groupBy(units, draftHost)].map(([host, here]) => ({ services: here.map(({ unit }) => unit), ...host }));
}

function readService(meta: z.infer<typeof Meta>, key: keyof typeof COMPONENTS, draftHost: HostDrafter): TiupService {
  const { name, behind, role, port: defaultPort, logs, config, hasData }: Component = COMPONENTS[key];
  const { global } = meta.topology;
  const servers = (meta.topology[key] ?? []).filter(({ offline }) => !offline);
  const nodes = servers.map(({ port = defaultPort, ...server }) => {
    const unit = `${role}-${port}`;
    const deployDir = posix.resolve(
      '/home',
      getUser(meta),
      server.deploy_dir || posix.join(global.deploy_dir || 'deploy', unit),
    );
    // The nodes share an absolute folder in `global`. A relative one is inside each node's own.
    const locate = (kind: 'data' | 'log') => {
      const shared = global[`${kind}_dir`] || kind;
      return posix.resolve(
        deployDir,
        server[`${kind}_dir`] || (posix.isAbsolute(shared) ? posix.join(shared, unit) : shared),
      );
    };
    return {
      host: draftHost(server),
      unit,
      port,
      ...(config && { configFiles: [posix.join(deployDir, 'conf', config)] }),
      ...(logs && { logFiles: logs.map((file) => posix.join(locate('log'), file)) }),
      dataDirs: hasData ? [locate('data')] : [],
    };
  });
  return { name, behind, nodes };
}

const getAdvertisedHost = ({ advertise_addr }: { readonly advertise_addr?: string }): { host: string } | object =>
  advertise_addr ? { host: advertise_addr } : {};
