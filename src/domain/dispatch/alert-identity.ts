import { toOneLine } from '../text/plain-text.js';
import { shortHash } from '../text/short-hash.js';
import {
  EXPORTER_POD,
  getOwnerName,
  HOST_LABELS,
  type Labels,
  POD_LABELS,
  readClusterObject,
  readInstance,
  readWorkload,
} from './alert-labels.js';
import { SCOPE_LABELS } from './alert-scope.js';

/** These say how bad a fault is, or which replica saw it. */
const INCIDENTAL =
  /^(alertname|alertstate|severity|level|priority|value|summary|description|(prometheus|ruler?|thanos_ruler)_replica|__.*__)$/i;
/** These change whenever a pod is replaced. */
const OF_ONE_POD =
  /^(uid|id|(container|image)_id|image(_spec)?|(pod|host)_ip|pod_template_\w+|controller_revision_hash)$/;
/** These say how an alert was collected or is routed. */
const PLUMBING =
  /^(prometheus|monitor|metrics_path|alertgroup|team|fstype|grafana_folder|datasource_uid|ref_id|medic_subject)$/;
const FIRST_LABELS = [
  ...SCOPE_LABELS,
  'instance',
  ...HOST_LABELS,
  'rulename',
  'mountpoint',
  'name',
  'route',
  'container',
];
const MAX_MESSAGE_CHARACTERS = 200;
const MIN_TEXT_CHARACTERS = 70;

/** Lists the labels that say what is broken, apart from its pod, in the order of their names. */
function listOwnLabels(labels: Labels): [string, string][] {
  const workload = readWorkload(labels);
  const isObject = Boolean(workload?.name ?? readClusterObject(labels));
  const hasPod = POD_LABELS.some((name) => labels[name]);
  function isOwn([label, value]: [string, string]): boolean {
    const name = label.replace(/^exported_/, '');
    if (!value || INCIDENTAL.test(name)) return false;
    if (name === 'instance') return value.includes('://') || (!isObject && readInstance(labels).includes(value));
    if (POD_LABELS.includes(name)) return !workload && !EXPORTER_POD.test(value);
    if (hasPod && (OF_ONE_POD.test(name) || (name === 'name' && /^(k8s_|[\da-f]{64}$)/.test(value)))) return false;
    // An ingress's `host` is a site, and not the machine that happens to run a pod.
    return !(isObject && name !== 'host' && HOST_LABELS.includes(name));
  }
  return Object.entries(labels)
    .filter(isOwn)
    .sort(([a], [b]) => (a < b ? -1 : 1));
}

/**
 * Hashes the labels that tell an alert from others of its name, or returns `undefined` if it has none. Generated names
 * count as their workload, so that a replaced pod or the next run of a job is the same symptom.
 */
export function identifyAlert(labels: Labels): string | undefined {
  const pod = readWorkload(labels)?.pod;
  const pairs = [...listOwnLabels(labels), ...(pod ? [['pod', pod] as const] : [])].map(([name, value]) => {
    const isGeneratedPod = POD_LABELS.includes(name) && !/-\d{1,4}$/.test(value);
    const kind = isGeneratedPod ? 'pod' : name === 'job_name' ? 'job' : name === 'replicaset' && name;
    return [name, kind ? getOwnerName(kind, value) : value];
  });
  return pairs.length > 0 ? shortHash(JSON.stringify(pairs)) : undefined;
}

function nameObject(labels: Labels): string | undefined {
  const { namespace, name, pod } = readWorkload(labels) ?? {};
  return name ? `${namespace}/${pod?.startsWith(name) ? pod : name}` : readClusterObject(labels);
}

/** Adds what an alert is about to its text, which is often the same for every pod or disk. */
export function describeAlert({ text, labels }: { readonly text: string; readonly labels: Labels }): string {
  const names = nameUnsaid(text, labels);
  const whole = names ? `${text} (${names})` : text;
  if (!names || whole.length <= MAX_MESSAGE_CHARACTERS) return whole;
  // The text has to be cut, and may lose a name that it had.
  const suffix = ` (${nameUnsaid(toOneLine(text, MIN_TEXT_CHARACTERS), labels)})`;
  return toOneLine(text, MAX_MESSAGE_CHARACTERS - suffix.length) + suffix;
}

function nameUnsaid(text: string, labels: Labels): string {
  const toWords = (phrase: string) => ` ${phrase.replace(/[.:](?=\s|$)|[,;=()[\]"'`]/g, ' ')} `;
  const words = toWords(text);
  const isSaid = (value: string) => words.includes(toWords(value));
  const object = nameObject(labels);
  const own = listOwnLabels(labels);
  const hasPlace = object || own.some(([name]) => name === 'instance' || HOST_LABELS.includes(name));
  const isOfExporter = (name: string, value: string) =>
    name === 'job' ||
    (name === 'endpoint' && /^(https?|web)$|metrics$/.test(value)) ||
    (name !== 'instance' && EXPORTER_POD.test(value));
  const isInObject = (name: string, value: string) =>
    object && !SCOPE_LABELS.includes(name) && (name === 'namespace' || object.split('/').includes(value));
  const rank = (name: string) => (FIRST_LABELS.includes(name) ? FIRST_LABELS.indexOf(name) : FIRST_LABELS.length);
  const pairs = own
    .filter(([name, value]) => !PLUMBING.test(name) && !(hasPlace && isOfExporter(name, value)))
    .filter(([name, value]) => !isSaid(value) && !isInObject(name, value))
    .sort(([a], [b]) => rank(a) - rank(b))
    .map(([name, value]) => (name === 'instance' ? value : `${name}=${value}`));
  const names = object && !isSaid(object) ? [object, ...pairs] : pairs;
  return toOneLine(names.join(', '), MAX_MESSAGE_CHARACTERS - MIN_TEXT_CHARACTERS - ' ()'.length);
}
