import type { ServerResponse } from 'node:http';
import { describe, expect, it } from '@jest/globals';
import type { ConfluenceConfig } from '../../../src/config/knowledge.js';
import { type ConfluenceReaderDeps, createConfluenceReader } from '../../../src/knowledge/confluence-spaces.js';
import { findRunbook } from '../../../src/knowledge/find-runbook.js';
import { publishToConfluence } from '../../../src/knowledge/publish/confluence.js';
import { serveHttp } from '../../support/http-server.js';
import { until } from '../../support/until.js';
import { withConfluence } from './mock-confluence.js';

const STORED = `<ac:structured-macro ac:name="toc" /><h2>Fix</h2><ac:structured-macro ac:name="code">
<ac:parameter ac:name="language">bash</ac:parameter><ac:plain-text-body><![CDATA[drain <node> &&
  echo done]]></ac:plain-text-body></ac:structured-macro>
<table><tbody><tr><th>Step</th><th></th></tr><tr><td><ac:link><ri:page ri:content-title="Failover" /></ac:link></td><td>2</td></tr></tbody></table>`;

const buildPages = (count: number, value = STORED) =>
  Array.from({ length: count }, (_, at) => ({
    id: `${5000 + at}`,
    title: `Page ${at}`,
    space: 'OPS',
    value,
    number: 1,
    parent: undefined,
    message: undefined,
  }));

function openReader(origin: string, deps: Partial<ConfluenceReaderDeps> = {}, kind?: ConfluenceConfig['kind']) {
  const config = { url: `${origin}/wiki`, kind, space: 'PM', runbookSpaces: ['OPS'], token: { env: 'TOKEN' } };
  const defaults = { getConfig: async () => config, env: { TOKEN: 'secret' }, now: () => 0, waitMs: 60_000 };
  const read = createConfluenceReader({ ...defaults, ...deps });
  return async () => (await read())[0] ?? { documents: [], complaints: [] };
}

describe('runbooks in Confluence', () => {
  it.each(['cloud', 'data-center'] as const)("reads every page of %s but Medic's own post-mortems", (kind) =>
    withConfluence(async ({ origin, pages }) => {
      pages.push(...buildPages(60));
      const place = { url: `${origin}/wiki`, space: 'OPS', kind };
      const postMortem = { title: '2026-12-24 db-1 is down', body: 'It ended.', by: 'ana' };
      await publishToConfluence(postMortem, { place, token: 'secret', whenEdited: 'refuse' });
      const { documents, complaints } = await openReader(origin, {}, kind)();
      expect([documents.length, complaints]).toEqual([60, []]);
      expect(findRunbook(documents, `${origin}/wiki/spaces/OPS/pages/5059/Old`)?.document).toMatchObject({
        name: 'confluence/OPS/Page 59',
        at: '2026-03-01T10:00:00.000Z',
        body: '# Page 59\n\n## Fix\n\n```\ndrain <node> &&\n  echo done\n```\n\n| Step |  |\n|---|---|\n| Failover | 2 |',
      });
    }),
  );

  it('keeps its copy while Confluence fails, reports that, and catches up afterwards', () =>
    withConfluence(async ({ origin, pages }) => {
      pages.push(...buildPages(2));
      const env = { TOKEN: 'secret' };
      const warnings: string[] = [];
      let nowMs = 0;
      const read = openReader(origin, { env, now: () => nowMs, warn: (message) => warnings.push(message) });
      const { documents } = await read();
      env.TOKEN = 'expired';
      nowMs += 3_600_000;
      await until('the failure', async () => (await read()).complaints.length > 0 || undefined);
      expect(await read()).toMatchObject({ documents, complaints: warnings });
      expect(warnings).toEqual([expect.stringContaining('401')]);
      pages.splice(0, 2, ...buildPages(1, 'Edited').map((page) => ({ ...page, number: 2 })));
      env.TOKEN = 'secret';
      nowMs += 60_000;
      await until('the refresh', async () => (await read()).complaints.length === 0 || undefined);
      expect((await read()).documents).toMatchObject([{ body: '# Page 0\n\nEdited' }]);
    }));

  it('does not wait for a server that hangs', async () => {
    const pending: ServerResponse[] = [];
    const server = await serveHttp((_, response) => void pending.push(response));
    try {
      const read = openReader(server.origin, { waitMs: 0 });
      await read();
      await until('the request', async () => pending.length > 0 || undefined);
      expect(await read()).toMatchObject({ documents: [], complaints: [expect.stringContaining('not been read')] });
    } finally {
      for (const response of pending) response.end();
      await server.close();
    }
  });

  it('stops at its limit in a space ten times as large, and says so', () =>
    withConfluence(async ({ origin, pages }) => {
      pages.push(...buildPages(20_000, 'text'));
      const { documents, complaints } = await openReader(origin)();
      expect([documents.length, complaints]).toEqual([2000, [expect.stringContaining('2000')]]);
    }));
});
