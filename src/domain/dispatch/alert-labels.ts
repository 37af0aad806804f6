export type Labels = Readonly<Record<string, string>>;

/** Without a `name`, the alert is about the whole namespace. */
export interface Workload {
  readonly namespace: string;
  readonly kind?: string;
  readonly name?: string;
  readonly pod?: string;
  /** The name that a workload shares with its pods, jobs, autoscaler and budget. Omitted for other objects. */
  readonly owner?: string;
}

/** These report on other things than themselves, so their own address and pod say nothing about the alert. */
const PROXY_EXPORTER = /kube-state-metrics|pushgateway/;
export const EXPORTER_POD = /kube-state-metrics|pushgateway|(node|blackbox)-exporter/;
const EXPORTER_LABELS = ['job', 'service', 'app', 'app_kubernetes_io_name', 'container', 'instance'];
export const HOST_LABELS = [
  'host',
  'hostname',
  'host_name',
  'nodename',
  'node',
  'node_name',
  'kubernetes_node',
  'fqdn',
];
/** Maps each label that names an object in a namespace to its kind. The first that an alert has counts. */
const KINDS = {
  persistentvolumeclaim: 'persistentvolumeclaim',
  deployment: 'deployment',
  statefulset: 'statefulset',
  daemonset: 'daemonset',
  cronjob: 'cronjob',
  job_name: 'job',
  replicaset: 'replicaset',
  horizontalpodautoscaler: 'horizontalpodautoscaler',
  hpa: 'horizontalpodautoscaler',
  poddisruptionbudget: 'poddisruptionbudget',
  resourcequota: 'resourcequota',
  ingress: 'ingress',
};
const STANDALONE_KINDS = ['persistentvolumeclaim', 'resourcequota', 'ingress'];
const NAMESPACE_LABELS = ['namespace', 'kubernetes_namespace', 'k8s_namespace_name'];
export const POD_LABELS = ['pod', 'pod_name', 'kubernetes_pod_name', 'k8s_pod_name'];
const KUBERNETES_NAME = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;
/** Kubernetes generates both suffixes without vowels, 0, 1 or 3. */
const DEPLOYMENT_POD = /^(.+)-(?!\d{8}-)[b-df4-9]{6,10}-[b-df-hj-np-tv-xz24-9]{5}$/;
/** What is added to a workload's name. A CronJob adds the time, and a long name is cut before its last five letters. */
const AFFIXES: Readonly<Record<string, RegExp>> = {
  pod: /(-\d{8,10}|-[b-df4-9]{6,10})?-[b-df-hj-np-tv-xz24-9]{5}$|-\d+$|(-[b-df\d]{1,10})?(?<=^.{58})[b-df-hj-np-tv-xz24-9]{5}$/,
  job: /-\d{8,10}$/,
  replicaset: /-[b-df4-9]{6,10}$/,
  horizontalpodautoscaler: /^keda-hpa-|-hpa$/,
  poddisruptionbudget: /-pdb$/,
};

/** Prometheus adds `exported_` to a metric's own label if the scrape target has one of the same name. */
const readLabels = (labels: Labels, names: readonly string[]): string[] =>
  names.flatMap((name) => labels[`exported_${name}`] || labels[name] || []);

export function readInstance(labels: Labels): string[] {
  const isProxy = EXPORTER_LABELS.some((name) => PROXY_EXPORTER.test(labels[name] ?? ''));
  return readLabels(isProxy ? { ...labels, instance: '' } : labels, ['instance']);
}

/** Lists the values that may name the alert's host. `instance` comes late, because it can be a remote exporter. */
export const listHostLabels = (labels: Labels): string[] => [
  ...readLabels(labels, ['medic_target', ...HOST_LABELS]),
  ...readInstance(labels),
  ...readLabels(labels, ['address', 'target']),
];

/** Returns `HOST` or `HOST:PORT` from an address or a URL. */
function readAuthority(text: string): string {
  const [authority = ''] = text
    .trim()
    .replace(/^[\w+.-]+:\/\//, '')
    .split(/[/?#]/);
  return authority
    .replace(/^.*@/, '')
    .replace(/%[\w.-]+/, '')
    .toLowerCase();
}

/** Returns the port of an address or a URL, which for a web address may be its scheme's. */
export function parsePort(text: string): number | null {
  const [, port] = /^(?:\[.*\]|[^:]*):(\d+)$/.exec(readAuthority(text)) ?? [];
  if (port) return Number(port);
  const [scheme, secure] = /^(?:http|ws)(s)?:\/\//i.exec(text.trim()) ?? [];
  if (!scheme) return null;
  return secure ? 443 : 80;
}

/** Reduces a name, an address with a port, a URL or `rabbit@mq-1` to one spelling of its host, without any lookup. */
export function parseHost(text: string): string | null {
  const address = readAuthority(text);
  const [, name] = /^(\w[\w.-]*?)\.?(?::\d+)?$/.exec(address) ?? [];
  if (name) return name;
  const url = `http://${address.startsWith('[') ? address : `[${address}]`}`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : null;
}

/** Returns `KIND/NAME` for an object outside any namespace. The alert's `namespace` is then its exporter's. */
export function readClusterObject({
  persistentvolume,
  persistentvolumeclaim,
  alertname,
  name,
}: Labels): string | undefined {
  if (persistentvolume && !persistentvolumeclaim) return `persistentvolume/${persistentvolume}`;
  return name && alertname?.includes('AggregatedAPI') ? `apiservice/${name}` : undefined;
}

export const getOwnerName = (kind: string, name: string): string => name.replace(AFFIXES[kind] ?? '', '');

export function readWorkload(labels: Labels): Workload | null {
  const read = (...names: string[]) => readLabels(labels, names).find((value) => KUBERNETES_NAME.test(value));
  const namespace = read(...NAMESPACE_LABELS);
  if (!namespace || readClusterObject(labels)) return null;
  const named = read(...POD_LABELS);
  const ownPod = EXPORTER_POD.test(named ?? '') ? undefined : named;
  for (const [label, kind] of Object.entries(KINDS)) {
    const name = read(label);
    if (name)
      return {
        namespace,
        kind,
        name,
        pod: ownPod,
        owner: STANDALONE_KINDS.includes(kind) ? undefined : getOwnerName(kind, name),
      };
  }
  // An exporter's own pod can fail too.
  const pod = /^(?!Kubelet|KubeNode).*([pP]od(?!s)|[cC]ontainer|Throttling)/.test(labels.alertname ?? '')
    ? named
    : ownPod;
  if (!pod) return { namespace, owner: readServiceLabel(labels) };
  const [, deployment] = DEPLOYMENT_POD.exec(pod) ?? [];
  return {
    namespace,
    kind: deployment ? 'deployment' : 'pod',
    name: deployment ?? pod,
    pod,
    owner: getOwnerName('pod', pod),
  };
}

/** Leaves out a workload's kind, because a pod's name does not say what kind of object owns it. */
export const formatWorkloadTarget = ({ namespace, kind, name, owner }: Workload): string =>
  [namespace, ...(owner ? [owner] : [kind, name])].filter(Boolean).join('/');

/** Lists the values that may name a systemd unit or a container. */
export const listUnitLabels = (labels: Labels): string[] =>
  readLabels(labels, ['name', 'unit', 'container', 'container_name']).map((name) => name.replace(/\.service$/, ''));

/** Returns the team's name for the service, which need not be one that Medic knows. */
export const readServiceLabel = (labels: Labels): string | undefined =>
  readLabels(labels, ['service', 'service_name', 'app']).find((name) => !EXPORTER_POD.test(name));

export const getAlertName = ({ labels }: { readonly labels: Labels }): string => labels.alertname || 'unnamed';
