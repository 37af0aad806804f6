import { createHash } from 'node:crypto';
import type { Client } from '@temporalio/client';
import type { Logger } from 'pino';
import type { SubjectContexts } from '../../activities/subject-context.js';
import { type GithubRun, parseCompletedRun } from '../../src/agents/ci-health/workflow-runs.js';
import type { InputFile } from '../../src/agents/input-file.js';
import { DEFAULT_ALERT_EXPIRY_MS, type IntakeConfig } from '../../src/config/intake.js';
import { readSecret } from '../../src/config/secret-source.js';
import {
  type Alert,
  type AlertReport,
  getReasonToIgnore,
  groupAlertsBySubject,
  rateAlert,
} from '../../src/domain/dispatch/alert.js';
import type { AlertListing } from '../../src/domain/dispatch/alert-expiry.js';
import type { AlertUpdate } from '../../src/domain/dispatch/alert-tracker.js';
import { placeAlerts } from '../../src/domain/dispatch/place-alerts.js';
import { evidenceId, instant } from '../../src/domain/ids.js';
import type { SelfProblem } from '../../src/domain/monitor/self-monitor.js';
import type { Report, Violation } from '../../src/domain/monitor/violation.js';
import { createArchive } from '../../src/evidence/archive.js';
import { type DescribeDeps, describeEvidence } from '../../src/evidence/describe.js';
import { getSharedStoreLocation } from '../../src/evidence/home.js';
import type { SubjectStateStore } from '../../src/subject/type.js';
import type { ListeningServer } from '../../src/util/http-server.js';
import { repeat } from '../../src/util/pause.js';
import { type DispatcherPort, MESSAGES, type StopSignal } from '../../workflows/contract.js';
import { type AgentRunDeps, startAgentRun } from '../agents/agent-run.js';
import { loadAgents } from '../agents/agents.js';
import { getTicketHandle, hasEnded } from '../client/open-run.js';
import type { Estate } from '../config/implicit-subjects.js';
import { followAlertEstate } from '../intake/alert-estate.js';
import { type AlertExpiry, createAlertExpiry } from '../intake/alert-expiry.js';
import { createAlertPoller, listAlerts } from '../intake/alert-poller.js';
import { createAlertTracker, listTrackedAlerts } from '../intake/alert-tracker.js';
import { logDeployment } from '../intake/changes/github-deployment.js';
import type { ReportDeps } from '../intake/changes/log-report.js';
import { createReportReceiver } from '../intake/changes/receive-report.js';
import { type AlertReceivers, deliverAlerts, receiveAlerts } from '../intake/deliver-alerts.js';
import type { IntakeMessage } from '../intake/intake-message.js';
import { listAlertSources } from '../intake/list-alerts.js';
import { type IntakeOptions, startIntake } from '../intake/server.js';
import { maskMessage, openSpool } from '../intake/spool.js';
import type { Outages } from './deadline/outages.js';
import { openJsonStore } from './json-store.js';
import { createRouting, filterServiceAlerts, type Routing, type RoutingDeps } from './routing.js';
import type { Webhook, WebhookRelay } from './webhook-relay.js';

/** Maximum number of CI runs stored per GitHub workflow and branch. */
const MAX_RUNS = 50;
/** Interval at which ended alerts are cleared and stored webhooks are retried. */
const UPKEEP_INTERVAL_MS = 60_000;
const POLL_INTERVAL_MS = 5_000;
/** Some services know their nodes only after their first sample. The first poll is the one after this time. */
const FIRST_SAMPLE_MS = 12_500;
const OBSERVE_TIMEOUT_MS = 4_000;

export interface OpenIntakeOptions {
  /** Its hosts follow the inventory. */
  readonly estate: Estate;
  readonly intake: IntakeConfig | null;
  /** Absolute path of the home directory, where firing alerts are stored. */
  readonly home: string;
  readonly client: Client;
  readonly pollsAlerts?: boolean;
  /** One of several workers handles all alerts. It does no harm if two do so during a takeover. */
  readonly isOnDuty: () => boolean;
  readonly isOwn: (subject: string) => boolean;
  readonly relay: WebhookRelay;
  /** Gets the alerts that begin or end, before the store or Temporal can hold them up. */
  readonly outages: Pick<Outages, 'noteAlerts' | 'noteListing'>;
  readonly setPollProblem: (problem: SelfProblem | null) => void;
  readonly web?: { readonly url: string };
  readonly waits: AgentRunDeps['getWaitTimeouts'];
  readonly deploys: RoutingDeps['loadDeployRules'];
  readonly subjectContexts: SubjectContexts;
  readonly dispatcher: Pick<DispatcherPort, 'report'>;
  readonly evidence: DescribeDeps;
  readonly changes: Pick<ReportDeps, 'changeLog' | 'getRetentionMs'>;
  readonly log: Logger;
  readonly now: () => number;
}

/** Receives webhooks and polls alerts, as far as either is configured. Throws `MEDIC_PORT_TAKEN`. */
export async function openIntake(options: OpenIntakeOptions): Promise<Pick<ListeningServer, 'close'> | null> {
  const { intake, home, isOnDuty, relay, outages, setPollProblem, log, now } = options;
  const sources = listAlertSources(options.estate).filter(({ kind }) => options.pollsAlerts || kind === 'alertmanager');
  const isPolling = options.pollsAlerts && sources.length > 0;
  if (!intake && !isPolling) return null;
  const { known } = options.evidence;
  async function list() {
    const listing = await listAlerts(sources, process.env);
    const active = listing.alerts.flatMap(({ key, state }) => (state === 'active' ? key : []));
    if (listing.state === 'complete') outages.noteListing(new Set(active));
    return listing;
  }
  const delivery = buildReceivers(options);
  const expiry = await openExpiry(options, delivery, list);
  const receivers = { ...delivery, recordAlerts: expiry.record };
  const spool = openSpool({ home, known, now, log: receivers.log });
  async function noteArrival(alerts: readonly Alert[]): Promise<void> {
    const { reports } = groupAlertsBySubject(await receivers.filterServiceAlerts(alerts), receivers.estate);
    outages.noteAlerts(reports, 'arrived');
  }
  async function receiveHere(webhook: Webhook): Promise<object> {
    if (!('alerts' in webhook)) return receivers.deliver(webhook.message);
    await noteArrival(webhook.alerts);
    return receiveAlerts(webhook.alerts, receivers);
  }
  relay.receive = receiveHere;
  // A file starts an agent's run, which any worker can do.
  const route = (message: IntakeMessage) =>
    isOnDuty() || message.from === 'file'
      ? receiveHere({ message })
      : relay.send({ message: maskMessage(message, { known }) });
  // Any worker can log a change, even while Temporal is down.
  const changes = { ...options.changes, estate: receivers.estate, known, now };
  async function deliver(message: IntakeMessage): Promise<object> {
    const [change, routed] = await Promise.all([logDeployment(message, changes), route(message)]);
    return { ...routed, change };
  }
  const server =
    intake &&
    (await startIntake({
      ...intake.listen,
      ...receivers,
      receive: (alerts) => (isOnDuty() ? receiveHere({ alerts }) : relay.send({ alerts })),
      deliver,
      receiveChange: createReportReceiver(changes),
      token: () => readSecret(intake.token, process.env),
      signers: buildSigners(intake),
      known,
      spool: spool.add,
    }));
  if (server) log.info({ listen: `${intake.listen.host}:${server.port}` }, 'listening for alerts');

  const sweep = (listing?: AlertListing) => expiry.sweep((alerts) => deliverAlerts(alerts, receivers), listing);
  // Another agent would run again at each repeat, so its alerts are left to webhooks.
  const receive = async (alerts: readonly Alert[]) =>
    receiveHere({
      alerts: await receivers.filterServiceAlerts(
        alerts.filter((one) => !getReasonToIgnore(rateAlert(one, receivers.estate))),
      ),
    });
  const poll = createAlertPoller({
    list,
    receive,
    onHeldUp: noteArrival,
    sweep,
    setProblem: setPollProblem,
    known,
    now,
  });
  const stopped = new AbortController();
  const warn = (error: unknown) =>
    log.warn({ error: String(error) }, 'a periodic task of the intake failed and will be retried');
  const every = (ms: number, chore: () => Promise<unknown>) =>
    void repeat(ms, stopped.signal, () => chore().catch(warn));
  every(UPKEEP_INTERVAL_MS, () => spool.drain(deliver));
  const readyAtMs = now() + (options.estate.subjects.length > 0 ? FIRST_SAMPLE_MS : 0);
  // The next poll does not wait for this one, so that alerts are still seen while the store or Temporal hangs.
  if (isPolling) every(POLL_INTERVAL_MS, async () => now() >= readyAtMs && isOnDuty() && void poll().catch(warn));
  else every(UPKEEP_INTERVAL_MS, async () => isOnDuty() && sweep());
  return {
    async close() {
      stopped.abort();
      await server?.close();
    },
  };
}

const openAlertStore = (home: string, subject: string) => openJsonStore(home, `alerts/${subject}.json`);

function buildReceivers(options: OpenIntakeOptions) {
  const { home, subjectContexts, dispatcher, log, now } = options;
  const take = createAlertTracker({
    getStateStore: (subject) => openAlertStore(home, subject),
    isShared: getSharedStoreLocation(home) !== null,
    report: (subject, alertUpdate) => dispatcher.report(buildAlertReport(subject, alertUpdate, now())),
    storeAlertList: (lines) => storeAlertLines(lines, options),
  });
  async function report(given: AlertReport): Promise<void> {
    const alerts = await retargetAlerts(given, options);
    options.outages.noteAlerts([alerts], 'placed');
    await take(alerts);
  }
  const estate = followAlertEstate(options.estate, subjectContexts);
  const routing = buildRouting(options, async (alert) => {
    const { reports, ...rest } = groupAlertsBySubject([alert], estate);
    for (const each of reports) await report(each);
    return rest;
  });
  return {
    estate,
    report,
    ...routing,
    // If the agent definitions cannot be loaded, keep all alerts, so that they can still open tickets.
    filterServiceAlerts: (alerts) =>
      loadAgents().then(
        (agents) => filterServiceAlerts(alerts, agents),
        (error: Error) => {
          log.error(error.message);
          return alerts;
        },
      ),
    log: (message, fields) => log.warn(fields, message),
  } satisfies AlertReceivers;
}

async function openExpiry(
  { home, intake, subjectContexts, now }: OpenIntakeOptions,
  { estate, log }: AlertReceivers,
  list: () => Promise<AlertListing>,
): Promise<AlertExpiry> {
  const expiry = createAlertExpiry({
    store: openJsonStore(home, 'firing-alerts.json'),
    expireAfterMs: intake?.expireAlertsAfter ?? DEFAULT_ALERT_EXPIRY_MS,
    list,
    place: (alerts) => placeAlerts(alerts, estate),
    hasSubject: (subject) => subjectContexts.has(subject),
    now,
    log,
  });
  const listTracked = () =>
    Promise.all([...estate.services.keys()].map((name) => listTrackedAlerts(name, openAlertStore(home, name))));
  await expiry
    .adopt(async () => (await listTracked()).flat())
    .catch((error: unknown) =>
      log('failed to load the alerts recorded by an older Medic version, so they will not expire', {
        error: String(error),
      }),
    );
  return expiry;
}

const buildSigners = ({ github, pagerduty }: IntakeConfig): IntakeOptions['signers'] => ({
  ...(github && { github: () => readSecret(github, process.env) }),
  ...(pagerduty && { pagerduty: () => readSecret(pagerduty, process.env) }),
});

function buildRouting(
  { home, client, evidence, waits, deploys, web, now }: OpenIntakeOptions,
  report: RoutingDeps['report'],
): Routing {
  const { nextNumber } = createArchive({ home });
  const deps = {
    client,
    evidence: evidence.store,
    secrets: evidence.known,
    nextNumber,
    getWaitTimeouts: waits,
    webUrl: web?.url,
    now,
  };
  return createRouting({
    known: evidence.known,
    agents: loadAgents,
    loadDeployRules: deploys,
    report,
    now,
    start: (runRequest) => startAgentRun(deps, runRequest),
    hasEnded: (ticket) => hasEnded(client, ticket),
    close: (ticket) =>
      getTicketHandle(client, ticket).signal<[StopSignal]>(MESSAGES.close, {
        by: 'intake',
        reason: 'the sender has resolved the alert or no longer reports it',
      }),
    tickets: openJsonStore(home, 'routed.json'),
    recordBuild: createBuildRecorder((name) => openJsonStore(home, name)),
  });
}

/** Some alerts name the component that reported the problem, not the broken one. Fingerprints are unchanged. */
async function retargetAlerts(
  alerts: AlertReport,
  { subjectContexts, isOwn }: OpenIntakeOptions,
): Promise<AlertReport> {
  const { getAlertTarget: resolveTarget, observer } = subjectContexts.get(alerts.subject) ?? {};
  if (!resolveTarget) return alerts;
  // The answer depends on the service's latest state, which only its owner has without asking.
  if (alerts.firing.length > 0 && !isOwn(alerts.subject))
    await observer?.observe('vitals', AbortSignal.timeout(OBSERVE_TIMEOUT_MS)).catch(() => null);
  const withResolvedTarget = (violation: Violation): Violation => ({ ...violation, target: resolveTarget(violation) });
  return {
    ...alerts,
    firing: alerts.firing.map(({ key, violation }) => ({ key, violation: withResolvedTarget(violation) })),
  };
}

/** The dispatcher tracks alerts separately from failures of Medic's own health checks. */
export const buildAlertReport = (subject: string, update: AlertUpdate, now: number): Report => ({
  subject,
  watch: 'alertmanager',
  seq: 0,
  at: instant(now),
  suspect: [],
  judged: [],
  ...update,
});

/** Stores the alert lines as evidence. The ticket that receives the evidence assigns its ID. */
async function storeAlertLines(
  lines: readonly string[],
  { evidence, now }: OpenIntakeOptions,
): Promise<Violation['kept']> {
  const at = instant(now());
  const body = lines.join('\n');
  const seen = { id: evidenceId(0), at, host: 'alerts', call: null, exit: 0, durationMs: 0, body };
  const { id: _, ...kept } = await describeEvidence(seen, evidence);
  return { ...kept, line: `all ${lines.length} firing alerts`, tainted: true };
}

/**
 * Creates a function that stores each CI run that GitHub reports. Successful runs are stored too, because they show
 * when the failures began. The function returns all known runs of the GitHub workflow as an input file for an agent.
 */
export const createBuildRecorder =
  (memory: (name: string) => SubjectStateStore) =>
  async (payload: unknown): Promise<InputFile | null> => {
    const completedRun = parseCompletedRun(payload);
    if (!completedRun) return null;
    const { repository, run } = completedRun;
    const key = JSON.stringify([repository, run.name, run.head_branch]);
    const kept = memory(`builds/${createHash('sha256').update(key).digest('hex').slice(0, 24)}.json`);
    // Remove any earlier copy of this run. A webhook is processed again after a failed delivery, and its run must not
    // be counted twice.
    const earlier = (((await kept.read()) ?? []) as GithubRun[]).filter(
      (one) => JSON.stringify(one) !== JSON.stringify(run),
    );
    const runs = [...earlier, run].slice(-MAX_RUNS);
    await kept.write(runs);
    return { name: `${repository}: workflow runs`, text: JSON.stringify({ workflow_runs: runs }) };
  };
