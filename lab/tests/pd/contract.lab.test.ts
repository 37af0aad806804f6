import { beforeAll, describe, expect, it } from '@jest/globals';
import type { PdResponse } from '../../pd/responses/response.js';
import { diffValues, type MatchRules } from './compare.js';
import { diffMetrics } from './compare-metrics.js';
import { NOT_COVERED } from './not-covered.js';
import { getRecording, getTimings, RecordedCluster } from './recorded-cluster.js';
import { getMomentLabel, getRecordings, parseExact, type Recording, type Scenario } from './recordings.js';
import { EVENTS, getMembershipAt, SCENARIOS, SETUPS } from './scenarios.js';
import { getTier } from './tiers.js';

/**
 * Rules for comparing the simulator's responses with recordings of a real PD. They cover values that the simulator
 * cannot reproduce exactly. Either PD smooths those values over time, or the recorded stores reported them through
 * parts of the protocol that the simulator does not implement.
 */
const COMMON_MATCH_RULES: MatchRules = {
  slow_trend: 'absent',
  cpu_usage: 'type',
  region_score: 'near',
  filename: 'type',
  raft_bootstrap_time: 'type',
  min_resolved_ts: 'type',
  stores_min_resolved_ts: 'keys',
  'query-write-rate': 'keys',
  'query-read-rate': 'keys',
  store_query: 'type',
};

/** Extra matching rules for routes whose responses have fields that depend on the host, the time or scheduling. */
const ROUTE_MATCH_RULES: readonly { readonly path: RegExp; readonly slack: MatchRules }[] = [
  { path: /config\.default$/, slack: { name: 'type', job: 'type', 'data-dir': 'type', 'initial-cluster': 'type' } },
  { path: /schedulers\.diagnostic\./, slack: { status: 'type', summary: 'type', timestamp: 'type' } },
  { path: /\.trend/, slack: { available: 'near', end: 'type' } },
];

/**
 * Matching rules that ignore traffic rates. They apply when the recorded traffic cannot be replayed, because no
 * response in the scenario lists the regions that produced it.
 */
const WITHOUT_FLOWS: MatchRules = {
  'bytes-write-rate': 'keys',
  'bytes-read-rate': 'keys',
  'keys-write-rate': 'keys',
  'keys-read-rate': 'keys',
};

/**
 * Matching rules that compare sizes only by type. They are used when no recorded response in the scenario lists all
 * regions, because the sizes then cannot be reproduced.
 */
const WITHOUT_SIZES: MatchRules = Object.fromEntries(
  [
    'leader_size region_size region_score approximate_size approximate_keys storage_size storage_keys empty_count',
    'store_leader_size store_leader_keys store_peer_size store_peer_keys available used_size',
  ]
    .join(' ')
    .split(' ')
    .map((field) => [field, 'type']),
);

/**
 * Matching rules for responses recorded after PD replaced the peers of an unresponsive store. This test does not run
 * the simulator's scheduling, so the counts that the replacement changed cannot match exactly.
 */
const AFTER_REPAIR: MatchRules = {
  ...Object.fromEntries(
    'leader_count leader_score leader_size region_count region_size region_score'
      .split(' ')
      .map((field) => [field, 'type']),
  ),
  learner_count: 'free',
  pending_peer_count: 'free',
};

/**
 * Scenarios in which the real PD moved replicas before or during the recording. They lack a full list of regions, so
 * the simulator cannot reproduce their sizes, traffic rates or counts exactly.
 */
const SCENARIOS_WITH_MOVES: readonly Scenario[] = [
  'leader-concentration',
  'pd-member-removed',
  'operators',
  'store-heartbeats-only-missing',
  'store-join',
  'store-silent-3-stores',
  'store-slow-and-full',
  'stores-two-of-three-silent',
  'scheduler-evict-leader',
  'scheduler-grant-leader',
  'store-force-remove',
  'store-offline',
  'store-remove-refused',
  'store-settings',
];
const STATS_AFTER_MOVES: MatchRules = { store_leader_count: 'type', store_peer_count: 'type' };

describe.each(SCENARIOS)('the recorded responses of a real PD: %s', (scenario) => {
  const recordings = getRecordings(scenario);
  const covered = recordings.filter((each) => getTier(each) !== 3);
  const answers = new Map<string, PdResponse>();

  beforeAll(() => {
    const cluster = buildInitialCluster(scenario);
    for (const each of covered) {
      EVENTS[each.name]?.(cluster, each);
      cluster.applyHeartbeats(
        recordings.filter((other) => getMomentLabel(other) === getMomentLabel(each) && isInputFor(each, other)),
      );
      if (each.request.path === '/metrics') cluster.recordStoreHeartbeats(each);
      answers.set(each.name, cluster.request(each, getMembershipAt(each)));
    }
  });

  it.each(covered.map(({ name }) => name))("match the simulator's responses: %s", (name) => {
    const recorded = covered.find((each) => each.name === name)!;
    expect(listContractDifferences(recorded, answers.get(name)!)).toEqual([]);
  });
});

describe('the tiers of recorded responses', () => {
  const all = SCENARIOS.flatMap(getRecordings);

  it('list only recorded requests as not covered', () => {
    const names = new Set(all.map(({ name }) => name));
    const unknownNames = Object.values(NOT_COVERED)
      .flat()
      .filter((name) => !names.has(name));
    expect(unknownNames).toEqual([]);
  });

  it('have the agreed sizes (the first two may only grow, the third may only shrink)', () => {
    const tiers = { 1: 0, 2: 0, 3: 0 };
    for (const each of all) tiers[getTier(each)] += 1;
    const reasons = Object.fromEntries(Object.entries(NOT_COVERED).map(([reason, names]) => [reason, names.length]));
    process.stdout.write(
      `PD contract: tier 1 (spine) ${tiers[1]}, tier 2 (compared) ${tiers[2]}, tier 3 (not covered) ${tiers[3]} ` +
        `of ${all.length} recorded answers; tier 3 is ${JSON.stringify(reasons)}\n`,
    );
    expect({ tiers, reasons }).toEqual({
      tiers: { 1: 300, 2: 724, 3: 59 },
      reasons: { 'shows-scheduling': 48, 'runs-operators': 4, 'finds-hot-spots': 6, 'order-of-ties': 1 },
    });
  });
});

/** Returns one line per difference in status, content type, headers and body. */
function listContractDifferences({ request, response, scenario, name }: Recording, answer: PdResponse): string[] {
  const type = response.headers['Content-Type'];
  const noSniff = response.headers['X-Content-Type-Options'] === 'nosniff';
  return [
    ...(answer.status === response.status ? [] : [`status: recorded ${response.status}, got ${answer.status}`]),
    ...(answer.contentType === type ? [] : [`content type: recorded ${type}, got ${answer.contentType}`]),
    ...((answer.noSniff ?? false) === noSniff ? [] : [`nosniff: recorded ${noSniff}`]),
    ...(request.path === '/metrics'
      ? diffMetrics(String(response.body), answer.body)
      : diffValues(
          maskOperatorFields(recordedBody(response)),
          maskOperatorFields(getComparableBody(response.body_format, answer)),
          getMatchRules(scenario, name),
        )),
  ];
}

/** Masks the parts of a PD scheduling operation that differ between runs: timestamps and the IDs of new peers. */
function maskOperatorFields(body: unknown): unknown {
  if (Array.isArray(body)) return body.map(maskOperatorFields);
  if (typeof body !== 'string') return body;
  return body
    .replaceAll(/(createAt|startAt|finishAt|duration):[^,)]+/g, '$1:TIME')
    .replaceAll(/(learner peer) 1\d\d/g, '$1 NEW');
}

/**
 * Returns the part of a response body to compare. For a panic, this is only the first line (the message), because the
 * stack trace contains memory addresses.
 */
function getComparableBody(format: Recording['response']['body_format'], answer: PdResponse): unknown {
  if (isPanic(answer.body)) return firstLine(answer.body);
  return format === 'json' ? parseExact(answer.body) : answer.body;
}

function recordedBody({ body }: Recording['response']): unknown {
  return typeof body === 'string' && isPanic(body) ? firstLine(body) : body;
}

const isPanic = (text: string): boolean => text.startsWith('PANIC: ');
const firstLine = (text: string): string => text.split('\n')[0] ?? '';

function getMatchRules(scenario: Scenario, name: string): MatchRules {
  const own = ROUTE_MATCH_RULES.filter(({ path }) => path.test(name)).map(({ slack }) => slack);
  return Object.assign({}, COMMON_MATCH_RULES, ...own, ...getScenarioMatchRules(scenario, name)) as MatchRules;
}

function getScenarioMatchRules(scenario: Scenario, name: string): readonly MatchRules[] {
  if (scenario === 'pd-leader-killed') return [WITHOUT_SIZES, WITHOUT_FLOWS];
  if (SCENARIOS_WITH_MOVES.includes(scenario)) return [WITHOUT_SIZES, WITHOUT_FLOWS, AFTER_REPAIR, STATS_AFTER_MOVES];
  if (scenario === 'hot-regions') return [WITHOUT_FLOWS];
  if (scenario !== 'store-silent') return [];
  return name.endsWith('~back') ? [AFTER_REPAIR, WITHOUT_FLOWS] : [WITHOUT_FLOWS];
}

/** Returns the cluster as it was when the scenario began. */
function buildInitialCluster(scenario: Scenario): RecordedCluster {
  const cluster = new RecordedCluster(scenario, getTimings(scenario));
  const { stores, without } = SETUPS[scenario];
  if (stores !== null) {
    cluster.registerStores({
      stores: getRecording(stores),
      regions: getRecording('healthy/GET_pd.api.v1.regions'),
      without,
    });
  }
  return cluster;
}

/**
 * Checks whether replaying the request in `requested` needs the store and region data in recording `other`. A replay
 * needs the data in its own recording and in the `/regions/check/` responses recorded alongside it.
 */
function isInputFor(requested: Recording, other: Recording): boolean {
  return other === requested || other.request.path.startsWith('/pd/api/v1/regions/check/');
}
