import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { basename, dirname, extname, join } from 'node:path';
import type { Hono } from 'hono';
import { etag } from 'hono/etag';
import { packageRoot } from '../../src/util/package-root.js';
import type { WebEnv } from './deps.js';

const TYPES: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.svg': 'image/svg+xml',
};

const OWN_FILES = ['page.css', 'icon.svg', 'theme.js', 'actions.js', 'live.js', 'charts.js', 'copy.js'];
const LIBRARY_FILES = [
  'bootstrap/dist/css/bootstrap.min.css',
  'idiomorph/dist/idiomorph.min.js',
  'uplot/dist/uPlot.iife.min.js',
  'uplot/dist/uPlot.min.css',
];

/** Serves the page's own files and its libraries. The page loads nothing from anywhere else. */
export function addAssets(app: Hono<WebEnv>): void {
  const { resolve } = createRequire(import.meta.url);
  const files = [
    ...OWN_FILES.map((name) => join(packageRoot(), 'app/web/assets', name)),
    ...LIBRARY_FILES.map((name) => resolve(name)),
    join(dirname(resolve('@simplewebauthn/browser')), '../dist/bundle/index.umd.min.js'),
  ];
  for (const file of files)
    app.get(`/assets/${basename(file)}`, etag(), async (c) =>
      c.body(await readFile(file, 'utf8'), 200, {
        'content-type': TYPES[extname(file)] ?? '',
        'cache-control': 'no-cache',
      }),
    );
}
