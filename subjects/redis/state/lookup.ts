import type { Instant, Target } from '../../../src/domain/ids.js';
import { type Gap, gap, type Reading } from '../../../src/domain/monitor/reading.js';
import type { ProcessStatus } from '../../shared/processes/status.js';
import { PROFILES, type RedisLimits } from '../profiles.js';
import type { MonitoredSet, Reachability, RedisState, Sentinel, Server, ServerInfo } from '../state.js';

export const getLimits = ({ profile }: RedisState): RedisLimits => PROFILES[profile].limits;

export const getSampleMs = ({ profile }: RedisState): number => PROFILES[profile].watch.sampleMs;

export const findServer = ({ servers }: RedisState, name: Target): Server | null =>
  servers.find((server) => server.name === name) ?? null;

/** Finds a server or Sentinel by name. */
export const findNode = ({ servers, sentinels }: RedisState, name: Target): Server | Sentinel | null =>
  [...servers, ...sentinels].find((node) => node.name === name) ?? null;

/** Returns the process status of a server or Sentinel, as reported by its host. */
export const getProcessStatus = (state: RedisState, name: Target): Reading<ProcessStatus> =>
  findNode(state, name)?.witness ?? buildUnknownNodeGap(state, name);

const buildUnknownNodeGap = ({ at }: RedisState, name: Target): Gap =>
  gap(`${name} is not among the nodes that Medic observed`, { at, source: 'picture' });

export const isResponding = ({ reach }: { readonly reach: Reading<Reachability> }): boolean =>
  reach.known && reach.value.kind === 'answers';

/** Checks whether a node gives no response at all. A node that rejects Medic counts as responding. */
export const isUnresponsive = ({ reach }: { readonly reach: Reading<Reachability> }): boolean =>
  reach.known && reach.value.kind === 'silent';

/** Returns the server's current `INFO`, or the last one that it reported. */
export const getLastInfo = ({ info, before }: Server): ServerInfo | null => (info.known ? info.value : before);

/** Lists the distinct replica set names. */
export const listReplicaSets = ({ servers }: RedisState): readonly Target[] => [
  ...new Set(servers.map(({ set }) => set)),
];

export const listServersInSet = ({ servers }: RedisState, set: Target): readonly Server[] =>
  servers.filter((server) => server.set === set);

/** Lists the servers of a set that are currently primaries. */
export const listPrimaries = (state: RedisState, set: Target): readonly Server[] =>
  listServersInSet(state, set).filter(({ info }) => info.known && info.value.role === 'primary');

/** Returns the Sentinels' views of a set. The list is empty if no Sentinel monitors it. */
export const listSentinelViews = ({ sentinels }: RedisState, set: Target): readonly MonitoredSet[] =>
  sentinels.flatMap(({ watched }) => (watched.known ? watched.value.filter((one) => one.set === set) : []));

/**
 * Returns the nodes in `names` whose hosts Medic cannot access. Medic cannot restart these nodes, so they can share a
 * ticket. A node that Medic can restart needs its own ticket, so that its repair does not wait for another node's.
 */
export const listWithoutHostAccess = ({ units }: RedisState, names: readonly Target[]): readonly Target[] =>
  units ? names.filter((name) => !units.some(({ node }) => node === name)) : [];

/** Returns the milliseconds from `then` to the time of the cluster state. */
export const getAgeMs = ({ at }: RedisState, then: Instant): number => Date.parse(at) - Date.parse(then);

/** Takes the place of a node name for a problem that belongs to no single node. */
export const CLUSTER: Target = 'cluster';
