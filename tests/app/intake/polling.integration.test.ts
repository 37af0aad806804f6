import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { createAlertExpiry } from '../../../app/intake/alert-expiry.js';
import { createAlertPoller, listAlerts } from '../../../app/intake/alert-poller.js';
import { createAlertTracker } from '../../../app/intake/alert-tracker.js';
import { deliverAlerts, receiveAlerts } from '../../../app/intake/deliver-alerts.js';
import type { AlertSource } from '../../../app/intake/list-alerts.js';
import { buildAlertReport } from '../../../app/worker/intake.js';
import { parseAlertmanagerWebhook } from '../../../src/agents/events/alertmanager.js';
import type { AlertUpdate } from '../../../src/domain/dispatch/alert-tracker.js';
import {
  correlate,
  type OpenTicket,
  withoutViolations,
  withViolations,
} from '../../../src/domain/dispatch/correlation.js';
import { placeAlerts } from '../../../src/domain/dispatch/place-alerts.js';
import { getTicketSubject, instant, type TicketId, ticketId } from '../../../src/domain/ids.js';
import type { SelfProblem } from '../../../src/domain/monitor/self-monitor.js';
import { estateOf } from '../../src/domain/dispatch/alert-estate.js';
import { serveHttp } from '../../support/http-server.js';

let answers: Record<string, unknown> = {};
let server: Awaited<ReturnType<typeof serveHttp>>;
beforeAll(async () => {
  server = await serveHttp(({ url = '' }, answer) => answer.end(JSON.stringify(answers[url] ?? 'unavailable')));
});
afterAll(() => server.close());

const alert = (alertname: string, labels = {}, rest = {}) => ({
  labels: { alertname, ...labels },
  startsAt: instant(0),
  status: { state: 'active' },
  ...rest,
});
const times = <T>(length: number, create: (index: number) => T) => Array.from({ length }, (_, index) => create(index));
const DOWN = alert('Down', { instance: 'db-1:9100' });
const ESTATE = estateOf([], Object.fromEntries(times(9, (i) => [`db-${i}`, `10.0.0.${i}`])));

/** Everything between the server and the tickets is real. Each `start` is a worker with the same storage. */
function setUp(kind: AlertSource['kind'] = 'alertmanager') {
  const world = { now: 0, problem: null as SelfProblem | null };
  const [files, tickets] = [new Map<string, string>(), new Map<TicketId, OpenTicket>()];
  const getStateStore = (name: string) => ({
    read: async () => JSON.parse(files.get(name) ?? 'null'),
    write: async (value: unknown) => void files.set(name, JSON.stringify(value)),
  });
  async function dispatch(subject: string, update: AlertUpdate) {
    const own = [...tickets.values()].filter(({ id }) => getTicketSubject(id) === subject);
    const { attach, clear, open } = correlate(own, buildAlertReport(subject, update, world.now));
    for (const { ticket, violations } of attach) tickets.set(ticket, withViolations(tickets.get(ticket)!, violations));
    for (const { ticket, violations } of clear)
      tickets.set(ticket, withoutViolations(tickets.get(ticket)!, violations));
    for (const { target, violations } of open) {
      const id = ticketId(subject, tickets.size + 1);
      tickets.set(id, { id, openedAt: instant(world.now), target, active: violations });
    }
  }
  function start(estate = ESTATE) {
    const common = {
      known: [],
      now: () => world.now,
      log: () => {},
      list: () => listAlerts([{ kind, tool: { url: `http://${server.address}` } }], {}),
    };
    const expiry = createAlertExpiry({
      ...common,
      store: getStateStore('firing'),
      expireAfterMs: 90_000_000,
      place: (all) => placeAlerts(all, estate),
      hasSubject: () => true,
    });
    const report = createAlertTracker({
      getStateStore,
      isShared: true,
      report: dispatch,
      storeAlertList: async () => undefined,
    });
    const receivers = { ...common, estate, report, recordAlerts: expiry.record };
    const pollOnce = createAlertPoller({
      ...common,
      receive: (alerts) => receiveAlerts(alerts, receivers),
      sweep: (listing) => expiry.sweep((alerts) => deliverAlerts(alerts, receivers), listing),
      setProblem: (problem) => Object.assign(world, { problem }),
    });
    return {
      poll(alerts: object[] | null, uptime = 'monday', original = '') {
        answers = {
          '/api/v2/alerts': alerts,
          '/api/v2/status': { uptime, config: { original } },
          '/api/v1/alerts': { data: { alerts } },
        };
        return pollOnce();
      },
      async pollUntilQuiet() {
        await this.poll([]);
        world.now += 45_000;
        await this.poll([]);
      },
      post(alerts: object[], status = 'firing', version = '4') {
        const read = parseAlertmanagerWebhook(
          JSON.stringify({ version, alerts: alerts.map((one) => ({ ...one, status })) }),
          common,
        );
        return receiveAlerts(read.ok ? read.alerts : [], receivers);
      },
    };
  }
  return {
    world,
    start,
    ...start(),
    targets: () => [...tickets.values()].map(({ target }) => target),
    firing: () => [...tickets.values()].flatMap(({ active }) => active),
  };
}

describe('polling', () => {
  it('takes an alert once, whether from a webhook, from another worker or days later', async () => {
    const { world, start, poll, post, targets, firing } = setUp();
    await Promise.all([poll([DOWN]), post([DOWN]), start().poll([DOWN])]);
    world.now += 9 * 86_400_000;
    await poll([DOWN]);
    expect([targets(), firing().length]).toEqual([['db-1'], 1]);
    await start().pollUntilQuiet();
    expect(firing()).toEqual([]);
  });

  it('opens nothing for silenced, inhibited and heartbeat alerts, and does not end one that is silenced later', async () => {
    const { poll, targets, firing } = setUp();
    const silenced = { ...DOWN, status: { silencedBy: ['s'] } };
    await poll([
      silenced,
      alert('Slow', {}, { status: { inhibitedBy: ['i'] } }),
      alert('Watchdog'),
      alert('DeadMansSwitch'),
    ]);
    expect(targets()).toEqual([]);
    for (const one of [DOWN, silenced]) await poll([one]);
    expect(firing()).toHaveLength(1);
  });

  it('ends nothing while it fails, or just after Alertmanager has restarted', async () => {
    const { world, poll, firing } = setUp();
    for (const listed of [[DOWN], null, null]) {
      await poll(listed);
      world.now += 2 * 86_400_000;
    }
    expect(world.problem).toMatchObject({ about: 'alerts' });
    await poll([], 'friday');
    expect([world.problem, firing().length]).toEqual([null, 1]);
    world.now += 300_000;
    await poll([], 'friday');
    expect(firing()).toEqual([]);
  });

  it('ends nothing after a few empty lists, or soon after another replica has answered', async () => {
    const { world, poll, firing } = setUp();
    await poll([DOWN]);
    for (const uptime of ['monday', 'monday', 'monday', 'friday', ...times(8, () => 'monday')]) {
      world.now += 15_000;
      await poll([], uptime);
    }
    expect(firing()).toHaveLength(1);
  });

  it('reports an alert whose state becomes unknown, and does not end it', async () => {
    const { world, poll, firing } = setUp('prometheus');
    for (const state of ['Alerting', 'Error', 'Error']) {
      await poll([{ ...DOWN, state, activeAt: instant(0) }]);
      world.now += 86_400_000;
    }
    expect([firing().length, world.problem?.text]).toEqual([1, expect.stringContaining('Down (Error)')]);
  });

  it('waits for `group_wait` only if a mute interval could apply', async () => {
    const { world, poll, targets } = setUp();
    const config =
      'route: { receiver: pager, group_wait: 1m30s, routes: [{ receiver: db, mute_time_intervals: [night] }] }';
    const alerts = ['pager', 'db'].map((name) => alert(name, {}, { receivers: [{ name }] }));
    const counts = [];
    for (const seconds of [0, 75, 105]) {
      world.now = seconds * 1_000;
      await poll(alerts, 'monday', config);
      counts.push(targets().length);
    }
    expect(counts).toEqual([1, 1, 2]);
  });

  it("takes Prometheus's firing alerts, and not its pending ones", async () => {
    const { poll, targets } = setUp('prometheus');
    await poll(['firing', 'pending'].map((state) => ({ labels: { alertname: state }, state, activeAt: instant(0) })));
    expect(targets()).toEqual(['firing']);
  });

  it('ends an alert on its ticket although its host has since joined the inventory', async () => {
    const { start, poll, post, targets, firing } = setUp();
    await start(estateOf()).poll([DOWN]);
    await poll([DOWN]);
    await post([DOWN], 'resolved');
    expect([targets(), firing()]).toEqual([['db-1'], []]);
  });
});

describe('grouping', () => {
  it.each(['db-1', 'not-in-inventory'])(
    'makes one ticket of 2,000 alerts from %s, and keeps others apart',
    async (host) => {
      const { start, poll, targets, firing } = setUp();
      const storm = times(2_000, (i) => alert(`Check${i}`, { instance: `${host}:${9_000 + (i % 7)}` }));
      await poll([...storm, alert('QueueLong'), alert('PaymentsFail', { severity: 'critical' })]);
      expect(targets()[0]).toBe('PaymentsFail');
      expect([targets().sort(), firing().length]).toEqual([['PaymentsFail', 'QueueLong', host], 13]);
      await start().pollUntilQuiet();
      expect(firing()).toEqual([]);
    },
  );

  it('makes one ticket of the same alerts on many hosts, except for a host with another alert', async () => {
    const { start, poll, post, targets, firing } = setUp();
    const rack = times(400, (i) => alert(i % 2 ? 'Down' : 'ProbeFailed', { instance: `db-${i >> 1}:9100` }));
    await poll([...rack, alert('DiskFull', { host: 'db-1' })]);
    await poll([...rack, alert('Down', { host: 'late' })]);
    expect(targets()).toEqual(['Down', 'db-1']);
    await post(rack.slice(0, 1), 'resolved');
    await start().pollUntilQuiet();
    expect(firing()).toEqual([]);
  });

  it("puts the alerts of a dead host's pods on that host's ticket", async () => {
    const { poll, targets } = setUp();
    const pods = times(30, (i) =>
      alert(`Pod${i % 3}`, { namespace: 'shop', pod: `app${i}`, node: i ? 'db-1' : 'db-2' }),
    );
    await poll([...pods, DOWN]);
    expect(targets()).toEqual(['shop/app0', 'db-1']);
  });

  it('bounds the tickets of unrelated alerts, and leaves room for a more severe one', async () => {
    const { post, targets } = setUp();
    await post(times(300, (i) => alert(`Rule${i}`)));
    await post([alert('Outage', { severity: 'critical' })]);
    expect(targets().slice(39)).toEqual(['Rule39', 'further-alerts', 'Outage']);
  });

  it("gives each of Grafana's alerts a ticket, also without labels", async () => {
    const { post, targets } = setUp();
    await post(
      [{}, null, undefined].map((labels, i) => ({ ...DOWN, labels, annotations: { summary: `${i}` } })),
      'firing',
      '1',
    );
    expect(targets()).toHaveLength(3);
  });

  it('reports a higher severity, or another unit, as a change', async () => {
    const { post, firing } = setUp();
    for (const labels of [{}, { severity: 'critical' }, { name: 'b' }])
      await post([alert('UnitFailed', { host: 'db-1', name: 'a', ...labels })]);
    expect(firing().map(({ severity }) => severity)).toEqual(['critical', 'medium']);
  });
});
