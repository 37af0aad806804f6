import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createExamineActivities } from '../../activities/examine.js';
import { withHeartbeats } from '../../activities/heartbeats.js';
import { createMeasureActivities } from '../../activities/measure.js';
import { createReasoningActivities } from '../../activities/reasoning.js';
import { startAgentRun } from '../../app/agents/agent-run.js';
import { examineInThread } from '../../app/agents/examine-in-thread.js';
import { parseMedicConfig } from '../../app/config/medic.js';
import { DEFAULT_WAITS } from '../../app/worker/settings.js';
import { loadAgent } from '../../src/config/agent.js';
import type { Ticket } from '../../src/domain/ticket/ticket.js';
import { createFileStore } from '../../src/evidence/file-store.js';
import { createReportReasoner } from '../../src/reasoner/report.js';
import { QUERIES } from '../../workflows/contract.js';
import { withMonitoring } from '../src/tools/monitoring.js';
import { withTemporal } from '../support/temporal.js';
import { until } from '../support/until.js';
import { createActivityCalls, createMockActivities } from './ticket-double.js';
import { queryTimeline, type TicketHandle } from './ticket-run.js';

const temporal = withTemporal();

const MINUTE_MS = 60_000;
/** Builds metrics in which latency is 120 ms before `slowSince` and 300 ms after it. The error rate does not change. */
function buildMetricsHistory(slowSince: number): string {
  const from = slowSince - 20 * MINUTE_MS;
  const moments = Array.from({ length: 160 }, (_, at) => from + at * 15_000);
  const samples = (name: string, valueAt: (at: number) => number) => [
    `# TYPE ${name} gauge`,
    ...moments.map((at) => `${name}{service="shop"} ${valueAt(at)} ${at / 1000}`),
  ];
  const noise = (at: number) => ((at / 15_000) % 5) / 1000;
  return [
    ...samples('shop_errors', (at) => 0.002 + noise(at) / 10),
    ...samples('shop_latency', (at) => (at > slowSince ? 0.3 : 0.12) + noise(at)),
    '# EOF\n',
  ].join('\n');
}

const settings = (prometheus: string) => `version: 1
tools: { prometheus: { url: '${prometheus}' } }
deploys:
  - repository: acme/shop
    after: 5m
    objectives:
      - { series: latency, query: 'avg by (service) (shop_latency)', below: 0.2 }
      - { series: shop_errors, below: 0.01 }
  - { repository: acme/other, after: 5m, objectives: [{ series: nothing_of_this_name, below: 1 }] }
`;

/** Builds GitHub's event payload for a successful deploy. */
const buildDeployEvent = (repository: string, at: number) =>
  JSON.stringify({
    deployment_status: { state: 'success', created_at: new Date(at).toISOString() },
    deployment: { sha: '9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a', environment: 'production' },
    repository: { full_name: repository },
  });

describe('a successful deploy', () => {
  it("is checked against its repository's objectives with a real Prometheus, once enough time has passed", async () => {
    const home = mkdtempSync(join(tmpdir(), 'medic-deploy-'));
    const slowSince = Date.now() - 5 * MINUTE_MS;
    const options = {
      instance: 'a:1',
      metrics: () => 'up_to_date 1\n',
      rules: 'groups: []\n',
      history: buildMetricsHistory(slowSince),
    };
    await withMonitoring(options, async ({ prometheus }) => {
      const shared = { evidence: createFileStore({ home }), secrets: [], now: Date.now };
      const getMedicConfig = async () => parseMedicConfig({ path: 'medic.yaml', text: settings(prometheus) });
      const activities = {
        ...createMockActivities(createActivityCalls()),
        ...withHeartbeats(createExamineActivities({ ...shared, run: examineInThread })),
        ...createMeasureActivities({
          getMedicConfig,
          evidence: { store: shared.evidence, known: [] },
          env: {},
          now: Date.now,
        }),
        ...createReasoningActivities({
          ...shared,
          subjectContexts: new Map([['deploy-verification', { reasoner: createReportReasoner() }]]),
        }),
      };
      const agent = await loadAgent('agents/deploy-verification.md');
      let number = 0;
      const start = async (text: string) => {
        const deps = { ...shared, client: temporal.client, nextNumber: async () => ++number };
        const runRequest = {
          agent,
          material: [{ name: 'deployment_status', text }],
          title: 'a deploy',
          askedBy: 'ana',
        };
        const id = await startAgentRun({ ...deps, getWaitTimeouts: async () => DEFAULT_WAITS }, runRequest);
        return temporal.client.workflow.getHandle(`ticket/${id}`) as TicketHandle;
      };
      const waitForReport = async (ticket: TicketHandle) => {
        await ticket.result();
        return (await ticket.query<Ticket>(QUERIES.ticket)).report;
      };
      const working = <T>(work: () => Promise<T>) => temporal.withWorker(activities, work, { queue: 'medic' });

      // The ticket waits until five minutes after the deploy, which is about now. However long the first ticket takes
      // to start, it is left five seconds to wait.
      const at = slowSince;
      const { yardstick } = activities;
      const ends: { planned?: string; postponed?: string } = {};
      activities.yardstick = async (input) => {
        const criteria = await yardstick(input);
        if (ends.planned) return criteria;
        Object.assign(ends, { planned: criteria.until, postponed: new Date(Date.now() + 5_000).toISOString() });
        return { ...criteria, until: ends.postponed };
      };
      const slower = await working(async () => {
        const ticket = await start(buildDeployEvent('acme/shop', at));
        const waits = async () => (await queryTimeline(ticket)).find(({ type }) => type === 'waited');
        const waited = await until('it waits', waits, { deadlineMs: 60_000 });
        expect(ends).toEqual({ planned: new Date(at + 5 * MINUTE_MS).toISOString(), postponed: waited.until });
        return ticket;
      });
      // The first worker stopped while the ticket was waiting for post-deploy metrics. A second worker takes over.
      await working(async () => {
        expect(await waitForReport(slower)).toMatchObject({
          summary: 'roll back: latency{service="shop"} is worse since 9f2c1ab0e1d2c3b4a5968778695a4b3c2d1e0f9a',
          findings: [
            {
              kind: 'worse',
              because: [
                expect.stringMatching(/^0\.12\d? before, 0\.30\d? after; the objective is below 0\.2$/),
                expect.stringContaining(
                  `see ${prometheus}/graph?g0.expr=avg%20by%20(service)%20(shop_latency)&g0.tab=0`,
                ),
              ],
            },
            { kind: 'well', about: 'shop_errors{service="shop"}' },
          ],
        });
        const before = await waitForReport(await start(buildDeployEvent('acme/shop', at - 10 * MINUTE_MS)));
        expect(before?.summary).toMatch(/^keep: .* caused no regression in any of 2 series$/);
        const unmeasured = await waitForReport(await start(buildDeployEvent('acme/other', at - 10 * MINUTE_MS)));
        expect(unmeasured).toMatchObject({
          verdict: 'cannot tell',
          findings: [{ kind: 'unclear', because: ['Prometheus has no data for this objective', expect.any(String)] }],
        });
        const unknown = await waitForReport(await start(buildDeployEvent('acme/third', at)));
        expect(unknown?.summary).toMatch(/^cannot tell: there are no metrics from around the deploy of /);
      });
    });
    rmSync(home, { recursive: true });
  }, 180_000);
});
