import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import type { KnowledgeBase } from '../../../src/knowledge/knowledge.js';
import { searchWithSavedIndex } from '../../../src/knowledge/saved-index.js';
import { withKnowledge } from './with-knowledge.js';

const FILES = {
  ...Object.fromEntries(
    Array.from({ length: 110 }, (_, at) => [
      `page-${at}.md`,
      `# Page ${at}\n\n${'Restart '.repeat(at % 7)}node-${at}\n`,
    ]),
  ),
  'cache.md': `# Cache\n\n${'Check the dashboard first.\n'.repeat(2_000)}\nA failover can cause a split brain.\n`,
};

/** Passes `use` a search function that reports whether it read the documents instead of just the saved index. */
const withSearch = (
  use: (
    search: (query: string) => Promise<{ names: string[]; hasRead: boolean }>,
    folder: string,
    knowledge: KnowledgeBase,
  ) => Promise<void>,
) =>
  withKnowledge(FILES, (knowledge, folder) => {
    const search = async (query: string) => {
      let hasRead = false;
      const read = () => {
        hasRead = true;
        return knowledge.read();
      };
      const { found } = await searchWithSavedIndex(query, {
        settings: '',
        open: async () => ({ folder, knowledge: { read } }),
        indexFile: join(folder, '.index'),
      });
      return { names: found.map(({ name }) => name), hasRead };
    };
    return use(search, folder, knowledge);
  });

describe('the saved search index', () => {
  it('gives the results of the full index without reading the documents', () =>
    withSearch(async (search, _folder, knowledge) => {
      expect(await search('split brain')).toEqual({ names: ['cache'], hasRead: true });
      const { search: full } = await knowledge.read();
      for (const query of ['restart node-12', 'dashbord', 'FAIL'])
        expect(await search(query)).toEqual({
          names: full
            .find(query)
            .slice(0, 20)
            .map(({ document }) => document.name),
          hasRead: false,
        });
    }));

  it('is rebuilt after a document is changed or forgotten, or if it is damaged', () =>
    withSearch(async (search, folder) => {
      await search('quorum');
      await writeFile(join(folder, 'page-3.md'), '# Lost quorum\n');
      expect(await search('quorum')).toEqual({ names: ['page-3'], hasRead: true });
      await writeFile(join(folder, '.index'), 'damaged');
      expect(await search('quorum')).toEqual({ names: ['page-3'], hasRead: true });
      await writeFile(join(folder, 'forgotten.yaml'), '- { name: page-3, by: ana, at: today, reason: outdated }\n');
      expect(await search('quorum')).toEqual({ names: [], hasRead: true });
    }));
});
