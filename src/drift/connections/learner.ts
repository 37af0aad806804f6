import { isIP } from 'node:net';
import pLimit from 'p-limit';
import type { Host } from '../../host/host.js';
import { keepPerLogin } from '../../host/logins.js';
import { pollStatus } from '../../host/polls.js';
import { type Address, formatAddress, isLoopback, parseAddress, WILDCARDS } from '../../subject/address.js';
import type { NamedLinks } from '../../subject/contribution.js';
import type { NodeDescription } from '../../subject/members.js';
import type { BaselineStore } from '../snapshot/store.js';
import type { DependencyGraph, Footprint } from './graph.js';
import { listMentions, type Mentions, namesServer } from './named-peers.js';
import { parseSockets, SOCKETS_COMMAND, type Socket, type SocketTable } from './sockets.js';

export interface LearnerDeps {
  readonly name: string;
  readonly graph: DependencyGraph;
  readonly hosts: ReadonlyMap<string, Host>;
  /** Identifies each of the service's hosts across services. */
  readonly machines: ReadonlyMap<string, string>;
  readonly store: Pick<BaselineStore, 'read'>;
  readonly signal?: AbortSignal;
  readonly now: () => number;
}

type Seen = Record<Exclude<keyof Footprint, 'restartedAtMs' | 'names' | 'project'>, string[]>;

/** Shorter than the minute for which a closed connection stays listed. */
const READ_MS = 45_000;
/** Lengthens the interval in a large cluster. */
const READ_MS_PER_NODE = 1_000;
const SNAPSHOT_MS = 10 * 60_000;
/** Times are rounded down to this, so that a steady service is stored only once an hour. */
const HOUR_MS = 3_600_000;
/** A weekly job is still a dependency. */
const KEEP_DEPENDENCY_MS = 8 * 24 * HOUR_MS;
const MAX_KEYS = 5_000;

const getLatestTable = keepPerLogin((): { atMs: number; table?: Promise<SocketTable> } => ({ atMs: 0 }));

/**
 * Learns which known services one service connects to. Addresses from a socket table are only compared with those on
 * which the known services listen: they are never contacted or resolved.
 */
export class DependencyLearner {
  readonly #deps: LearnerDeps;
  readonly #configs = new Map<
    string,
    { atMs: number; mentions: Mentions; ports: readonly number[]; project?: string }
  >();
  readonly #runs = new Map<string, string>();

  constructor(deps: LearnerDeps) {
    this.#deps = deps;
  }

  /** @param addresses - The `host:port` of all the service's nodes, including those on hosts that Medic cannot enter. */
  async learn(
    nodes: readonly NodeDescription[],
    addresses: readonly string[],
    links: readonly NamedLinks[] = [],
  ): Promise<void> {
    const { name, graph, now } = this.#deps;
    const before = await graph.load(name);
    const declared = addresses.map(parseAddress).filter(({ host, port }) => port && isIP(host) && !isLoopback(host));
    const seen: Seen = { serves: declared.map(formatAddress), accepted: [], uses: [], hostUses: [] };
    seen.serves.push(...links.flatMap(({ serves }) => serves));
    for (const key of links.flatMap(({ calls }) => calls)) {
      const server = (await graph.readIndex()).findServer(key);
      if (server && server !== name) seen.uses.push(server);
    }
    const read = await pLimit(2).map(nodes, async (node) => {
      const table = node.isUp && (await this.#readTable(node, Math.max(READ_MS, nodes.length * READ_MS_PER_NODE)));
      if (!table || table.addresses.length === 0) return false;
      await this.#findListeners(node, table, seen);
      await this.#findServers(node, table, seen, declared);
      return true;
    });
    // A service that is down or cannot be read makes no visible connections, which is no reason to forget any.
    const canForget = read.includes(true) || (nodes.length === 0 && declared.length > 0);
    const hourMs = now() - (now() % HOUR_MS);
    const merge = (kind: keyof Seen, keepMs: number) => {
      const kept = Object.entries(before[kind]).filter(([, atMs]) => !canForget || hourMs - atMs <= keepMs);
      return Object.fromEntries(
        [...new Map([...kept, ...seen[kind].map((key) => [key, hourMs] as const)])].slice(0, MAX_KEYS),
      );
    };
    const container = nodes.find(({ runner }) => runner.kind === 'container');
    const project = container && (await this.#readConfig(container))?.project;
    await graph.save(name, {
      serves: merge('serves', HOUR_MS),
      accepted: merge('accepted', HOUR_MS),
      uses: merge('uses', KEEP_DEPENDENCY_MS),
      hostUses: merge('hostUses', KEEP_DEPENDENCY_MS),
      ...(links.length > 0 && { names: links.flatMap(({ names = [] }) => names) }),
      ...(project && { project }),
      restartedAtMs: this.#noteRuns(nodes) ? now() : before.restartedAtMs,
    });
  }

  /** Returns true if a node has restarted since the previous call. */
  #noteRuns(nodes: readonly NodeDescription[]): boolean {
    const hasRestarted = nodes.some(({ name, runId }) => runId && runId !== (this.#runs.get(name) ?? runId));
    for (const { name, runId } of nodes) if (runId) this.#runs.set(name, runId);
    return hasRestarted;
  }

  #readTable(node: NodeDescription, intervalMs: number): Promise<SocketTable> | undefined {
    const { hosts, signal, now } = this.#deps;
    const host = hosts.get(node.host);
    if (!host) return undefined;
    const latest = getLatestTable(host);
    if (latest.table && Math.abs(now() - latest.atMs) < intervalMs) return latest.table;
    latest.atMs = now();
    const request = { intervalMs, timeoutMs: 8_000, nowMs: latest.atMs, signal };
    latest.table = pollStatus(host, () => SOCKETS_COMMAND, request, latest).then(({ output, atMs }) => {
      latest.atMs = atMs;
      return parseSockets(output);
    });
    return latest.table;
  }

  async #readConfig(node: NodeDescription) {
    const [cached, atMs] = [this.#configs.get(node.name), this.#deps.now()];
    if (cached && atMs - cached.atMs < SNAPSHOT_MS) return cached;
    const snapshot = (await this.#deps.store.read(node))?.latest;
    if (snapshot)
      this.#configs.set(node.name, {
        atMs,
        mentions: listMentions(snapshot),
        ports: snapshot.dependencies.ports,
        project: snapshot.container?.project,
      });
    return this.#configs.get(node.name);
  }

  #getLocalKey({ host }: NodeDescription, address: Address): string {
    return `${this.#deps.machines.get(host)} ${formatAddress(address)}`;
  }

  async #findListeners(node: NodeDescription, table: SocketTable, seen: Seen): Promise<void> {
    const owned = table.listeners.filter((socket) => isOwner(node, socket, table));
    const recorded = owned.length > 0 ? [] : ((await this.#readConfig(node))?.ports ?? []);
    const ports = [...node.addresses.map((address) => parseAddress(address).port), ...recorded.map(String)];
    const listeners = owned.length > 0 ? owned : table.listeners.filter(({ port }) => ports.includes(port));
    for (const { host: bound, port } of listeners)
      for (const host of WILDCARDS.includes(bound) ? table.addresses : [bound]) {
        seen.serves.push(this.#getLocalKey(node, { host, port }));
        if (!isLoopback(host)) seen.serves.push(formatAddress({ host, port }));
      }
    for (const { from, ...address } of table.incoming)
      if (
        PRIVATE.test(from) &&
        from !== table.medicAddress &&
        !isLocal(from, table) &&
        listeners.some(({ port }) => port === address.port)
      )
        seen.accepted.push(`${from} ${formatAddress(address)}`);
  }

  async #findServers(node: NodeDescription, table: SocketTable, seen: Seen, peers: readonly Address[]): Promise<void> {
    const { name, graph, hosts } = this.#deps;
    const index = await graph.readIndex();
    const identify = (address: Address) => {
      const key = isLocal(address.host, table) ? this.#getLocalKey(node, address) : formatAddress(address);
      const service = index.findServer(key);
      return service === undefined ? [] : { ...address, service };
    };
    const isOther = ({ service }: { readonly service: string }) => service !== name;
    const owned = table.outgoing.filter((socket) => isOwner(node, socket, table));
    for (const { service } of owned.flatMap(identify).filter(isOther)) seen.uses.push(service);
    // On Medic's own machine, a connection without an owner may be one of its probes.
    if (!table.isIsolated && (!hosts.get(node.host)?.isRemote || isLocal(table.medicAddress, table))) return;
    const unowned = [
      ...table.outgoing.filter(({ cgroup }) => cgroup === ''),
      ...table.incoming.filter(({ from }) => isLocal(from, table)),
      ...table.addresses.flatMap(index.listAcceptedFrom).map(parseAddress),
    ].flatMap(identify);
    const remotes = unowned.filter(({ host }) => !isLocal(host, table));
    // A replica's configuration names its primary's host, which is no sign that it uses anything else there.
    const candidates = [...remotes, ...owned, ...peers];
    for (const server of unowned.filter(isOther)) {
      const config = await this.#readConfig(node);
      if (config && namesServer(config.mentions, server, candidates)) seen.uses.push(server.service);
      else if (remotes.includes(server)) seen.hostUses.push(server.service);
    }
  }
}

/** The addresses of a public site's visitors must not be stored. */
const PRIVATE = /^(10\.|192\.168\.|172\.(1[6-9]|2\d|3[01])\.|f[cd][\da-f]{2}:)/;

const isLocal = (ip: string, { addresses }: SocketTable): boolean => isLoopback(ip) || addresses.includes(ip);

function isOwner({ runner }: NodeDescription, { cgroup }: Socket, { isIsolated }: SocketTable): boolean {
  if (runner.kind === 'container') return runner.isHost === true && isIsolated && /(docker|libpod)[-/]/.test(cgroup);
  if (runner.kind !== 'systemd' || runner.isUserUnit !== cgroup.includes('/user@')) return false;
  return cgroup.split('/').some((unit) => unit === `${runner.name}.service` || unit === `${runner.name}.socket`);
}
