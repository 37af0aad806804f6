import type { ClusterView } from '../state.js';

/**
 * Returns a string for comparing views of the cluster. Two nodes get the same string if they agree on the slot owners
 * and on whether the cluster is up.
 */
export const getViewSignature = ({ isOk, slotMap }: ClusterView): string => `${isOk} ${slotMap}`;

/**
 * Returns the view of the Redis Cluster that most nodes share. In a tie, it prefers a view in which the cluster is up,
 * and then the view with more members.
 */
export function findCommonView(nodes: readonly { readonly clusterView?: ClusterView }[]): ClusterView | undefined {
  const views = nodes.flatMap(({ clusterView }) => clusterView ?? []);
  const votes = new Map<string, number>();
  for (const signature of views.map(getViewSignature)) votes.set(signature, (votes.get(signature) ?? 0) + 1);
  const countVotes = (view: ClusterView) => votes.get(getViewSignature(view)) ?? 0;
  return views.sort(
    (a, b) => countVotes(b) - countVotes(a) || Number(b.isOk) - Number(a.isOk) || b.knownNodes - a.knownNodes,
  )[0];
}
