import type { Target } from '../../src/domain/ids.js';
import { isLoopback } from '../../src/policy/inventory.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';
import { splitWords } from './assumed-violations.js';

/** The nodes that a user's question asks about taking out of service. */
export interface NamedNodes {
  readonly nodes: readonly Target[];
  /** Parts of the question that seem to name nodes, but match none. */
  readonly unresolved: readonly string[];
}

interface Node {
  readonly id: Target;
  /** The node's name, aliases and address, in lower case. */
  readonly names: readonly string[];
  /** The name and address of the node's host, where known, in lower case. */
  readonly hosts: readonly string[];
}

const SEPARATOR = /[,&+/]|\b(?:and|or|plus|then|with)\b/i;
/** Matches text that seems to refer to a node: a name with a number, a bare number, an IP address or a role. */
const NODE_REFERENCE_PATTERN =
  /[a-z][.:-]*\d|^\s*\d+\W*$|\d\.\d+\.\d+\.\d|\b(?:all|every|others?|leader|primary|master|replicas?|sentinels?|pd)\b/i;

/**
 * Finds the nodes that a question names. Every named node counts, so "restart tikv-1 while tikv-2 is down" assumes that
 * both are out of service.
 */
export function findNamedNodes<P>(text: string, subject: ServiceDefinition<P>, state: P): NamedNodes {
  const all = listNodes(subject, state);
  const parts = text.split(SEPARATOR).map((part) => ({ part: part.trim(), found: matchNodes(part, all) }));
  const named = parts.flatMap(({ found }) => found);
  const hosts = named.flatMap((node) => node.hosts).filter((host) => affectsWholeHost(text, host));
  return {
    nodes: all.filter((node) => named.includes(node) || node.hosts.some((h) => hosts.includes(h))).map(({ id }) => id),
    unresolved: parts
      .filter(({ part, found }) => found.length === 0 && NODE_REFERENCE_PATTERN.test(part))
      .map(({ part }) => part),
  };
}

/**
 * Checks whether the question is about a whole host, and therefore about every node on it. A question about a reboot is
 * assumed to mean the whole host, unless the host has a loopback address, in which case its nodes are lab processes.
 */
const affectsWholeHost = (text: string, host: string): boolean =>
  /\b(?:host|machine|box|vm)s?\b/i.test(text) || (/\b(?:reboot|power)/i.test(text) && !isLoopback(host));

function listNodes<P>({ quorum, getParameters }: ServiceDefinition<P>, state: P): Node[] {
  return quorum(state).members.map(({ id, aka = [] }) => {
    const { host, address } = getParameters?.(state, id) ?? {};
    return { id, names: toLowerCase([id, ...aka, address]), hosts: toLowerCase([host, address?.replace(/:\d+$/, '')]) };
  });
}

const toLowerCase = (names: readonly (string | undefined)[]): string[] =>
  names.flatMap((name) => name?.toLowerCase() ?? []);

/**
 * Returns the nodes that `text` refers to by node or host name. A node name takes precedence over a host of the same
 * name. `tikv 1` is read as `tikv-1`.
 */
function matchNodes(text: string, all: readonly Node[]): Node[] {
  const words = [...splitWords(text), ...splitWords(text.replace(/([a-z]) ?(\d+)\b/gi, '$1-$2'))];
  return words.flatMap((word) => {
    const byName = all.filter(({ names }) => names.includes(word));
    return byName.length > 0 ? byName : all.filter(({ hosts }) => hosts.includes(word));
  });
}
