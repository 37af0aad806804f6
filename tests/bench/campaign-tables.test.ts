import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { readExportedCampaign } from '../../app/eval/exported.js';
import { renderCampaignTables } from '../../bench/campaign-tables.js';

const PAGE = new URL('../../docs/results.md', import.meta.url);
const exported = (name: string) => readExportedCampaign(`bench/results/campaigns/${name}.json`);

describe('the committed campaign tables', () => {
  /** `UPDATE_DOCS=1` regenerates the tables. */
  it.each([
    ['tikv', async () => renderCampaignTables(await exported('tikv'))],
    ['rate-limiter', async () => renderCampaignTables(await exported('rate-limiter'))],
    ['tikv-again', async () => renderCampaignTables(await exported('tikv-again'))],
    ['real-pd', async () => renderCampaignTables(await exported('real-pd'))],
  ])('match the measured results for %s', async (name, make) => {
    const place = new RegExp(`(?<=<!-- ${name}: begin -->\\n)[\\s\\S]*(?=<!-- ${name}: end -->)`);
    const page = readFileSync(PAGE, 'utf8');
    const tables = await make();
    if (process.env.UPDATE_DOCS) writeFileSync(PAGE, page.replace(place, tables));
    else expect(place.exec(page)?.[0]).toBe(tables);
  });
});
