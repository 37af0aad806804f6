import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import type { Instant, Target } from '../../../src/domain/ids.js';
import { gap, known, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import type { ProcessStatusLookup } from '../../shared/processes/observe.js';
import type { Reachability, RedisState, Sentinel, Server } from '../state.js';
import type { NodeObservation } from './node.js';
import type { ReplicationMember } from './replica-sets.js';

/** The name, address and kind of a server or Sentinel. */
export interface NodeIdentity {
  readonly name: Target;
  readonly address: string;
  readonly kind: 'server' | 'sentinel';
}

/** The combined results of one observation, with each server listed once. */
export interface DiscoveredNodes {
  readonly nodes: readonly DiscoveredNode[];
  /** Returns the name of the node at an address. An unknown node is named after its address. */
  readonly getNameByAddress: (address: string) => Target;
  /** Returns a replica's primary as reported by other nodes, or `null` if none reports it as a replica. */
  readonly getReportedPrimary: (address: string) => string | null;
}

type DiscoveredNode = Omit<NodeObservation, 'kind'> &
  NodeIdentity & {
    /** True if the node has never responded and is known only from other nodes, none of which reports it as down. */
    readonly isStranger: boolean;
  };

export interface NamingOptions {
  readonly given: readonly string[];
  readonly getNodeName: (address: string) => Target;
}

/**
 * Merges the observations into distinct nodes. A server may have several addresses, such as a virtual address that
 * follows the primary. Each server is identified by the address that other nodes report for it, because that address
 * does not move to another server.
 */
export function mergeNodeObservations(
  observations: readonly NodeObservation[],
  { given, getNodeName }: NamingOptions,
): DiscoveredNodes {
  const mentions = observations.flatMap(({ names }) => names);
  const named = new Set(mentions.map(({ address }) => address));
  const followed = new Map(mentions.flatMap(({ address, follows }) => (follows ? [[address, follows]] : [])));
  const down = new Set(mentions.flatMap(({ address, isDown }) => (isDown ? [address] : [])));
  const getNodeId = ({ info, before, address }: NodeObservation) =>
    (info.known ? info.value : before)?.runId || address;
  const first = new Map<string, NodeObservation>();
  for (const observation of [...observations].sort(
    (a, b) => Number(named.has(b.address)) - Number(named.has(a.address)),
  ))
    if (!first.has(getNodeId(observation))) first.set(getNodeId(observation), observation);
  const names = new Map(
    observations.map((observation) => [
      observation.address,
      getNodeName((first.get(getNodeId(observation)) ?? observation).address),
    ]),
  );
  const nodes = [...first.values()].map((observation) => ({
    ...observation,
    name: getNodeName(observation.address),
    kind: observation.kind ?? ('server' as const),
    isStranger: observation.kind === null && !given.includes(observation.address) && !down.has(observation.address),
  }));
  return {
    nodes: nodes.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })),
    getNameByAddress: (address) => names.get(address) ?? getNodeName(address),
    getReportedPrimary: (address) => followed.get(address) ?? null,
  };
}

/** Builds the input for {@link createReplicaSetGrouper}. */
export const listReplicationMembers = ({
  nodes,
  getNameByAddress,
  getReportedPrimary,
}: DiscoveredNodes): readonly ReplicationMember[] =>
  nodes
    .filter(({ kind }) => kind === 'server')
    .map(({ name, address, info, streams }) => {
      const primary = info.known ? info.value.primary?.address : getReportedPrimary(address);
      return { name, streams: info.known ? streams : [], primary: primary ? getNameByAddress(primary) : null };
    });

export interface ComposeInput extends DiscoveredNodes {
  readonly at: Instant;
  readonly sets: ReadonlyMap<Target, Target>;
  readonly statusOf: ProcessStatusLookup;
}

export function composeTopology(found: ComposeInput): Pick<RedisState, 'servers' | 'sentinels' | 'cluster'> {
  const clusters = found.nodes.flatMap(({ cluster }) => cluster ?? []);
  return {
    servers: found.nodes.filter(({ kind }) => kind === 'server').map((node) => buildServer(node, found)),
    sentinels: found.nodes.filter(({ kind }) => kind === 'sentinel').map((node) => buildSentinel(node, found)),
    cluster: clusters.find(({ known }) => known) ?? clusters[0] ?? null,
  };
}

function buildServer(node: DiscoveredNode, found: ComposeInput): Server {
  const { name, address, info, before, lately, settings, changes } = node;
  const set = found.sets.get(name) ?? name;
  const processStatus = found.statusOf(name);
  const reach = getReachability(node, found);
  return {
    name,
    address,
    set,
    reach,
    info: reach.known ? info : reach,
    before,
    lately,
    settings,
    changes,
    witness: processStatus,
  };
}

function buildSentinel(node: DiscoveredNode, found: ComposeInput): Sentinel {
  const watched = mapReading(node.watched, (list) =>
    list.map(({ address, ...one }) => {
      const primary = found.getNameByAddress(address);
      return { ...one, primary, set: found.sets.get(primary) ?? primary };
    }),
  );
  const { name, address } = node;
  return { name, address, reach: getReachability(node, found), watched, witness: found.statusOf(name) };
}

/**
 * Returns a node's reachability. Addresses reported by other nodes may be on a private network, so no conclusion is
 * drawn from one that has never responded to Medic.
 */
function getReachability({ address, reach, isStranger }: DiscoveredNode, { at }: ComposeInput): Reading<Reachability> {
  const seen = { at, source: address };
  if (!isStranger || reach.kind !== 'silent') return known(reach, seen);
  return gap(`${NOT_AVAILABLE}${address} has never responded to Medic`, seen);
}
