import { describe, expect, it } from '@jest/globals';
import { parseKnowledgeDocument } from '../../../src/knowledge/document.js';
import { withKnowledge } from './with-knowledge.js';

const facts = (text: string, path = 'a.md') => {
  const { title, at, facts: found, complaints } = parseKnowledgeDocument(path, text);
  return { ...found, title, at, complaints };
};

describe('a hand-written document', () => {
  it.each([
    ['front matter as Medic writes it', '---\ntitle: Disk full\ndate: 2024-05-03\ncause: disk-full\nnode: kv-1\n---\n'],
    [
      'alternative key names, mixed case and lists',
      '---\nTitle: Disk full\nIncident Date: 2024/05/03\nRoot_Cause: disk-full\nHosts: [kv-1]\n---\n',
    ],
    [
      'bold labels instead of front matter',
      '# Disk full\n\n**Date:** 3 May 2024\n**Root cause**: disk-full\n- Host: kv-1\n',
    ],
    [
      'a table instead of front matter',
      '# Disk full\n\n| | |\n|---|---|\n| Date | May 3rd, 2024 |\n| Root cause | disk-full |\n| Node | kv-1 |\n',
    ],
    [
      'headings instead of front matter',
      'Disk full\n=========\n\nDate: 03.05.2024\n\n## Root cause\n\ndisk-full\n\n## Host\nkv-1\n',
    ],
    ['German', '---\nTitel: Disk full\nDatum: 3. Mai 2024\nUrsache: disk-full\nKnoten: kv-1\n---\n'],
    [
      'an empty line before the front matter',
      '\n---\ntitle: Disk full\ncreated: 2024-05-03T00:00:00Z\nrootCause: disk-full\nserver: kv-1\n---\n',
    ],
  ])('is parsed with %s', (_, text) => {
    expect(facts(text)).toMatchObject({
      title: 'Disk full',
      at: '2024-05-03T00:00:00.000Z',
      cause: ['disk-full'],
      node: ['kv-1'],
      complaints: [],
    });
  });

  it('takes its date from the file name, and warns about an ambiguous date', () => {
    expect(facts('Some words.\n', '2024/2024-05-03-disk.md')).toMatchObject({
      title: '2024-05-03-disk',
      at: '2024-05-03T00:00:00.000Z',
    });
    expect(facts('Date: 01/02/2024\n')).toMatchObject({
      at: null,
      complaints: ['the date `01/02/2024` is ambiguous (day or month first): write it as 2026-12-24'],
    });
    expect(facts('Date: 25/02/2024\n').at).toBe('2024-02-25T00:00:00.000Z');
  });

  it('is still readable when its front matter is invalid, or is code that other tools would execute', () => {
    expect(facts('---\ntitle: [\n---\n# Disk full\n')).toMatchObject({
      title: 'Disk full',
      complaints: [expect.stringMatching(/^the front matter cannot be parsed: /)],
    });
    expect(facts('---js\nprocess.exit(1)\n---\n# Disk full\n').title).toBe('Disk full');
  });
});

describe('a directory of hand-written documents', () => {
  const utf16 = Buffer.concat([
    Buffer.from([0xff, 0xfe]),
    Buffer.from('# Datenträger voll\r\n\r\nkv-1\r\n', 'utf16le'),
  ]);

  it('is read recursively, in any file encoding', async () => {
    const files = {
      '2024/05/windows.MD': '\ufeff---\r\ntitle: Disk full\r\n---\r\n\r\nkv-1\r\n',
      'utf16.md': utf16,
      'latin.txt': Buffer.from('# Größe\n\nüberschritten\n', 'latin1'),
      '.git/config.md': '# not this\n',
      'CHANGELOG.md': '# nor this\n',
      'queue/README.md': '# Dead letters\n',
      'picture.png': 'no text',
    };
    const { documents, complaints } = await withKnowledge(files, (knowledge) => knowledge.read());
    expect(documents.map(({ name, title }) => [name, title])).toEqual([
      ['2024/05/windows', 'Disk full'],
      ['latin', 'Größe'],
      ['queue/README', 'Dead letters'],
      ['utf16', 'Datenträger voll'],
    ]);
    expect(complaints).toEqual([]);
  });

  it('truncates an oversized file, with a warning', async () => {
    const { documents } = await withKnowledge({ 'log.md': `# Long\n${'x'.repeat(300_000)}` }, (knowledge) =>
      knowledge.read(),
    );
    expect(documents[0]).toMatchObject({ title: 'Long', complaints: ['only the first 256 KiB were read'] });
  });

  it('can be searched in any language, and by partial names', async () => {
    const files = {
      'zh.md': '# 磁盘已满\n\n原因: 日志没有清理\n',
      'de.md': '# Überlastete Platte\n\nauf kv-1.example.com\n',
      'en.md': '# Leaders moved away\n\ntikv-2\n',
    };
    await withKnowledge(files, async (knowledge) => {
      const { search } = await knowledge.read();
      const found = (bodyText: string) => search.find(bodyText).map(({ document }) => document.name);
      expect(found('磁盘')).toEqual(['zh']);
      expect(found('uberlastete')).toEqual(['de']);
      expect(found('kv-1.example.com')[0]).toBe('de');
      expect(found('tikv-2')).toEqual(['en']);
      expect(found('tikv-3')).not.toContain('de');
    });
  });
});
