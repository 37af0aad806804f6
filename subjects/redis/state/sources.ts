import type { MissingSource } from '../../../src/subject/sources.js';
import { listIfMissing, listIfMissingOnNodes } from '../../shared/verdicts/missing-sources.js';
import type { RedisState } from '../state.js';

/** Lists the data sources of a Redis deployment that gave no data, the most important first. */
export function listMissingRedisSources({ servers, sentinels, cluster }: RedisState): readonly MissingSource[] {
  const responding = servers.filter(({ info }) => info.known);
  return [
    ...listIfMissingOnNodes('INFO', servers, ({ info }) => info),
    ...listIfMissing('CLUSTER INFO and CLUSTER NODES', cluster),
    ...listIfMissingOnNodes('SENTINEL MASTERS', sentinels, ({ watched }) => watched),
    ...listIfMissingOnNodes('CONFIG GET', responding, ({ settings }) => settings),
  ];
}
