import type { Target } from '../ids.js';
import type { Labels } from './alert-labels.js';

const ENVIRONMENT_LABELS = [
  'environment',
  'env',
  'Environment',
  'deployment_environment',
  'deployment_environment_name',
];
const CLUSTER_LABELS = [
  'cluster',
  'cluster_name',
  'k8s_cluster',
  'k8s_cluster_name',
  'kubernetes_cluster',
  'kube_cluster',
  'cluster_id',
];
export const SCOPE_LABELS = [...ENVIRONMENT_LABELS, ...CLUSTER_LABELS];

/** Returns an alert's environment and cluster as one name, which is empty if its labels give neither. */
export function readScope(labels: Labels): string {
  // An `exported_cluster` is a program's own cluster, inside the one that Prometheus watches.
  const names = [ENVIRONMENT_LABELS, CLUSTER_LABELS].flatMap(
    (all) => all.map((name) => labels[name]).find(Boolean) ?? [],
  );
  return [...new Set(names)].join('.').toLowerCase();
}

/** Names repeat across clusters and environments, so a target such as `shop/cart@prod-eu` includes them. */
export const addScope = (target: Target, labels: Labels): Target =>
  [target, readScope(labels)].filter(Boolean).join('@');

export const getTargetScope = (target: Target): string | undefined => /@(.+)$/.exec(target)?.[1];
