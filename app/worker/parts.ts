import { join } from 'node:path';
import type { Client } from '@temporalio/client';
import type { Logger } from 'pino';
import { createAct } from '../../activities/act.js';
import { createAuthorise } from '../../activities/authorise.js';
import { createBudget } from '../../activities/budget.js';
import { createDeliver } from '../../activities/deliver.js';
import { createBookkeepingActivities } from '../../activities/deskwork.js';
import { createExamine } from '../../activities/examine.js';
import { beating } from '../../activities/heartbeats.js';
import { createPolicyActivities } from '../../activities/judge.js';
import { createQueryActivities } from '../../activities/look.js';
import { createMeasure } from '../../activities/measure.js';
import { createMemory } from '../../activities/memory.js';
import { createPlaybook } from '../../activities/playbook.js';
import { type SubjectContext, type SubjectContexts, getSubjectContext } from '../../activities/room.js';
import type { PolicyDecisionDeps } from '../../activities/ruling.js';
import { createSample } from '../../activities/sample.js';
import { createSettle } from '../../activities/settle.js';
import { createTargets } from '../../activities/targets.js';
import { createThink } from '../../activities/think.js';
import { createWatch, type WatchShare } from '../../activities/watch.js';
import { getAgentAnalyzer } from '../../src/agents/tools.js';
import { loadAgent } from '../../src/config/agent.js';
import { readSecret } from '../../src/config/secret-source.js';
import { instant } from '../../src/domain/ids.js';
import type { Coverage } from '../../src/domain/monitor/unknown-checks.js';
import type { Archive } from '../../src/evidence/archive.js';
import { openHomeStore } from '../../src/evidence/home.js';
import type { EvidenceStore } from '../../src/evidence/store.js';
import { createHttpJournal } from '../../src/host/http-journal.js';
import { createKnowledge } from '../../src/knowledge/knowledge.js';
import type { Metrics } from '../../src/telemetry/metrics.js';
import type {
  ActActivities,
  AuthoriseActivities,
  BudgetActivities,
  DeliverActivities,
  BookkeepingActivities,
  ExamineActivities,
  PolicyActivities,
  QueryActivities,
  MeasureActivities,
  MemoryActivities,
  PlaybookActivities,
  ThinkActivities,
  WatchActivities,
} from '../../workflows/activity-contract.js';
import type { DispatcherPort } from '../../workflows/contract.js';
import { examineInThread } from '../agents/examine-in-thread.js';
import { hasEnded } from '../client/has-ended.js';
import { fetchHistoryText } from '../client/history.js';
import type { Outbox } from '../client/outbox.js';
import { agentsFolder } from '../config/content.js';
import { knownNames } from '../config/known-names.js';
import { loadMedic, type MedicConfig } from '../config/medic.js';
import type { Oversight } from './oversight.js';
import { capturePromptInputs } from './prompt-inputs.js';
import { selfScope, whyNoRead } from './self-scope.js';
import type { WorkerSettings } from './settings.js';
import type { SettingsDiary } from './settings-diary.js';
import { loadSubjectPolicy } from './subject-policy.js';

export interface PartsDeps {
  readonly settings: WorkerSettings;
  readonly client: Client;
  readonly desk: DispatcherPort;
  readonly outbox: Outbox;
  readonly rooms: SubjectContexts;
  /** Reasoners that explain agents' findings, keyed by agent name. */
  readonly agents: ReadonlyMap<string, Pick<SubjectContext, 'reasoner'>>;
  readonly evidence: EvidenceStore;
  readonly archive: Archive;
  readonly metrics: Metrics;
  readonly oversight: Oversight;
  readonly share: WatchShare;
  /** Returns the current medic.yaml, which sets the notification targets and how long to wait for operators. */
  readonly medic: () => Promise<MedicConfig>;
  /** Returns the current folder for runbooks and post-mortems. */
  readonly knowledgeFolder: () => Promise<string>;
  readonly diary: SettingsDiary;
  readonly secrets: readonly string[];
  readonly log: Logger;
  readonly now: () => number;
}

export type MainActivities = BookkeepingActivities &
  BudgetActivities &
  DeliverActivities &
  QueryActivities &
  ExamineActivities &
  MeasureActivities &
  PlaybookActivities &
  MemoryActivities &
  ThinkActivities &
  PolicyActivities &
  AuthoriseActivities &
  ActActivities;

/** Creates all activities of the main queue, wired to their real dependencies. */
export function mainActivities(deps: PartsDeps): MainActivities {
  const { settings, client, desk, outbox, oversight, rooms, evidence, archive, metrics, log, now } = deps;
  const self = selfScope(settings);
  const ruling: PolicyDecisionDeps = {
    desk,
    self,
    now,
    policy: (subject) => loadSubjectPolicy(subject, settings),
    agent: (name) => loadAgent(getAgentAnalyzer(name) ? join(agentsFolder(), `${name}.md`) : settings.agentFile),
    authority: async () => (await loadMedic(settings.configFile, await knownNames())).authority,
  };
  const journalDir = join(settings.home, 'journal');
  const httpJournal = createHttpJournal({ objects: openHomeStore(settings.home), now });
  return {
    ...createBookkeepingActivities({
      rooms,
      desk,
      archive,
      now,
      admission: async (subject) => {
        const [policy, agent] = await Promise.all([loadSubjectPolicy(subject, settings), loadAgent(settings.agentFile)]);
        const type = settings.subjects.find(({ name }) => name === subject)?.type;
        const room = getSubjectContext(rooms, subject);
        const promptInputs = await capturePromptInputs({
          subject: room.subject,
          hosts: [...room.hosts.keys()],
          type: type ?? subject,
        });
        return {
          ...(type && { type }),
          environment: policy.environment,
          agent: agent.name,
          limits: agent.limits,
          promptInputs,
        };
      },
      waits: async () => (await deps.medic()).waits,
      history: (workflowId, run) => fetchHistoryText(client, workflowId, run),
      tell: async ({ severity = 'medium', ...notice }) => {
        log.info({ ticket: notice.ticket, kind: notice.kind }, notice.text);
        await outbox.leave({ ...notice, severity, at: instant(now()) });
      },
    }),
    ...createMemory({
      rooms,
      now,
      settings: deps.diary.odd,
      knowledge: createKnowledge(deps.knowledgeFolder),
    }),
    ...createBudget({
      tell: async ({ kind, text, event }) => {
        log.warn({ budget: kind }, text);
        const severity = kind === 'warning' ? 'medium' : 'high';
        await oversight.toldBudget();
        await outbox.leave({ event, kind: 'budget', at: instant(now()), ticket: null, severity, text });
      },
    }),
    // Do not use the cached config. Queued notifications wait until the file is readable again.
    ...createDeliver({
      targets: async () => (await loadMedic(settings.configFile)).notify,
      secret: (source) => readSecret(source, process.env),
      isOver: async (notice) => (notice.ticket ? hasEnded(client, notice.ticket) : oversight.isOver(notice)),
      now,
    }),
    ...beating({
      ...createQueryActivities({
        rooms,
        evidence,
        secrets: deps.secrets,
        now,
        refuses: whyNoRead(self),
        onLook: () => metrics.looked(),
      }),
      ...createSample({ rooms, now }),
      ...createPolicyActivities({ ...ruling, rooms, onRuling: metrics.ruled, secrets: deps.secrets }),
      ...createTargets({ rooms }),
      ...createPlaybook({ rooms, policy: ruling.policy }),
      ...createExamine({ run: examineInThread, evidence, secrets: deps.secrets, now }),
      ...createMeasure({
        ...{ medic: deps.medic, env: process.env, now },
        evidence: { store: evidence, known: deps.secrets },
      }),
      ...createSettle({ rooms, journalDir, httpJournal }),
    }),
    ...createThink({ rooms: new Map([...deps.agents, ...rooms]), evidence, onFailure: metrics.modelFailed }),
    ...createAuthorise(ruling),
    ...createAct({ ...ruling, rooms, journalDir, httpJournal, evidence: { store: evidence, known: deps.secrets } }),
  };
}

export const watchActivities = (
  { rooms, desk, share, metrics, oversight, log, now }: PartsDeps,
  coverage: Map<string, Coverage>,
): WatchActivities =>
  createWatch({
    rooms,
    desk,
    share,
    now,
    onSample: (subject, at, reported, gaps) => {
      metrics.observed({ subject, at, unknown: gaps.unknown });
      coverage.set(subject, gaps.coverage);
      oversight.observed(subject);
      if (reported) metrics.reported();
    },
    warn: (message, fields) => log.warn(fields, message),
  });
