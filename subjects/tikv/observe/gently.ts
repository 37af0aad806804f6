import { PROFILES, type Profile } from '../profiles.js';

/** How a cluster is looked at that others live from: little is asked of its PD, whatever state it is in. */
export interface Gentleness {
  /** How long an answer about what changes slowly stands: counts of regions, orders to PD, starts of its members. */
  readonly everyMs: number;
  /** Origins that people named as open to us: there, silence is a sign from the first look on. */
  readonly endpoints: readonly string[];
  /** How long the good answer of a store's port stands for a sample. */
  readonly portsMs: number;
}

/** Requests to PD, over all its members, that the samples may make in a second. */
export const PD_REQUESTS_PER_SECOND = 2;

/** The same over all clusters that one Medic watches, as long as it leaves each what its quick questions need. */
const REQUESTS_PER_SECOND = 200;

/** Room for what is asked once a minute, or twice because a member did not answer in its share of the time. */
const SHARE = 0.93;
const LONGEST_MS = 300_000;

/** Asked in each sample: health of each member, the list of members, the stores. */
const quickRequests = (members: number): number => members + 2;
/** Asked now and then: the start of each member; the number of regions, three orders. */
const slowRequests = (members: number): number => members + 4;

/** So many stores are looked at in one sample; PD tells of a dead one as soon as the others' turn does. */
const STORES_PER_SAMPLE = 60;
/** The same over all clusters that one Medic watches. */
const ALL_STORES_PER_SAMPLE = 750;

export interface GroupSize {
  readonly members: number;
  /** Absent: few. */
  readonly stores?: number;
  /** Clusters that are watched by the same process. Absent: it alone. */
  readonly clusters?: number;
  readonly endpoints: readonly string[];
}

/**
 * Keeps the samples of a group of `members` below {@link PD_REQUESTS_PER_SECOND}; a group of up to seven can be. One of many
 * clusters is asked less of what changes slowly, and its stores take turns: together they would keep this process from everything else.
 */
export function gentlenessOf(
  { watch: { sampleMs } }: Profile,
  { members, stores = 0, clusters = 1, endpoints }: GroupSize,
): Gentleness {
  const perSecond = Math.min(PD_REQUESTS_PER_SECOND, REQUESTS_PER_SECOND / clusters);
  // A faster profile asks the same in each sample: its cluster lives faster, too.
  const left = (SHARE * perSecond * PROFILES.real.watch.sampleMs) / 1_000 - quickRequests(members);
  const samples = left <= 0 ? Number.POSITIVE_INFINITY : Math.ceil(slowRequests(members) / left);
  // Half a sample less: a sample that comes a moment early is the one that was meant.
  const everyMs = Math.min(LONGEST_MS, (samples - 0.5) * sampleMs);
  const turns = Math.max(stores / STORES_PER_SAMPLE, (clusters * stores) / ALL_STORES_PER_SAMPLE);
  return { everyMs, endpoints, portsMs: Math.floor(turns) * sampleMs };
}
