import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createActActivities } from '../../../activities/act.js';
import { createAuthoriseActivities } from '../../../activities/authorise.js';
import { createPolicyActivities } from '../../../activities/evaluate-proposal.js';
import { createPlaybookActivities } from '../../../activities/playbook.js';
import type { PolicyDecisionDeps } from '../../../activities/policy-decision.js';
import { createQueryActivities } from '../../../activities/query.js';
import { createReasoningActivities } from '../../../activities/reasoning.js';
import { createSampleActivities } from '../../../activities/sample.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import { getClassifierRules } from '../../../activities/subject-context.js';
import { createFileStore } from '../../../src/evidence/file-store.js';
import { openFolder } from '../../../src/evidence/folder.js';
import { createHttpJournal } from '../../../src/host/http-journal.js';
import { createLocalHost } from '../../../src/host/local.js';
import { contributePlaybooks, type PreparedPlaybook } from '../../../src/playbooks/actions.js';
import { EMPTY_AUTHORITY } from '../../../src/policy/authority.js';
import { evaluateQueryPolicy } from '../../../src/policy/evaluate.js';
import type { PolicyFile } from '../../../src/policy/policy-file.js';
import type { Reasoner } from '../../../src/reasoner/reasoner.js';
import { createRulesReasoner } from '../../../src/reasoner/rules.js';
import { openSource } from '../../../src/source/open.js';
import type { ServiceDefinition } from '../../../src/subject/definition.js';
import { extendService } from '../../../src/subject/definition.js';
import type { SourceSettings } from '../../../src/subject/settings.js';
import type { OpenSubject, SubjectStateStore } from '../../../src/subject/type.js';
import type { PlaybookActivities } from '../../../workflows/activity-contract.js';
import type { TicketInput } from '../../../workflows/contract.js';
import { createTestRepository, type Repository } from '../../src/source/repository.js';
import { definePlugin } from '../../support/diagnosis.js';
import { EMPTY_SELF_SCOPE } from '../../support/empty-self-scope.js';
import { until } from '../../support/until.js';
import { type AllActivities, createActivityCalls, createMockActivities, ticketInput } from '../ticket-double.js';

/** Maximum number of calls per second. */
const LIMIT = 3;
const GOOD_CODE = `calls => calls.length < ${LIMIT}\n`;
const OFF_BY_ONE_CODE = `calls => calls.length <= ${LIMIT}\n`;

interface ServiceState {
  readonly at: string;
  /** Number of calls that the rate limiter admits when it receives ten in one time window. */
  readonly admitted: number;
}

const LIMITER = definePlugin<ServiceState>({
  name: 'limiter',
  checks: [
    {
      name: 'limit-kept',
      title: 'no more is admitted than the limit',
      use: 'files',
      check: ({ admitted }) => ({
        invariant: 'limit-kept',
        known: true,
        broken:
          admitted > LIMIT
            ? [{ target: null, severity: 'high', message: `${admitted} of 10 calls were admitted, ${LIMIT} may be` }]
            : [],
      }),
    },
  ],
  causes: [],
  actions: [],
  commandClassifiers: [],
  httpClassifiers: [],
  rules: [],
  rulesVersion: 'limiter-1',
  quorum: ({ at }) => ({ observedAt: at, groups: [], members: [], gap: null }),
  identity: () => [],
  summary: ({ admitted }) => [`${admitted} of 10 calls were admitted`],
  promptContext: 'A limiter.',
});

/** A one-line rate limiter that runs the code of the most recently deployed revision. */
export interface SmallService {
  readonly repository: Repository;
  readonly subjectContext: SubjectContext;
  readonly activities: AllActivities & PlaybookActivities;
  readonly input: TicketInput;
  readonly good: string;
  readonly bad: string;
  deploy(revision: string): void;
  deployedRevision(): string;
  close(): void;
}

/** Overrides for the test service. */
export interface ServiceOptions {
  /** Additional files changed in the bad revision. */
  readonly also?: Readonly<Record<string, string>>;
  readonly source?: Partial<SourceSettings>;
  readonly reasoner?: (subject: ServiceDefinition<unknown>) => Reasoner;
  readonly playbooks?: readonly PreparedPlaybook[];
  readonly preApproved?: PolicyFile['preApproved'];
}

/** Sets up a service whose good revision was verified as healthy and whose bad revision is now deployed. */
export async function setUpBadDeploy(options: ServiceOptions = {}): Promise<SmallService> {
  const repository = createTestRepository();
  const good = repository.commit('Limit calls', {
    'limiter/window.js': GOOD_CODE,
    'limiter/limits.json': '{"calls":3}\n',
  });
  const bad = repository.commit('Count the newest call, too', {
    'limiter/window.js': OFF_BY_ONE_CODE,
    ...options.also,
  });
  const current = join(repository.beside, 'current');
  const deploy = (revision: string) => writeFileSync(current, revision);
  const deployedRevision = () => readFileSync(current, 'utf8').trim();
  const program = join(repository.beside, 'deploy-limiter');
  writeFileSync(program, `#!/bin/sh\nprintf %s "$1" > ${current}\n`);
  chmodSync(program, 0o755);
  deploy(good);

  const host = createLocalHost({ name: 'app-1', path: `${repository.beside}:${process.env.PATH}` });
  const open: OpenSubject = {
    subject: LIMITER as ServiceDefinition<unknown>,
    observer: {
      observe: async (): Promise<ServiceState> => ({
        at: new Date().toISOString(),
        admitted: countAdmittedCalls(repository.git('show', `${deployedRevision()}:limiter/window.js`)),
      }),
      http: async () => ({ status: null, body: '', failure: 'it has no API', node: null }),
      close: async () => {},
    },
    hosts: new Map([['app-1', host]]),
    endpoints: () => ({}),
  };
  const source: SourceSettings = {
    repository: repository.path,
    within: 'limiter',
    on: 'app-1',
    running: `cat ${current}`,
    deploy: 'deploy-limiter {{revision}}',
    configuration: ['limits.json'],
    schema: ['schema'],
    ...options.source,
  };
  const found = await openSource(open, source, {
    dir: join(repository.beside, 'view'),
    memory: createNoopStateStore(),
    warn: () => {},
    now: Date.now,
    env: process.env,
    watch: { proofWindowMs: 300, sampleMs: 50 },
  });
  await until('a good revision', async () => hasVerifiedDeploy(await found.observer.observe('placement')) || undefined);
  deploy(bad);

  const input = ticketInput();
  const subject = extendService(found.subject, contributePlaybooks(options.playbooks ?? [], found.subject));
  const subjectContext: SubjectContext = {
    ...found,
    subject,
    reasoner: (options.reasoner ?? createRulesReasoner)(subject),
    watch: { sampleMs: 10_000, graceSamples: 2, clearSamples: 3 } as SubjectContext['watch'],
    times: input.times,
  };
  return {
    repository,
    subjectContext,
    good,
    bad,
    deploy,
    deployedRevision,
    close: repository.close,
    activities: createActivities(subjectContext, repository.beside, options.preApproved),
    input: buildTicketInput(input, found.subject),
  };
}

/** Runs `code` as a rate limiter and returns how many of ten simultaneous calls it allows. */
function countAdmittedCalls(code: string): number {
  const mayPass = new Function(`return ${code}`)() as (calls: readonly number[]) => boolean;
  return Array.from({ length: 10 }).reduce<number[]>((calls) => (mayPass(calls) ? [...calls, 0] : calls), []).length;
}

const hasVerifiedDeploy = (state: unknown): boolean =>
  (state as { deployed: { deploys: { wellMs: number }[] } }).deployed.deploys.some(({ wellMs }) => wellMs >= 300);

const createNoopStateStore = (): SubjectStateStore => ({ read: async () => null, write: async () => {} });

function buildTicketInput(input: TicketInput, { modes }: ServiceDefinition<unknown>): TicketInput {
  const [, number] = input.filing.id.split('/');
  const broken = { invariant: 'limit-kept', target: null, severity: 'high', message: '4 of 10 calls' } as const;
  const violation = { ...broken, fingerprint: 'limiter:limit-kept:-', since: new Date().toISOString() };
  return {
    ...input,
    filing: { ...input.filing, id: `limiter/${number}` as never, subject: 'limiter', violations: [violation] },
    admission: { ...input.admission, causes: modes.map(({ id }) => id) },
  };
}

/**
 * Builds activities with real reasoning, policy decisions, queries and actions. The workflow that grants permission to
 * act is a mock.
 */
function createActivities(
  context: SubjectContext,
  folder: string,
  preApproved: PolicyFile['preApproved'] = [],
): AllActivities & PlaybookActivities {
  const subjectContexts = new Map([['limiter', context]]);
  const store = createFileStore({ home: folder });
  const journalDir = join(folder, 'journal');
  const policyDeps: PolicyDecisionDeps = {
    dispatcher: { countRecentRuns: async () => 0 },
    policy: async () => ({ version: 1, environment: 'lab', autonomy: 'playbooks', preApproved }),
    agent: async (name) => ({ ...AGENT, name, actions: ['roll-back'] }),
    authority: async () => EMPTY_AUTHORITY,
    self: EMPTY_SELF_SCOPE,
    now: Date.now,
  };
  const getRefusalReason: Parameters<typeof createQueryActivities>[0]['getRefusalReason'] = (subjectContext, call) => {
    const { kind, reason } = evaluateQueryPolicy(call, getClassifierRules(subjectContext, EMPTY_SELF_SCOPE));
    return kind === 'read' ? null : reason;
  };
  const doubles = createMockActivities(createActivityCalls());
  return {
    ...doubles,
    gate: async (request) => {
      const answer = await doubles.gate(request);
      const until = new Date(Date.now() + request.forMs).toISOString();
      return answer.granted ? { ...answer, lease: { ...answer.lease, until } } : answer;
    },
    ...createQueryActivities({
      subjectContexts,
      evidence: store,
      secrets: [],
      now: Date.now,
      onQuery: () => {},
      getRefusalReason,
    }),
    ...createSampleActivities({ subjectContexts, now: Date.now }),
    ...createPlaybookActivities({ subjectContexts, policy: policyDeps.policy }),
    ...createReasoningActivities({ subjectContexts, evidence: store }),
    ...createPolicyActivities({ ...policyDeps, subjectContexts, onPolicyDecision: () => {}, secrets: [] }),
    ...createAuthoriseActivities(policyDeps),
    ...createActActivities({
      ...policyDeps,
      subjectContexts,
      journalDir,
      httpJournal: createHttpJournal({ objects: openFolder(folder), now: Date.now }),
      evidence: { store, known: [] },
    }),
  };
}

const AGENT = {
  name: 'on-call-triage',
  version: 1,
  sha256: 'x',
  subject: 'limiter',
  runbook: '',
  looks: { apis: [], programs: [] },
  limits: { turns: 9, looks: 9, acts: 9, tokens: 9, usd: 9, wallMs: 9 },
};
