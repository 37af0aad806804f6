export type Labels = Readonly<Record<string, string>>;

/** Without a `name`, the alert is about the whole namespace. */
export interface Workload {
  readonly namespace: string;
  readonly kind?: string;
  readonly name?: string;
  readonly pod?: string;
}

/** These report on other things than themselves, so their own address and pod say nothing about the alert. */
const PROXY_EXPORTER = /kube-state-metrics|pushgateway/;
const EXPORTER_POD = /kube-state-metrics|pushgateway|(node|blackbox)-exporter/;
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
const KINDS = {
  deployment: 'deployment',
  statefulset: 'statefulset',
  daemonset: 'daemonset',
  cronjob: 'cronjob',
  job_name: 'job',
};
const KUBERNETES_NAME = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;
/** Kubernetes generates both suffixes without vowels, 0, 1 or 3. */
const DEPLOYMENT_POD = /^(.+)-[b-df4-9]{6,10}-[b-df-hj-np-tv-xz24-9]{5}$/;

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

/** Reduces a name, an address with a port, a URL or `rabbit@mq-1` to one spelling of its host, without any lookup. */
export function parseHost(text: string): string | null {
  const [authority = ''] = text
    .trim()
    .replace(/^[\w+.-]+:\/\//, '')
    .split(/[/?#]/);
  const address = authority
    .replace(/^.*@/, '')
    .replace(/%[\w.-]+/, '')
    .toLowerCase();
  const [, name] = /^(\w[\w.-]*?)\.?(?::\d+)?$/.exec(address) ?? [];
  if (name) return name;
  const url = `http://${address.startsWith('[') ? address : `[${address}]`}`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : null;
}

export function readWorkload(labels: Labels): Workload | null {
  const read = (...names: string[]) => readLabels(labels, names).find((value) => KUBERNETES_NAME.test(value));
  const namespace = read('namespace', 'kubernetes_namespace', 'k8s_namespace_name');
  if (!namespace) return null;
  const named = read('pod', 'pod_name', 'kubernetes_pod_name', 'k8s_pod_name');
  const isExporter = EXPORTER_POD.test(named ?? '') && !/pod|container/i.test(labels.alertname ?? '');
  const pod = isExporter ? undefined : named;
  for (const [label, kind] of Object.entries(KINDS))
    if (read(label)) return { namespace, kind, name: read(label), pod };
  if (!pod) return { namespace };
  const [, deployment] = DEPLOYMENT_POD.exec(pod) ?? [];
  return { namespace, kind: deployment ? 'deployment' : 'pod', name: deployment ?? pod, pod };
}

/** Lists the values that may name a systemd unit or a container. */
export const listUnitLabels = (labels: Labels): string[] =>
  readLabels(labels, ['name', 'unit', 'container', 'container_name']).map((name) => name.replace(/\.service$/, ''));

/** Lists what tells two faults of one kind on one host or workload apart, such as two full volumes. */
export const listPartLabels = (labels: Labels): string[] => [
  ...listUnitLabels(labels),
  ...readLabels(labels, ['mountpoint', 'device', 'persistentvolumeclaim']),
];

/** Returns the team's name for the service, which need not be one that Medic knows. */
export const readServiceLabel = (labels: Labels): string | undefined =>
  readLabels(labels, ['service', 'service_name', 'app']).find((name) => !EXPORTER_POD.test(name));

export const getAlertName = ({ labels }: { readonly labels: Labels }): string => labels.alertname || 'unnamed';
