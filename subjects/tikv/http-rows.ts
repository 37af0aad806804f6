import type { HttpCall } from '../../src/domain/diagnosis/query.js';
import type { CommandClass, HttpClassifier, Influence } from '../../src/policy/row.js';

/*
 * Classifiers for the PD and TiKV HTTP APIs, by method and path. The first match wins. An unmatched request counts as a
 * mutation of unknown scope. Paths are not normalized, so ambiguous paths are refused first.
 */

const V1 = '^/pd/api/v1';
const READ: CommandClass = { kind: 'read' };

/** Affects the whole cluster, because there is no way to predict what PD will move. */
const CLUSTER: Influence = { touches: ['cluster'], takesAway: [] };

/**
 * Names the store in the path by its ID. PD's API does not use Medic's store names, so the target is outside the scope
 * of any cause and the call needs approval.
 */
const getStoreTarget = ({ path }: HttpCall): string => `store-${/\/store\/(\d+)/.exec(path)?.[1] ?? 'unknown'}`;

export const HTTP_CLASSIFIERS: readonly HttpClassifier[] = [
  ...(['GET', 'POST', 'PUT', 'DELETE'] as const).flatMap((method) => [
    ...['pd', 'tikv-status'].map((api) =>
      byHand(api, method, /%2e|%2f|\/\/|\/\.\.?(\/|$)|\\/i, 'the path is ambiguous'),
    ),
    byHand('pd', method, /^\/v3(alpha|beta)?(\/|$)/, "it writes PD's own storage"),
    byHand('pd', method, /debug\/pprof/, 'a profile costs PD seconds of its time'),
    byHand('tikv-status', method, /^\/debug\/(?!pprof\/cmdline)/, 'a profile costs the store seconds of its time'),
    byHand('tikv-status', method, /^\/fail(\/|$)/, 'it injects failures'),
  ]),
  {
    api: 'pd',
    method: 'GET',
    path: /^\/(pd|health|metrics|version|livez|readyz|ready|ping)?(\/|$)/,
    classify: () => READ,
  },
  { api: 'tikv-status', method: 'GET', path: /^\//, classify: () => READ },

  // Last-resort operations. A wrong call loses data or the PD group's identity.
  byHand('pd', 'POST', re('/admin/'), 'it changes what PD knows of regions, ids or time'),
  byHand('pd', 'DELETE', re('/admin/'), 'it makes PD forget regions'),
  byHand('pd', 'DELETE', re('/members/'), 'a removed PD member refuses to come back on its data'),
  byHand('pd', 'DELETE', re('/gc/safepoint/'), 'it can delete data that a reader still needs'),
  byHand('pd', 'DELETE', re('/stores/remove-tombstone$'), 'it removes the record of removed stores'),
  byHand('pd', 'POST', re('/config/cluster-version$'), 'it cannot be taken back'),
  { api: 'pd', method: 'DELETE', path: re('/store/\\d+$'), classify: removeStore },

  moves(mutation('POST', '/leader/(transfer/[^/]+|resign)$', 'reversible', { touches: ['pd'], takesAway: [] })),
  moves(mutation('POST', '/members/name/[^/]+$', 'reversible', { touches: ['pd'], takesAway: [] })),
  { api: 'pd', method: 'POST', path: re('/store/\\d+/state$'), classify: setState },
  { api: 'pd', method: 'POST', path: re('/store/\\d+/(label|weight|limit)$'), classify: changeStore },
  { api: 'pd', method: 'DELETE', path: re('/store/\\d+/label$'), classify: changeStore },
  mutation('DELETE', '/operators(/\\d+)?$', 'irreversible', CLUSTER),
  moves(mutation('POST', '/config/(rule|rules|placement-rule)(/.*)?$', 'irreversible', CLUSTER)),
  moves(mutation('DELETE', '/config/(rule|rules|placement-rule)(/.*)?$', 'irreversible', CLUSTER)),
  { api: 'pd', method: 'POST', path: re('/config$'), classify: setConfig },
  moves(mutation('POST', '/(config/schedule|config/replicate|schedulers|schedulers/[^/]+)$', 'reversible', CLUSTER)),
  moves(mutation('POST', '/scheduler-config/[^/]+/config$', 'reversible', CLUSTER)),
  moves(mutation('DELETE', '/scheduler-config/[^/]+/delete/\\d+$', 'reversible', CLUSTER)),
  moves(mutation('POST', '/(checker/[^/]+|stores/limit|operators)$', 'reversible', CLUSTER)),
  moves(mutation('DELETE', '/schedulers/[^/]+$', 'reversible', CLUSTER)),

  { api: 'tikv-status', method: 'PUT', path: /^\/pause_grpc$/, classify: pauseStore },
  { api: 'tikv-status', method: 'PUT', path: /^\/resume_grpc$/, classify: (call) => touchesStore(call, 'restorative') },
  { api: 'tikv-status', method: 'POST', path: /^\/config$/, classify: (call) => touchesStore(call, 'plain') },
  { api: 'tikv-status', method: 'PUT', path: /^\/log-level$/, classify: (call) => touchesStore(call, 'plain') },
];

function re(rest: string): RegExp {
  return new RegExp(V1 + rest);
}

function byHand(api: string, method: HttpCall['method'], path: RegExp, why: string): HttpClassifier {
  return { api, method, path, classify: () => ({ kind: 'forbidden', reason: `${why}: a person does that, by hand` }) };
}

function mutation(
  method: HttpCall['method'],
  path: string,
  back: 'reversible' | 'irreversible',
  influence: Influence,
): HttpClassifier {
  const answer: CommandClass = { kind: 'mutate', influence, reversible: back === 'reversible', restorative: false };
  return { api: 'pd', method, path: re(path), classify: () => answer };
}

/** Marks a call as affecting capacity, because it makes PD start or stop moving leaders or replicas. */
function moves(row: HttpClassifier): HttpClassifier {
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
function removeStore(call: HttpCall): CommandClass {
  if (call.path.includes('?'))
    return { kind: 'forbidden', reason: 'a forced removal is final: a person does that, by hand' };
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
function setState(call: HttpCall): CommandClass {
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
 * Classifies a change to any named setting. Setting the cluster version is forbidden because it cannot be rolled back.
 * An unparsable body might set it, so it counts as irreversible.
 */
function setConfig({ body }: HttpCall): CommandClass {
  const names = settingNames(body);
  if (names?.includes('cluster-version')) {
    return { kind: 'forbidden', reason: 'it cannot be taken back: a person does that, by hand' };
  }
  return { kind: 'mutate', influence: CLUSTER, reversible: names !== null, restorative: false, capacity: 'always' };
}

function settingNames(body: string | undefined): readonly string[] | null {
  try {
    const settings: unknown = JSON.parse(body ?? '');
    return typeof settings === 'object' && settings !== null ? Object.keys(settings) : null;
  } catch {
    return null;
  }
}

function changeStore(call: HttpCall): CommandClass {
  return {
    kind: 'mutate',
    influence: { touches: [getStoreTarget(call)], takesAway: [] },
    reversible: true,
    restorative: false,
    capacity: 'always',
  };
}

/** Classifies a gRPC pause. `/status` keeps responding, but the store is unavailable to its clients. */
function pauseStore({ node = 'cluster' }: HttpCall): CommandClass {
  return {
    kind: 'mutate',
    influence: { touches: [node], takesAway: [node] },
    reversible: true,
    restorative: false,
    capacity: 'when-healthy',
  };
}

function touchesStore({ node = 'cluster' }: HttpCall, kind: 'restorative' | 'plain'): CommandClass {
  const influence = { touches: [node], takesAway: [] };
  return { kind: 'mutate', influence, reversible: true, restorative: kind === 'restorative' };
}
