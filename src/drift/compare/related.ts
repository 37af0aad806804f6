import { type Comparison, FURTHER_NODES, getInterruption, NETWORK_KINDS } from '../../domain/drift/comparison.js';
import { isStrongClue } from '../../domain/drift/recorded.js';
import type { NodeDescription } from '../../subject/members.js';
import { keepUpWith } from '../../util/stragglers.js';
import { rankDifferences } from '../rank/rank.js';
import { isSameChange } from '../rules/same-change.js';

export interface NodeInCluster {
  readonly node: NodeDescription;
  readonly nodes: readonly NodeDescription[];
  readonly isHealthy: (node: NodeDescription) => boolean;
}

const MAX_RELATED_NODES = 20;

/** Compares another node with its healthy state, in full or in outline. Returns `null` if the host gave no answer. */
type CompareOther = (node: NodeDescription, part: 'outline' | undefined) => Promise<Comparison | null>;

/** The nodes that it depends on come first, then those that are down, then those with its role. */
function listOthers({ node, nodes }: NodeInCluster): readonly NodeDescription[] {
  const getPriority = ({ role, isUp }: NodeDescription) =>
    [node.dependsOn?.includes(role ?? ''), !isUp, role === node.role, true].indexOf(true);
  return nodes.filter(({ name }) => name !== node.name).toSorted((a, b) => getPriority(a) - getPriority(b));
}

/** A lab's processes share Medic's own network, and are read only for a change to a node with their role. */
const isInLab = ({ runner }: NodeDescription): boolean => runner.kind === 'lab';

/**
 * Starts to read the outlines that `findRelated` asks for, so that they are ready when the node itself has been read. A
 * node whose outline lags behind `ownRead` counts as unread.
 */
export function readOutlinesAhead(
  target: NodeInCluster,
  compare: CompareOther,
  ownRead: Promise<unknown>,
): CompareOther {
  const others = listOthers(target).filter((other) => !isInLab(other));
  const outlines = new Map(
    others.slice(0, MAX_RELATED_NODES).map((other) => [other.name, keepUpWith(ownRead, compare(other, 'outline'))]),
  );
  return async (other, part) => {
    const outline = await outlines.get(other.name);
    return outline === null ? null : (part && outline) || compare(other, part);
  };
}

/**
 * Looks on the other nodes for the changes that an unhealthy node has, and for changes that affect its traffic. A node
 * is read in full only if its outline shows such a change to a file or unit, or could not show the change.
 */
export async function findRelated(
  comparison: Comparison,
  target: NodeInCluster,
  compare: CompareOther,
): Promise<Pick<Comparison, 'related' | 'unreadNodes' | 'notChecked'>> {
  const { node } = target;
  const own = rankDifferences(comparison)
    .flatMap(({ difference, score }) => (score > 0 ? difference : []))
    // A setting that the nodes have between them is changed once, through any of them.
    .filter(({ kind }) => kind !== 'setting' || !node.settings?.isShared);
  const local = own.filter(({ kind }) => !NETWORK_KINDS.includes(kind));
  const { startFiles } = comparison.dependencies;
  const isInOutline = local.every(({ kind, name }) =>
    kind === 'file' ? startFiles.includes(name) : kind === 'unit' && node.runner.kind === 'systemd',
  );
  const sharesChange = (other: Comparison) =>
    other.differences.some((theirs) => local.some((one) => isSameChange([one, comparison], [theirs, other])));
  const readOther = async (other: NodeDescription) => {
    if (!isInOutline || isInLab(other)) return compare(other, undefined);
    const outline = await compare(other, 'outline');
    return outline && sharesChange(outline) ? compare(other, undefined) : outline;
  };
  const others = listOthers(target).filter(
    (other) => !isInLab(other) || (local.length > 0 && other.role === node.role),
  );
  const read = await Promise.all(others.slice(0, MAX_RELATED_NODES).map(readOther));
  const related = read.flatMap((other) => {
    if (!other) return [];
    const dependencies = { ...other.dependencies, peerAddresses: node.addresses };
    const differences = rankDifferences({ ...other, dependencies, process: 'running', errors: [] })
      .filter(
        ({ difference, score }) =>
          (score > 0 && NETWORK_KINDS.includes(difference.kind) && other.host !== node.host) ||
          own.some((one) => isSameChange([one, comparison], [difference, other])),
      )
      .map(({ difference }) => difference);
    const errors = other.errors.filter(isStrongClue);
    return differences.length > 0 ? { ...other, dependencies, differences, errors, processes: undefined } : [];
  });
  const unread = others
    .slice(0, MAX_RELATED_NODES)
    .flatMap(({ name }, at) => (!read[at] || read[at].needsMoreTime || getInterruption(read[at]) !== null ? name : []));
  const omitted = others.length - read.length;
  return {
    ...(related.length > 0 && { related }),
    ...(unread.length > 0 && { unreadNodes: unread }),
    notChecked: [
      ...(unread.length > 0
        ? [{ what: `changes on ${unread.join(', ')}`, why: 'they could not be read in time' }]
        : []),
      ...(omitted > 0
        ? [{ what: FURTHER_NODES, why: `${omitted} more nodes are over the limit of ${MAX_RELATED_NODES}` }]
        : []),
    ],
  };
}
