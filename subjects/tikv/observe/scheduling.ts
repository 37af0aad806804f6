import { mapReading } from '../../../src/domain/monitor/reading.js';
import {
  buildPausedSchedulersQuery,
  buildScheduleConfigQuery,
  buildSchedulerStoresQuery,
  buildSchedulersQuery,
} from '../services.js';
import type { Scheduling } from '../state.js';
import { createCachedQuery, type TieredQuery } from './cached-query.js';
import { type PdReader, readPd } from './pd-readings.js';
import { scheduleConfigSchema, schedulerNamesSchema, schedulerStoresSchema } from './pd-schemas.js';
import { createReplicaRulesQuery } from './replica-rules.js';

/**
 * Creates the query for PD's scheduler configuration. Only operators change it, so the result is cached for `everyMs`
 * with its original timestamp. Incomplete results are not cached.
 */
export function createSchedulingQuery(
  reader: PdReader,
  everyMs: number,
  isOutdated: () => boolean,
): TieredQuery<Scheduling> {
  const observeReplicaRules = createReplicaRulesQuery(reader);
  const observeSchedulerConfig = createCachedQuery({
    query: (signal) => fetchSchedulerConfig(reader, signal),
    everyMs,
    isOutdated,
    clock: reader.clock,
    isComplete: (orders) => Object.values(orders).every(({ known }) => known),
  });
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
    readPd(reader, { path: buildSchedulersQuery().path, schema: schedulerNamesSchema, signal }),
    readPd(reader, { path: buildPausedSchedulersQuery().path, schema: schedulerNamesSchema, signal }),
    readPd(reader, { path: buildScheduleConfigQuery().path, schema: scheduleConfigSchema, signal }),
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

/**
 * Fetches the stores that the evict-leader and grant-leader schedulers apply to. Sends requests only if such a
 * scheduler exists, which is rare.
 */
async function fetchSchedulerStores(
  reader: PdReader,
  schedulers: Scheduling['schedulers'],
  signal?: AbortSignal,
): Promise<Scheduling['held']> {
  if (!schedulers.known) return schedulers;
  const names = schedulers.value.filter((name) => PER_STORE_SCHEDULERS.test(name));
  const lists = await Promise.all(
    names.map((name) =>
      readPd(reader, { path: buildSchedulerStoresQuery(name).path, schema: schedulerStoresSchema, signal }),
    ),
  );
  const missing = lists.find((list) => !list.known);
  if (missing && !missing.known) return missing;
  return mapReading(schedulers, () =>
    Object.fromEntries(
      lists.map((list, index) => [names[index], list.known ? Object.keys(list.value['store-id-ranges'] ?? {}) : []]),
    ),
  );
}
