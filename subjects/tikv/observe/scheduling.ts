import { mapReading } from '../../../src/domain/monitor/reading.js';
import type { Scheduling } from '../state.js';
import { createCachedQuery, type TieredQuery } from './cached-query.js';
import { type PdReader, readPd } from './pd-readings.js';
import { scheduleConfigSchema, schedulerNamesSchema, schedulerStoresSchema } from './pd-schemas.js';
import { createReplicaRulesQuery } from './replica-rules.js';

/** Only operators change the scheduler configuration, so a complete result is cached for `everyMs`. */
export function createSchedulingQuery(
  reader: PdReader,
  everyMs: number,
  isOutdated: () => boolean,
): TieredQuery<Scheduling> {
  const observeReplicaRules = createReplicaRulesQuery(reader);
  const isComplete = (orders: Scheduling) => Object.values(orders).every(({ known }) => known);
  const observeSchedulerConfig = createCachedQuery({ everyMs, isOutdated, clock: reader.clock, isComplete }, (signal) =>
    fetchSchedulerConfig(reader, signal),
  );
  return async (tier, signal) => {
    const [orders, copies] = await Promise.all([
      observeSchedulerConfig(tier, signal),
      observeReplicaRules(tier, signal),
    ]);
    return { ...orders, copies };
  };
}

async function fetchSchedulerConfig(reader: PdReader, signal?: AbortSignal): Promise<Omit<Scheduling, 'copies'>> {
  const [schedulers, paused, config] = await Promise.all([
    readPd(reader, '/schedulers', schedulerNamesSchema, signal),
    readPd(reader, '/schedulers?status=paused', schedulerNamesSchema, signal),
    readPd(reader, '/config/schedule', scheduleConfigSchema, signal),
  ]);
  return {
    schedulers,
    paused,
    limits: mapReading(config, (schedule) => ({
      leaders: schedule['leader-schedule-limit'],
      halted: schedule['halt-scheduling'],
      regions: schedule['region-schedule-limit'] ?? null,
      replicas: schedule['replica-schedule-limit'] ?? null,
      ...(schedule['low-space-ratio'] !== undefined && { lowSpaceRatio: schedule['low-space-ratio'] }),
      stores: schedule['store-limit'],
    })),
    held: await fetchSchedulerStores(reader, schedulers, signal),
  };
}

const PER_STORE_SCHEDULERS = /^(evict|grant)-leader-scheduler$/;

/** Sends requests only if an evict-leader or grant-leader scheduler exists, which is rare. */
async function fetchSchedulerStores(
  reader: PdReader,
  schedulers: Scheduling['schedulers'],
  signal?: AbortSignal,
): Promise<Scheduling['held']> {
  if (!schedulers.known) return schedulers;
  const names = schedulers.value.filter((name) => PER_STORE_SCHEDULERS.test(name));
  const held: Record<string, readonly string[]> = {};
  const read = async (name: string) =>
    [name, await readPd(reader, `/scheduler-config/${name}/list`, schedulerStoresSchema, signal)] as const;
  for (const [name, list] of await Promise.all(names.map(read))) {
    if (!list.known) return list;
    held[name] = Object.keys(list.value['store-id-ranges'] ?? {});
  }
  return { ...schedulers, value: held };
}
