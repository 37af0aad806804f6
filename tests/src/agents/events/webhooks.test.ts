import { describe, expect, it } from '@jest/globals';
import { parseAlertmanagerWebhook } from '../../../../src/agents/events/alertmanager.js';
import { parseGithubWebhook } from '../../../../src/agents/events/github.js';

describe("Grafana's webhook", () => {
  const alert = {
    status: 'firing',
    labels: { alertname: 'Checkout is slow', grafana_folder: 'shop' },
    annotations: { summary: 'p99 is above 300 ms' },
    startsAt: '2026-11-10T15:02:00.157076+01:00',
    endsAt: '0001-01-01T00:00:00Z',
    values: { B: 412.5, C: 1 },
  };
  const parse = (alerts: object[]) =>
    parseAlertmanagerWebhook(JSON.stringify({ receiver: 'medic', orgId: 1, version: '1', alerts }), { known: [] });

  it("is read like Alertmanager's", () => {
    expect(parse([alert, { ...alert, status: 'resolved', annotations: null }])).toMatchObject({
      ok: true,
      alerts: [
        { status: 'firing', text: 'alert Checkout is slow: p99 is above 300 ms', since: '2026-11-10T14:02:00.157Z' },
        { status: 'resolved', text: 'alert Checkout is slow' },
      ],
    });
  });
});

describe('a GitHub webhook', () => {
  const repository = { full_name: 'acme/shop' };
  const ALERTS = [
    [
      'dependabot_alert',
      { dependency: { package: { name: 'lodash', ecosystem: 'npm' } } },
      { package: 'lodash', ecosystem: 'npm' },
    ],
    [
      'code_scanning_alert',
      { rule: { id: 'js/sql-injection', severity: 'error' }, tool: { name: 'CodeQL' } },
      { rule: 'js/sql-injection', severity: 'error' },
    ],
    ['secret_scanning_alert', { secret_type: 'npm_access_token' }, { secret_type: 'npm_access_token' }],
  ] as const;

  it.each(ALERTS)('of type %s is an event for each alert, with or without its header', (kind, alert, fields) => {
    for (const header of [kind, null])
      expect(parseGithubWebhook({ action: 'created', alert: { number: 7, ...alert }, repository }, header)).toEqual({
        event: { from: 'github', kind, fields: { repository: 'acme/shop', ...fields }, title: expect.any(String) },
        about: `github ${kind} acme/shop 7`,
      });
  });

  it.each(ALERTS)('of type %s needs no action once the alert is fixed', (kind, alert) => {
    expect(parseGithubWebhook({ action: 'fixed', alert: { number: 7, ...alert }, repository }, kind)).toEqual({
      quiet: 'the alert was fixed',
    });
  });

  it('is an event even if its type is unknown and reuses the keys of a known type', () => {
    const payload = { alert: 'text', deployment: 7, workflow_run: { conclusion: null }, repository };
    expect(parseGithubWebhook(payload, 'future_alert')).toMatchObject({ about: 'github future_alert acme/shop' });
  });

  it.each(['deployment_status', null])('reports a failed deployment whose workflow is still running (%s)', (header) => {
    const payload = {
      deployment_status: { state: 'failure' },
      deployment: { environment: 'production', sha: '9f2c1ab' },
      workflow_run: { name: 'Deploy', head_branch: 'main', conclusion: null },
      repository,
    };
    expect(parseGithubWebhook(payload, header)).toMatchObject({
      event: { kind: 'deployment_status', fields: { environment: 'production', state: 'failure' } },
    });
  });

  it('is not recognised in other JSON', () => {
    expect(parseGithubWebhook({ alert: { number: 1 } }, null)).toBeNull();
    expect(parseGithubWebhook([], 'push')).toBeNull();
  });
});
