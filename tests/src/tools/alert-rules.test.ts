import { describe, expect, it } from '@jest/globals';
import { readAlertOrigin } from '../../../src/agents/events/alert-origin.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import { instant } from '../../../src/domain/ids.js';
import type { AlertFacts } from '../../../src/domain/monitor/violation.js';
import { summariseAlerts } from '../../../src/domain/summary/alerts.js';
import { checkAlerts } from '../../../src/tools/alert-rules/check.js';
import type { AskPrometheus } from '../../../src/tools/alert-rules/client.js';
import { listAlertmanagerUrls } from '../../../src/tools/alert-rules/find-alertmanager.js';
import { findExpression } from '../../../src/tools/alert-rules/match.js';
import { buildAlertQueries } from '../../../src/tools/alert-rules/query.js';
import { readAlert } from '../../../src/tools/alert-rules/read.js';
import { listTerms } from '../../../src/tools/alert-rules/terms.js';
import { withTestWeb } from '../../app/web/test-web.js';
import { buildArchivedTicket } from '../../support/killed-store.js';
import { evidence, goodSample, violation } from '../../workflows/ticket-double.js';
import { withKnowledge } from '../knowledge/with-knowledge.js';

it.each([
  ['((a / b * 100) >= 90)', [['(a / b * 100)', '>=', '90']]],
  ['0.5 < rate(a{b!="x > y or (",c=~"\\")"}[5m])', [['rate(a{b!="x > y or (",c=~"\\")"}[5m])', '>', '0.5']]],
  [
    '(id > 0) and on (instance) running == 0',
    [
      ['id', '>', '0'],
      ['running', '==', '0'],
    ],
  ],
  ['(load > 4) * on (instance) group_left (name) info', [['load', '>', '4'], ['info']]],
  ['used > on (pod) group_left () (0.9 * most)', [['used', '>', '(0.9 * most)']]],
  ['job:or:errors > 1', [['job:or:errors', '>', '1']]],
  ...['absent(up == 1)', 'a > bool 1', 'a > 1 < 5', 'a # > 1'].map((whole): [string, string[][]] => [whole, [[whole]]]),
])('finds the values and thresholds of %s', (expression, terms) => {
  expect(listTerms(expression).map(Object.values)).toEqual(terms);
});

it.each([
  ['/graph?g0.expr=a+%2B+b+%3E+1&g0.tab=1', { source: 'prometheus', expression: 'a + b > 1' }],
  [`http://p/graph?g0.expr=${'a'.repeat(3_000)}`, { source: 'prometheus' }],
  ['http://p/graph?g0.expr=a{b="secret"}', { source: 'prometheus' }],
  ['https://g/alerting/grafana/abc/view?orgId=1', { source: 'grafana' }],
  ['%%%', { source: 'other' }],
  ['', undefined],
])('keeps only a whole expression from generatorURL %#', (generatorURL, origin) => {
  const mask = (_: string, text: string) => text.replace('secret', '*');
  expect(readAlertOrigin({ labels: {}, annotations: {}, generatorURL }, mask)).toEqual(origin);
});

it.each<[AlertFacts, string | undefined]>([
  [{ labels: { alertname: 'Full', severity: 'page' } }, 'page'],
  [{ labels: { alertname: 'Full', severity: 'page' }, expression: 'old' }, 'page'],
  [{ labels: { alertname: 'Full' }, expression: 'warn' }, 'warn'],
  [{ labels: { alertname: 'Other' }, expression: 'own' }, 'own'],
  [{ labels: { alertname: 'Full' } }, undefined],
  [{ labels: { alertname: 'Full', severity: 'page' }, source: 'grafana' }, undefined],
])('chooses among rules of one name for %j', (alert, query) => {
  const rules = ['warn', 'page'].map((severity) => ({
    type: 'alerting',
    name: 'Full',
    query: severity,
    labels: { severity },
  }));
  expect(findExpression(rules, alert)?.query).toBe(query);
});

it.each([
  ['http://localhost:9093', ['http://prom.example:9093']],
  ['https://[::1]/am', ['https://prom.example/am']],
  ['http://am:9093', ['http://am:9093', 'http://prom.example:9093']],
  ['http://user:secret@am.example:9093', ['http://am.example:9093']],
])('looks for the Alertmanager that Prometheus knows as %s', (listed, urls) => {
  expect(listAlertmanagerUrls(`${listed}/api/v2/alerts`, 'http://prom.example:9090')).toEqual(urls);
});

it.each([
  ['DiskFull', undefined, ['runbooks/disk-full']],
  ['X', 'https://wiki.example/ops/Consumer%20Lag/?a=b#step', ['consumer_lag']],
  ['X', 'https://wiki.example/ops/other.md', []],
])('finds the local runbook of the alert %s with the link %s', (alertname, runbook, names) =>
  withKnowledge({ 'runbooks/disk-full.md': '# Space', 'consumer_lag.md': '# Queues' }, async (knowledge) => {
    const violations = [{ ...violation(`alert:${alertname}`), alert: { labels: { alertname }, runbook } }];
    const { hits } = await knowledge.recall({ subject: 'tikv', violations, causes: [], now: instant(0) });
    expect(hits.filter((hit) => hit.isAlertRunbook).map(({ name }) => name)).toEqual(names);
  }),
);

describe("an alert's ticket", () => {
  const createWeb = withTestWeb();
  const NOW = 1_800_000_000_000;
  const HOSTILE = '"} or evil{a="$1"><script>alert(1)</script>';
  const FULL = {
    labels: { alertname: HOSTILE, path: HOSTILE },
    expression: 'used > 90',
    runbook: `javascript:${HOSTILE}`,
  };
  const toViolation = (alert: AlertFacts) => ({ ...violation('alert:Full'), since: instant(NOW - 60_000), alert });

  function mockPrometheus(values: Readonly<Record<string, number>>) {
    const asked: unknown[] = [];
    const ask: AskPrometheus = async (route, parameters = {}) => {
      asked.push(parameters);
      if (route === 'rules') return '{"data":{"groups":[]}}';
      const value = values[parameters.query ?? ''];
      if (value === undefined) throw new Error('too many samples');
      const result = ['/other', HOSTILE].map((path, index) => ({
        metric: { path },
        values: [[Number(parameters.end), `${index * value}`]],
      }));
      return JSON.stringify({ data: { resultType: 'matrix', result } });
    };
    return { ask, asked };
  }

  async function buildRecord(alert: AlertFacts, ask: AskPrometheus | null) {
    const [record, one] = [buildArchivedTicket(), toViolation(alert)];
    const [call = null] = buildAlertQueries([one]);
    const read: Evidence[] = ask ? [{ ...evidence('e9'), call, alert: await readAlert(ask, one, NOW) }] : [];
    const alerts = [{ fingerprint: one.fingerprint, state: 'over', values: [40] } as const];
    const events = record.trail.map((event) => {
      if (event.type === 'filed') return { ...event, violations: [one] };
      return event.type === 'sampled'
        ? { ...event, sample: { ...goodSample(), at: instant(NOW + 5_000), alerts } }
        : event;
    });
    const trail = { events, nextSeq: events.length + 1 };
    return {
      ...record,
      trail: events,
      ticket: { ...record.ticket, violations: [one], cleared: [], evidence: read, trail },
    };
  }

  it('graphs its own series until the recovery, and keeps labels out of queries and markup', async () => {
    const { ask, asked } = mockPrometheus({ 'used > 90': 95, used: 95, 90: 90, 'up == 0': 0 });
    const [web, record] = [await createWeb(), await buildRecord(FULL, ask)];
    await checkAlerts(ask, [toViolation(FULL)], NOW);
    expect(JSON.stringify(asked)).not.toContain('evil');
    await web.archive.save(record);
    const { graph } = (await web.get(`/api/v1/tickets/${record.ticket.id}`)).json;
    expect(graph.charts[0].series).toMatchObject([{ values: [95, 40] }, { values: [90, null] }]);
    const { text } = await web.get(`/tickets/${record.ticket.id}`);
    expect(text).toContain('Runbook: javascript:');
    expect(text).not.toMatch(/<script>alert|href="javascript/);
  });

  it('names its local runbook on the page, as text', async () => {
    const [web, record] = [await createWeb(), await buildRecord(FULL, mockPrometheus({ 'used > 90': 95 }).ask)];
    const memory = {
      hits: [],
      recurring: [],
      settings: [],
      runbooks: [{ name: '<i>disk', namedBy: 'alert' }],
    } as const;
    await web.archive.save({ ...record, ticket: { ...record.ticket, memory } });
    expect((await web.get(`/tickets/${record.ticket.id}`)).text).toContain('<b>Runbook:</b> &lt;i&gt;disk');
  });

  it('graphs the whole expression if its parts fail, and cannot verify with it', async () => {
    const { ask } = mockPrometheus({ 'used > 90': 95, 'up == 0': 0 });
    expect((await readAlert(ask, toViolation(FULL), NOW)).graph?.of).toBe('used > 90');
    expect(await checkAlerts(ask, [toViolation(FULL)], NOW)).toMatchObject([{ state: 'unknown' }]);
  });

  it.each<[string, Partial<AlertFacts>, boolean]>([
    ["Grafana's alerts", { source: 'grafana' }, true],
    ["Grafana's alerts", { source: 'grafana' }, false],
    ['no generatorURL', {}, true],
    ['holds no expression', { source: 'other' }, true],
    ['no label', {}, true],
    ['no series', { expression: 'used' }, true],
    ['tools.prometheus', { expression: 'used' }, false],
  ])('says what is missing: %s', async (words, part, hasPrometheus) => {
    const ask = hasPrometheus ? mockPrometheus({ used: 1 }).ask : null;
    const { ticket } = await buildRecord({ labels: { alertname: 'Full' }, ...part }, ask);
    expect(summariseAlerts(ticket).join('\n')).toContain(words);
  });
});
