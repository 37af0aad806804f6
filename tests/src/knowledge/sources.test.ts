import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { resolveFilePaths } from '../../../src/config/file-paths.js';
import { createKnowledgeBase } from '../../../src/knowledge/knowledge.js';
import { searchWithSavedIndex } from '../../../src/knowledge/saved-index.js';
import { withKnowledge } from './with-knowledge.js';

const RUNBOOK = `# Café pool

## Fix

-   Raise max_connections
-   ~~Reboot~~

\`\`\`
# as root
pool drain \\
  --all < hosts
\`\`\`

| Host | Limit |
|---|---|
| db-1 | 200 |`;
const WINDOWS = RUNBOOK.replaceAll('\n', '\r\n');
const HTML = `<!DOCTYPE html><html><head><title>Ops : Caf&eacute; pool</title><style>${'p{}'.repeat(200_000)}</style></head>
<div id="breadcrumb-section"><ol><li>Ops</ol></div><h1><span id="title-text"> Ops : Caf&eacute; pool </span></h1>
<h2>Fix</h2><ul><li>Raise&nbsp;max_connections<li><s>Reboot</s></ul><script>track()</script>
<pre class="code"># as root<br>pool drain \\\n  --all &lt; hosts</pre>
<table><colgroup><col></colgroup><tr><th>Host<th>Limit<tr><td><p>db-1</p><td>200</table>`;

const repeatDocument = (count: number, text: string) =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`main/${at}.md`, text]));

describe('the sources of runbooks', () => {
  it.each<[string, string, string | Buffer]>([
    ['UTF-8 with a BOM', 'pool.MD', `\ufeff${WINDOWS}`],
    ['UTF-16', 'pool.txt', Buffer.from(`\ufeff${WINDOWS}`, 'utf16le')],
    ['Windows-1252', 'pool.md', Buffer.from(WINDOWS, 'latin1')],
    ['no-break spaces', 'pool.md', RUNBOOK.replaceAll(' ', '\u00a0')],
    ['a wiki export', 'Pool_65604.html', HTML],
  ])('reads the same runbook from %s', async (_, path, content) => {
    expect(await withKnowledge({ [path]: content }, (knowledge) => knowledge.open('pool'))).toMatchObject({
      title: 'Café pool',
      text: RUNBOOK,
      sections: [{ title: 'Café pool' }, { title: 'Fix' }],
      complaints: [],
    });
  });

  it('finds a skill by its description, and opens the files that it mentions as redacted text', () => {
    const files = {
      'lag/SKILL.md': '---\nname: lag\ndescription: Use when consumers stall\n---\nSee [it](ref/a.md), run ./reset.sh',
      'lag/ref/a.md': 'Offsets',
      'lag/reset.sh': '# Resets\nPASSWORD=correct-horse-9',
      'lag/private.json': '{}',
      'other.sh': 'true',
    };
    return withKnowledge(files, async (knowledge) => {
      const { documents, search } = await knowledge.read();
      expect(documents.map(({ name }) => name)).toEqual(['lag/ref/a', 'lag/reset.sh', 'lag/SKILL']);
      expect(search.findRelated('consumers are down', [])).toMatchObject([{ document: { title: 'lag' } }]);
      expect((await knowledge.open('lag'))?.text).toContain('- lag/ref/a\n- lag/reset.sh');
      expect((await knowledge.open('reset.sh'))?.text).toBe('```\n# Resets\nPASSWORD=[redacted]\n```');
      expect(await knowledge.open('lag/../other.sh')).toBeNull();
    });
  });

  it('reads each further folder once under a name of its own, and reports a missing one', () =>
    withKnowledge({ 'main/sub/a.md': 'a', 'db/docs/a.md': 'b', 'web/docs/a.md': 'c' }, async (_, root) => {
      const getFolders = async () => ['db/docs', 'web/docs', 'main/sub', 'typo'].map((one) => join(root, one));
      expect(await createKnowledgeBase(async () => join(root, 'main'), { getFolders }).read()).toMatchObject({
        documents: [{ name: 'sub/a' }, { name: 'docs/a' }, { name: 'web/docs/a' }],
        complaints: [expect.stringContaining('typo')],
      });
    }));

  it('rebuilds the saved index when a further folder changes', () =>
    withKnowledge({ ...repeatDocument(100, 'text'), 'more/a.md': 'text' }, async (_, root) => {
      const [folder, folders] = [join(root, 'main'), [join(root, 'more')]];
      const knowledge = createKnowledgeBase(async () => folder, { getFolders: async () => folders });
      const open = async () => ({ folder, knowledge, config: { folders } });
      const search = () => searchWithSavedIndex('vacuum', { indexFile: join(root, 'index'), settings: '', open });
      expect((await search()).found).toEqual([]);
      await writeFile(join(root, 'more/a.md'), 'vacuum');
      expect((await search()).found).toMatchObject([{ name: 'more/a' }]);
    }));

  it('resolves further folders, but not those on a host, next to medic.yaml', () => {
    const { value } = resolveFilePaths({ knowledge: { folders: ['a'] }, host: { folders: ['b'] } }, '/ops/medic.yaml');
    expect(value).toEqual({ knowledge: { folders: ['/ops/a'] }, host: { folders: ['b'] } });
  });

  it("matches a metric's whole name, and not its parts", () => {
    const files = { 'parts.md': '# Lag\nRead the channels of mysqld.', 'whole.md': '# mysqld.read_only\nWait.' };
    return withKnowledge(files, async (knowledge) => {
      const { search } = await knowledge.read();
      const related = search.findRelated('it is read-only (mysqld.read_only = 1, mysqld.channels = 0)', []);
      expect(related.map(({ document }) => document.name)).toEqual(['whole']);
    });
  });

  it("drops matches that share only common words, names or the team's template", () => {
    const files = {
      ...repeatDocument(12, '# Notes\nOpen the production dashboard.'),
      'backup.md': '# MySQL alerts\nThe backup on db-1 is in /var/backups. It failed 2 times, over the limit.',
      'title.md': '# Connections\nWait.',
      'text.md': '# Pool\nRaise the limit on connections.',
    };
    return withKnowledge(files, async (knowledge) => {
      const { search } = await knowledge.read();
      const alert = 'alert: mysql on db-1 is 2 connections over the limit; see /var/log and the production dashboard';
      const related = search.findRelated(alert, ['mysql', 'db-1']);
      expect(related.map(({ document }) => document.name).sort()).toEqual(['text', 'title']);
      expect(search.find('where is the pool')).toMatchObject([{ document: { name: 'text' } }]);
    });
  });
});
