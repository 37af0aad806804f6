import { describe, expect, it } from '@jest/globals';
import { buildMetadataOnlyReport } from '../../../pd/model.js';
import { RegionCache } from '../../../pd/regions.js';
import { isReadyToSchedule } from '../../../pd/schedule/scheduling.js';
import { buildRegionReport } from '../samples.js';

const COLD_START = { ledForMs: 0, coldStartMs: 300_000 };

/**
 * Builds a cache of adjacent regions, ten by default. The first `reported` were reported by a leader, and the rest were
 * loaded from disk.
 */
function buildRegionCache({ reported, known = 10 }: { reported: number; known?: number }): RegionCache {
  const cache = new RegionCache();
  for (let at = 0; at < known; at += 1) {
    const key = (index: number) => (index % 10 === 0 ? '' : `0${index}`);
    const one = buildRegionReport({ id: 100 + at, range: [key(at), key(at + 1)], version: 1 });
    cache.accept(at < reported ? one : buildMetadataOnlyReport(one.region));
  }
  return cache;
}

describe('a leader after a cold start', () => {
  it('is ready once 8 of 10 regions have reported', () => {
    expect(isReadyToSchedule(buildRegionCache({ reported: 7 }), COLD_START)).toBe(false);
    expect(isReadyToSchedule(buildRegionCache({ reported: 8 }), COLD_START)).toBe(true);
  });

  it('is not ready while some keys have no known region, as in a new lab with none on disk', () => {
    expect(isReadyToSchedule(buildRegionCache({ reported: 9, known: 9 }), COLD_START)).toBe(false);
  });

  it('is ready after 5 minutes regardless', () => {
    expect(isReadyToSchedule(buildRegionCache({ reported: 0 }), { ...COLD_START, ledForMs: 299_999 })).toBe(false);
    expect(isReadyToSchedule(buildRegionCache({ reported: 0 }), { ...COLD_START, ledForMs: 300_000 })).toBe(true);
  });
});

describe('reports from 80% of all regions', () => {
  it('are not enough while one store is below that share for its own regions', () => {
    const cache = buildRegionCache({ reported: 9 });
    const lonely = buildRegionReport({ id: 109, range: ['09', ''], version: 1, on: [7] });
    cache.remove(109);
    cache.load([lonely.region]);
    expect(isReadyToSchedule(cache, COLD_START)).toBe(false);
    cache.accept(lonely);
    expect(isReadyToSchedule(cache, COLD_START)).toBe(true);
  });
});
