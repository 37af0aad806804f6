import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { packageRoot } from '../../src/util/package-root.js';

const ROOT = packageRoot();
const PAGES = ['README.md', 'CHANGELOG.md', 'lab/README.md', ...listPages('docs'), ...listPages('lab/docs')];

describe('the manual', () => {
  it.each(PAGES)('links from %s only to pages, files and headings that exist', (page) => {
    expect(listLinks(page).filter((link) => !isValidLink(page, link))).toEqual([]);
  });

  it("lists every page in the README's table", () => {
    const named = new Set(listLinks('README.md'));
    expect(listPages('docs').filter((page) => !named.has(page))).toEqual([]);
  });
});

function listPages(folder: string): string[] {
  return readdirSync(join(ROOT, folder))
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name}`);
}

const listLinks = (page: string): string[] =>
  [...readPageText(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link);

function isValidLink(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? page : relative(ROOT, join(ROOT, dirname(page), path));
  return existsSync(join(ROOT, target)) && (anchor === undefined || listAnchors(target).includes(anchor));
}

/** Returns the anchors that GitHub generates from the page's headings. */
const listAnchors = (page: string): string[] =>
  [...readPageText(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, '')
      .replaceAll(' ', '-'),
  );

/** Returns the page's text without code blocks. */
const readPageText = (page: string): string => readFileSync(join(ROOT, page), 'utf8').replaceAll(/^```.*?^```$/gms, '');
