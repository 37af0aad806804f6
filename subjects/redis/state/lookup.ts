import type { Instant, Target } from '../../../src/domain/ids.js';
import { gap, type Reading } from '../../../src/domain/monitor/reading.js';
import { DEFAULT_WATCH, type ProfileName } from '../../../src/domain/profile.js';
import { getTargetItem, getTargetNode } from '../../../src/subject/action.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import type { MonitoredSet, Reachability, RedisState, Sentinel, Server, ServerInfo, SettingChange } from '../state.js';

export const getLimits = ({ profile }: RedisState): RedisLimits => LIMITS[profile];

export const getSampleMs = ({ profile }: RedisState): number => DEFAULT_WATCH[profile].sampleMs;

export const findServer = ({ servers }: RedisState, name: Target): Server | null =>
  servers.find((server) => server.name === name) ?? null;

export const findNode = ({ servers, sentinels }: RedisState, name: Target): Server | Sentinel | null =>
  [...servers, ...sentinels].find((node) => node.name === name) ?? null;

export const getProcessStatus = (state: RedisState, name: Target): Reading<ProcessStatus> =>
  findNode(state, name)?.witness ??
  gap(`${name} is not among the nodes that Medic observed`, { at: state.at, source: 'picture' });

export const isResponding = ({ reach }: { readonly reach: Reading<Reachability> }): boolean =>
  reach.known && reach.value.kind === 'answers';

/** Checks whether a node gives no response at all. A node that rejects Medic counts as responding. */
export const isUnresponsive = ({ reach }: { readonly reach: Reading<Reachability> }): boolean =>
  reach.known && reach.value.kind === 'silent';

/** Returns the server's current `INFO`, or the last one that it reported. */
export const getLastInfo = ({ info, before }: Server): ServerInfo | null => (info.known ? info.value : before);

export const listReplicaSets = ({ servers }: RedisState): readonly Target[] => [
  ...new Set(servers.map(({ set }) => set)),
];

export const listServersInSet = ({ servers }: RedisState, set: Target): readonly Server[] =>
  servers.filter((server) => server.set === set);

export const listPrimaries = (state: RedisState, set: Target): readonly Server[] =>
  listServersInSet(state, set).filter(({ info }) => info.known && info.value.role === 'primary');

export interface SentinelView extends MonitoredSet {
  readonly sentinel: Sentinel;
}

export const listAllSentinelViews = ({ sentinels }: RedisState): readonly SentinelView[] =>
  sentinels.flatMap((sentinel) =>
    (sentinel.watched.known ? sentinel.watched.value : []).map((view) => ({ ...view, sentinel })),
  );

export const listSentinelViews = (state: RedisState, set: Target): readonly SentinelView[] =>
  listAllSentinelViews(state).filter((view) => view.set === set);

/**
 * Returns the nodes in `names` whose hosts Medic cannot access. Medic cannot restart these nodes, so they can share a
 * ticket. A node that Medic can restart needs its own ticket, so that its repair does not wait for another node's.
 */
export const listWithoutHostAccess = ({ units }: RedisState, names: readonly Target[]): readonly Target[] =>
  units ? names.filter((name) => !units.some(({ node }) => node === name)) : [];

export const getAgeMs = ({ at }: RedisState, then: Instant): number => Date.parse(at) - Date.parse(then);

export const listVersions = ({ servers }: RedisState): readonly string[] => [
  ...new Set(servers.flatMap((server) => getLastInfo(server) ?? []).map((info) => `${info.software} ${info.version}`)),
];

/** Returns the change to the setting in a target such as `redis-1 maxmemory`, or `null` if it has its first value. */
export const findSettingChange = (state: RedisState, target: Target): SettingChange | null =>
  findServer(state, getTargetNode(target))?.changes.find(({ name }) => name === getTargetItem(target)) ?? null;

/** Thresholds above which a health check fails. Values are in milliseconds unless the name says otherwise. */
interface RedisLimits {
  /** Maximum replica lag, in seconds. */
  readonly lagS: number;
  /** Maximum amount by which a server's latency may exceed its own fastest response time. */
  readonly slowerMs: number;
  /** Time allowed for a new primary to take over after a Sentinel marks the old one as down. */
  readonly failoverMs: number;
  /** Maximum number of full syncs per replica within 60 samples. More indicate a resync loop. */
  readonly fullSyncs: number;
}

/** `fast` is for a lab whose Sentinels are configured to fail over quickly. */
const LIMITS: Readonly<Record<ProfileName, RedisLimits>> = {
  real: { lagS: 30, slowerMs: 100, failoverMs: 60_000, fullSyncs: 2 },
  fast: { lagS: 10, slowerMs: 100, failoverMs: 10_000, fullSyncs: 2 },
};
