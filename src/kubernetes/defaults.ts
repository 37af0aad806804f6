import { isDeepStrictEqual } from 'node:util';
import { isMap } from './fields.js';

/** What the API server fills in. A probe's timing is not here, because its defaults often explain a failure. */
const DEFAULTS: Readonly<Record<string, unknown>> = {
  defaultMode: 420,
  dnsPolicy: 'ClusterFirst',
  enableServiceLinks: true,
  internalTrafficPolicy: 'Cluster',
  ipFamilies: ['IPv4'],
  ipFamilyPolicy: 'SingleStack',
  lastState: {},
  loadBalancer: {},
  preemptionPolicy: 'PreemptLowerPriority',
  priority: 0,
  progressDeadlineSeconds: 600,
  protocol: 'TCP',
  resources: {},
  revisionHistoryLimit: 10,
  schedulerName: 'default-scheduler',
  scheme: 'HTTP',
  securityContext: {},
  sessionAffinity: 'None',
  successThreshold: 1,
  terminationGracePeriodSeconds: 30,
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
  volumeMode: 'Filesystem',
};

/** Identifiers, and fields that repeat another, as `PARENT.FIELD`. */
const BOOKKEEPING =
  /^(metadata\.(uid|resourceVersion|generateName)|ownerReferences\.(apiVersion|uid|blockOwnerDeletion)|annotations\..*last-applied.*|spec\.(serviceAccount|clusterIPs)|status\.(hostIPs|podIPs|images|daemonEndpoints|runtimeHandlers|features)|\w*[cC]ontainerStatuses\.(containerID|imageID|volumeMounts|user|resources|allocatedResources)|terminated\.containerID|nodeInfo\.\w+ID)$/;

/** Maps whose keys the object's author chooses. */
const FREE_FORM = /^(data|labels|annotations|matchLabels|selector|nodeSelector|parameters|volumeAttributes)$/;

/** Admission adds a token volume and two tolerations to every pod. */
const isInjected = (item: unknown): boolean =>
  isMap(item) &&
  (String(item.name).startsWith('kube-api-access-') ||
    (/^node\.kubernetes\.io\/(not-ready|unreachable)$/.test(String(item.key)) && item.tolerationSeconds === 300));

/** Copies an object of a built-in kind without the fields that nobody chose, or that say nothing about its health. */
export const omitDefaults = <T>(object: T): T => omit(object, '') as T;

function omit(value: unknown, parent: string): unknown {
  if (Array.isArray(value)) return value.flatMap((item) => (isInjected(item) ? [] : [omit(item, parent)]));
  if (!isMap(value)) return value;
  const isFreeForm = FREE_FORM.test(parent);
  const fields = Object.entries(value).flatMap(([key, field]) => {
    if (field === null || BOOKKEEPING.test(`${parent}.${key}`)) return [];
    if (isFreeForm) return [[key, field]];
    const kept = omit(field, key);
    const isEmptied =
      typeof kept === 'object' && Object.keys(kept ?? {}).length === 0 && !isDeepStrictEqual(kept, field);
    return isEmptied || isDeepStrictEqual(field, DEFAULTS[key]) ? [] : [[key, kept]];
  });
  return Object.fromEntries(fields);
}
