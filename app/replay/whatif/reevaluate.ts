import { createPolicyActivities } from '../../../activities/evaluate-proposal.js';
import type { SubjectContext } from '../../../activities/subject-context.js';
import type { Agent } from '../../../src/domain/agents/agent.js';
import { type ApprovalFacts, listChangedFacts } from '../../../src/domain/approval/proposal.js';
import { listOtherServices } from '../../../src/domain/approval/services.js';
import { describeCall } from '../../../src/domain/diagnosis/query.js';
import type { ActionRecord } from '../../../src/domain/dispatch/dispatcher.js';
import { countActionRuns } from '../../../src/domain/dispatch/lease.js';
import { getTicketSubject, instant } from '../../../src/domain/ids.js';
import { EMPTY_AUTHORITY } from '../../../src/policy/authority.js';
import type { PolicyFile } from '../../../src/policy/policy-file.js';
import { expandPlan, isChangeDraft } from '../../../src/subject/plan.js';
import type { PolicyEvaluation, PolicyEvaluationInput } from '../../../workflows/activity-contract.js';
import type { TicketTimes } from '../../../workflows/contract.js';
import { runInActivityContext } from './activity-context.js';
import { openRecordedContext } from './recorded-context.js';

export interface ReevaluateDeps {
  readonly policy: PolicyFile;
  readonly agent: Agent;
  readonly runs: () => Promise<KnownRuns>;
}

export interface KnownRuns {
  readonly acts: readonly ActionRecord[];
  /** Older tickets of the service whose actions are unknown. They may make the rate limit counts too low. */
  readonly missing: readonly string[];
}

export interface ReevaluateRequest {
  readonly input: PolicyEvaluationInput;
  /** The cluster state from the investigation round that produced the proposal, as JSON text. */
  readonly stateJson: string;
  /** Time at which that cluster state became available, in milliseconds since the epoch. */
  readonly at: number;
  readonly times: TicketTimes;
  readonly service: string;
  readonly recorded: PolicyEvaluation | null;
}

export type ReevaluateResult =
  | { readonly kind: 'judged'; readonly judgement: PolicyEvaluation; readonly caveat: string | null }
  /** The archive lacks the facts needed for a decision. */
  | { readonly kind: 'cannot-tell'; readonly why: string };

/**
 * Evaluates a recorded proposal under another policy, using the same activity and policy engine as for live proposals.
 * The evaluation uses the cluster state recorded in the investigation round that produced the proposal. The original
 * decision used a later state, from which only the facts relevant to approval were stored. The result is therefore
 * conclusive only if the two states agree on those facts.
 */
export async function reevaluateProposal(request: ReevaluateRequest, deps: ReevaluateDeps): Promise<ReevaluateResult> {
  const { recorded } = request;
  if (recorded?.ruling.code === SELF_POLICY_CODE) return { kind: 'judged', judgement: recorded, caveat: null };
  const { ticket, drafts } = request.input;
  const others = listOtherServices([...drafts, ...(recorded?.proposal.steps ?? [])], getTicketSubject(ticket));
  if (others.length > 0) {
    const why = `the archive does not record the state and policy of ${others.join(', ')}`;
    // No policy pre-approves such a plan, so another policy matters only if one of the two only observes.
    return recorded && deps.policy.autonomy !== 'observe' && recorded.ruling.code !== 'MEDIC_POLICY_OBSERVE'
      ? { kind: 'judged', judgement: recorded, caveat: null }
      : { kind: 'cannot-tell', why };
  }
  try {
    return await evaluateOnRecordedState(request, deps);
  } catch (error) {
    // A cluster state recorded by an older version lacks fields that the current code reads.
    if (!(error instanceof TypeError)) throw error;
    return { kind: 'cannot-tell', why: `the cluster state was recorded by an older Medic version (${error.message})` };
  }
}

async function evaluateOnRecordedState(request: ReevaluateRequest, deps: ReevaluateDeps): Promise<ReevaluateResult> {
  const { input, recorded } = request;
  const context = await openRecordedContext(request);
  const hasChanges = expandPlan(context.subject, input.drafts).some((draft) => isChangeDraft(context.subject, draft));
  // A recorded decision without steps means that Medic failed to build the commands, which any policy would refuse.
  if (hasChanges && !recorded?.proposal.steps.length)
    return recorded
      ? { kind: 'judged', judgement: recorded, caveat: null }
      : {
          kind: 'cannot-tell',
          why: 'the archive does not record the prior state of what the plan would change, such as a file',
        };
  const unknown = findUnknownAddress(input, context.endpoints());
  if (unknown)
    return { kind: 'cannot-tell', why: `the archive does not record which endpoint has the address ${unknown}` };
  const judgement = await runPolicyActivity(request, deps, context);
  const changes = recorded ? diffApprovalFacts(recorded.basis, judgement.basis) : [];
  if (changes.length > 0)
    return {
      kind: 'cannot-tell',
      why: `the recorded cluster state differs from the one used for the original policy decision: ${changes.join('; ')}`,
    };
  return { kind: 'judged', judgement, caveat: describeCaveat(judgement, await deps.runs()) };
}

/** Compares both ways, because `listChangedFacts` skips improved facts, which could change the decision too. */
const diffApprovalFacts = (a: ApprovalFacts, b: ApprovalFacts): string[] => [
  ...new Set([...listChangedFacts(a, b), ...listChangedFacts(b, a)]),
];

/**
 * The error code for a command that affects Medic itself, which every policy forbids. A decision with this code is not
 * re-evaluated, because the recording does not say which files, ports and processes belonged to Medic at the time.
 */
const SELF_POLICY_CODE = 'MEDIC_POLICY_SELF';

async function runPolicyActivity(
  { input, at, recorded }: ReevaluateRequest,
  deps: ReevaluateDeps,
  context: SubjectContext,
) {
  const clusterState = await context.observer.observe('placement');
  // The policy check normally reads live cluster state, but here it gets the recorded state. Freeze the clock so that
  // the state is not rejected as stale.
  const { observedAt } = context.subject.quorum(clusterState);
  const now = () => Date.parse(observedAt);
  const { judge } = createPolicyActivities({
    subjectContexts: new Map([[getTicketSubject(input.ticket), context]]),
    dispatcher: {
      async countRecentRuns(runFilter) {
        const earlier = (await deps.runs()).acts.filter((act) => Date.parse(act.at) < at);
        return countActionRuns(earlier, runFilter, instant(at));
      },
    },
    policy: async () => deps.policy,
    agent: async () => deps.agent,
    // The approvers are not archived, and they do not affect the policy decision.
    authority: async () => EMPTY_AUTHORITY,
    self: SELF_SCOPE,
    now,
    secrets: [],
    journalDir: '',
    prepareChanges: async () => new Map(recorded?.proposal.steps.entries()),
    findBatches: () => recorded?.steps?.map(({ joinsPrevious }) => joinsPrevious === true) ?? [],
    onlyRestoresHealthyValues: async () => recorded?.upstream?.length === 0,
    decideOnFreshState: (_context, _clock, decide) => decide({ clusterState, at: observedAt }),
    onPolicyDecision: () => {},
  });
  return runInActivityContext('rejudge', () => judge(input));
}

const SELF_SCOPE = { paths: [], endpoints: [], programs: ['medic', 'temporal', 'labd'], pids: [] };

/** Such a command cannot be re-evaluated, because the service's full list of endpoints is not archived. */
function findUnknownAddress(
  { drafts }: PolicyEvaluationInput,
  endpoints: Readonly<Record<string, string>>,
): string | null {
  const texts = drafts.flatMap((draft) =>
    draft.kind === 'call' && draft.call.kind === 'shell' ? [describeCall(draft.call)] : [],
  );
  const addresses = texts.flatMap((text) => text.match(/[\w.-]+:\d{2,5}\b/g) ?? []);
  return addresses.find((address) => !Object.hasOwn(endpoints, address)) ?? null;
}

const MAX_LISTED_TICKETS = 5;

function describeCaveat({ ruling, rate }: PolicyEvaluation, { missing }: KnownRuns): string | null {
  if (ruling.kind !== 'pre-approved' || rate === null || missing.length === 0) return null;
  const named = missing.slice(0, MAX_LISTED_TICKETS).join(', ');
  const more = missing.length > MAX_LISTED_TICKETS ? ` and ${missing.length - MAX_LISTED_TICKETS} more` : '';
  return `unless the repair had reached its rate limit: its earlier runs in ${named}${more} could not be counted`;
}
