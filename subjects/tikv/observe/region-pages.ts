import { gap, type Reading } from '../../../src/domain/monitor/reading.js';
import { responsiveNow } from '../../../src/host/responsive-clock.js';
import { atLeast } from '../picture/version.js';
import { type PdReader, readPd } from './pd-readings.js';
import { type PdRegions, regionsSchema } from './pd-schemas.js';

/** About half a megabyte. */
const PAGE = 1_000;

export interface PagesOptions {
  readonly reader: PdReader;
  /** Of PD's leader; `null`: it did not tell. */
  readonly version: string | null;
  /** Whoever asks for regions waits for a ruling. */
  readonly withinMs: number;
  readonly signal?: AbortSignal;
}

/** All regions in the order of their keys, page by page; `/regions` writes them without a limit. */
export async function listRegions({ reader, version, withinMs, signal }: PagesOptions): Promise<Reading<PdRegions>> {
  const began = responsiveNow();
  const regions: PdRegions['regions'] = [];
  for (let from = ''; ; ) {
    const page = await readPd(reader, { path: pageFrom(from, version), schema: regionsSchema, signal });
    if (!page.known) return page;
    const { regions: found } = page.value;
    regions.push(...found);
    const end = found.at(-1)?.end_key ?? '';
    // The last region has no end.
    if (end === '' || found.length < PAGE) return { ...page, value: { regions } };
    const seen = { at: page.observedAt, source: page.source };
    if (end <= from) return gap('PD repeats a page of regions', seen);
    if (responsiveNow() - began > withinMs)
      return gap(`PD listed ${regions.length} regions within ${withinMs} ms, and there are more`, seen);
    from = end;
  }
}

/** PD writes keys in hex. Since v8.5 it also reads them so, before only the bytes themselves. */
const pageFrom = (key: string, version: string | null): string => {
  const text = atLeast(version, 8, 5) ? `${key}&format=hex` : key.replaceAll(/../g, '%$&');
  return `/pd/api/v1/regions/key?key=${text}&limit=${PAGE}`;
};
