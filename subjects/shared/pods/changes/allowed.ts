import { basename, join } from 'node:path/posix';
import { isDeepStrictEqual } from 'node:util';
import type { V1PodSpec, V1Service } from '@kubernetes/client-node';
import { MAX_REPLICAS } from '../../../../src/changes/kinds/objects.js';
import type { ObjectSite } from '../../../../src/domain/changes/object-site.js';
import { failure, type Result, success } from '../../../../src/domain/result.js';
import { diffFields, type FieldChange, getField, parseFieldPath } from '../../../../src/kubernetes/fields.js';
import { EXECUTED_VARIABLE, isExecutedPath } from '../../../../src/policy/changes/executed-text.js';
import { isBehind } from '../compare/references.js';
import type { WorkloadObject } from '../observe/objects.js';
import { toBytes } from '../repair/requests.js';
import type { Kind } from './kinds.js';
import { explainUnsafeMount, mountsConfigMap, movesData } from './mounts.js';

/** What a change does to an object, according to the server's dry run. */
export interface ObjectDifference {
  readonly kind: Kind;
  readonly fields: readonly FieldChange[];
  /** `null` if the object is created. */
  readonly before: unknown;
  readonly after: unknown;
  readonly healthy: unknown;
  /** The workloads that use the object. */
  readonly users: readonly WorkloadObject[];
}

/** What a change may reach beyond the pods as they were. */
const REACH = {
  nodes: 'may put the pods on other Kubernetes nodes',
  names: "may send the pods' traffic to other addresses",
  exposed: 'alters what is reachable from outside the cluster',
  scaling: 'may let the autoscaler remove pods',
} as const;

/** Every listed field may return to its healthy value. Another value needs one approver, or two for `code` and `REACH`. */
type Freedom = 'any' | 'code' | 'raise' | 'healthy' | keyof typeof REACH;
type Rule = readonly [Freedom, RegExp];

/** A pattern covers the fields below it. `*` is any item of a list. */
const allow = (freedom: Freedom, parent: string, ...fields: readonly string[]): Rule => [
  freedom,
  new RegExp(`^${`${parent}.(${fields.join('|')})`.replace(/[.*]/g, '\\$&')}(\\.|$)`),
];

const POD = 'spec.template.spec';
const CONTAINER = `${POD}.(initC|c)ontainers.*`;
const PROBE = `${CONTAINER}.(liveness|readiness|startup)Probe`;

const WORKLOAD_RULES = [
  allow(
    'any',
    'spec',
    'replicas',
    'paused',
    'minReadySeconds',
    'progressDeadlineSeconds',
    'strategy',
    'updateStrategy',
  ),
  allow('any', 'spec.template.metadata.annotations', 'kubectl.kubernetes.io/restartedAt$'),
  allow('any', CONTAINER, 'resources.(limits|requests).(cpu|memory|ephemeral-storage)$', 'imagePullPolicy'),
  allow('any', CONTAINER, 'env.*.(name|value)', 'ports.*.(name|containerPort|protocol)'),
  allow('any', PROBE, '\\w+(Seconds|Threshold)', '(httpGet|tcpSocket|grpc).(path|port|scheme|service)'),
  allow('any', PROBE, 'httpGet.httpHeaders'),
  allow('any', CONTAINER, 'env.*.valueFrom.(fieldRef|resourceFieldRef)', 'terminationMessagePolicy'),
  allow('any', CONTAINER, 'volumeMounts.*.(name|mountPath|subPath|readOnly)'),
  allow('any', POD, 'volumes.*.(name|emptyDir)', 'enableServiceLinks', 'dnsPolicy', 'dnsConfig($|.options)'),
  allow('any', POD, 'affinity($|.podAntiAffinity)', 'topologySpreadConstraints'),
  allow('nodes', POD, 'nodeSelector', 'affinity', 'tolerations'),
  allow('names', POD, 'dnsConfig', 'hostAliases'),
  allow('raise', 'spec', 'revisionHistoryLimit'),
  allow('raise', POD, 'terminationGracePeriodSeconds'),
  allow('code', PROBE, 'exec'),
  allow('code', CONTAINER, 'image', 'command', 'args', 'workingDir', 'lifecycle.\\w+.(exec|sleep)'),
  allow('code', CONTAINER, 'env.*.valueFrom.configMapKeyRef', 'envFrom.*.configMapRef'),
  allow('code', POD, 'volumes.*.configMap'),
  allow('healthy', 'spec.template.metadata', 'labels', 'annotations(?!\\S+security)'),
  allow('healthy', POD, 'priorityClassName', 'readinessGates', 'schedulerName', 'imagePullSecrets', 'volumes.*.secret'),
  allow('healthy', CONTAINER, 'name', 'env', 'envFrom', 'resources', 'volumeMounts', 'lifecycle', '\\w+Probe'),
  allow('healthy', CONTAINER, 'terminationMessagePath'),
];
const GUARD_RAIL = [allow('healthy', 'spec', '\\w+')];

/** The first rule that matches decides. Anything else is forbidden, including fields that Kubernetes adds later. */
const RULES: Readonly<Record<Kind, readonly Rule[]>> = {
  deployment: WORKLOAD_RULES,
  statefulset: WORKLOAD_RULES,
  daemonset: WORKLOAD_RULES,
  service: [
    allow('any', 'spec', 'selector', 'ports.*.(name|port|targetPort|protocol|appProtocol)'),
    allow('any', 'spec', 'sessionAffinity(Config)?', '\\w+TrafficPolicy', 'publishNotReadyAddresses'),
    allow('healthy', 'spec', 'ports'),
  ],
  configmap: [allow('any', 'data', '\\S+'), allow('healthy', 'binaryData', '\\S+')],
  horizontalpodautoscaler: [
    allow('raise', 'spec', '(min|max)Replicas'),
    allow('scaling', 'spec', 'metrics', 'behavior'),
  ],
  resourcequota: GUARD_RAIL,
  limitrange: GUARD_RAIL,
  networkpolicy: GUARD_RAIL,
  persistentvolumeclaim: [allow('raise', 'spec.resources.requests', 'storage$')],
  tidbcluster: [allow('any', 'spec.(pd|tikv).limits', 'memory$')],
};

/** Decides whether Medic may make a change, and whether it needs two approvers. */
export function checkDifference(difference: ObjectDifference): Result<Pick<ObjectSite, 'addsCode' | 'reach'>> {
  const { kind, fields, before, after, healthy } = difference;
  if (before === null) return isExposed(after) ? failure('the Service would be reachable from outside') : success({});
  // A mixture of two versions can admit more than either of them.
  if (RULES[kind] === GUARD_RAIL && diffFields(getField(after, 'spec'), getField(healthy, 'spec')).length > 0)
    return failure(`a ${kind} can only return to its healthy version as a whole`);
  const barred = fields.find(
    (field) => listFreedoms(field, difference).includes(undefined) || movesData(field, difference),
  );
  if (barred) return failure(`${barred.path} is not a field that Medic may change`);
  let addsCode = false;
  let reach: string | undefined;
  for (const field of fields) {
    if (healthy !== undefined && isDeepStrictEqual(getField(healthy, field.path), field.after)) continue;
    const freedoms = listFreedoms(field, difference);
    const danger = explainUnsafeValue(field, freedoms, difference);
    if (danger) return failure(`${field.path} ${danger}`);
    addsCode ||= field.after !== undefined && (freedoms.includes('code') || isExecuted(field, difference));
    addsCode ||= mountsConfigMap(field, difference);
    reach ??= Object.entries(REACH).find(([name]) => freedoms.some((one) => one === name))?.[1];
  }
  return success({ ...(addsCode && { addsCode }), ...(reach && { reach }) });
}

const BACKEND_FIELD = /^spec\.(selector\b|ports\[[^\]]+\]\.targetPort$)/;

/** `undefined` stands for a value that no rule covers. */
type Freedoms = readonly (Freedom | undefined)[];

const listFreedoms = (field: FieldChange, difference: ObjectDifference): Freedoms =>
  listLeaves(field, difference).map((leaf) => {
    const [freedom] = RULES[difference.kind].find(([, pattern]) => pattern.test(leaf)) ?? [];
    if (!freedom || !isExposed(difference.after)) return freedom;
    return BACKEND_FIELD.test(field.path) ? 'exposed' : 'healthy';
  });

/** Judges a value other than the healthy one. Returns a phrase that follows the field's path. */
function explainUnsafeValue(field: FieldChange, freedoms: Freedoms, difference: ObjectDifference): string | null {
  const { path, before, after } = field;
  if (freedoms.includes('healthy')) return 'can only return to its healthy value';
  if (freedoms.includes('raise') && !(toBytes(String(after)) > toBytes(String(before))))
    return 'can only be raised or return to its healthy value';
  if (/^spec\.\w*replicas$/i.test(path) && Number(after) > MAX_REPLICAS) return `can be at most ${MAX_REPLICAS}`;
  if (
    path.startsWith('spec.selector') &&
    !difference.users.some((user) => isSelected(user, difference.after as V1Service))
  )
    return "must select the service's own pods, as their workload does";
  return freedoms.includes('nodes') ? explainUnsafePlacement(field, difference) : explainUnsafeMount(field, difference);
}

/** An exposed Service must be as selective as the workload itself, or it could expose other pods too. */
function isSelected(user: WorkloadObject, service: V1Service): boolean {
  const { matchLabels = {}, matchExpressions = [] } = user.spec?.selector ?? {};
  const keys = isExposed(service) ? [...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)] : [];
  return isBehind(user, service) && keys.every((key) => service.spec?.selector?.[key] !== undefined);
}

function explainUnsafePlacement(field: FieldChange, { kind, before, after }: ObjectDifference): string | null {
  const [had = [], has = []] = [before, after].map((one) => (one as WorkloadObject).spec?.template.spec?.tolerations);
  const subtract = (all: typeof had, some: typeof had) =>
    all.filter((one) => !some.some((other) => isDeepStrictEqual(one, other)));
  const isToleration = field.path.startsWith(`${POD}.tolerations`);
  if (isToleration && subtract(has, had).some(({ key }) => !key || /\/(control-?plane|master|etcd)$/.test(key)))
    return 'would admit the pods to the control plane';
  const isRelaxed = isToleration
    ? subtract(had, has).length === 0
    : field.after === undefined && !field.path.includes('.nodeSelectorTerms');
  // A DaemonSet deletes its pods from the nodes that no longer fit all at once, whatever its strategy.
  return kind === 'daemonset' && !isRelaxed && getField(before, 'status.currentNumberScheduled') !== 0
    ? 'can only be relaxed while the DaemonSet has pods'
    : null;
}

/** Names every value that a change adds, alters or removes, so that no field can hide inside a new list item. */
function listLeaves(field: FieldChange, { before, after }: ObjectDifference): readonly string[] {
  const expand = (value: unknown, path: string): readonly string[] =>
    typeof value === 'object' && value !== null && Object.keys(value).length > 0
      ? Object.entries(value).flatMap(([key, one]) => expand(one, `${path}.${Array.isArray(value) ? '*' : key}`))
      : [path];
  const shape = field.path.replace(/\[([^\]]+)\]/g, (_, key: string, at: number) =>
    [before, after].some((side) => Array.isArray(getField(side, field.path.slice(0, at)))) ? '.*' : `.${key}`,
  );
  return [field.before, field.after].flatMap((side) => (side === undefined ? [] : expand(side, shape)));
}

function isExposed(object: unknown): boolean {
  const { type = 'ClusterIP', externalIPs = [] } = (object as V1Service).spec ?? {};
  return type !== 'ClusterIP' || externalIPs.length > 0;
}

const SCRIPT_FILE = /\.(\w*sh|py|[cm]?js|rb|pl|php|lua|sql|groovy)$|cron/;
const SETTINGS_FILE = /\.(conf|cfg|cnf|ini|toml|ya?ml|json|xml|properties)$/;

/** Checks whether a variable or a ConfigMap's entry gets new text that is run, or that becomes part of a command. */
function isExecuted(
  { path, before, after }: FieldChange,
  { kind, after: object, healthy, users }: ObjectDifference,
): boolean {
  const name = kind === 'configmap' ? parseFieldPath(path)?.[1] : /\.env\[([^\]]+)\]/.exec(path)?.[1];
  // Variables that share a name are compared by position.
  if (name === undefined || /^\d+$/.test(name)) return path.includes('.env');
  const text = typeof after === 'string' ? after : JSON.stringify(after);
  const known = new Set([before, getField(healthy, path)].flatMap((one) => String(one ?? '').split('\n')));
  if (text.split('\n').every((line) => known.has(line))) return false;
  const pods = users.flatMap(({ spec }) => spec?.template.spec ?? []);
  const containers = pods.flatMap((pod) => [...pod.containers, ...(pod.initContainers ?? [])]);
  const aliases = containers.flatMap(({ env = [] }) =>
    env.flatMap((one) => (one.valueFrom?.configMapKeyRef?.key === name ? one.name : [])),
  );
  const words = containers
    .flatMap((one) => [
      one,
      one.livenessProbe?.exec,
      one.readinessProbe?.exec,
      one.startupProbe?.exec,
      one.lifecycle?.postStart?.exec,
      one.lifecycle?.preStop?.exec,
      { command: one.args },
    ])
    .flatMap((one) => one?.command?.join(' ').split(/[^\w.-]+/) ?? []);
  const isRun = (one: string) =>
    EXECUTED_VARIABLE.test(one) || SCRIPT_FILE.test(one) || (words.includes(one) && !SETTINGS_FILE.test(one));
  const files =
    kind === 'configmap' ? pods.flatMap((pod) => listMountedPaths(pod, getField(object, 'metadata.name'), name)) : [];
  if (files.some((file) => isRun(basename(file)) || (isExecutedPath(file) && !SETTINGS_FILE.test(file)))) return true;
  // `$(NAME)` copies another variable, which may come from a Secret.
  return [name, ...aliases].some(isRun) || (kind === 'configmap' ? text.startsWith('#!') : text.includes('$('));
}

/** Lists the paths at which a pod's containers see a ConfigMap's entry, which need not be named after its key. */
function listMountedPaths(pod: V1PodSpec, configMap: unknown, key: string): readonly string[] {
  const mounts = [...pod.containers, ...(pod.initContainers ?? [])].flatMap((one) => one.volumeMounts ?? []);
  return mounts.flatMap(({ name, mountPath, subPath = '' }) => {
    const volume = pod.volumes?.find((one) => one.name === name);
    return (volume?.projected?.sources ?? [volume])
      .flatMap((one) => (one?.configMap?.name === configMap ? (one?.configMap?.items ?? [{ key, path: key }]) : []))
      .filter((item) => item.key === key && (!subPath || `${item.path}/`.startsWith(`${subPath}/`)))
      .map((item) => join(mountPath, item.path.slice(subPath.length)));
  });
}
