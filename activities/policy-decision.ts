import { setTimeout as pause } from 'node:timers/promises';
import { disruptsNoMember } from '../src/changes/effects.js';
import { getChangeFacts } from '../src/changes/verify-step.js';
import type { Agent } from '../src/domain/agents/agent.js';
import type { PolicyDecision, PolicyDecisionKind, Step } from '../src/domain/approval/proposal.js';
import { getPolicyActionName } from '../src/domain/approval/proposal.js';
import { listStepServices, viewStepFrom } from '../src/domain/approval/services.js';
import type { Cause } from '../src/domain/diagnosis/cause.js';
import { serializeCall } from '../src/domain/diagnosis/query.js';
import { type Instant, instant, isImplicitSubject, msBetween } from '../src/domain/ids.js';
import { MAX_STATE_AGE_SAMPLES } from '../src/domain/profile.js';
import type { Phase } from '../src/domain/ticket/phases.js';
import type { ApprovalRequest, Authority } from '../src/policy/authority.js';
import type { SelfScope } from '../src/policy/classifiers/self.js';
import type { StepPolicyInput } from '../src/policy/evaluate.js';
import type { PlanRequests } from '../src/policy/plan-approvals.js';
import { type Autonomy, getEffectiveAutonomy, type PolicyFile } from '../src/policy/policy-file.js';
import type { QuorumState } from '../src/policy/quorum-state.js';
import type { NamedAction } from '../src/subject/action.js';
import { listActionsInScope } from '../src/subject/agent-scope.js';
import type { CheckVerdict } from '../src/subject/health-check.js';
import type { DecisionScope } from '../src/subject/observer.js';
import { checkActionEffect, findAction } from '../src/subject/plan.js';
import type { DispatcherPort } from '../workflows/contract.js';
import { getClassifierRules, type SubjectContext } from './subject-context.js';

export interface PolicyDecisionDeps {
  readonly dispatcher: Pick<DispatcherPort, 'countRecentRuns'>;
  /** Returns the current policy. The policy and the agent are reloaded for each decision. */
  readonly policy: (subject: string) => Promise<PolicyFile>;
  readonly agent: (name: string) => Promise<Agent>;
  /** Reloads and returns the approver configuration. Rejects with `MEDIC_CONFIG_*` while medic.yaml is invalid. */
  readonly authority: () => Promise<Authority>;
  /** With several workers, rejects with a `MedicError` unless this one's settings for these services are current. */
  readonly confirmSettings?: (services: readonly string[]) => Promise<void>;
  readonly self: SelfScope;
  readonly now: () => number;
}

export interface ObservedState {
  readonly clusterState: unknown;
  readonly at: Instant;
}

const APPROVAL_REQUEST_KINDS: readonly PolicyDecisionKind[] = ['needs-approval', 'unproven'];

/** How long to poll for quorum data. A busy service is rarely slow for more than a second or two. */
const MISSING_READING_WAIT_MS = 3_000;
const POLL_INTERVAL_MS = 500;

/**
 * Says which facts the decisions on these steps read. A typed change that stops no member needs no quorum data,
 * and needs its host's processes only if it controls a unit. Its script checks the file or unit again as it runs.
 *
 * @returns `undefined` if an action may read any fact.
 */
export function getDecisionScope(
  { subject }: Pick<SubjectContext, 'subject'>,
  steps: readonly Pick<Step, 'action' | 'change'>[],
): DecisionScope | undefined {
  const readsAnyFact = ({ action: name }: Pick<Step, 'action'>) => {
    const action = findAction(subject, name);
    return name !== null && (!action?.readsOnlyMembers || action.playbookStep !== undefined);
  };
  if (steps.some(readsAnyFact)) return undefined;
  if (!steps.every(({ change }) => change && disruptsNoMember(change))) return {};
  return { hosts: steps.flatMap(({ change }) => (change?.change.kind === 'control-unit' && change.site?.host) || []) };
}

interface DecisionOptions {
  readonly now: () => number;
  readonly signal?: AbortSignal;
  readonly scope?: DecisionScope;
}

/**
 * Makes a policy decision on a fresh cluster state. If the service or Medic's machine is slow, data for the quorum check
 * can be missing or too old. That would look like a change in the cluster, which can invalidate an approval. So if the
 * step then needs approval, the service is polled again, at least once and for up to a few seconds.
 */
export async function decideOnFreshState<R extends { readonly ruling: PolicyDecision }>(
  context: SubjectContext,
  { now, signal, scope }: DecisionOptions,
  rule: (facts: ObservedState) => Promise<R>,
): Promise<R> {
  const until = now() + MISSING_READING_WAIT_MS;
  for (let observationCount = 1; ; observationCount += 1) {
    const facts = {
      clusterState: await context.observer.observe('placement', signal, undefined, scope),
      at: instant(now()),
    };
    const evaluation = await rule(facts);
    const quorum = context.subject.quorum(facts.clusterState);
    const isTooOld = msBetween(quorum.observedAt, instant(now())) > MAX_STATE_AGE_SAMPLES * context.watch.sampleMs;
    if (
      scope?.hosts ||
      !(isTooOld || hasRetryableGap(quorum)) ||
      !APPROVAL_REQUEST_KINDS.includes(evaluation.ruling.kind) ||
      (observationCount > 1 && now() >= until)
    )
      return evaluation;
    await pause(POLL_INTERVAL_MS, undefined, { signal });
  }
}

/** Quorum data that the service never provides does not count, because polling cannot supply it. */
const hasRetryableGap = ({ gap, unlisted }: QuorumState): boolean =>
  gap !== null || (unlisted !== undefined && !unlisted.unavailable);

/** Called when the step is first evaluated, and again with newer facts just before it runs. */
export async function buildPolicyInput(
  { dispatcher, policy, agent, authority, self, now }: PolicyDecisionDeps,
  context: SubjectContext,
  request: {
    readonly step: Step;
    readonly phase: Phase;
    readonly cause: Cause;
    readonly agent: string;
    readonly facts: ObservedState;
    readonly key?: string;
    /** Set if earlier steps of the plan have run. */
    readonly isUnderway?: boolean;
    /** Why the step needs approval even if pre-approved. The action's own reason takes precedence. */
    readonly askFirst?: string;
  },
): Promise<StepPolicyInput> {
  const [policyFile, scope, { autonomy }] = await Promise.all([
    policy(context.subject.name),
    agent(request.agent),
    authority(),
  ]);
  const action = findAction(context.subject, request.step.action);
  const isUndo = request.phase === 'undoing';
  const { clusterState } = request.facts;
  const { target, change } = request.step;
  const { action: name } = request.step;
  const approval = policyFile.preApproved.find((p) => p.action === getPolicyActionName(name) && p.agent === scope.name);
  // A rollback does not count as another run of the action.
  const runs =
    isUndo || !approval || name === null
      ? 0
      : await dispatcher.countRecentRuns({
          subject: context.subject.name,
          action: name,
          target,
          withinMs: approval.max.withinMs,
          except: request.key,
        });
  return {
    step: request.step,
    playbook: action?.playbookStep?.sha256,
    stopsNothing: action?.playbookStep?.stopsNothing,
    removesBlock: !isUndo && isMeasuredRemoval(action, request.step, clusterState),
    phase: request.phase,
    cause: request.cause,
    scope: { agent: scope.name, actions: listActionsInScope(scope, context.subject) },
    autonomy: getEffectiveAutonomy(policyFile.autonomy, autonomy[context.subject.name]),
    policy: policyFile,
    rules: getClassifierRules(context, self),
    quorum: context.subject.quorum(clusterState),
    precondition: checkPrecondition(context, request),
    isUnderway: request.isUnderway,
    changeFacts: change && getChangeFacts(context, clusterState, request.step, change),
    recentActs: runs,
    askFirst: isUndo ? null : (action?.requiresApproval?.(clusterState, target, runs) ?? request.askFirst ?? null),
    now: instant(now()),
    maxStateAgeMs: MAX_STATE_AGE_SAMPLES * context.watch.sampleMs,
    targetFacts: context.subject.identity(clusterState, change?.node ?? target),
  };
}

/** A firewall that was reloaded since the step was planned may have given the rule's number to another rule. */
function isMeasuredRemoval(action: NamedAction<unknown> | undefined, { call, target }: Step, state: unknown): boolean {
  const current = action?.removesBlock && 'call' in action ? action.call(target, state) : null;
  return current !== null && serializeCall(current) === serializeCall(call);
}

function checkPrecondition(
  { subject, patches }: SubjectContext,
  {
    step,
    phase,
    facts,
    isUnderway,
  }: { readonly step: Step; readonly phase: Phase; readonly facts: ObservedState; readonly isUnderway?: boolean },
): CheckVerdict | null {
  // A patch's step counts as done once no node runs the revision that the patch was written for.
  if (step.patch && patches)
    return phase === 'remediating'
      ? patches.isDeployed(facts.clusterState, step.patch)
      : { verdict: 'yes', reason: 'a patch can always be proposed' };
  const action = findAction(subject, step.action);
  if (!action) return null;
  if (phase !== 'undoing' && action.playbookStep?.isOutdated?.(step.call, step.target, facts.clusterState))
    return { verdict: 'no', reason: 'the evidence has changed since this step was planned' };
  // A playbook may take its parameters from a failing check, which passes once the earlier steps have worked.
  if (isUnderway && action.playbookStep?.endTells) return { verdict: 'yes', reason: 'the step continues its playbook' };
  if (phase !== 'undoing') return action.precondition(facts.clusterState, step.target);
  // A rollback may run only while the original step is in effect. A typed change checks that itself.
  return step.change ? null : checkActionEffect(action, facts.clusterState, step.target);
}

/**
 * A cause limits the steps of its own service to its target. It says nothing about the nodes of another service, so a
 * step there is limited to its own target, and a person decides whether it belongs to the repair.
 */
export const scopeToOwner = (own: string, cause: Cause, step: Step): { cause: Cause; askFirst?: string } =>
  (cause.service ?? own) === (step.service ?? own)
    ? { cause }
    : { cause: { class: cause.class, target: step.target }, askFirst: 'the diagnosed cause is in another service' };

type AuthorityDeps = Pick<PolicyDecisionDeps, 'policy' | 'authority'>;

/**
 * Returns the autonomy that a subject has in some steps of a ticket of `own`. An alert of no service leaves the decision
 * to the services that the steps change, unless medic.yaml limits its host.
 */
export async function loadAutonomy(
  deps: AuthorityDeps,
  subject: string,
  { own, steps }: { readonly own: string; readonly steps: readonly Step[] },
): Promise<Autonomy> {
  const [{ autonomy }, authority] = await Promise.all([deps.policy(subject), deps.authority()]);
  const changed = listStepServices(
    steps.filter(({ isCheck, service }) => service || !isCheck),
    own,
  );
  const defers = subject === own && isImplicitSubject(own) && changed.length > 0 && !changed.includes(own);
  return getEffectiveAutonomy(defers ? 'ask' : autonomy, authority.autonomy[subject]);
}

/** Builds a request for each service that the steps touch. Nobody can approve if one, or the ticket's, only observes. */
export async function loadApprovalRequests(
  deps: AuthorityDeps,
  {
    own,
    ruling,
    steps,
  }: { readonly own: string; readonly ruling: PolicyDecisionKind; readonly steps: readonly Step[] },
): Promise<PlanRequests> {
  const authority = await deps.authority();
  const load = async (subject: string): Promise<ApprovalRequest> => {
    const [{ environment }, autonomy] = await Promise.all([
      deps.policy(subject),
      loadAutonomy(deps, subject, { own, steps }),
    ]);
    const seen = steps.flatMap((step) => {
      const affected = step.affects?.find(({ service }) => service === subject);
      return affected ? viewStepFrom(affected, step) : (step.service ?? own) === subject ? step : [];
    });
    return { subject, environment, autonomy, ruling, steps: seen };
  };
  const all = await Promise.all([...new Set([own, ...listStepServices(steps, own)])].map(load));
  const observed = all.find(({ autonomy }) => autonomy === 'observe');
  return { authority, requests: observed ? [observed] : all.filter((one) => all.length === 1 || one.steps.length > 0) };
}
