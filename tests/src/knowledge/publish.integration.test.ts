import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { execa } from 'execa';
import { publishToConfluence, toStorageFormat } from '../../../src/knowledge/publish/confluence.js';
import { publishOnBranch } from '../../../src/knowledge/publish/git-branch.js';
import { withHome } from '../evidence/home.js';
import { withConfluence } from './mock-confluence.js';

describe('Markdown converted to Confluence storage format', () => {
  it('is XHTML without the title, with code as a macro and no remote or executable content', () => {
    const text = '# Title\n\n- [ ] a & <b>\n\n```sh\nls ]]> x\n```\n\n![logo](https://x.example/a.png)\n';
    expect(toStorageFormat(text)).toBe(
      [
        '<ul>\n<li>☐ a &amp; &lt;b&gt;</li>\n</ul>',
        '<ac:structured-macro ac:name="code"><ac:plain-text-body><![CDATA[ls ]]]]><![CDATA[> x]]></ac:plain-text-body></ac:structured-macro>',
        '<p>logo</p>\n',
      ].join('\n'),
    );
  });
});

describe('publishing to a git branch', () => {
  it("commits the file without touching the user's checkout, index or working tree", () =>
    withHome(async (root) => {
      const git = async (...args: string[]) => (await execa('git', args, { cwd: root })).stdout;
      const folder = join(root, 'knowledge');
      await mkdir(folder);
      await git('init', '-b', 'main');
      await git('config', 'user.email', 'ana@example.com');
      await git('config', 'user.name', 'Ana');
      await writeFile(join(root, 'a.txt'), 'one\n');
      await git('add', 'a.txt');
      await git('commit', '-m', 'first');
      await writeFile(join(root, 'a.txt'), 'changed\n');
      await writeFile(join(folder, 'pm.md'), '# It broke\n');
      const before = await git('status', '--porcelain');
      const on = { path: 'pm.md', branch: 'post-mortems/1', message: 'It broke' };
      expect(await publishOnBranch(folder, on)).toMatchObject({ where: 'post-mortems/1:knowledge/pm.md' });
      expect(await git('show', 'post-mortems/1:knowledge/pm.md')).toBe('# It broke');
      expect(await git('log', '--format=%s', 'post-mortems/1')).toBe('It broke\nfirst');
      expect(await git('status', '--porcelain')).toBe(before);
      expect(await publishOnBranch(folder, on)).toMatchObject({ note: 'already up to date' });
      await expect(publishOnBranch(folder, { ...on, branch: 'main' })).rejects.toMatchObject({
        code: 'MEDIC_KNOWLEDGE_UNPUBLISHED',
        message: 'main is checked out: commit the file yourself, or choose another branch',
      });
    }));

  it('fails outside a repository, with the error from git', () =>
    withHome(async (folder) => {
      await writeFile(join(folder, 'pm.md'), '# It broke\n');
      await expect(publishOnBranch(folder, { path: 'pm.md', branch: 'x', message: 'm' })).rejects.toThrow(
        /^git rev-parse: fatal: not a git repository/,
      );
    }));
});

describe.each(['data-center', 'cloud'] as const)('publishing to a mock Confluence (%s)', (kind) => {
  const what = { title: '2026-12-24 tikv-2 was gone', body: '# tikv-2 was gone\n\nIt is back.\n', by: 'ana' };

  it('creates a page in the right place, adds versions to it, and preserves manual edits', () =>
    withConfluence(async ({ origin, pages }) => {
      const destination = {
        url: `${origin}/wiki`,
        space: 'OPS',
        parent: '7',
        kind,
        ...(kind === 'cloud' && { user: 'ana@x.example' }),
      };
      const deps = { place: destination, token: 'secret', whenEdited: 'refuse' } as const;
      const first = await publishToConfluence(what, deps);
      expect(first).toEqual({ where: `${origin}/wiki/pages/101`, note: 'new page' });
      expect(pages).toEqual([
        expect.objectContaining({ title: what.title, space: 'OPS', parent: '7', value: '<p>It is back.</p>\n' }),
      ]);
      expect(await publishToConfluence({ ...what, body: 'Better.' }, deps)).toMatchObject({ where: first.where });
      expect(pages.map(({ value }) => value)).toEqual(['<p>Better.</p>\n']);
      Object.assign(pages[0]!, { number: pages[0]!.number + 1, message: 'a typing error', value: '<p>By hand.</p>' });
      await expect(publishToConfluence(what, deps)).rejects.toMatchObject({
        code: 'MEDIC_KNOWLEDGE_UNPUBLISHED',
        message: `the page "${what.title}" was last edited outside Medic; pass --replace to overwrite it`,
      });
      await publishToConfluence(what, { ...deps, whenEdited: 'replace' });
      expect(pages.map(({ value }) => value)).toEqual(['<p>It is back.</p>\n']);
    }));

  it('recognises its own page however often it is published, and a page from an earlier release', () =>
    withConfluence(async ({ origin, pages }) => {
      const place = { url: `${origin}/wiki`, space: 'OPS', kind };
      const publish = async (body: string) =>
        (await publishToConfluence({ ...what, body }, { place, token: 'secret', whenEdited: 'refuse' })).note;
      expect([await publish('a'), await publish('a'), await publish('b')]).toEqual([
        'new page',
        'already up to date',
        'version 2',
      ]);
      delete pages[0]!.property;
      expect(await publish('c')).toBe('version 3');
      Object.assign(pages[0]!, { property: undefined, message: undefined });
      await expect(publish('d')).rejects.toMatchObject({ code: 'MEDIC_KNOWLEDGE_UNPUBLISHED' });
    }));

  it('reports the error from the server without the token', () =>
    withConfluence(async ({ origin }) => {
      const destination = { url: `${origin}/wiki`, space: 'OPS', kind };
      const failed = await publishToConfluence(what, {
        place: destination,
        token: 'wrong',
        whenEdited: 'refuse',
      }).catch(String);
      expect(failed).toBe(`MedicError: ${origin}/wiki returned HTTP 401 who are you?`);
    }));
});
