import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { CommandClass, HttpClassifier, Influence } from '../../src/policy/classifier.js';

/*
 * Classifiers for the PD and TiKV HTTP APIs, by method and path. The first match wins. An unmatched request counts as a
 * mutation of unknown scope. Paths are not normalized, so ambiguous paths are refused first.
 */

const PD_API_PREFIX = '^/pd/api/v1';
const READ: CommandClass = { kind: 'read' };

/**
 * Marks a request as affecting the whole cluster, because there is no way to predict which leaders or replicas PD will
 * move.
 */
const CLUSTER_INFLUENCE: Influence = { touches: ['cluster'], takesAway: [] };

/**
 * Returns `store-<id>` for the store ID in a request path. Diagnoses refer to stores by name, not in this form, so the
 * policy treats the request as unrelated to the diagnosis and requires approval.
 */
const getStoreTarget = ({ path }: HttpCall): string => `store-${/\/store\/(\d+)/.exec(path)?.[1] ?? 'unknown'}`;

export const HTTP_CLASSIFIERS: readonly HttpClassifier[] = [
  ...(['GET', 'POST', 'PUT', 'DELETE'] as const).flatMap((method) => [
    ...['pd', 'tikv-status'].map((api) =>
      forbidRequest(api, method, /%2e|%2f|\/\/|\/\.\.?(\/|$)|\\/i, 'the path could resolve to another endpoint'),
    ),
    forbidRequest('pd', method, /^\/v3(alpha|beta)?(\/|$)/, "the request writes directly to PD's storage"),
    forbidRequest('pd', method, /debug\/pprof/, 'profiling puts load on PD for several seconds'),
    forbidRequest(
      'tikv-status',
      method,
      /^\/debug\/(?!pprof\/cmdline)/,
      'profiling puts load on the store for several seconds',
    ),
    forbidRequest('tikv-status', method, /^\/fail(\/|$)/, 'the request injects failures'),
  ]),
  {
    api: 'pd',
    method: 'GET',
    path: /^\/(pd|health|metrics|version|livez|readyz|ready|ping)?(\/|$)/,
    classify: () => READ,
  },
  { api: 'tikv-status', method: 'GET', path: /^\//, classify: () => READ },
  { api: 'tidb', method: 'GET', path: /^\/servers$/, classify: () => READ },

  // Last-resort operations. A wrong call loses data or the PD group's identity.
  forbidRequest(
    'pd',
    'POST',
    buildPdPathPattern('/admin/'),
    "the request changes PD's region metadata, IDs or timestamps",
  ),
  forbidRequest('pd', 'DELETE', buildPdPathPattern('/admin/'), "the request deletes PD's region metadata"),
  forbidRequest(
    'pd',
    'DELETE',
    buildPdPathPattern('/members/'),
    'a removed PD member cannot rejoin with its existing data',
  ),
  forbidRequest(
    'pd',
    'DELETE',
    buildPdPathPattern('/gc/safepoint/'),
    'removing a GC safepoint can delete data that a reader still needs',
  ),
  forbidRequest(
    'pd',
    'DELETE',
    buildPdPathPattern('/stores/remove-tombstone$'),
    'the request deletes the records of removed stores',
  ),
  forbidRequest(
    'pd',
    'POST',
    buildPdPathPattern('/config/cluster-version$'),
    'a change of cluster version cannot be rolled back',
  ),
  { api: 'pd', method: 'DELETE', path: buildPdPathPattern('/store/\\d+$'), classify: classifyRemoveStore },

  markAsMovingData(
    defineMutation('POST', '/leader/(transfer/[^/]+|resign)$', 'reversible', { touches: ['pd'], takesAway: [] }),
  ),
  markAsMovingData(defineMutation('POST', '/members/name/[^/]+$', 'reversible', { touches: ['pd'], takesAway: [] })),
  { api: 'pd', method: 'POST', path: buildPdPathPattern('/store/\\d+/state$'), classify: classifySetState },
  {
    api: 'pd',
    method: 'POST',
    path: buildPdPathPattern('/store/\\d+/(label|weight|limit)$'),
    classify: classifyChangeStore,
  },
  { api: 'pd', method: 'DELETE', path: buildPdPathPattern('/store/\\d+/label$'), classify: classifyChangeStore },
  defineMutation('DELETE', '/operators(/\\d+)?$', 'irreversible', CLUSTER_INFLUENCE),
  markAsMovingData(
    defineMutation('POST', '/config/(rule|rules|placement-rule)(/.*)?$', 'irreversible', CLUSTER_INFLUENCE),
  ),
  markAsMovingData(
    defineMutation('DELETE', '/config/(rule|rules|placement-rule)(/.*)?$', 'irreversible', CLUSTER_INFLUENCE),
  ),
  { api: 'pd', method: 'POST', path: buildPdPathPattern('/config$'), classify: classifySetConfig },
  markAsMovingData(
    defineMutation(
      'POST',
      '/(config/schedule|config/replicate|schedulers|schedulers/[^/]+)$',
      'reversible',
      CLUSTER_INFLUENCE,
    ),
  ),
  markAsMovingData(defineMutation('POST', '/scheduler-config/[^/]+/config$', 'reversible', CLUSTER_INFLUENCE)),
  markAsMovingData(defineMutation('DELETE', '/scheduler-config/[^/]+/delete/\\d+$', 'reversible', CLUSTER_INFLUENCE)),
  { api: 'pd', method: 'POST', path: buildPdPathPattern('/checker/[^/]+$'), classify: classifyPauseChecker },
  markAsMovingData(defineMutation('POST', '/(stores/limit|operators)$', 'reversible', CLUSTER_INFLUENCE)),
  markAsMovingData(defineMutation('DELETE', '/schedulers/[^/]+$', 'reversible', CLUSTER_INFLUENCE)),

  { api: 'tikv-status', method: 'PUT', path: /^\/pause_grpc$/, classify: classifyPauseStore },
  {
    api: 'tikv-status',
    method: 'PUT',
    path: /^\/resume_grpc$/,
    classify: (call) => classifyStoreRequest(call, 'restorative'),
  },
  { api: 'tikv-status', method: 'POST', path: /^\/config$/, classify: (call) => classifyStoreRequest(call, 'plain') },
  { api: 'tikv-status', method: 'PUT', path: /^\/log-level$/, classify: (call) => classifyStoreRequest(call, 'plain') },
];

function buildPdPathPattern(rest: string): RegExp {
  return new RegExp(PD_API_PREFIX + rest);
}

function forbidRequest(api: string, method: HttpCall['method'], path: RegExp, why: string): HttpClassifier {
  return {
    api,
    method,
    path,
    classify: () => ({ kind: 'forbidden', reason: `${why}, so an operator must send this request manually` }),
  };
}

function defineMutation(
  method: HttpCall['method'],
  path: string,
  back: 'reversible' | 'irreversible',
  influence: Influence,
): HttpClassifier {
  const answer: CommandClass = { kind: 'mutate', influence, reversible: back === 'reversible', restorative: false };
  return { api: 'pd', method, path: buildPdPathPattern(path), classify: () => answer };
}

/**
 * Wraps the classifier for a request that makes PD start or stop moving leaders or replicas. Sets the `capacity` flag,
 * which requires Medic to rule out other causes before it makes the change.
 */
function markAsMovingData(row: HttpClassifier): HttpClassifier {
  const classify: HttpClassifier['classify'] = (call) => {
    const verdict = row.classify(call);
    return verdict.kind === 'mutate' ? { ...verdict, capacity: 'always' } : verdict;
  };
  return { ...row, classify };
}

/**
 * Classifies a store removal as irreversible. It can be cancelled only until the data has moved, which takes seconds on
 * a small store.
 */
function classifyRemoveStore(call: HttpCall): CommandClass {
  if (call.path.includes('?'))
    return {
      kind: 'forbidden',
      reason: 'a forced store removal is permanent, so an operator must send this request manually',
    };
  const store = getStoreTarget(call);
  return {
    kind: 'mutate',
    influence: { touches: [store], takesAway: [store] },
    reversible: false,
    restorative: false,
    capacity: 'always',
  };
}

/**
 * Classifies a store state change. `Up` cancels a removal and takes nothing out of service. Any other state starts a
 * removal.
 */
function classifySetState(call: HttpCall): CommandClass {
  const store = getStoreTarget(call);
  const cancels = call.path.endsWith('?state=Up');
  const influence = { touches: [store], takesAway: cancels ? [] : [store] };
  return {
    kind: 'mutate',
    influence,
    reversible: cancels,
    restorative: cancels,
    ...(cancels ? {} : { capacity: 'always' }),
  };
}

/**
 * Classifies a request that changes PD settings by name. Setting the cluster version is forbidden because it cannot be
 * rolled back. A body that cannot be parsed might set the version, so such a request counts as irreversible.
 */
function classifySetConfig({ body }: HttpCall): CommandClass {
  const names = parseSettingNames(body);
  if (names?.includes('cluster-version')) {
    return {
      kind: 'forbidden',
      reason: 'a change of cluster version cannot be rolled back, so an operator must send this request manually',
    };
  }
  return {
    kind: 'mutate',
    influence: CLUSTER_INFLUENCE,
    reversible: names !== null,
    restorative: false,
    capacity: 'always',
  };
}

function parseSettingNames(body: string | undefined): readonly string[] | null {
  try {
    const settings: unknown = JSON.parse(body ?? '');
    return typeof settings === 'object' && settings !== null ? Object.keys(settings) : null;
  } catch {
    return null;
  }
}

/**
 * Classifies a request that pauses a PD checker, or resumes one by setting the delay to 0. Resuming only lets PD repair
 * replicas again, which is desirable even while a store is down. Medic can therefore resume a checker without ruling
 * out other causes first.
 */
function classifyPauseChecker({ body = '' }: HttpCall): CommandClass {
  const isResume = /^\s*\{\s*"delay"\s*:\s*0\s*\}\s*$/.test(body);
  return {
    kind: 'mutate',
    influence: CLUSTER_INFLUENCE,
    reversible: true,
    restorative: false,
    ...(isResume ? {} : { capacity: 'always' }),
  };
}

function classifyChangeStore(call: HttpCall): CommandClass {
  return {
    kind: 'mutate',
    influence: { touches: [getStoreTarget(call)], takesAway: [] },
    reversible: true,
    restorative: false,
    capacity: 'always',
  };
}

/** Classifies a gRPC pause. `/status` keeps responding, but the store is unavailable to its clients. */
function classifyPauseStore({ node = 'cluster' }: HttpCall): CommandClass {
  return {
    kind: 'mutate',
    influence: { touches: [node], takesAway: [node] },
    reversible: true,
    restorative: false,
    capacity: 'when-healthy',
  };
}

function classifyStoreRequest({ node = 'cluster' }: HttpCall, kind: 'restorative' | 'plain'): CommandClass {
  const influence = { touches: [node], takesAway: [] };
  return { kind: 'mutate', influence, reversible: true, restorative: kind === 'restorative' };
}
