import { expect, it } from '@jest/globals';
import { parseKnowledgeDocument } from '../../../src/knowledge/document.js';
import { buildSearchIndex } from '../../../src/knowledge/search.js';

it("does not match the queries in Medic's own post-mortem, but does match a person's timeline", () => {
  const body =
    '# Slow\n\n## Timeline\n\n- pgbouncer\n\n## Follow-ups\n\n- vacuum\n\n## Evidence\n\n- e2 grep pgbouncer: refused\n';
  const search = buildSearchIndex([
    parseKnowledgeDocument('draft.md', `---\ndrafted: other/db-1 0123456789ab\n---\n${body}`),
    parseKnowledgeDocument('written.md', body),
  ]);
  const find = (words: string) => search.find(words).map(({ document }) => document.name);
  expect(find('pgbouncer')).toEqual(['written']);
  expect(find('vacuum').sort()).toEqual(['draft', 'written']);
});
