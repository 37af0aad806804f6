import type { Target } from '../ids.js';
import {
  getOwnerName,
  type Labels,
  listHostLabels,
  listUnitLabels,
  parseHost,
  parsePort,
  readClusterObject,
  readInstance,
  readWorkload,
  type Workload,
} from './alert-labels.js';
import { addScope, buildEnvironmentTest } from './alert-scope.js';
import type { SeverityWords } from './alert-severity.js';

interface Placement {
  readonly subject: string;
  readonly target: Target | null;
}

export interface ResolvedAlert extends Placement {
  readonly kind: 'service' | 'workload' | 'host' | 'nothing';
}

export interface AlertMatcher {
  readonly environment?: string;
  /** Returns the node at an address, or `null` if no node or several nodes match. */
  readonly findNodeAt?: (address: string) => Target | null;
  /** Checks whether one of its nodes listens on exactly this `HOST:PORT`. */
  readonly serves?: (address: string) => boolean;
  /** Matches the names of the usual alerts for this type of service. */
  readonly alertNames?: RegExp;
  /** The names of its systemd units and containers. */
  readonly units?: readonly string[];
  /** Each workload is `KIND/NAME`. */
  readonly kubernetes?: { readonly namespace: string; readonly workloads: readonly string[] };
}

interface AlertHost {
  readonly environment?: string;
  /** Every name and address that the configuration has for the host. */
  readonly names: readonly string[];
  readonly placement: Placement;
}

/** Everything that an alert can be about. */
export interface AlertEstate {
  readonly services: ReadonlyMap<string, AlertMatcher>;
  readonly findHost: (label: string, fits?: (environment?: string) => boolean) => AlertHost | null;
  readonly placeWorkload: (workload: Workload, fits: (environment?: string) => boolean) => Placement;
  /** The environments of all services and hosts. */
  readonly environments?: readonly string[];
  readonly catchAll: string;
  readonly catchAllEnvironment?: string | undefined;
  readonly severities?: SeverityWords;
}

export const SUBJECT_LABELS = ['medic_subject', 'cluster', 'tidb_cluster', 'service', 'job'] as const;

/** Finds what an alert is about, from its labels alone: a service, else a workload, else a known host, else nothing. */
export function resolveAlert({ labels }: { readonly labels: Labels }, estate: AlertEstate): ResolvedAlert {
  const workload = readWorkload(labels);
  const hostLabels = listHostLabels(labels);
  const fits = buildEnvironmentTest(labels, estate.environments ?? [], (name) => estate.services.has(name));
  const host = hostLabels.map((label) => estate.findHost(label, fits)).find(Boolean);
  // The machine under a pod does not make the pod a part of the service that runs on that machine.
  const addresses = workload?.name
    ? [workload.pod, ...(/kubelet|cadvisor/.test(labels.job ?? '') ? [] : readInstance(labels))]
    : [...readInstance(labels), labels.address, labels.store, ...(host?.names ?? hostLabels.map(parseHost))];
  const endpoints = (workload?.name ? [] : hostLabels)
    .filter((label) => !host || estate.findHost(label, fits) === host)
    .flatMap((label) => listEndpoints(label, host));
  const findServed = ({ serves }: AlertMatcher) => endpoints.find((address) => serves?.(address));
  const findNode = (service: AlertMatcher = {}) =>
    [labels.medic_target, findServed(service), ...addresses]
      .map((address) => address && service.findNodeAt?.(address))
      .find(Boolean) ?? null;

  const candidates = new Map([...estate.services].filter(([, { environment }]) => fits(environment)));
  const service = findService(
    { labels, workload, findNode, findServed, host: workload?.name ? null : host },
    candidates,
  );
  if (service) return { kind: 'service', subject: service, target: findNode(estate.services.get(service)) };
  const unknown = (name?: string | null): ResolvedAlert => ({
    kind: 'nothing',
    subject: estate.catchAll,
    target: name ? addScope(name, labels) : null,
  });
  if (workload && (workload.name || hostLabels.length === 0)) {
    const { subject, target } = estate.placeWorkload(workload, fits);
    return { kind: 'workload', subject, target: target && addScope(target, labels) };
  }
  const object = readClusterObject(labels);
  if (object) return unknown(object);
  if (host) return { kind: 'host', ...host.placement };
  // Nearly every alert of a host has `instance`, and nearly every alert of a Kubernetes node has `node`.
  const node = labels.alertname?.startsWith('Kube') && labels.node ? [labels.node] : [];
  return unknown([...node, ...readInstance(labels), ...hostLabels].map(parseHost).find(Boolean));
}

/** Spells an address or a URL as `HOST:PORT`, with each name that the configuration has for its host. */
function listEndpoints(label: string, host?: AlertHost | null): string[] {
  const port = parsePort(label);
  const names = port === null ? [] : (host?.names ?? [parseHost(label) ?? []].flat());
  return names.map((name) => (name.includes(':') ? `[${name}]:${port}` : `${name}:${port}`));
}

interface Clues {
  readonly host?: AlertHost | null;
  readonly labels: Labels;
  readonly workload: Workload | null;
  readonly findNode: (service: AlertMatcher) => Target | null;
  readonly findServed: (service: AlertMatcher) => string | undefined;
}

/** The owner of the alert's workload or node wins over a name, because names such as `job` repeat across environments. */
function findService(
  { labels, workload, findNode, findServed, host }: Clues,
  services: AlertEstate['services'],
): string | null {
  if (labels.medic_subject && services.has(labels.medic_subject)) return labels.medic_subject;
  const named = SUBJECT_LABELS.flatMap((label) => labels[label] ?? []).filter((name) => services.has(name));
  // A `medic_subject` label that matches none of the configured services refers to another cluster.
  if (labels.medic_subject !== undefined && named.length === 0) return null;
  const { alertname = '' } = labels;
  const list = (fits: (service: AlertMatcher, name: string) => unknown) =>
    [...services].flatMap(([name, service]) => (fits(service, name) ? name : []));
  const isElsewhere = ({ kubernetes }: AlertMatcher) =>
    workload?.name && kubernetes && kubernetes.namespace !== workload.namespace;
  const byNode = list((service) => !isElsewhere(service) && findNode(service));
  const byName = list(({ alertNames }, name) => startsWithName(alertname, name) || alertNames?.test(alertname));
  const units = listUnitLabels(labels);
  const byWorkload = list((service) => workload && ownsWorkload(service, workload));
  // An exporter's address is on every alert about what it measures.
  const byPort = list((service) => findServed(service) && !service.units?.some((unit) => unit.includes('exporter')));
  const owners = [byWorkload, byPort].find((found) => found.length > 0) ?? byNode;
  const getEnvironment = (name: string) => services.get(name)?.environment;
  const environments = [...owners.map(getEnvironment), host?.environment].filter(Boolean);
  const isNear = (name: string) =>
    environments.length === 0 || [undefined, ...environments].includes(getEnvironment(name));
  return (
    getOnly(owners) ??
    // If several services share the alert's host, its labels, name or unit decide between them.
    named.find((name) => owners.includes(name)) ??
    getOnly(owners.filter((name) => byName.includes(name))) ??
    getOnly(owners.filter((name) => services.get(name)?.units?.some((unit) => units.includes(unit)))) ??
    named.find(isNear) ??
    getOnly(byName.filter(isNear))
  );
}

function ownsWorkload({ kubernetes }: AlertMatcher, { namespace, kind, pod, owner }: Workload): boolean {
  const name = owner ?? (pod && getOwnerName('pod', pod));
  if (!kind || !name || kubernetes?.namespace !== namespace) return false;
  if (pod && kubernetes.workloads.includes(`pod/${pod}`)) return true;
  const controllers = ['deployment', 'statefulset', 'daemonset'];
  const kinds = [...controllers, 'job', 'cronjob'].includes(kind) ? [kind] : controllers;
  const owners = kinds.map((one) => `${one}/${name}`);
  const clusters = owners.map((one) => one.replace(/^statefulset(.+)-(pd|tikv)$/, 'tidbcluster$1'));
  return kubernetes.workloads.some((one) => owners.includes(one) || clusters.includes(one));
}

/** Compares whole words. For example, `PostgreSQLDown` matches `postgresql`. */
function startsWithName(alertName: string, subject: string): boolean {
  const [prefix] = new RegExp(`^${subject.split(/[\W_]+/).join('[-_]?')}`, 'i').exec(alertName) ?? [];
  return prefix !== undefined && !/[a-z]/.test(alertName.charAt(prefix.length));
}

const getOnly = <T>(items: readonly T[]): T | null => (items.length === 1 ? (items[0] ?? null) : null);

const isFullName = (name: string): boolean => /\.[a-z][^.]*$/.test(name);
const shorten = (name: string): string => (isFullName(name) ? name.replace(/\..*/, '') : name);
const normalize = (text: string) => parseHost(text)?.replace(/^(localhost|::1)$/, '127.0.0.1');

/** A short name matches a full one, but two full names must be equal. A label that fits several hosts finds none. */
export function indexHosts(hosts: readonly AlertHost[]): AlertEstate['findHost'] {
  const index = new Map<string, { readonly host: AlertHost; readonly names: readonly string[] }[]>();
  for (const host of hosts) {
    const names = host.names.flatMap((name) => normalize(name) ?? []);
    for (const short of new Set(names.map(shorten))) index.set(short, [...(index.get(short) ?? []), { host, names }]);
  }
  return (label, fits = () => true) => {
    const name = normalize(label) ?? '';
    const isOtherDomain = (known: string) => isFullName(name) && known.startsWith(`${shorten(name)}.`);
    const similar = (index.get(shorten(name)) ?? []).filter(({ host }) => fits(host.environment));
    const exact = similar.filter(({ names }) => names.includes(name));
    return getOnly(exact.length > 0 ? exact : similar.filter(({ names }) => !names.some(isOtherDomain)))?.host ?? null;
  };
}
