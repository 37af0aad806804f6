import { NOT_AVAILABLE } from '../../../src/domain/diagnosis/evidence.js';
import type { Instant, Target } from '../../../src/domain/ids.js';
import { gap, known, mapReading, type Reading } from '../../../src/domain/monitor/reading.js';
import type { StatusOf } from '../../shared/processes/look.js';
import type { Reach, RedisPicture, Sentinel, Server } from '../picture.js';
import type { NodeLook } from './node.js';
import type { Copy } from './sets.js';

/** A server or a Sentinel, as others are told of it. */
export interface Named {
  readonly name: Target;
  readonly address: string;
  readonly kind: 'server' | 'sentinel';
}

/** All that was told in one look, each server once. */
export interface Found {
  readonly nodes: readonly FoundNode[];
  /** Whoever is at an address; one that nobody knows is named by itself. */
  readonly nameAt: (address: string) => Target;
  /** The primary of a replica by the word of others; `null`: nobody calls it one. */
  readonly followedBy: (address: string) => string | null;
}

type FoundNode = Omit<NodeLook, 'kind'> &
  Named & {
    /** Only others know of it, and none calls it down. */
    readonly isStranger: boolean;
  };

export interface Naming {
  readonly given: readonly string[];
  readonly nameOf: (address: string) => Target;
}

/**
 * One server may have several addresses, like one that follows the primary: it is known by that which others name, as that one
 * stays with it.
 */
export function nodesIn(looks: readonly NodeLook[], { given, nameOf }: Naming): Found {
  const mentions = looks.flatMap(({ names }) => names);
  const named = new Set(mentions.map(({ address }) => address));
  const followed = new Map(mentions.flatMap(({ address, follows }) => (follows ? [[address, follows]] : [])));
  const down = new Set(mentions.flatMap(({ address, isDown }) => (isDown ? [address] : [])));
  const idOf = ({ info, before, address }: NodeLook) => (info.known ? info.value : before)?.runId || address;
  const first = new Map<string, NodeLook>();
  for (const look of [...looks].sort((a, b) => Number(named.has(b.address)) - Number(named.has(a.address))))
    if (!first.has(idOf(look))) first.set(idOf(look), look);
  const names = new Map(looks.map((look) => [look.address, nameOf((first.get(idOf(look)) ?? look).address)]));
  const nodes = [...first.values()].map((look) => ({
    ...look,
    name: nameOf(look.address),
    kind: look.kind ?? ('server' as const),
    isStranger: look.kind === null && !given.includes(look.address) && !down.has(look.address),
  }));
  return {
    nodes: nodes.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true })),
    nameAt: (address) => names.get(address) ?? nameOf(address),
    followedBy: (address) => followed.get(address) ?? null,
  };
}

/** For {@link createSets}. */
export const copiesIn = ({ nodes, nameAt, followedBy }: Found): readonly Copy[] =>
  nodes
    .filter(({ kind }) => kind === 'server')
    .map(({ name, address, info, streams }) => {
      const primary = info.known ? info.value.primary?.address : followedBy(address);
      return { name, streams: info.known ? streams : [], primary: primary ? nameAt(primary) : null };
    });

export interface Composed extends Found {
  readonly at: Instant;
  readonly sets: ReadonlyMap<Target, Target>;
  readonly statusOf: StatusOf;
}

export function compose(found: Composed): Pick<RedisPicture, 'servers' | 'sentinels' | 'cluster'> {
  const clusters = found.nodes.flatMap(({ cluster }) => cluster ?? []);
  return {
    servers: found.nodes.filter(({ kind }) => kind === 'server').map((node) => serverOf(node, found)),
    sentinels: found.nodes.filter(({ kind }) => kind === 'sentinel').map((node) => sentinelOf(node, found)),
    cluster: clusters.find(({ known }) => known) ?? clusters[0] ?? null,
  };
}

function serverOf(node: FoundNode, found: Composed): Server {
  const { name, address, info, before, lately, settings, changes } = node;
  const set = found.sets.get(name) ?? name;
  const witness = found.statusOf(name);
  const reach = reachOf(node, found);
  return { name, address, set, reach, info: reach.known ? info : reach, before, lately, settings, changes, witness };
}

function sentinelOf(node: FoundNode, found: Composed): Sentinel {
  const watched = mapReading(node.watched, (list) =>
    list.map(({ address, ...one }) => {
      const primary = found.nameAt(address);
      return { ...one, primary, set: found.sets.get(primary) ?? primary };
    }),
  );
  const { name, address } = node;
  return { name, address, reach: reachOf(node, found), watched, witness: found.statusOf(name) };
}

/** Addresses that others tell may be of a network of their own: one that never answered here says nothing by its silence. */
function reachOf({ address, reach, isStranger }: FoundNode, { at }: Composed): Reading<Reach> {
  const seen = { at, source: address };
  if (!isStranger || reach.kind !== 'silent') return known(reach, seen);
  return gap(`${NOT_AVAILABLE}${address} has never answered here`, seen);
}
