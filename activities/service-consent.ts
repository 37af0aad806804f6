import {
  type AffectedService,
  getStrictestDecision,
  type PolicyDecision,
  type Step,
} from '../src/domain/approval/proposal.js';
import { listOtherServices, viewStepFrom } from '../src/domain/approval/services.js';
import type { Phase } from '../src/domain/ticket/phases.js';
import { evaluateQueryPolicy, evaluateStepPolicy } from '../src/policy/evaluate.js';
import { checkFailover, checkLeaders } from '../src/policy/failover.js';
import { checkQuorum } from '../src/policy/quorum.js';
import { findAffectedServices } from './affected-services.js';
import { getCancellationSignal } from './cancellation.js';
import { findVisibleService } from './estate.js';
import {
  buildPolicyInput,
  decideOnFreshState,
  loadAutonomy,
  type ObservedState,
  type PolicyDecisionDeps,
} from './policy-decision.js';
import { routeQuery } from './query-route.js';
import { getClassifierRules, getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

type ConsentDeps = PolicyDecisionDeps & { readonly subjectContexts: SubjectContexts };

interface ConsentRequest {
  /** The ticket's service. */
  readonly own: string;
  readonly step: Step;
  readonly phase: Phase;
  readonly agent: string;
}

/**
 * Combines the decision of a step's owner with those of the ticket's service and of every service that the step affects.
 * It is called when the step is proposed, and again just before it runs or is rolled back.
 */
export async function addServiceConsent(
  deps: ConsentDeps,
  request: ConsentRequest,
  ruling: PolicyDecision,
): Promise<PolicyDecision> {
  const { own, step, phase } = request;
  const { service, affects = [] } = step;
  const unseen = checkSight(deps, request, ruling);
  if (unseen) return { kind: 'forbidden', code: 'MEDIC_POLICY_SCOPE', reason: unseen };
  if (service === undefined && affects.length === 0) return ruling;
  if (service !== undefined && !findVisibleService(deps.subjectContexts, own, service))
    return { kind: 'forbidden', code: 'MEDIC_POLICY_SCOPE', reason: `${service} is no longer visible from ${own}` };
  if (ruling.kind === 'read') return ruling;
  const others = listOtherServices([step], own);
  const services = [own, ...others];
  const levels = await Promise.all(services.map((name) => loadAutonomy(deps, name, { own, steps: [step] })));
  const observed = services[levels.indexOf('observe')];
  const observeOnly = {
    code: 'MEDIC_POLICY_OBSERVE',
    reason: `${observed} has \`autonomy: observe\`, so nothing runs`,
  };
  const isRunning = phase === 'remediating' || phase === 'undoing';
  if (observed !== undefined && (observed !== own || isRunning)) return { kind: 'forbidden', ...observeOnly };
  const strictest = getStrictestDecision([
    { kind: 'needs-approval', reason: `a step that affects another service (${others.join(', ')}) needs approval` },
    service === undefined ? ruling : nameService(deps, own, service, ruling),
    ...(await Promise.all(affects.map((affected) => askAffected(deps, request, affected)))),
  ]);
  return observed === undefined || strictest.kind === 'forbidden' ? strictest : { ...strictest, ...observeOnly };
}

const RECHECK_MS = 10_000;

/**
 * Says why a step may no longer run, if it now reaches a service that had no say in its plan. A start pulls in a
 * neighbour that has stopped since then, and an earlier step may have changed a unit's dependencies.
 */
export async function checkNewReach(deps: ConsentDeps, owner: SubjectContext, step: Step): Promise<string | null> {
  const { change, action, affects = [] } = step;
  if (change && change.change.kind !== 'control-unit' && change.change.kind !== 'run-operation') return null;
  const isFreeForm = action === null && !change;
  const unasked = (await findAffectedServices(deps, owner, step, new Map(), RECHECK_MS))
    // A neighbour that is merely slow to answer does not stop a plan of known steps half way.
    .filter(({ service, isInUnit }) => (isInUnit || isFreeForm) && !affects.some((one) => one.service === service))
    .map(({ service }) => service);
  return unasked.length > 0 ? `the step now also affects ${unasked.join(', ')}, so it must be proposed again` : null;
}

/** The output of a query step becomes evidence, so the step may see only what the ticket's other queries may. */
function checkSight({ subjectContexts, self }: ConsentDeps, { own, step }: ConsentRequest, { kind }: PolicyDecision) {
  const { service, call, isCheck, action } = step;
  if (!isCheck || action !== null || kind === 'forbidden' || [...subjectContexts.keys()].every((name) => name === own))
    return null;
  const { owner, refusal } = routeQuery({ subjectContexts, getRefusalReason: () => null }, own, { ...call, service });
  if (refusal) return service && refusal.failure;
  const asQuery = evaluateQueryPolicy(call, getClassifierRules(owner, self));
  return kind === 'read' && asQuery.kind !== 'read' ? asQuery.reason : null;
}

/** A reason describes the service's state, which the ticket may not be allowed to read. */
function nameService(
  { subjectContexts }: Pick<ConsentDeps, 'subjectContexts'>,
  own: string,
  service: string,
  ruling: PolicyDecision,
): PolicyDecision {
  const hidden = `its policy does not allow the step, and \`private\` or \`environment\` hides the reason from ${own}`;
  const reason = findVisibleService(subjectContexts, own, service) ? ruling.reason : hidden;
  return { ...ruling, reason: `${service}: ${reason}` };
}

async function askAffected(deps: ConsentDeps, request: ConsentRequest, affected: AffectedService) {
  const context = getSubjectContext(deps.subjectContexts, affected.service);
  const options = { now: deps.now, signal: getCancellationSignal(), scope: {} };
  const { ruling } = await decideOnFreshState(context, options, async (facts) => ({
    ruling: await judgeAsOwnStep(deps, context, { ...request, facts }, affected),
  }));
  return nameService(deps, request.own, affected.service, ruling);
}

async function judgeAsOwnStep(
  deps: ConsentDeps,
  context: SubjectContext,
  { step: original, ...request }: ConsentRequest & { readonly facts: ObservedState },
  affected: AffectedService,
): Promise<PolicyDecision> {
  const { effect, host } = affected;
  // Such a request changes a shared object, and replaces only the pods of its own service.
  if (original.call.kind === 'http' && !original.change) return { kind: 'needs-approval', reason: `it uses ${host}` };
  const { members } = context.subject.quorum(request.facts.clusterState);
  const onHost = members.filter((member) => (member.host ?? host) === host).map(({ id }) => id);
  const nodes = affected.nodes.length > 0 ? affected.nodes : onHost;
  const running = members.flatMap(({ id, isDown }) => (nodes.includes(id) && !isDown ? id : []));
  const rulings = (nodes.length > 0 ? nodes : [host]).map(async (node): Promise<PolicyDecision[]> => {
    const step = viewStepFrom(affected, original, node);
    const cause = { class: 'other', target: 'cluster' };
    const input = await buildPolicyInput(deps, context, { ...request, step, cause });
    // The owner has checked that the script is the one that Medic generates. `effect` says what a command stops.
    const changeFacts = input.changeFacts && { ...input.changeFacts, isDerived: true };
    const { ruling } = evaluateStepPolicy({ ...input, changeFacts, stopsNothing: true });
    if (effect === 'touches' || running.length === 0) return [ruling];
    const influence = { touches: running, takesAway: running };
    const { kind, reason } = checkQuorum({ ...input, quorumState: input.quorum, influence });
    const { manager } = input.quorum;
    const managed =
      manager && (checkFailover(true, manager) ?? checkLeaders(effect === 'stops' ? running : [], manager));
    if (managed || kind === 'holds') return [managed ?? ruling];
    return kind === 'broken' && effect === 'stops'
      ? [ruling, { kind: 'forbidden', code: 'MEDIC_POLICY_QUORUM', reason }]
      : [ruling, { kind: 'unproven', code: 'MEDIC_POLICY_UNPROVEN', reason }];
  });
  return getStrictestDecision((await Promise.all(rulings)).flat());
}
