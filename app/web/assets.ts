import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Hono } from 'hono';
import { etag } from 'hono/etag';
import { packageRoot } from '../../src/util/package-root.js';
import type { WebEnv } from './deps.js';

const SCRIPT = 'text/javascript; charset=utf-8';

/** Serves the page's own files and the WebAuthn library. The page loads nothing else. */
export async function addAssets(app: Hono<WebEnv>): Promise<void> {
  const own = join(packageRoot(), 'app/web/assets');
  const require = createRequire(import.meta.url);
  const library = dirname(require.resolve('@simplewebauthn/browser'));
  const assets = [
    { name: 'page.css', type: 'text/css; charset=utf-8', folder: own },
    { name: 'icon.svg', type: 'image/svg+xml', folder: own },
    { name: 'actions.js', type: SCRIPT, folder: own },
    { name: 'live.js', type: SCRIPT, folder: own },
    { name: 'index.umd.min.js', type: SCRIPT, folder: join(library, '../dist/bundle') },
  ];
  for (const { name, type, folder } of assets) {
    const content = await readFile(join(folder, name), 'utf8');
    app.get(`/assets/${name}`, etag(), (c) =>
      c.body(content, 200, { 'content-type': type, 'cache-control': 'no-cache' }),
    );
  }
}
