import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { estateFindings } from '../../../app/cli/doctor/estate.js';
import { EXIT } from '../../../app/cli/exit-codes.js';
import { checkAddress } from '../../../app/cli/init-prometheus.js';
import { loadMedicConfig } from '../../../app/config/medic.js';
import { listAlerts } from '../../../app/intake/alert-poller.js';
import type { AlertSource } from '../../../app/intake/list-alerts.js';
import { instant } from '../../../src/domain/ids.js';
import { createTemporaryFolder } from '../../app/instance/process/temporary.js';
import { serveHttp, type TestServer } from '../../support/http-server.js';
import { runCli } from '../cli/command-runner.js';

/** A number is an HTTP status. */
type Routes = Record<string, object | number>;
let replicas: Routes[] = [];
let turn = 0;
let server: TestServer;
beforeAll(async () => {
  server = await serveHttp(({ url = '' }, answer) => {
    const body = replicas[turn++ % replicas.length]?.[url.replace(/^\/api\/|\?.*/g, '')] ?? 404;
    answer.writeHead(typeof body === 'number' ? body : 200).end(JSON.stringify(body));
  });
});
afterAll(() => server.close());

async function list(kind: AlertSource['kind'], ...routes: Routes[]) {
  [replicas, turn] = [routes, 0];
  const tool = { url: server.origin };
  const result = await listAlerts([{ kind, tool, prometheus: tool }], {});
  return {
    ...result,
    states: result.alerts.map(({ state }) => state),
    doubted: result.gaps.flatMap(({ names }) => names ?? 'all'),
  };
}

const labels = { alertname: 'Down' };
const reply = (data: object, rest = {}) => ({ status: 'success', data, ...rest });
const inState = (...states: unknown[]) => ({
  'v1/alerts': reply({ alerts: states.map((state) => ({ labels, state, activeAt: instant(0) })) }),
});
const withRules = (...rules: object[]) => ({
  'v1/rules': reply({
    groups: [{ rules: rules.map((rule) => ({ type: 'alerting', name: 'Down', query: 'up == 0', ...rule })) }],
  }),
});

describe("a server with Prometheus's API", () => {
  it.each([
    [['firing', 'FIRING', 'Alerting', 'Alerting (NoData)', 'Recovering'], ['active'], []],
    [['pending', 'Pending (Error)'], ['pending'], []],
    [['inactive', 'Normal', 'Normal (NoData)'], [], []],
    [['NoData', 'Error', 'Normal (Error, KeepLast)', 'smouldering', ''], [], ['Down']],
  ])('reads the states %j', async (words, states, doubted) => {
    for (const word of words) expect(await list('prometheus', inState(word))).toMatchObject({ states, doubted });
  });

  it.each<[string, Routes, string[]]>([
    ['healthy rules', withRules({ health: 'ok' }), []],
    ["Thanos Query's null", { 'v1/alerts': reply({ alerts: null }) }, []],
    ["Thanos Ruler's key", { 'v1/alerts': reply({ Alerts: null }) }, []],
    ['a warning', { 'v1/alerts': reply({ alerts: [] }, { warnings: ['a ruler is down'] }) }, ['all']],
    ['no rules', { 'v1/rules': reply({ groups: null }) }, ['all']],
    ['only recording rules', withRules({ type: 'recording' }), ['all']],
    ['a failing rules API', { 'v1/rules': 503 }, ['all']],
    ['a failing rule', withRules({ health: 'err' }, { name: 'Slow' }), ['Down']],
    ['a new rule', withRules({ health: 'unknown' }), ['Down']],
    [
      "a new rule of vmalert's",
      withRules({ datasourceType: 'prometheus', lastEvaluation: '0001-01-01T00:00:00Z' }),
      ['Down'],
    ],
  ])('knows what an empty list proves, given %s', async (_, routes, doubted) => {
    expect(await list('prometheus', { ...inState(), ...routes })).toMatchObject({ state: 'complete', doubted });
  });

  it.each([reply({}), reply({ alerts: [] }, { status: 'error' })])(
    'does not take %j for an empty list',
    async (body) => {
      expect((await list('prometheus', { 'v1/alerts': body })).state).toBe('failed');
    },
  );

  it('keeps the alerts beside a malformed one', async () => {
    expect(await list('prometheus', inState(7, 'firing'))).toMatchObject({ states: ['active'], doubted: ['all'] });
  });

  it.each([
    ['vector(1)', 'heartbeat'],
    ['(vector( 1 )) > 0', 'heartbeat'],
    ['vector(1) unless on () up', 'active'],
    ['sum(errors) or vector(1)', 'active'],
  ])('takes the alert of `%s` as %s', async (query, state) => {
    expect((await list('prometheus', { ...inState('firing'), ...withRules({ query }) })).states).toEqual([state]);
  });
});

describe('an Alertmanager', () => {
  const alert = { labels, startsAt: instant(0), status: { state: 'active' } };
  const old = { 'v2/alerts': [alert], 'v2/status': { uptime: instant(0) } };
  const restarted = () => ({ 'v2/alerts': [], 'v2/status': { uptime: instant(Date.now()) } });

  it.each([
    [[['night'], ['weekend']], 'silenced'],
    [[['night'], []], 'active'],
    [[], 'active'],
  ])('has an alert whose routes are muted by %j as %s', async (routes, state) => {
    const groups = routes.map((mutedBy) => ({ alerts: [{ labels, status: { mutedBy } }] }));
    expect((await list('alertmanager', { ...old, 'v2/alerts/groups': groups })).states).toEqual([state]);
  });

  it('is read from several replicas, and never taken for one process', async () => {
    const clustered = { ...old, 'v2/status': { uptime: instant(0), cluster: { peers: [{}, {}] } } };
    for (const routes of [[restarted(), old], [old, restarted()], [clustered]])
      expect(await list('alertmanager', ...routes)).toMatchObject({ states: ['active'], listedBy: undefined });
  });

  it('is not known to be quiet after a restart, unless Prometheus is', async () => {
    expect((await list('alertmanager', restarted())).gaps).toHaveLength(1);
    expect((await list('alertmanager', { ...restarted(), ...inState() })).gaps).toEqual([]);
  });

  it.each<[string, Routes, string[]]>([
    ['is down', { 'v1/alerts': 502 }, ['all']],
    ['is firing', inState('firing'), ['Down']],
    ['leaves the rules to another program', { ...inState(), ...withRules() }, []],
  ])('has its empty list compared with a Prometheus that %s', async (_, routes, doubted) => {
    expect((await list('alertmanager', { ...old, 'v2/alerts': [], ...routes })).doubted).toEqual(doubted);
  });
});

describe('the commands', () => {
  it('name the label that ties a rule about a URL, and do not request that URL', async () => {
    const requests: unknown[] = [];
    const site = await serveHttp(({ url }, answer) => answer.end(String(requests.push(url))));
    const alerts = [{ labels: { ...labels, instance: site.origin }, state: 'firing' }];
    replicas = [{ ...inState(), ...withRules({ alerts }) }];
    const out = join(createTemporaryFolder(), 'medic.yaml');
    const { err } = await runCli('init', '--prometheus', server.origin, '--out', out).finally(site.close);
    expect(err).toContainEqual(expect.stringContaining('`medic_subject: SERVICE`'));
    expect(requests).toEqual([]);
  });

  it('all say that a server has no alerting rules', async () => {
    replicas = [{ ...inState(), ...withRules() }];
    const home = createTemporaryFolder();
    const config = join(home, 'medic.yaml');
    const said = expect.stringContaining('no alerting rules');
    expect((await runCli('init', '--prometheus', server.origin, '--out', config)).err).toContainEqual(said);
    const { code, out } = await runCli(
      'investigate',
      '--config',
      config,
      '--home',
      home,
      '--reasoner',
      'rules',
      '--json',
    );
    expect([code, JSON.parse(out.join('')).value.incomplete]).toEqual([EXIT.connection, [said]]);
    const findings = await estateFindings(await loadMedicConfig(config), 'everything');
    expect(findings.filter(({ state }) => state === 'fix')).toMatchObject([{ seen: said }]);
  });

  it.each([
    ['192.0.2.7', 1],
    ['[2001:db8::7]', 1],
    ['192.0.2.1', 0],
    ['alertmanager.example', 0],
  ])('warn about an Alertmanager at %s only if that may be a pod', (host, warnings) => {
    expect(checkAddress(`http://${host}:9093`, 'http://192.0.2.1:9090')).toHaveLength(warnings);
  });
});
