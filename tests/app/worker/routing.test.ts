import { readFileSync } from 'node:fs';
import { beforeEach, describe, expect, it } from '@jest/globals';
import type { AgentRunRequest } from '../../../app/agents/agent-run.js';
import { loadAgents } from '../../../app/agents/agents.js';
import { createBuildRecorder } from '../../../app/worker/intake.js';
import { createRouting, filterServiceAlerts, type Routing } from '../../../app/worker/routing.js';
import { parseAlertmanagerWebhook } from '../../../src/agents/events/alertmanager.js';
import type { Agent } from '../../../src/domain/agents/agent.js';
import type { DeployRule } from '../../../src/domain/agents/deploy-rule.js';
import { type Alert, groupAlertsBySubject } from '../../../src/domain/dispatch/alert.js';
import type { Trigger } from '../../../src/domain/dispatch/event.js';
import { instant, type TicketId } from '../../../src/domain/ids.js';
import type { Notification } from '../../../src/domain/ticket/notification.js';
import { buildPagerDutyBody } from '../../../src/notify/pagerduty.js';
import { buildWebhookBody } from '../../../src/notify/request.js';
import type { SubjectStateStore } from '../../../src/subject/type.js';
import { estateOf } from '../../src/domain/dispatch/alert-estate.js';

const webhook = (name: string) => readFileSync(`tests/fixtures/agents/webhooks/${name}.json`, 'utf8');

const ALERTS_ABOUT_MEDIC = readFileSync('docs/alerts.yaml', 'utf8').match(/(?<=- alert: )\w+/g) ?? [];

const NOTIFICATION: Notification = {
  event: 'run-1.7',
  kind: 'escalated',
  at: instant(0),
  ticket: 'tikv/7' as TicketId,
  severity: 'high',
  title: 'tikv/7 needs a person: tikv-2 is down',
  text: 'tikv-2 is down',
  next: 'medic show tikv/7',
};

let started: AgentRunRequest[] = [];
let reported: Alert[] = [];
let ended: Set<string>;
/** Extra triggers that a user configures for agents, in addition to their built-in ones. */
let extraTriggers: readonly (readonly [agent: string, trigger: Trigger])[];
let deploys: readonly DeployRule[];
let routing: Routing;
const route: Routing['deliver'] = (message) => routing.deliver(message);

beforeEach(() => {
  [started, reported, ended, deploys] = [[], [], new Set(), []];
  const kept = new Map<string, unknown>([
    ['routed', { 'unmatched PT4KHLK': 'router/90', 'unmatched old': 'router/91' }],
  ]);
  const memory = (name: string): SubjectStateStore => ({
    read: async () => kept.get(name) ?? null,
    write: async (value) => void kept.set(name, value),
  });
  extraTriggers = [];
  routing = createRouting({
    known: ['correct-horse'],
    agents,
    loadDeployRules: async () => deploys,
    now: () => 0,
    tickets: memory('routed'),
    recordBuild: createBuildRecorder(memory),
    start: async (runRequest) => {
      started.push(runRequest);
      return `${runRequest.agent.name}/${started.length}` as TicketId;
    },
    hasEnded: async (ticket) => ended.has(ticket),
    close: async (ticket) => void ended.add(ticket),
    report: async (alert) => {
      reported.push(alert);
      return { ignored: [] };
    },
  });
});

/** Loads the bundled agents, with the extra triggers added. */
const agents = async (): Promise<readonly Agent[]> =>
  (await loadAgents()).map((agent) => ({
    ...agent,
    triggers: [
      ...(agent.triggers ?? []),
      ...extraTriggers.flatMap(([name, trigger]) => (name === agent.name ? [trigger] : [])),
    ],
  }));

const github = (name: string, event = 'workflow_run') => route({ from: 'github', name: event, text: webhook(name) });

describe('event routing', () => {
  it('sends an event to the agent that declares it, along with earlier passing builds', async () => {
    expect(await github('github-run-passed')).toEqual({ because: 'the workflow finished with status success' });
    expect(started).toEqual([]);
    expect(await github('github-run-failed')).toMatchObject({ ticket: 'ci-health/1' });
    const [{ agent, material, askedBy }] = started as [AgentRunRequest];
    expect([agent.name, askedBy, material.length]).toEqual(['ci-health', null, 1]);
    const { workflow_runs: runs } = JSON.parse(material[0]?.text ?? '') as { workflow_runs: { conclusion: string }[] };
    expect(runs.map(({ conclusion }) => conclusion)).toEqual(['success', 'failure']);
  });

  it('counts a run once if its webhook is delivered twice', async () => {
    for (const name of ['passed', 'passed', 'failed']) await github(`github-run-${name}`);
    expect(JSON.parse(started[0].material[0].text).workflow_runs).toHaveLength(2);
  });

  it('escalates a code scanning alert, which no bundled agent handles', async () => {
    const text = JSON.stringify({ action: 'created', alert: { number: 7, rule: { id: 'js/xss' } } });
    expect(await route({ from: 'github', name: 'code_scanning_alert', text })).toMatchObject({ ticket: 'router/1' });
  });

  it('opens no second ticket for the same problem while the first is open', async () => {
    await github('github-run-failed');
    expect(await github('github-run-failed')).toEqual({
      ticket: 'ci-health/1',
      because: 'ci-health/1 is already open for this event',
    });
    ended.add('ci-health/1');
    expect(await github('github-run-failed')).toMatchObject({ ticket: 'ci-health/2' });
  });

  it('opens a single overflow ticket after 50 tickets in an hour', async () => {
    const push = (number: number) => webhook('github-push').replace('acme/shop', `acme/shop-${number}`);
    const send = (number: number) => route({ from: 'github', name: 'push', text: push(number) });
    for (let number = 1; number <= 50; number += 1) await send(number);
    const storm = await send(51);
    expect(storm.because).toMatch(/^more than 50 tickets for incoming events in one hour/);
    expect(await send(52)).toMatchObject({ ticket: storm.ticket });
    expect(started).toHaveLength(51);
  });

  it('escalates an event that no agent declares, with the reason', async () => {
    const because = 'no agent has a trigger for github push';
    expect(await github('github-push', 'push')).toEqual({ ticket: 'router/1', because });
    expect(started[0]).toMatchObject({ unrouted: because });
  });

  it('reports a PagerDuty incident as an alert, and closes the ticket that an earlier version gave it', async () => {
    const incident = { from: 'pagerduty', name: 'incident', text: webhook('pagerduty-triggered') } as const;
    expect(await route(incident)).toEqual({
      because: expect.stringMatching(/^the agent has a trigger for pagerduty incident.triggered/),
    });
    expect(reported).toMatchObject([
      {
        status: 'firing',
        labels: { cluster: 'prod-east', severity: 'high' },
        text: 'PagerDuty PT4KHLK: Writes time out',
      },
    ]);
    const over = incident.text.replace('incident.triggered', 'incident.resolved');
    expect(await route({ ...incident, text: over })).toMatchObject({ ticket: 'router/90' });
    expect([...ended]).toEqual(['router/90']);
    expect(await route({ ...incident, text: over })).toEqual({ because: 'the incident is resolved' });
    expect(reported.at(-1)).toMatchObject({ status: 'resolved' });
  });

  it('opens a ticket for a successful deploy only when objectives are configured for it', async () => {
    const status = (state: string) =>
      JSON.stringify({
        deployment_status: { state, created_at: '2026-12-24T10:00:00Z' },
        deployment: { sha: '9f2c1ab', environment: 'production' },
        repository: { full_name: 'acme/shop' },
      });
    const send = (state: string) => route({ from: 'github', name: 'deployment_status', text: status(state) });
    const objectives = [{ series: 'up', above: 0.9 }];
    deploys = [{ repository: 'acme/other', afterMs: 300_000, objectives }];
    expect(await send('success')).toEqual({ because: 'the deployment completed' });
    expect(started).toEqual([]);
    deploys = [{ environment: 'Production', afterMs: 300_000, objectives }];
    expect(await send('success')).toMatchObject({ ticket: 'deploy-verification/1' });
  });

  it('opens no ticket for a new deployment, unless an agent has a trigger for it', async () => {
    const text = JSON.stringify({ deployment: { id: 1 }, repository: { full_name: 'acme/shop' } });
    expect(await route({ from: 'github', name: 'deployment', text })).not.toHaveProperty('ticket');
    expect(started).toEqual([]);
    extraTriggers = [['deploy-verification', { from: 'github', kind: ['deployment'] }]];
    expect(await route({ from: 'github', name: 'deployment', text })).toMatchObject({
      ticket: 'deploy-verification/1',
    });
  });

  it('ignores a PagerDuty incident that Medic itself triggered', async () => {
    const text = webhook('pagerduty-triggered').replace('baf7cf21b1da41b4b0221008339ff357', 'medic/tikv/7');
    expect(await route({ from: 'pagerduty', name: 'incident', text })).toEqual({
      because: 'Medic created this PagerDuty incident',
    });
    expect([started, reported]).toEqual([[], []]);
  });

  const incidentTitled = (title: string) => {
    const { event } = JSON.parse(webhook('pagerduty-triggered'));
    // PagerDuty gives no incident key to an incident that was created from an alert.
    const text = JSON.stringify({ event: { ...event, data: { ...event.data, incident_key: null, title } } });
    return route({ from: 'pagerduty', name: 'incident', text });
  };

  it('ignores the incident that PagerDuty creates when Medic pages', async () => {
    await incidentTitled(JSON.parse(buildPagerDutyBody(NOTIFICATION, 'key')).payload.summary);
    expect([started, reported]).toEqual([[], []]);
  });

  it('ignores a Medic webhook notification that is forwarded as a file', async () => {
    await route({ from: 'file', name: 'hook.json', text: buildWebhookBody(NOTIFICATION) });
    expect(started).toEqual([]);
  });

  it.each(ALERTS_ABOUT_MEDIC)('ignores the bundled alert %s, from Alertmanager or through PagerDuty', async (name) => {
    const alert: Alert = { key: 'k', status: 'firing', labels: { alertname: name }, text: name, since: instant(0) };
    await incidentTitled(`[FIRING:1] ${name} (warning)`);
    await route({ from: 'alertmanager', name: 'alert.json', text: JSON.stringify(alert) });
    expect([started, reported]).toEqual([[], []]);
    const subjects = estateOf([['tikv', { alertNames: /./ }]]);
    expect(groupAlertsBySubject([alert], subjects)).toMatchObject({ reports: [], ignored: [{ alert: name }] });
    expect(groupAlertsBySubject([{ ...alert, status: 'resolved' }], subjects).reports).toHaveLength(1);
  });

  it('accepts an incident that only mentions Medic', async () => {
    await incidentTitled('Medic portal: MedicalRecords writes time out');
    expect(reported).toHaveLength(1);
  });
});

it('closes the ticket that an earlier version gave an alert of no service, once that alert resolves', async () => {
  const alert: Alert = { key: 'old', status: 'firing', labels: { alertname: 'Down' }, text: '', since: instant(0) };
  expect(await routing.closeRouterTickets([alert])).toEqual([]);
  expect(await routing.closeRouterTickets([{ ...alert, status: 'resolved' }])).toMatchObject([
    { alert: 'Down', ticket: 'router/91' },
  ]);
  expect([...ended]).toEqual(['router/91']);
});

describe('Alertmanager alerts', () => {
  const read = parseAlertmanagerWebhook(webhook('alertmanager'), { known: [] });
  const alerts = read.ok ? read.alerts : [];
  const ofServices = async () => filterServiceAlerts(alerts, await agents()).map(({ labels }) => labels.alertname);
  const send = (alert: Alert | undefined) =>
    route({ from: 'alertmanager', name: 'alert.json', text: JSON.stringify(alert) });
  const COSTS: Trigger = { from: 'alertmanager', kind: ['CloudCostsRose'] };

  it('are routed to services unless an agent declares them', async () => {
    const down = ['TiKV_server_is_down', 'TiKV_server_is_down'];
    expect(await ofServices()).toEqual([...down, 'CloudCostsRose']);
    extraTriggers = [['cost-monitoring', { from: 'alertmanager', when: { team: ['payments'] } }]];
    expect(await ofServices()).toEqual([...down, 'CloudCostsRose']);
    extraTriggers = [['cost-monitoring', COSTS]];
    expect(await ofServices()).toEqual(down);
    expect(await send(alerts[2])).toEqual({
      ticket: 'cost-monitoring/1',
      because: 'the agent has a trigger for alertmanager CloudCostsRose',
    });
    expect(started[0]).toMatchObject({ title: 'alert CloudCostsRose: Costs rose by half' });
    expect(await send({ ...(alerts[2] as Alert), status: 'resolved' })).toEqual({
      because: 'the alert CloudCostsRose is resolved',
    });
  });

  it('are escalated with the reason when two agents match equally', async () => {
    extraTriggers = [
      ['cost-monitoring', COSTS],
      ['ci-health', COSTS],
    ];
    expect(await ofServices()).toHaveLength(2);
    const because = 'ci-health and cost-monitoring match alertmanager CloudCostsRose equally well';
    expect(await send(alerts[2])).toEqual({ ticket: 'router/1', because });
  });
});
