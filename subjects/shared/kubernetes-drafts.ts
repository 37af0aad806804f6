import type { V1Container, V1DaemonSet, V1Deployment, V1Pod, V1StatefulSet } from '@kubernetes/client-node';
import { Workload } from '../../src/config/kubernetes.js';
import { formatCountWithNoun } from '../../src/domain/render/format-values.js';
import { getImageName } from './compose-drafts.js';
import type { TidbCluster } from './pods/observe/objects.js';
import { findJoinedCluster } from './pods/observe/workload-refs.js';

/** Workloads that together form one monitored service. */
export interface KubernetesDraft {
  readonly name: string;
  readonly type: 'tikv' | 'redis' | 'service';
  /** The workloads in the format that medic.yaml uses, such as `statefulset/redis`. */
  readonly workloads: readonly string[];
  /** The settings specific to the service type, as unindented YAML lines. */
  readonly lines: readonly string[];
  readonly summary: string;
  /** Set if no pod is meant to keep running, which Medic would report as an outage. It completes "it is". */
  readonly idle?: 'scaled to zero' | 'a pod that runs only once';
}

export interface NamespaceContents {
  readonly statefulSets: readonly V1StatefulSet[];
  readonly deployments?: readonly V1Deployment[];
  readonly daemonSets?: readonly V1DaemonSet[];
  readonly pods?: readonly V1Pod[];
  readonly tidbClusters: readonly TidbCluster[];
}

type WorkloadObject = V1StatefulSet | V1Deployment | V1DaemonSet;

/** The packs whose defaults fit an official image, and the ports on which they do. */
const PACKS = [
  { name: 'nginx', image: /^nginx(-unprivileged)?$/, port: /(?<!443)$/ },
  { name: 'postgresql', image: /^postgres$/, port: /^5432$/ },
  // These servers block an address that keeps probing their port.
  { name: 'mysql', image: /^mysql$/, port: /^3306$/, omitsPort: true },
  { name: 'mariadb', image: /^mariadb$/, port: /^3306$/, omitsPort: true },
];

/** A container is matched by its command, then by its ports, then by its image. The first match wins. */
const PROGRAMS = [
  {
    role: 'sentinel',
    type: 'redis',
    port: 26379,
    command: /(redis|valkey)-sentinel\b(?!\.)|--sentinel\b/,
    image: /^(redis|valkey)-sentinel$/,
  },
  {
    role: 'server',
    type: 'redis',
    port: 6379,
    command: /(redis|valkey)-server\b/,
    image: /^(redis|valkey)(-cluster)?$/,
  },
  { role: 'pd', type: 'tikv', port: 2379, command: /\bpd-server\b/, image: /^pd$/ },
  { role: 'store', type: 'tikv', port: 20160, command: /\btikv-server\b/, image: /^tikv$/ },
] as const;

/** A few endpoints are enough, because Medic discovers the other members. */
const MAX_ENDPOINTS = 3;

interface Member {
  readonly set: V1StatefulSet;
  readonly role: (typeof PROGRAMS)[number]['role'];
  readonly type: 'tikv' | 'redis';
  readonly port: number;
}

/** StatefulSets of the same kind belong together, unless their `app.kubernetes.io/instance` labels differ. */
export function draftKubernetesSubjects(namespace: string, found: NamespaceContents): KubernetesDraft[] {
  const operated = new Set(found.tidbClusters.map(getName));
  const isWanted = (object: WorkloadObject) =>
    !object.metadata?.ownerReferences?.some(({ kind, name }) => kind === 'TidbCluster' && operated.has(name)) &&
    !listContainers(object).some(({ name }) => name === 'medic');
  const { deployments = [], daemonSets = [], pods = [] } = found;
  const sets = found.statefulSets.filter(isWanted);
  const members = sets.flatMap(listMembers);
  const getGroup = ({ type, set }: Member) => `${type}/${set.metadata?.labels?.['app.kubernetes.io/instance'] ?? ''}`;
  const groups = [...new Set(members.map(getGroup))].map((group) => members.filter((one) => getGroup(one) === group));
  // Leave out groups that have only TiKV stores, because Medic needs a PD to monitor them as a TiKV cluster.
  const known = groups.filter((group) => group.some(({ role }) => role !== 'store'));
  const others = sets.filter((set) => !known.flat().some((member) => member.set === set));
  return [
    ...groupTidbClusters(namespace, found.tidbClusters).map((group) => draftTidbCluster(namespace, group)),
    ...known.map((group) => draftGroup(namespace, group)),
    ...others.map((one) => draftService('statefulset', one, getReplicas(one))),
    // These pods have no lasting names to list as endpoints, so even Redis is drafted as a plain service.
    ...deployments.filter(isWanted).map((one) => draftService('deployment', one, getReplicas(one))),
    ...daemonSets
      .filter(isWanted)
      .map((one) => draftService('daemonset', one, one.status?.desiredNumberScheduled ?? 1)),
    ...pods.filter(isBare).flatMap((pod) => (isWanted(asWorkload(pod)) ? draftPod(pod) : [])),
  ];
}

const isBare = ({ metadata: { name = '', ownerReferences = [], deletionTimestamp } = {} }: V1Pod): boolean =>
  !ownerReferences.some(({ controller }) => controller) &&
  !deletionTimestamp &&
  Workload.safeParse(`pod/${name}`).success;

const asWorkload = ({ metadata, spec }: V1Pod): WorkloadObject => ({
  metadata,
  spec: { selector: {}, template: { spec } },
});

function draftPod(pod: V1Pod): KubernetesDraft {
  const draft = draftService('pod', asWorkload(pod), 1);
  const isTask = (pod.spec?.restartPolicy ?? 'Always') !== 'Always';
  return {
    ...draft,
    summary: `${draft.summary} without a controller`,
    idle: isTask ? 'a pod that runs only once' : undefined,
  };
}

function listMembers(set: V1StatefulSet): Member[] {
  return listContainers(set).flatMap((container) => {
    const program = identifyProgram(container);
    if (!program) return [];
    const ports = (container.ports ?? []).map(({ containerPort }) => containerPort);
    const port = ports.includes(program.port) ? program.port : (ports[0] ?? program.port);
    return [{ set, role: program.role, type: program.type, port }];
  });
}

function identifyProgram({ command = [], args = [], image = '', ports = [] }: V1Container) {
  const line = [...command, ...args].join(' ');
  return (
    PROGRAMS.find((program) => program.command.test(line)) ??
    // etcd uses PD's port, so that port alone does not identify PD.
    PROGRAMS.find(({ role, port }) => role !== 'pd' && ports.some(({ containerPort }) => containerPort === port)) ??
    PROGRAMS.find((program) => program.image.test(getImageName(image)))
  );
}

interface TidbClusterGroup {
  readonly cluster: TidbCluster;
  /** The clusters that have joined it, directly or not. */
  readonly joined: readonly TidbCluster[];
}

function groupTidbClusters(namespace: string, clusters: readonly TidbCluster[]): TidbClusterGroup[] {
  const findRoot = (cluster: TidbCluster, depth = 0): TidbCluster => {
    const next = clusters.find((other) => getName(other) === findJoinedCluster(cluster, namespace));
    return next && depth < clusters.length ? findRoot(next, depth + 1) : cluster;
  };
  return [...new Set(clusters.map((one) => findRoot(one)))].map((cluster) => ({
    cluster,
    joined: clusters.filter((one) => one !== cluster && findRoot(one) === cluster),
  }));
}

/** A cluster without PD members of its own uses those of the cluster that it joins, or those that it lists. */
function listPdEndpoints(namespace: string, cluster: TidbCluster): readonly string[] {
  const { pd, cluster: joined, pdAddresses = [], tlsCluster } = cluster.spec ?? {};
  if (!pd && pdAddresses.length > 0) return pdAddresses.slice(0, MAX_ENDPOINTS);
  const home = !pd && joined?.name ? joined : { name: getName(cluster) };
  const domain = `${home.namespace || namespace}${home.clusterDomain ? `.svc.${home.clusterDomain}` : ''}`;
  return [`${tlsCluster?.enabled ? 'https' : 'http'}://${home.name}-pd.${domain}:2379`];
}

function draftTidbCluster(namespace: string, { cluster, joined }: TidbClusterGroup): KubernetesDraft {
  const name = getName(cluster);
  const hasTls = cluster.spec?.tlsCluster?.enabled === true;
  const tls = [
    `  # The cluster requires TLS. Mount the Secret ${name}-cluster-client-secret here, or change these paths:`,
    '  tls:',
    ...Object.entries({ ca: 'ca.crt', cert: 'tls.crt', key: 'tls.key' }).map(
      ([part, file]) => `    ${part}: { file: /etc/medic-secrets/${name}-cluster-client-secret/${file} }`,
    ),
  ];
  return {
    name,
    type: 'tikv',
    workloads: [cluster, ...joined].map((one) => `tidbcluster/${getName(one)}`),
    lines: ['pd:', ...formatEndpoints(listPdEndpoints(namespace, cluster)), ...(hasTls ? tls : [])],
    summary: 'a TiDB Operator cluster',
  };
}

function draftGroup(namespace: string, group: readonly Member[]): KubernetesDraft {
  const withRole = (...roles: Member['role'][]) => group.filter(({ role }) => roles.includes(role));
  const sets = [...new Set(group.map(({ set }) => set))];
  // Redis servers do not know their Sentinels' addresses, so discovery must start from the Sentinels if there are any.
  const entries = withRole('sentinel').length > 0 ? withRole('sentinel') : withRole('server', 'pd');
  const addresses = entries.flatMap((member) => listAddresses(namespace, member)).slice(0, MAX_ENDPOINTS);
  const isRedis = entries[0]?.type === 'redis';
  const [main = sets[0]] = withRole('server', 'store').map(({ set }) => set);
  return {
    name: main?.metadata?.labels?.['app.kubernetes.io/instance'] ?? getName(main),
    type: isRedis ? 'redis' : 'tikv',
    workloads: sets.map((set) => `statefulset/${getName(set)}`),
    lines: isRedis
      ? [
          'redis:',
          ...formatEndpoints(addresses.map((address) => `redis://${address}`)),
          '  # If the servers require a password:',
          '  # password: { env: REDISCLI_AUTH }',
        ]
      : ['pd:', ...formatEndpoints(addresses.map((address) => `http://${address}`))],
    summary: `${isRedis ? 'Redis' : 'TiKV'}${withRole('sentinel').length > 0 ? ' with Sentinel' : ''} in ${countPods(sets)}`,
    idle: sets.every((set) => getReplicas(set) === 0) ? 'scaled to zero' : undefined,
  };
}

function draftService(
  kind: 'statefulset' | 'deployment' | 'daemonset' | 'pod',
  object: WorkloadObject,
  pods: number,
): KubernetesDraft {
  const { image = '', ports = [] } = listContainers(object)[0] ?? {};
  const port = ports.find(({ protocol = 'TCP' }) => protocol === 'TCP')?.containerPort;
  const pack = PACKS.find((one) => port && one.image.test(getImageName(image)) && one.port.test(`${port}`));
  const mayVote = kind === 'statefulset';
  return {
    name: getName(object),
    type: 'service',
    workloads: [`${kind}/${getName(object)}`],
    lines: [
      ...(pack ? [`use: ${pack.name}`] : []),
      ...(port === undefined || pack?.omitsPort ? [] : [`port: ${port}`]),
      `# The minimum number of pods that must stay up during a repair.${mayVote ? ' Set here to a majority of the replicas.' : ''}`,
      `minUp: ${mayVote ? Math.floor(pods / 2) + 1 : Number(pods > 1)}`,
    ],
    summary: `${pack ? pack.name : 'a service'} in ${formatCountWithNoun(pods, 'pod')}`,
    idle: pods === 0 ? 'scaled to zero' : undefined,
  };
}

/** Lists the DNS names of a StatefulSet's first pods, which stay the same when a pod's IP address changes. */
function listAddresses(namespace: string, { set, port }: Member): string[] {
  const first = set.spec?.ordinals?.start ?? 0;
  const length = Math.max(1, Math.min(getReplicas(set), MAX_ENDPOINTS));
  const domain = `${set.spec?.serviceName || getName(set)}.${namespace}.svc`;
  return Array.from({ length }, (_, index) => `${getName(set)}-${first + index}.${domain}:${port}`);
}

const formatEndpoints = (endpoints: readonly string[]) => [
  "  # These names resolve inside the cluster. Medic must be able to connect to the pods' addresses.",
  '  endpoints:',
  ...endpoints.map((endpoint) => `    - ${endpoint}`),
];

const getName = (object: TidbCluster | WorkloadObject | undefined) => object?.metadata?.name ?? '';
const getReplicas = (set: V1StatefulSet | V1Deployment) => set.spec?.replicas ?? 1;
const listContainers = (object: WorkloadObject) => object.spec?.template.spec?.containers ?? [];
const countPods = (sets: readonly V1StatefulSet[]) =>
  formatCountWithNoun(
    sets.reduce((sum, set) => sum + getReplicas(set), 0),
    'pod',
  );
