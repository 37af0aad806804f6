import { expect, it } from '@jest/globals';
import { readScrapedMetrics } from '../../../src/checks/sources/scraped-metrics.js';
import { serveHttp } from '../../support/http-server.js';

const TARGET = { instance: 'kv:20180', job: 'tikv', cluster: 'east' };
const NOW = 2_000;
const scrape = (at: number, job = 'tikv') => ({
  metric: { __name__: 'medic_scraped_at', medic_scraped_at: '1', ...TARGET, job },
  value: [NOW, `${at}`],
});
const ERRORS = { metric: { __name__: 'errors', type: 'write', ...TARGET }, value: [NOW, '7'] };

async function read(result: unknown, status = 200, warnings: string[] = []) {
  const body = JSON.stringify({ data: { result }, warnings });
  const server = await serveHttp((_, response) => response.writeHead(status).end(body));
  const needs = { fields: new Set(['errors']), needsText: false };
  const request = { needs, timeoutMs: 30_000, signal: new AbortController().signal };
  try {
    return await readScrapedMetrics(TARGET.instance, request, { prometheus: { url: server.origin }, env: {} });
  } finally {
    await server.close();
  }
}

it("returns a node's metrics with its own labels and the time of the scrape", async () => {
  const reading = await read([ERRORS, scrape(NOW - 10)]);
  expect(reading?.measuredAtMs).toBe((NOW - 10) * 1_000);
  expect(reading?.value).toEqual({
    errors: { series: [{ key: '{type="write"}', labels: { type: 'write' }, value: 7 }] },
  });
});

it.each([
  ['does not scrape the node', [], 200],
  ['last scraped it long ago', [ERRORS, scrape(NOW - 200)], 200],
  ['has two such targets', [ERRORS, scrape(NOW), scrape(NOW, 'other')], 200],
  ['fails', [ERRORS, scrape(NOW)], 503],
  ['returns something else', 'a login page', 200],
])('falls back to reading the node directly if Prometheus %s', async (_, result, status) => {
  expect(await read(result, status)).toBeNull();
});

it('falls back to reading the node directly if the result is partial', async () => {
  expect(await read([ERRORS, scrape(NOW)], 200, ['store eu-1 is unreachable'])).toBeNull();
});
