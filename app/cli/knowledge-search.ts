import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { instant } from '../../src/domain/ids.js';
import { formatDaysAgo } from '../../src/knowledge/dates.js';
import { describeFileVersion } from '../../src/knowledge/folder-files.js';
import { searchWithSavedIndex } from '../../src/knowledge/saved-index.js';
import type { CliOptions } from './cli-options.js';
import { EXIT } from './exit-codes.js';
import { printJson, type Screen } from './screen.js';
import { printTable } from './table.js';

export async function searchKnowledge(searchText: string, options: CliOptions, screen: Screen): Promise<number> {
  const home = resolve(options.home);
  const { folder, found, complaints } = await searchWithSavedIndex(searchText, {
    indexFile: join(home, 'cache', 'knowledge-index.jsonl'),
    settings: `${describeFileVersion(resolve(options.config ?? 'medic.yaml'))} ${home} ${existsSync(join(home, 'knowledge'))}`,
    // Load the configuration only when needed, because that takes longer than searching the saved index.
    open: async () => (await import('./knowledge.js')).openKnowledge(options),
  });
  for (const complaint of complaints) screen.err(complaint);
  const now = instant(Date.now());
  const entries = found.map((one) => ({ ...one, age: formatDaysAgo(one.at, now) }));
  if (options.json) printJson(screen, 'knowledge', entries);
  else if (entries.length > 0)
    printTable(screen, {
      heads: ['DOCUMENT', 'WHEN', 'CAUSE', 'OUTCOME', 'TITLE'],
      rows: entries.map((one) => [one.name, one.age, one.cause, one.outcome, one.title]),
      cut: ['CAUSE', 'OUTCOME', 'DOCUMENT'],
    });
  else screen.err(`no documents in ${folder} match these words`);
  return EXIT.ok;
}
