import type { Target } from '../../src/domain/ids.js';
import { isLoopback } from '../../src/policy/inventory.js';
import type { Subject } from '../../src/subject/protocol.js';
import { splitWords } from './assumed-violations.js';

/** The nodes that a question proposes to take out of service. */
export interface NamedNodes {
  readonly nodes: readonly Target[];
  /** Parts of the question that seem to name nodes, but match none. */
  readonly unresolved: readonly string[];
}

interface Node {
  readonly id: Target;
  /** In lower case: its name, aliases and address. */
  readonly names: readonly string[];
  /** In lower case: the name and the address of its host, where known. */
  readonly hosts: readonly string[];
}

const SEPARATOR = /[,&+/]|\b(?:and|or|plus|then|with)\b/i;
/** A name with a number, a bare number, or a role. */
const NODE_REFERENCE_PATTERN =
  /[a-z][.:-]*\d|^\s*\d+\W*$|\d\.\d+\.\d+\.\d|\b(?:all|every|others?|leader|primary|master|replicas?|sentinels?|pd)\b/i;

/** Every node in the question counts, so "restart tikv-1 while tikv-2 is down" assumes that both are out of service. */
export function findNamedNodes<P>(text: string, subject: Subject<P>, state: P): NamedNodes {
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

/** Rebooting a node stops the other nodes on its host. Nodes on loopback are processes of a lab, so only the node is meant. */
const affectsWholeHost = (text: string, host: string): boolean =>
  /\b(?:host|machine|box|vm)s?\b/i.test(text) || (/\b(?:reboot|power)/i.test(text) && !isLoopback(host));

function listNodes<P>({ quorum, getParameters }: Subject<P>, state: P): Node[] {
  return quorum(state).members.map(({ id, aka = [] }) => {
    const { host, address } = getParameters?.(state, id) ?? {};
    return { id, names: toLowerCase([id, ...aka, address]), hosts: toLowerCase([host, address?.replace(/:\d+$/, '')]) };
  });
}

const toLowerCase = (names: readonly (string | undefined)[]): string[] =>
  names.flatMap((name) => name?.toLowerCase() ?? []);

/** A node's name wins over a host of the same name. `tikv 1` is read as `tikv-1`. */
function matchNodes(text: string, all: readonly Node[]): Node[] {
  const words = [...splitWords(text), ...splitWords(text.replace(/([a-z]) ?(\d+)\b/gi, '$1-$2'))];
  return words.flatMap((word) => {
    const byName = all.filter(({ names }) => names.includes(word));
    return byName.length > 0 ? byName : all.filter(({ hosts }) => hosts.includes(word));
  });
}
