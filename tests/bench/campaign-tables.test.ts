import { readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { readExportedCampaign } from '../../app/eval/exported.js';
import { renderCampaignTables } from '../../bench/campaign-tables.js';

const PAGE = new URL('../../docs/results.md', import.meta.url);
const readCampaign = (name: string) => readExportedCampaign(`bench/results/campaigns/${name}.json`);

describe('the committed campaign tables', () => {
  /** `UPDATE_DOCS=1` regenerates the tables. */
  it.each(['tikv-real', 'rate-limiter'])('match the measured results for %s', async (name) => {
    const sectionPattern = new RegExp(`(?<=<!-- ${name}: begin -->\\n)[\\s\\S]*(?=<!-- ${name}: end -->)`);
    const page = readFileSync(PAGE, 'utf8');
    const tables = renderCampaignTables(await readCampaign(name));
    if (process.env.UPDATE_DOCS) writeFileSync(PAGE, page.replace(sectionPattern, tables));
    else expect(sectionPattern.exec(page)?.[0]).toBe(tables);
  });
});
