import { gap, type Reading } from '../../../src/domain/monitor/reading.js';
import { responsiveNow } from '../../../src/host/responsive-clock.js';
import { isVersionAtLeast } from '../state/version.js';
import { type PdReader, readPd } from './pd-readings.js';
import { type PdRegions, regionsSchema } from './pd-schemas.js';

/** Number of regions per page. A full page is about half a megabyte. */
const PAGE_SIZE = 1_000;

export interface PagesOptions {
  readonly reader: PdReader;
  /** Version of the PD leader, or `null` if it reported none. */
  readonly version: string | null;
  /** Time limit for fetching all pages. A repair cannot start until Medic has listed the regions to check quorum. */
  readonly withinMs: number;
  readonly signal?: AbortSignal;
}

/** Lists all regions in key order, one page at a time. `/regions` would return them all without a limit. */
export async function listRegions({ reader, version, withinMs, signal }: PagesOptions): Promise<Reading<PdRegions>> {
  const began = responsiveNow();
  const regions: PdRegions['regions'] = [];
  for (let from = ''; ; ) {
    const page = await readPd(reader, { path: buildPagePath(from, version), schema: regionsSchema, signal });
    if (!page.known) return page;
    const { regions: found } = page.value;
    regions.push(...found);
    const end = found.at(-1)?.end_key ?? '';
    // The last region has no end key.
    if (end === '' || found.length < PAGE_SIZE) return { ...page, value: { regions } };
    const seen = { at: page.observedAt, source: page.source };
    if (end <= from) return gap('PD returned the same page of regions twice', seen);
    if (responsiveNow() - began > withinMs)
      return gap(`PD listed only the first ${regions.length} regions within ${withinMs} ms`, seen);
    from = end;
  }
}

/**
 * Builds the path for the page of regions that starts at `key`. PD returns keys in hex, but accepts hex keys in
 * requests only since v8.5. Earlier versions need the raw bytes.
 */
const buildPagePath = (key: string, version: string | null): string => {
  const text = isVersionAtLeast(version, 8, 5) ? `${key}&format=hex` : key.replaceAll(/../g, '%$&');
  return `/pd/api/v1/regions/key?key=${text}&limit=${PAGE_SIZE}`;
};
