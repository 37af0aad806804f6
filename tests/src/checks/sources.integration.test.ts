import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createEvaluator } from '../../../src/checks/evaluator.js';
import { describeEvaluation } from '../../../src/checks/record.js';
import { createRedactor } from '../../../src/checks/redactor.js';
import { createSampler } from '../../../src/checks/sampler.js';
import { planSources } from '../../../src/checks/sources/plan.js';
import { createLocalHost } from '../../../src/host/local.js';
import { getAddressParameters } from '../../../src/subject/address.js';
import type { OpenSubject } from '../../../src/subject/type.js';
import { packageRoot } from '../../../src/util/package-root.js';
import { withServers } from '../../subjects/redis/servers.js';
import { refusingServer, serveHttp, serveUnresponsive, type TestServer } from '../../support/http-server.js';
import { loadChecks, NO_SELF } from './fixtures.js';

const getTlsFile = (name: string) => join(packageRoot(), 'tests/fixtures/tls', name);
const ENV = { APP_LOGIN: 'open-sesame-1234' };

/** Reads the source `s` on one node for real, and evaluates a condition on it. */
async function evaluate(source: object, when: string, address = '127.0.0.1:1', host = 'here') {
  const set = await loadChecks(
    JSON.stringify({ sources: { s: { timeout: '30s', ...source } }, checks: [{ id: 'it', when }] }),
  );
  const [check] = set.checks;
  if (!check) throw new Error(JSON.stringify(set.mistakes));
  const nodes = [{ name: 'a', role: 'primary', parameters: { ...getAddressParameters(address), host } }];
  const open = {
    subject: { nodes: () => nodes, commandClassifiers: [], httpClassifiers: [] },
    hosts: new Map([['here', createLocalHost({ name: 'here', path: '/usr/bin:/bin' })]]),
    endpoints: () => ({}),
  } as unknown as OpenSubject;
  const deps = {
    open,
    prometheus: { url: `http://${address}` },
    self: NO_SELF,
    env: ENV,
    now: Date.now,
    watch: { sampleMs: 5_000 },
  };
  const sampler = createSampler(set, planSources(set, set.checks), deps);
  const redactor = createRedactor(set.sources.values(), ENV, Date.now);
  sampler.setState(null);
  await Promise.all([sampler.read({ waitMs: 60_000 }), redactor.refresh()]);
  const round = sampler.getRound();
  const [result] = createEvaluator().evaluate(check, round);
  await sampler.close();
  return {
    verdict: result?.verdict,
    details: result && describeEvaluation(result, redactor),
    reading: round.getReading('s', nodes[0] ?? null),
  };
}

const FAILING = { verdict: 'failing' };
const unknownBecause = (reason: string) => ({ verdict: 'unknown', details: expect.stringContaining(reason) });

describe('sources over HTTP', () => {
  let server: TestServer;
  const metrics = `${'unused{label="some value"} 1\n'.repeat(200_000)}wanted{a="1"} 4\n`;

  beforeAll(async () => {
    server = await serveHttp(({ url = '', headers }, response) => {
      const { pathname, searchParams } = new URL(url, 'http://x');
      const sendCompressed = (body: string) =>
        response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(body, { level: 1 }));
      if (pathname === '/metrics' && headers['accept-encoding']?.includes('gzip')) sendCompressed(metrics);
      else if (pathname === '/huge') sendCompressed(' '.repeat(10 * 1024 ** 2));
      else if (pathname === '/echo/') response.end(JSON.stringify({ sent: headers.authorization?.split(' ')[1] }));
      else if (pathname === '/api/v1/query') {
        const isFound = searchParams.get('query') === `up{instance="${server.address}"}`;
        const result = isFound ? [{ metric: { job: 'a' }, value: [1, '0'] }] : [];
        response.end(JSON.stringify({ data: { resultType: 'vector', result } }));
      } else response.writeHead(503).end('{"health":"false"}');
    });
  });
  afterAll(() => server.close());

  it('sends a token, and never shows it', async () => {
    const source = { http: 'http://{{address}}/echo/', token: { env: 'APP_LOGIN' } };
    expect(await evaluate(source, "s.sent.startsWith('open')", server.address)).toMatchObject({
      ...FAILING,
      details: 's.sent = "[redacted]"',
    });
    expect(await evaluate({ ...source, token: { env: 'UNSET' } }, 'has(s.sent)', server.address)).toMatchObject(
      unknownBecause('UNSET'),
    );
  });

  it('reads the status and the body of an error', async () => {
    expect(
      await evaluate({ http: 'http://{{address}}/' }, 'status(s) == 503 && s.health == false', server.address),
    ).toMatchObject(FAILING);
  });

  it('asks for compressed metrics, and keeps only those in use', async () => {
    const { verdict, reading } = await evaluate(
      { prometheus: 'http://{{address}}/metrics' },
      's.wanted == 4',
      server.address,
    );
    expect(verdict).toBe('failing');
    expect(JSON.stringify(reading)).not.toContain('unused');
  });

  it('refuses a response that is too large once it is decompressed', async () => {
    expect(await evaluate({ http: 'http://{{address}}/huge' }, 's == 1', server.address)).toMatchObject(
      unknownBecause('larger than 1 MiB'),
    );
  });

  it('runs PromQL, and treats an empty result as missing', async () => {
    expect(
      await evaluate({ promql: 'up{instance="{{address}}"}' }, `s.where('job="a"') == 0`, server.address),
    ).toMatchObject(FAILING);
    expect(await evaluate({ promql: 'nothing' }, 's == 0', server.address)).toMatchObject(unknownBecause('no value'));
  });

  it.each([
    ['partial result', { value: [0, '1'] }, ['store eu-1 is unreachable']],
    ['native histogram', { histogram: [0, { count: '1', sum: '1' }] }, []],
  ])('is unknown if PromQL returns a %s', async (reason, sample, warnings) => {
    const data = { resultType: 'vector', result: [{ metric: {}, ...sample }] };
    const prometheus = await serveHttp((_, answer) => answer.end(JSON.stringify({ data, warnings })));
    const result = await evaluate({ promql: 'up' }, 's == 0', prometheus.address);
    await prometheus.close();
    expect(result).toMatchObject(unknownBecause(reason));
  });

  it('gives up on a server that never responds', async () => {
    const silent = await serveUnresponsive();
    const result = await evaluate({ http: 'http://{{address}}/', timeout: '100ms' }, 's == 1', silent.address);
    await silent.close();
    expect(result).toMatchObject(unknownBecause('no response within'));
  });

  it('probes open and closed ports', async () => {
    expect(await evaluate({ tcp: '{{address}}' }, 's.open', server.address)).toMatchObject(FAILING);
    expect(await evaluate({ tcp: '{{address}}' }, '!s.open', (await refusingServer()).address)).toMatchObject(FAILING);
    expect(await evaluate({ tls: '{{address}}' }, 's.trusted', server.address)).toMatchObject({ verdict: 'unknown' });
  });
});

it('reads a certificate, and uses the TLS settings for HTTPS', async () => {
  const [cert, key] = ['server.pem', 'server.key'].map((name) => readFileSync(getTlsFile(name)));
  const server = createServer({ cert, key }, (_, response) => response.end('1'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const tlsConfig = { ca: { file: getTlsFile('ca.pem') } };
  try {
    expect(await evaluate({ tls: '{{address}}', tlsConfig }, 's.trusted && s.daysLeft > 365', address)).toMatchObject(
      FAILING,
    );
    expect(await evaluate({ tls: '{{address}}' }, '!s.trusted && age(s.expiresAt) < 0', address)).toMatchObject(
      FAILING,
    );
    expect(await evaluate({ http: 'https://{{address}}/', tlsConfig }, 's == 1', address)).toMatchObject(FAILING);
    expect(await evaluate({ http: 'https://{{address}}/' }, 's == 1', address)).toMatchObject(
      unknownBecause('certificate'),
    );
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

describe('a command', () => {
  it.each([
    [{ command: 'echo {{port}}' }, 's == 1'],
    [{ command: `echo '{"a": [2]}'`, on: 'medic', scope: 'cluster' }, 's.a[0] == 2'],
    [{ command: 'ls /nonexistent' }, 'status(s) != 0 && !up(s)'],
    [{ command: 'perl -e "print 7"', readOnly: true }, 's == 7'],
  ])('is read: %j', async (source, when) => {
    expect(await evaluate(source, when)).toMatchObject(FAILING);
  });

  it('has no value after an error, too much output, or without access to the host', async () => {
    expect(await evaluate({ command: 'ls /nonexistent' }, "s != ''")).toMatchObject(unknownBecause('exit code'));
    expect(await evaluate({ command: 'head -c 2000000 /dev/zero', readOnly: true }, "s != ''")).toMatchObject(
      unknownBecause('larger than'),
    );
    expect(await evaluate({ command: 'echo 1' }, '!up(s)', undefined, 'there')).toMatchObject(
      unknownBecause('no access'),
    );
  });

  it('is classified again with the real values of its placeholders', async () => {
    expect(await evaluate({ command: 'cat /etc/{{host}}', on: 'here' }, "s != ''", undefined, 'shadow')).toMatchObject(
      unknownBecause('cannot prove'),
    );
  });
});

it('reads the INFO of a real Redis with a password', () =>
  withServers(async ({ start }) => {
    const redis = await start({ requirepass: ENV.APP_LOGIN }, { password: ENV.APP_LOGIN });
    await redis.send('SET', 'a', '1');
    const when = "s.role == 'master' && s.db0.keys == 1 && s.used_memory > 0";
    expect(await evaluate({ redis: '{{address}}', password: { env: 'APP_LOGIN' } }, when, redis.address)).toMatchObject(
      FAILING,
    );
    expect(await evaluate({ redis: '{{address}}' }, when, redis.address)).toMatchObject(unknownBecause('NOAUTH'));
  }));
