import type { MissingSource } from '../../../src/subject/protocol.js';
import { missingOnNodes, missingSource } from '../../shared/verdicts/missing-sources.js';
import type { RedisState } from '../picture.js';

/** Lists the sources of a Redis that gave no data, the most important first. */
export function listMissingRedisSources({ servers, sentinels, cluster }: RedisState): readonly MissingSource[] {
  const responding = servers.filter(({ info }) => info.known);
  return [
    ...missingOnNodes('INFO', servers, ({ info }) => info),
    ...missingSource('CLUSTER INFO and CLUSTER NODES', cluster),
    ...missingOnNodes('SENTINEL MASTERS', sentinels, ({ watched }) => watched),
    ...missingOnNodes('CONFIG GET', responding, ({ settings }) => settings),
  ];
}
