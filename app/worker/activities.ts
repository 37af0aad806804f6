import { join, resolve } from 'node:path';
import type { Client } from '@temporalio/client';
import type { Logger } from 'pino';
import { type ActDeps, createActActivities } from '../../activities/act.js';
import { createAuthoriseActivities } from '../../activities/authorise.js';
import { createBookkeepingActivities } from '../../activities/bookkeeping.js';
import { createChangeActivities } from '../../activities/change-queries.js';
import { createHandoverActivities } from '../../activities/check-handover.js';
import { createCauseTest, createEpisodeActivities } from '../../activities/compare-fault.js';
import { createDeliverActivities } from '../../activities/deliver.js';
import { createPolicyActivities } from '../../activities/evaluate-proposal.js';
import { createExamineActivities } from '../../activities/examine.js';
import { createGateActivities } from '../../activities/gate.js';
import { withHeartbeats } from '../../activities/heartbeats.js';
import { createIncidentActivities } from '../../activities/incident.js';
import { createMeasureActivities } from '../../activities/measure.js';
import { createMemoryActivities } from '../../activities/memory.js';
import { createNotifyActivities } from '../../activities/notify.js';
import { keepBrokenNodes } from '../../activities/observe-recovery.js';
import { createPlaybookActivities } from '../../activities/playbook.js';
import type { PolicyDecisionDeps } from '../../activities/policy-decision.js';
import { createProbeActivities, createProbeRunner } from '../../activities/probe.js';
import { createQueryActivities, type QueryDeps, startFirstReads } from '../../activities/query.js';
import { createQuestionActivities } from '../../activities/question.js';
import { createReasoningActivities } from '../../activities/reasoning.js';
import { getCurrentEventId } from '../../activities/run-id.js';
import { createSampleActivities } from '../../activities/sample.js';
import { createSettleActivities } from '../../activities/settle.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from '../../activities/subject-context.js';
import { createTargetsActivities } from '../../activities/targets.js';
import { withTouchedServices } from '../../activities/touched-services.js';
import { createWatchActivities, type WatchDeps, type WatchShare } from '../../activities/watch.js';
import { isFileAgent, loadAgent } from '../../src/config/agent.js';
import { readSecret } from '../../src/config/secret-source.js';
import { instant } from '../../src/domain/ids.js';
import type { Coverage } from '../../src/domain/monitor/unknown-checks.js';
import { isOutageNotice } from '../../src/domain/ticket/notification.js';
import { listPromptPlaybooks, type PromptInputs } from '../../src/domain/ticket/ticket.js';
import type { Archive } from '../../src/evidence/archive.js';
import type { ChangeLog } from '../../src/evidence/change-log.js';
import { openHomeStore } from '../../src/evidence/home.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { createHttpJournal } from '../../src/host/http-journal.js';
import type { ServiceDefinition } from '../../src/subject/definition.js';
import type { Metrics } from '../../src/telemetry/metrics.js';
import { cacheBriefly } from '../../src/util/cache-briefly.js';
import { MEDIC } from '../../src/util/command-name.js';
import { quoteIfNeeded } from '../../src/util/quote.js';
import { inferSubjectType } from '../../subjects/registry.js';
import type { MainActivities, QuestionActivities } from '../../workflows/activity-contract.js';
import type { DispatcherPort, GatePort } from '../../workflows/contract.js';
import { examineInThread } from '../agents/examine-in-thread.js';
import { fetchHistoryText } from '../client/history.js';
import { createNeedsAttributeCheck } from '../client/needs-attribute.js';
import { hasEnded } from '../client/open-run.js';
import type { Outbox } from '../client/outbox.js';
import { createTicketRepository } from '../client/ticket-repository.js';
import { reloadMedicConfig } from '../config/config-reloader.js';
import { agentsFolder } from '../config/content.js';
import { knownNames } from '../config/known-names.js';
import type { MedicConfig } from '../config/medic.js';
import type { FleetSubject } from '../config/subject.js';
import type { HealthLog } from '../health/health-log.js';
import type { SlackConnector } from '../slack/connector.js';
import { getTicketsUrl } from '../web/links.js';
import type { Deadline } from './deadline/deadline.js';
import { openWorkerKnowledge } from './knowledge.js';
import { withRestarts } from './restarts.js';
import type { SafetyGuard } from './safety/guard.js';
import type { SelfMonitor } from './self-monitor.js';
import { buildSelfScope, createReadOnlyCheck } from './self-scope.js';
import type { WorkerSettings } from './settings.js';
import type { SettingsTracker } from './settings-tracker.js';
import { getAuthority, loadSubjectPolicy } from './subject-policy.js';

export interface ActivityDeps {
  readonly settings: WorkerSettings;
  readonly client: Client;
  readonly dispatcher: DispatcherPort;
  readonly gate: GatePort;
  readonly outbox: Outbox;
  readonly health: HealthLog;
  readonly slack: SlackConnector | null;
  readonly subjectContexts: SubjectContexts;
  /** The model or rules that explain each agent's findings, keyed by agent name. */
  readonly agents: ReadonlyMap<string, Pick<SubjectContext, 'reasoner'>>;
  readonly evidence: EvidenceStore;
  readonly archive: Archive;
  readonly changeLog: ChangeLog;
  readonly metrics: Metrics;
  readonly selfMonitor: SelfMonitor;
  readonly deadline: Deadline;
  readonly share: WatchShare;
  /** Set if there may be several workers. */
  readonly safety?: SafetyGuard;
  /** Returns the task queue of a service's owner, if there may be several workers. */
  readonly getOwnerQueue: (subject: string) => string | undefined;
  readonly readAhead: QueryDeps['readAhead'];
  /** When a step last began or ended on each service. The monitor counts short failures afresh from then. */
  readonly lastStepAt: ActDeps['lastStepAt'];
  readonly areTicketsLate: () => boolean;
  /** Returns the current medic.yaml, which sets the notification targets and how long to wait for operators. */
  readonly getConfig: () => Promise<MedicConfig>;
  readonly getKnowledgeFolder: () => Promise<string>;
  readonly settingsTracker: SettingsTracker;
  readonly secrets: readonly string[];
  readonly log: Logger;
  readonly now: () => number;
}

/** Tickets that open together list the same neighbours. */
const NEIGHBOUR_CACHE_MS = 5_000;

/** The optional parts exist only in a worker that monitors. */
interface DiagnosisDeps
  extends Pick<ActivityDeps, 'settings' | 'client' | 'subjectContexts' | 'evidence' | 'archive' | 'secrets' | 'now'>,
    Pick<ActivityDeps, 'getConfig' | 'getKnowledgeFolder' | 'changeLog'>,
    Partial<
      Pick<
        ActivityDeps,
        | 'health'
        | 'log'
        | 'metrics'
        | 'agents'
        | 'settingsTracker'
        | 'areTicketsLate'
        | 'readAhead'
        | 'getOwnerQueue'
        | 'safety'
      >
    > {
  readonly dispatcher: Pick<DispatcherPort, 'listOpenTickets' | 'countRecentRuns'> &
    Partial<Pick<DispatcherPort, 'read'>>;
  /** Overrides the autonomy of every service. */
  readonly autonomy?: 'observe';
}

function buildSharedDeps(deps: DiagnosisDeps) {
  const { settings, dispatcher, subjectContexts, evidence, health, metrics, autonomy, safety, now } = deps;
  const self = buildSelfScope(settings);
  const checkReadOnly = createReadOnlyCheck(self);
  const policyDeps: PolicyDecisionDeps = {
    dispatcher,
    self,
    now,
    async policy(subject) {
      const own = { ...(await loadSubjectPolicy(subject, settings)), ...(autonomy && { autonomy }) };
      return safety?.limitPolicy(subject, own) ?? own;
    },
    agent: (name) => loadAgent(isFileAgent(name) ? join(agentsFolder(), `${name}.md`) : settings.agentFile),
    async authority() {
      const authority = getAuthority(await reloadMedicConfig(settings.configFile, await knownNames()));
      return safety?.limitAuthority(authority) ?? authority;
    },
    confirmSettings: async (services) => safety?.confirm(services),
  };
  const queryDeps: QueryDeps = {
    subjectContexts,
    evidence,
    secrets: deps.secrets,
    now,
    getRefusalReason: (context, call) =>
      safety?.findQueryRefusal(context.subject.name, call) ?? checkReadOnly(context, call),
    onQuery: () => metrics?.recordQuery(),
    getHealth: health && ((service) => health.latest.describe(service, now()).state),
    listFailingChecks: (service) =>
      health?.latest.inspect(service, now())?.checks.flatMap(({ name, state }) => (state === 'failing' ? name : [])) ??
      [],
    listOpenTickets: cacheBriefly((service: string) => dispatcher.listOpenTickets(service), NEIGHBOUR_CACHE_MS, now),
  };
  return { policyDeps, queryDeps, journalDir: join(settings.home, 'journal') };
}

/** Creates the activities that take a ticket as far as a checked plan. None of them runs a step or notifies anyone. */
export function createDiagnosisActivities(deps: DiagnosisDeps) {
  const { settings, client, dispatcher, subjectContexts, evidence, archive, health, metrics, now } = deps;
  const { policyDeps, queryDeps, journalDir } = buildSharedDeps(deps);
  const knowledge = openWorkerKnowledge(deps);
  const episodes = createEpisodeActivities(queryDeps);
  const hasNeedsAttribute = createNeedsAttributeCheck({ connection: client, namespace: client.options.namespace }, now);
  const options = resolve(settings.home) === resolve('.medic') ? '' : ` --home ${quoteIfNeeded(settings.home)}`;
  // Checking a whole policy loads every type of service, which would delay the first tickets of an outage.
  const getEnvironment = async (subject: string, started?: FleetSubject) => {
    if (!started) return (await loadSubjectPolicy(subject, settings)).environment;
    const listed = started.autonomy === 'observe' ? [] : (await deps.getConfig()).subjects;
    return (listed.find(({ name }) => name === subject) ?? started).environment;
  };
  return {
    ...createBookkeepingActivities({
      ...episodes,
      subjectContexts,
      dispatcher,
      archive,
      now,
      getAdmissionSettings: async (subject) => {
        const started = settings.subjects.find(({ name }) => name === subject);
        const [environment, agent] = await Promise.all([
          getEnvironment(subject, started),
          loadAgent(settings.agentFile),
        ]);
        const type = started?.type;
        const context = getSubjectContext(subjectContexts, subject);
        const promptInputs = await capturePromptInputs(context.subject, [...context.hosts.keys()], type ?? subject);
        return {
          ...(type && { type }),
          environment,
          agent: agent.name,
          limits: agent.limits,
          promptInputs,
          listsChanges: true,
          ownerQueue: deps.getOwnerQueue?.(subject),
          temporalUi: {
            command: MEDIC,
            options,
            ticketsUrl: settings.web && getTicketsUrl(settings.web.url),
            hasNeedsAttribute: await hasNeedsAttribute(),
          },
        };
      },
      getWaitTimeouts: async () => (await deps.getConfig()).waits,
      readValues: health && (async (subject) => (await health.readHistory(subject)).values),
      areTicketsLate: deps.areTicketsLate,
      fetchHistory: (workflowId, run) => fetchHistoryText(client, workflowId, run),
    }),
    ...createChangeActivities(deps),
    ...createMemoryActivities({
      todos: archive.todos,
      dispatcher,
      subjectContexts,
      now,
      evidence,
      changeLog: deps.changeLog,
      settings: deps.settingsTracker?.listNonDefault ?? (async () => []),
      knowledge,
    }),
    ...withHeartbeats(
      withRestarts(
        {
          ...createQueryActivities({ ...queryDeps, knowledge, changeLog: deps.changeLog, readAhead: deps.readAhead }),
          ...createProbeActivities(queryDeps),
          ...episodes,
          ...createPolicyActivities({
            ...policyDeps,
            subjectContexts,
            journalDir,
            onPolicyDecision: (...decision) => metrics?.recordPolicyDecision(...decision),
            secrets: deps.secrets,
          }),
        },
        { client, archive },
      ),
    ),
    ...withHeartbeats(createHandoverActivities({ ...policyDeps, subjectContexts, journalDir, secrets: deps.secrets })),
    ...createReasoningActivities({
      subjectContexts: { get: (name) => subjectContexts.get(name) ?? deps.agents?.get(name) },
      evidence,
      onFailure: metrics?.recordModelFailure,
      onTurn: (input, result) =>
        void keepBrokenNodes(subjectContexts, input, result).catch((error: unknown) =>
          deps.log?.warn(
            { ticket: input.ticket, error: String(error) },
            'the state of the failing nodes was not stored',
          ),
        ),
    }),
  };
}

export function createMainActivities(deps: ActivityDeps): MainActivities & QuestionActivities {
  const { settings, client, dispatcher, outbox, selfMonitor, subjectContexts, evidence, log, now } = deps;
  const { policyDeps, queryDeps, journalDir } = buildSharedDeps(deps);
  const describeDeps = { store: evidence, known: deps.secrets };
  const httpJournal = createHttpJournal({ objects: openHomeStore(settings.home), now });
  return {
    ...createDiagnosisActivities(deps),
    ...createGateActivities({ subjectContexts, dispatcher, gate: deps.gate, now }),
    ...createIncidentActivities({ subjectContexts, dispatcher, gate: deps.gate, now }),
    ...createNotifyActivities({
      subjectContexts,
      gate: deps.gate,
      now,
      dispatcher,
      pagesForAlerts: async () => (await deps.getConfig()).waits.pageForAlerts === true,
      sendNotice: async ({ severity = 'medium', ...notice }) => {
        log.info({ ticket: notice.ticket, kind: notice.kind }, notice.text);
        // Whom the escalation chain names has not been paged yet.
        const updates = notice.to ? undefined : await deps.deadline.pager.findUpdated(notice);
        await outbox.enqueue({ ...notice, ...(updates && { updates }), severity, at: instant(now()) });
      },
    }),
    async tellBudget({ kind, text }) {
      const event = getCurrentEventId();
      log.warn({ budget: kind }, text);
      const severity = kind === 'warning' ? 'medium' : 'high';
      await selfMonitor.recordBudgetNotice();
      await outbox.enqueue({ event, kind: 'budget', at: instant(now()), ticket: null, severity, text });
    },
    // Read medic.yaml afresh instead of using the cached config. While the file is unreadable, queued notifications
    // wait.
    ...createDeliverActivities({
      targets: async () => (await reloadMedicConfig(settings.configFile)).notify,
      secret: (source) => readSecret(source, process.env),
      deliverToSlack: deps.slack?.deliver,
      async isResolved(notice) {
        if (notice.ticket) return hasEnded(client, notice.ticket);
        if (isOutageNotice(notice)) return !(await deps.deadline.pager.isOpen(notice.about ?? ''));
        return notice.kind !== 'warning' && selfMonitor.isResolved(notice);
      },
      now,
    }),
    ...withHeartbeats({
      ...withTouchedServices(
        subjectContexts,
        createSampleActivities({
          subjectContexts,
          dispatcher,
          evidence,
          now,
          runProbe: createProbeRunner(queryDeps),
        }),
      ),
      ...createTargetsActivities(subjectContexts),
      ...createPlaybookActivities({ subjectContexts, policy: policyDeps.policy }),
      ...createExamineActivities({ run: examineInThread, evidence, secrets: deps.secrets, now }),
      ...createMeasureActivities({ getMedicConfig: deps.getConfig, env: process.env, now, evidence: describeDeps }),
      ...createSettleActivities({ subjectContexts, journalDir, httpJournal }),
    }),
    ...createQuestionActivities({
      hasModel: settings.reasoner.kind === 'claude',
      readTicket: (id) =>
        createTicketRepository({ client, archive: deps.archive }).ticket(id).then(deps.archive.todos.addMarks),
      questions: deps.archive.questions,
      getOwnerQueue: deps.getOwnerQueue,
      postToSlack: deps.slack?.postAnswer,
      secrets: deps.secrets,
      now,
    }),
    ...createAuthoriseActivities({ ...policyDeps, listServices: () => [...subjectContexts.keys()] }),
    ...createActActivities({
      ...policyDeps,
      subjectContexts,
      journalDir,
      httpJournal,
      lastStepAt: deps.lastStepAt,
      showsCause: createCauseTest(queryDeps),
      evidence: describeDeps,
      changeLog: deps.changeLog,
      warn: (why) => deps.log.warn(why),
    }),
  };
}

export function createWatchQueueActivities(
  deps: ActivityDeps,
  latest: { readonly coverage: Map<string, Coverage>; readonly sampledMs: Map<string, number> },
  pacing: Pick<WatchDeps, 'heartbeatMs' | 'pacer'>,
) {
  const { subjectContexts, dispatcher, share, health, metrics, log, readAhead, now } = deps;
  const queryDeps = { ...buildSharedDeps(deps).queryDeps, readAhead };
  return createWatchActivities({
    subjectContexts,
    dispatcher,
    share,
    now,
    ...pacing,
    lastStepAt: deps.lastStepAt,
    isTemporalLost: () => deps.selfMonitor.has('temporal'),
    onFindings: (...found) => deps.deadline.outages.noteFindings(...found),
    onTicketDue: (...due) => startFirstReads(queryDeps, ...due),
    onResults: ({ subject: service, watch, listRestartWarnings }, state, results) => {
      try {
        const warnings = listRestartWarnings?.();
        health.record(service.name, { service, state, results, warnings, at: now(), sampleMs: watch.sampleMs });
      } catch (error) {
        // A plug-in that cannot describe its nodes must not stop its own monitoring.
        log.warn({ subject: service.name, error: String(error) }, 'the values of a sample were not recorded');
      }
    },
    onSample: (subject, at, reported, gaps) => {
      metrics.recordSample({ subject, at, unknown: gaps.unknown });
      latest.coverage.set(subject, gaps.coverage);
      latest.sampledMs.set(subject, now());
      if (reported) metrics.recordReport();
    },
    warn: (message, fields) => log.warn(fields, message),
  });
}

/** Collects the deployment's parts of the prompt, so that a ticket can be replayed without its medic.yaml. */
export async function capturePromptInputs(
  subject: ServiceDefinition<unknown>,
  hosts: readonly string[],
  type: string,
): Promise<PromptInputs> {
  const { promptContext: builtIn } = await inferSubjectType(type).describe();
  return {
    hosts,
    hostQueries: subject.exampleHostCommands?.() ?? [],
    tools: subject.tools ?? [],
    playbooks: listPromptPlaybooks(subject),
    extraContext: subject.promptContext.replace(builtIn, ''),
    stepAccess: subject.stepAccess,
  };
}
