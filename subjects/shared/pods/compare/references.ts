import type { V1ConfigMap, V1LabelSelector, V1Pod, V1PodSpec, V1Service } from '@kubernetes/client-node';
import type { WorkloadObject } from '../observe/objects.js';

const listContainers = ({ containers = [], initContainers = [] }: Partial<V1PodSpec>) => [
  ...containers,
  ...initContainers,
];

export function listSecretNames(spec: Partial<V1PodSpec> = {}): readonly string[] {
  const references = [
    ...(spec.volumes ?? []).flatMap(({ secret, projected }) => [
      { name: secret?.secretName },
      ...(projected?.sources ?? []).map((source) => source.secret),
    ]),
    ...listContainers(spec).flatMap(({ env = [], envFrom = [] }) => [
      ...env.map(({ valueFrom }) => valueFrom?.secretKeyRef),
      ...envFrom.map(({ secretRef }) => secretRef),
    ]),
    ...(spec.imagePullSecrets ?? []),
  ];
  return references.flatMap((reference) => reference?.name ?? []);
}

export const listClaimNames = ({ spec }: Pick<V1Pod, 'spec'> = {}): readonly string[] =>
  (spec?.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);

/** A word that is set to a Service's name is an address only after a name such as `DB_HOST`, or in a URL. */
const BEFORE_ADDRESS =
  /(\/\/|@|(host(name)?|server|addr(ess)?|service|endpoint|upstream|backend|url|replicaof|(^|\s)-h)s?["']?[ \t:=]+["']?)$/i;

/** Lists the names in a namespace that a pod's commands, environment or ConfigMaps use as host names. */
export function listNamedHosts(
  namespace: string,
  configMaps: readonly V1ConfigMap[],
  spec: Partial<V1PodSpec> = {},
): ReadonlySet<string> {
  const text = [
    ...listContainers(spec).flatMap(({ command = [], args = [], env = [], readinessProbe }) => [
      [...command, ...args, ...(readinessProbe?.exec?.command ?? [])].join(' '),
      ...env.map(({ name, value = '' }) => `${name}=${value}`),
    ]),
    ...configMaps.flatMap(({ data = {} }) => Object.entries(data).map((entry) => entry.join('='))),
  ].join('\n');
  const hosts = new Set<string>();
  for (const { 0: word, index } of text.matchAll(/[\w.-]+/g)) {
    // A StatefulSet's pod is `db-0.db`.
    const [name = '', domain, zone = 'svc'] = word.replace(/^[\w-]+-\d+\.(?![\w-]+\.svc)/, '').split('.');
    const end = index + word.length;
    const isHost =
      domain === undefined
        ? /^[: ]\d\d/.test(text.slice(end, end + 3)) || BEFORE_ADDRESS.test(text.slice(Math.max(0, index - 30), index))
        : domain === namespace && zone === 'svc';
    if (isHost) hosts.add(name);
  }
  return hosts;
}

export function selects({ spec }: WorkloadObject, { matchLabels = {}, matchExpressions = [] }: V1LabelSelector = {}) {
  const labels = spec?.template.metadata?.labels ?? {};
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) &&
    matchExpressions.every(({ key, operator, values }) => {
      const value = labels[key];
      const isMatch = value !== undefined && (!values?.length || values.includes(value));
      return isMatch === (operator === 'In' || operator === 'Exists');
    })
  );
}

export const isBehind = (workload: WorkloadObject, { spec }: V1Service): boolean =>
  spec?.selector !== undefined && selects(workload, { matchLabels: spec.selector });
