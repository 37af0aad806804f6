import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { packageRoot } from '../../src/util/package-root.js';

const ROOT = packageRoot();
const PAGES = ['README.md', 'CHANGELOG.md', 'lab/README.md', ...pagesIn('docs'), ...pagesIn('lab/docs')];

describe('the manual', () => {
  it.each(PAGES)('links from %s only to pages, files and headings that exist', (page) => {
    expect(linksOf(page).filter((link) => !leadsSomewhere(page, link))).toEqual([]);
  });

  it("lists every page in the README's table", () => {
    const named = new Set(linksOf('README.md'));
    expect(pagesIn('docs').filter((page) => !named.has(page))).toEqual([]);
  });
});

function pagesIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder))
    .filter((name) => name.endsWith('.md'))
    .map((name) => `${folder}/${name}`);
}

const linksOf = (page: string): string[] =>
  [...textOf(page).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)].map(([, link = '']) => link);

function leadsSomewhere(page: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? page : relative(ROOT, join(ROOT, dirname(page), path));
  return existsSync(join(ROOT, target)) && (anchor === undefined || anchorsOf(target).includes(anchor));
}

/** Returns the anchors that GitHub generates from the page's headings. */
const anchorsOf = (page: string): string[] =>
  [...textOf(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w\s-]/g, '')
      .replaceAll(' ', '-'),
  );

/** Returns the page's text without code blocks. */
const textOf = (page: string): string => readFileSync(join(ROOT, page), 'utf8').replaceAll(/^```.*?^```$/gms, '');
