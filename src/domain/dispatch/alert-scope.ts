import type { Target } from '../ids.js';
import type { Violation } from '../monitor/violation.js';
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

/** Ignores `exported_cluster`, which is a program's own cluster inside the one that Prometheus watches. */
const readFirst = (labels: Labels, names: readonly string[]) => names.map((name) => labels[name]).find(Boolean);

/** Returns an alert's environment and cluster as one name, which is empty if its labels give neither. */
export function readScope(labels: Labels): string {
  const names = [ENVIRONMENT_LABELS, CLUSTER_LABELS].flatMap((all) => readFirst(labels, all) ?? []);
  return [...new Set(names)].join('.').toLowerCase();
}

/** Lists the alerts' different scopes, each as the labels that name it. */
export function listAlertScopes(violations: readonly Violation[]): Labels[] {
  const scopes = violations
    .flatMap(({ alert }) => (alert?.labels ? [alert.labels] : []))
    .map((labels) => Object.fromEntries(Object.entries(labels).filter(([name]) => SCOPE_LABELS.includes(name))));
  return [...new Map(scopes.map((labels) => [readScope(labels), labels])).values()];
}

/** Names repeat across clusters and environments, so a target such as `shop/cart@prod-eu` includes them. */
export const addScope = (target: Target, labels: Labels): Target =>
  [target, readScope(labels)].filter(Boolean).join('@');

export const getTargetScope = (target: Target): string | undefined => /@(.+)$/.exec(target)?.[1];

/** The usual words for each stage. Production comes last, because `prod-staging` is not production. */
const STAGES = [
  ['staging', 'stage', 'stg', 'preprod', 'preproduction'],
  ['development', 'dev'],
  ['test', 'testing', 'qa', 'uat'],
  ['sandbox'],
  ['nonprod', 'nonproduction'],
  ['production', 'prod', 'prd'],
];

const toWords = (name: string): string[] =>
  (
    name
      .toLowerCase()
      .replace(/(pre|non)[\W_]prod/, '$1prod')
      .match(/\p{L}+|\d+/gu) ?? []
  ).map((word) => STAGES.find((words) => words.includes(word))?.[0] ?? word);

const findStage = (words: readonly string[]) => STAGES.find(([stage = '']) => words.includes(stage))?.[0];
const isWithin = (some: readonly string[], all: readonly string[]) => some.every((word) => all.includes(word));

/**
 * Builds a test of whether an alert can be from an environment. Teams put all kinds of names into these labels, so one
 * rules an environment out only if it names another configured one, or another stage or region.
 */
export function buildEnvironmentTest(
  labels: Labels,
  configured: readonly string[],
  isService: (name: string) => boolean,
): (environment?: string) => boolean {
  const cluster = readFirst(labels, CLUSTER_LABELS);
  const name = readFirst(labels, ENVIRONMENT_LABELS) ?? cluster;
  // TiDB's rules repeat the cluster's name in `env`, and its usual names include `tidb-test`.
  const isCluster = name === cluster;
  if (!name || (isCluster && (isService(name) || labels.medic_subject))) return () => true;
  const given = toWords(name);
  const stage = findStage(given.length > 1 ? given.filter((word) => word !== 'test') : given);
  const isConfigured = configured.some((one) => toWords(one).join() === given.join());
  function fits(environment: string): boolean {
    if (configured.some((one) => one === name)) return environment === name;
    const own = toWords(environment);
    if (isConfigured) return own.join() === given.join();
    const ownStage = findStage(own);
    if (!stage || !ownStage) return true;
    if ([stage, ownStage].includes('nonprod')) return ![stage, ownStage].includes('production');
    return stage === ownStage && (isCluster || isWithin(own, given) || isWithin(given, own));
  }
  const excluded = new Set<string | undefined>(configured.filter((one) => !fits(one)));
  return (environment) => !excluded.has(environment);
}
