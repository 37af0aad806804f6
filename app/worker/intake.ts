import { createHash } from 'node:crypto';
import type { Client } from '@temporalio/client';
import type { Logger } from 'pino';
import type { SubjectContexts } from '../../activities/subject-context.js';
import { type GithubRun, parseCompletedRun } from '../../src/agents/ci-health/workflow-runs.js';
import type { InputFile } from '../../src/agents/input-file.js';
import { DEFAULT_ALERT_EXPIRY_MS, type IntakeConfig } from '../../src/config/intake.js';
import { readSecret } from '../../src/config/secret-source.js';
import type { ToolsConfig } from '../../src/config/tools.js';
import { type AlertReport, groupAlertsBySubject } from '../../src/domain/dispatch/alert.js';
import type { AlertUpdate } from '../../src/domain/dispatch/alert-tracker.js';
import { evidenceId, instant } from '../../src/domain/ids.js';
import type { Report, Violation } from '../../src/domain/monitor/violation.js';
import { createArchive } from '../../src/evidence/archive.js';
import { type DescribeDeps, describeEvidence } from '../../src/evidence/describe.js';
import { getSharedStoreLocation } from '../../src/evidence/home.js';
import { parseAddress } from '../../src/subject/address.js';
import type { SubjectStateStore } from '../../src/subject/type.js';
import type { ListeningServer } from '../../src/util/http-server.js';
import { repeat } from '../../src/util/pause.js';
import { type DispatcherPort, MESSAGES, type StopSignal } from '../../workflows/contract.js';
import { type AgentRunDeps, startAgentRun } from '../agents/agent-run.js';
import { loadAgents } from '../agents/agents.js';
import { getTicketHandle, hasEnded } from '../client/open-run.js';
import { createAlertExpiry, type EndedAlert, listAlerts } from '../intake/alert-expiry.js';
import { createAlertTracker, listTrackedAlerts } from '../intake/alert-tracker.js';
import { type AlertReceivers, deliverAlerts } from '../intake/deliver-alerts.js';
import { type IntakeOptions, startIntake } from '../intake/server.js';
import { openSpool } from '../intake/spool.js';
import { openJsonStore } from './json-store.js';
import { createRouting, filterServiceAlerts, type Routing, type RoutingDeps } from './routing.js';

/** Maximum number of CI runs stored per GitHub workflow and branch. */
const MAX_RUNS = 50;
/** Interval at which ended alerts are cleared and stored webhooks are retried. */
const UPKEEP_INTERVAL_MS = 60_000;

export interface OpenIntakeOptions {
  readonly intake: IntakeConfig | null;
  /** Absolute path of the home directory, where firing alerts are stored. */
  readonly home: string;
  readonly client: Client;
  readonly subjects: readonly { readonly tools?: ToolsConfig }[];
  readonly web?: { readonly url: string };
  readonly waits: AgentRunDeps['getWaitTimeouts'];
  readonly deploys: RoutingDeps['loadDeployRules'];
  readonly subjectContexts: SubjectContexts;
  readonly dispatcher: Pick<DispatcherPort, 'report'>;
  readonly evidence: DescribeDeps;
  readonly log: Logger;
  readonly now: () => number;
}

/** Returns `null` if `intake` is not configured. Throws `MEDIC_PORT_TAKEN` if the port is in use. */
export async function openIntake(options: OpenIntakeOptions): Promise<ListeningServer | null> {
  const { intake, home, subjectContexts, dispatcher, log, now } = options;
  if (!intake) return null;
  const getStateStore = (subject: string) => openJsonStore(home, `alerts/${subject}.json`);
  const take = createAlertTracker({
    getStateStore,
    isShared: getSharedStoreLocation(home) !== null,
    report: (subject, alertUpdate) => dispatcher.report(buildAlertReport(subject, alertUpdate, now())),
    storeAlertList: (lines) => storeAlertLines(lines, options),
  });
  const report = (alerts: AlertReport) => take(retargetAlerts(alerts, subjectContexts));
  const subjects = new Map(
    [...subjectContexts].map(([name, { findNodeAt, subject, environment, configuredHosts = [] }]) => [
      name,
      {
        findNodeAt,
        alertNames: subject.alertNames,
        environment,
        isOnHost: (address: string) =>
          configuredHosts.some((host) => host.toLowerCase() === parseAddress(address).host),
      },
    ]),
  );
  const routing = buildRouting(options, async (alert) => {
    const { reports, ...rest } = groupAlertsBySubject([alert], subjects);
    for (const each of reports) await report(each);
    return rest;
  });
  const receivers: AlertReceivers = {
    subjects,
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
  };
  const { known } = options.evidence;
  const alertmanagers = options.subjects.flatMap(({ tools }) => tools?.alertmanager ?? []);
  const expiry = createAlertExpiry({
    store: openJsonStore(home, 'firing-alerts.json'),
    expireAfterMs: intake.expireAlertsAfter ?? DEFAULT_ALERT_EXPIRY_MS,
    list: () => listAlerts(alertmanagers, process.env),
    now,
    log: receivers.log,
  });
  const listTracked = () =>
    Promise.all([...subjects.keys()].map((name) => listTrackedAlerts(name, getStateStore(name))));
  await expiry
    .adopt(async () => (await listTracked()).flat())
    .catch((error: unknown) =>
      log.warn(
        { error: String(error) },
        'failed to load the alerts recorded by an older Medic version, so they will not expire',
      ),
    );
  const spool = openSpool({ home, known, now, log: receivers.log });
  const server = await startIntake({
    ...intake.listen,
    ...receivers,
    token: () => readSecret(intake.token, process.env),
    signers: buildSigners(intake),
    known,
    recordAlerts: expiry.record,
    spool: spool.add,
  });
  const stopped = new AbortController();
  const chores = [() => spool.drain(routing.deliver), () => expiry.sweep((alerts) => endAlerts(alerts, receivers))];
  const warn = (error: unknown) =>
    log.warn({ error: String(error) }, 'a periodic task of the webhook intake failed and will be retried');
  for (const chore of chores) void repeat(UPKEEP_INTERVAL_MS, stopped.signal, () => chore().catch(warn));
  log.info({ listen: `${intake.listen.host}:${server.port}` }, 'listening for alerts');
  return {
    ...server,
    close() {
      stopped.abort();
      return server.close();
    },
  };
}

async function endAlerts(alerts: readonly EndedAlert[], receivers: AlertReceivers): Promise<void> {
  const reports = alerts.flatMap(({ key, tracked, expired }) =>
    tracked ? { subject: tracked.subject, firing: [], over: [{ key, fingerprint: tracked.fingerprint, expired }] } : [],
  );
  await Promise.all(reports.filter(({ subject }) => receivers.subjects.has(subject)).map(receivers.report));
  await deliverAlerts(
    alerts.filter(({ tracked }) => !tracked),
    receivers,
  );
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
function retargetAlerts(alerts: AlertReport, subjectContexts: SubjectContexts): AlertReport {
  const resolveTarget = subjectContexts.get(alerts.subject)?.getAlertTarget;
  if (!resolveTarget) return alerts;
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
