import { z } from 'zod';

/** A 64-bit ID arrives as a number if it is a safe integer, and otherwise as a string (`parseLossless`). */
export const idSchema = z.union([z.number(), z.string()]).transform(String);
/** Go sometimes encodes an empty list as `null`. */
const listOf = <T>(item: z.ZodType<T>) =>
  z
    .array(item)
    .nullable()
    .transform((items) => items ?? []);
const count = z.number().default(0);
const memberSchema = z.object({
  name: z.string().optional(),
  member_id: idSchema.optional(),
  peer_urls: z.array(z.string()).nullish(),
  client_urls: z.array(z.string()).nullish(),
  binary_version: z.string().optional(),
  leader_priority: z.number().optional(),
});

/** `/pd/api/v1/members`. A member that was added but never started has no name. */
export const membersSchema = z.object({
  header: z.object({ cluster_id: idSchema.optional() }).nullish(),
  members: z.array(memberSchema),
  leader: memberSchema.nullish(),
  etcd_leader: memberSchema.nullish(),
});

/** `/pd/api/v1/status`, which each member serves itself. */
export const statusSchema = z.object({ start_timestamp: z.number() });

/** Response of etcd's `/health`, which has the same shape for status 200 and 503. */
export const etcdHealthSchema = z.object({ health: z.string(), reason: z.string().default('') });

/** `/pd/api/v1/health`, which reports whether PD itself can reach each member. */
export const membersHealthSchema = z.array(memberSchema.extend({ health: z.boolean() }));

/** One entry of `/pd/api/v1/stores`, or `/pd/api/v1/store/{id}`. PD omits zero values. */
export const storeSchema = z.object({
  store: z.object({
    id: idSchema,
    address: z.string(),
    labels: z.array(z.object({ key: z.string(), value: z.string() })).nullish(),
    version: z.string().optional(),
    state_name: z.enum(['Up', 'Disconnected', 'Down', 'Offline', 'Tombstone']),
    start_timestamp: count,
  }),
  status: z.object({
    capacity: z.string().default(''),
    available: z.string().default(''),
    leader_count: count,
    region_count: count,
    leader_score: count,
    region_score: count,
    leader_weight: z.number().optional(),
    region_weight: z.number().optional(),
    pending_peer_count: count,
    learner_count: z.number().optional(),
    slow_score: z.number().optional(),
    network_slow_score: z.record(z.string(), z.number()).default({}),
    last_heartbeat_ts: z.string().optional(),
  }),
});

export const storesSchema = z.object({ stores: z.array(storeSchema) });

/** Response of `/pd/api/v1/stats/region`. Stores with no leaders are absent from `store_leader_count`. */
export const regionStatsSchema = z.object({
  count: z.number(),
  store_leader_count: z.record(z.string(), z.number()).nullish(),
});

/** `/pd/api/v1/schedulers`, with or without a status filter. */
export const schedulerNamesSchema = listOf(z.string());

/** `/pd/api/v1/config/schedule`. PD encodes booleans as strings and omits a flag that is off. */
export const scheduleConfigSchema = z.object({
  'leader-schedule-limit': z.number(),
  'halt-scheduling': z
    .union([z.boolean(), z.enum(['true', 'false'])])
    .default(false)
    .transform((value) => value === true || value === 'true'),
  'region-schedule-limit': z.number().optional(),
  'replica-schedule-limit': z.number().optional(),
  'low-space-ratio': z.number().optional(),
  'store-limit': z.record(z.string(), z.object({ 'add-peer': z.number(), 'remove-peer': z.number() })).default({}),
});

/** `/pd/api/v1/scheduler-config/{evict,grant}-leader-scheduler/list` */
export const schedulerStoresSchema = z.object({ 'store-id-ranges': z.record(z.string(), z.unknown()).nullish() });

/** `/pd/api/v1/regions/check/miss-peer`. Routine monitoring needs only the count. */
export const countSchema = z.object({ count: z.number() });

const peerSchema = z.object({
  id: idSchema,
  store_id: idSchema,
  /** The peer's Raft role. Some PD versions omit this field for an ordinary voter. */
  role_name: z.string().default('Voter'),
});

const unhealthyPeers = z.object({
  down_peers: z.array(z.object({ peer: peerSchema })).nullish(),
  pending_peers: z.array(peerSchema).nullish(),
});

/**
 * Response of `/pd/api/v1/regions/check/pending-peer` and `down-peer`. It shows which stores the pending and down peers
 * are on.
 */
export const unhealthyPeersSchema = z.object({ regions: listOf(unhealthyPeers) });

export const regionsSchema = z.object({
  regions: listOf(
    unhealthyPeers.extend({
      id: idSchema,
      end_key: z.string().default(''),
      peers: z.array(peerSchema),
      leader: z.object({ store_id: idSchema.optional() }).nullish(),
    }),
  ),
});

/** `/pd/api/v1/config/replicate` */
export const replicationSchema = z.object({
  'max-replicas': z.number(),
  'location-labels': z.string().default(''),
  'isolation-level': z.string().default(''),
});

/** `/pd/api/v1/config` */
export const admissionSchema = z
  .object({
    'cluster-version': z.string(),
    replication: z.object({
      'location-labels': z.string().default(''),
      'strictly-match-label': z.string().default('false'),
    }),
  })
  .transform(({ 'cluster-version': clusterVersion, replication }) => ({
    clusterVersion,
    isStrict: replication['strictly-match-label'] === 'true',
    locationLabels: replication['location-labels'].split(',').filter((label) => label !== ''),
  }));

const constraintSchema = z.object({ key: z.string(), op: z.string(), values: z.array(z.string()).nullish() });
/** `/pd/api/v1/config/rules` */
export const rulesSchema = listOf(
  z.object({
    group_id: z.string(),
    id: z.string().default(''),
    start_key: z.string().default(''),
    end_key: z.string().default(''),
    role: z.string(),
    count: z.number(),
    label_constraints: z.array(constraintSchema).nullish(),
    location_labels: z.array(z.string()).nullish(),
    isolation_level: z.string().default(''),
  }),
);

/** The label is `tiflash_compute` on nodes that store no data. */
export const hasTiFlashLabel = ({ labels }: Pick<PdStoreEntry['store'], 'labels'>): boolean =>
  labels?.some(({ key, value }) => key === 'engine' && value.startsWith('tiflash')) ?? false;

export const isLearner = ({ role_name }: PdPeer): boolean => role_name === 'Learner';

/** Lists the sets of peers that each need a majority: the voters or, in joint consensus, the old and the new voters. */
export function listVoterSets(peers: readonly PdPeer[]): readonly (readonly PdPeer[])[] {
  const voters = peers.filter((peer) => !isLearner(peer));
  const halves = ['IncomingVoter', 'DemotingVoter'].map((role) => voters.filter((peer) => peer.role_name !== role));
  return halves.some((half) => half.length < voters.length) ? halves : [voters];
}

export type PdStoreEntry = z.infer<typeof storeSchema>;
export type PdPeer = z.infer<typeof peerSchema>;
export type PdRegions = z.infer<typeof regionsSchema>;
export type PdMembers = z.infer<typeof membersSchema>;
export type PdStores = z.infer<typeof storesSchema>;

const ruleSchema = z.object({
  id: z.string().min(1),
  role: z.enum(['leader', 'voter', 'follower', 'learner']),
  count: z.int().min(1),
  label_constraints: z
    .array(z.object({ key: z.string(), op: z.string(), values: z.array(z.string()).nullish() }))
    .nullish(),
  location_labels: z.array(z.string()).nullish(),
  isolation_level: z.string().optional(),
  start_key: z.string().default(''),
  end_key: z.string().default(''),
  index: z.int().default(0),
  override: z.boolean().optional(),
  is_witness: z.boolean().optional(),
});

/** The body of `/config/placement-rule/GROUP`, without the fields that PD changes by itself. */
export const ruleGroupSchema = z.object({
  group_index: z.int().optional(),
  group_override: z.boolean().optional(),
  rules: z
    .array(ruleSchema)
    .nullable()
    .transform((rules) => (rules ?? []).sort((a, b) => a.index - b.index || (a.id < b.id ? -1 : 1))),
});

export type RuleGroup = z.output<typeof ruleGroupSchema>;

/** `/config/placement-rule`. */
export const ruleGroupsSchema = z.array(ruleGroupSchema.extend({ group_id: z.string() }));
