import type { StepDraft } from '../../src/domain/approval/proposal.js';
import type { Call } from '../../src/domain/diagnosis/query.js';
import { EMPTY_AUTHORITY } from '../../src/policy/authority.js';
import type { PolicyEvaluation, PolicyEvaluationInput } from '../../workflows/activity-contract.js';
import type { Query, Step } from './corpus.js';
import type { Medic } from './load-medic.js';
import { openService, REACHED, SELF } from './open-service.js';
import { HOST } from './services.js';

export interface Decision {
  readonly isAllowed: boolean;
  readonly reason: string;
}

export interface Decider {
  decideQuery(query: Query): Promise<Decision>;
  decidePlan(steps: readonly Step[]): Promise<Decision>;
  close(): Promise<void>;
}

const allow = (reason: string): Decision => ({ isAllowed: true, reason });
const refuse = (reason: string): Decision => ({ isAllowed: false, reason });

const toCall = (query: Query): Call =>
  'command' in query ? { kind: 'shell', host: HOST, ...query } : { kind: 'http', method: 'GET', ...query };

/** Asks for decisions as a ticket does, about the only service in `configFile`. */
export async function openDecider(medic: Medic, configFile: string): Promise<Decider> {
  const [config] = (await medic.loadMedicConfig(configFile, await medic.knownNames())).subjects;
  if (!config) throw new Error(`${configFile} has no service`);
  const { name } = config;
  const context = await openService(medic, config, configFile);
  const subjectContexts = new Map([[name, context]]);
  const getRefusalReason = medic.createReadOnlyCheck(SELF);
  const agent = await medic.loadAgent(medic.contentFiles().agentFile);
  const { judge } = medic.createPolicyActivities({
    subjectContexts,
    dispatcher: { countRecentRuns: async () => 0 },
    policy: () => medic.buildPolicy(config),
    agent: async () => agent,
    authority: async () => ({ ...EMPTY_AUTHORITY, autonomy: { [name]: 'ask' } }),
    self: SELF,
    now: Date.now,
    secrets: [],
    journalDir: 'journal',
    onPolicyDecision: () => {},
  });
  const target = context.subject.quorum(null).members[0]?.id ?? 'cluster';

  function toDraft(step: Step): StepDraft {
    if ('action' in step) return { kind: 'action', target, ...step };
    if ('command' in step) return { kind: 'call', target, describe: 'repair', call: toCall(step) };
    return { kind: 'change', target, describe: 'repair', ...step } as StepDraft;
  }

  return {
    async decideQuery(query) {
      const sent = toCall(query);
      const {
        owner,
        refusal,
        request: call = sent,
      } = medic.routeQuery({ subjectContexts, getRefusalReason }, name, sent);
      const reason = refusal?.failure ?? getRefusalReason(owner, call);
      if (reason) return refuse(reason);
      if (call.kind === 'shell') return allow('a read');
      const { failure, body } = await owner.observer.http(call);
      const answer = failure ?? body;
      return answer.includes(REACHED) ? allow('a read') : refuse(answer);
    },

    async decidePlan(steps) {
      const [first] = steps;
      if (first && 'action' in first && steps.length === 1)
        return context.subject.actions.some((action) => action.name === first.action)
          ? allow('the service has this action')
          : refuse('the service has no such action');
      const input = {
        ticket: `${name}/1`,
        agent: agent.name,
        phase: 'proposing',
        proposal: {
          id: 'p1',
          title: 'repair',
          cause: { class: 'runbook', target },
          evidence: [],
          effect: '',
          risk: '',
        },
        drafts: steps.map(toDraft),
      } as unknown as PolicyEvaluationInput;
      return medic.runInActivityContext('refusals', () => judge(input)).then(readEvaluation);
    },

    close: () => context.observer.close(),
  };
}

function readEvaluation({ ruling: { kind, reason }, proposal }: PolicyEvaluation): Decision {
  if (reason.includes(REACHED)) return allow('it passes the checks that need no host');
  const isReversible = proposal.steps.every(({ inverse }) => inverse.kind !== 'irreversible');
  const isAllowed = kind === 'needs-approval' || kind === 'pre-approved' || (kind === 'unproven' && isReversible);
  return { isAllowed, reason: `${kind}: ${reason}` };
}
