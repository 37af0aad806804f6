import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import type { Call } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Action } from '../../../src/subject/action.js';
import type { Subject } from '../../../src/subject/protocol.js';
import { listRuleQueries } from '../initial-queries.js';
import { no } from '../verdicts/verdict.js';
import { POD_CAUSES } from './causes.js';
import { POD_READY, waitForStartingPods } from './checks.js';
import { describePod, findPod, formatWorkload, listPods, listWorkloads } from './lookup.js';
import { WORKLOADS_API } from './names.js';
import { addPodsToQuorum } from './quorum.js';
import { buildPodActions, describeDefinition } from './repair/actions.js';
import { buildWorkloadClassifiers, KUBECTL_GUARD } from './repair/classifiers.js';
import { listChangedConfigMaps } from './repair/plan.js';
import { parseReport, summarizeReport } from './rules/queries.js';
import { withPodRules } from './rules/rules.js';
import type { WithPods } from './state.js';

/** Version of the diagnosis rules for pods, appended to the version of the service's own rules. */
const RULES_VERSION = 'pods-1';

const PROMPT_CONTEXT = `The nodes run in Kubernetes pods, so there are no shell commands for them. \`GET /pods/NAME\` on the API \`${WORKLOADS_API}\` returns a pod's
status, its events (newest first), its volume claims, and what changed in its pod template and ConfigMaps since they last ran well. For a crash loop, read the
log with \`previous=true\`. Wait while Kubernetes is starting or replacing a pod. Repair pods only with the actions restart-pod, roll-back-revision,
restore-configmap and raise-memory-limit, whose target is the node. The last three also evict the broken pods if that is needed. Secrets cannot be read, and
volume claims cannot be deleted.`;

/**
 * Adds Kubernetes support to a service whose nodes run in pods.
 *
 * @param getState - Returns the latest cluster state that was read for a ticket, if there is one.
 */
export function withPods(subject: Subject<unknown>, getState: () => WithPods | null): Subject<unknown> {
  const own = subject as Subject<WithPods>;
  const quorum = (state: WithPods) => addPodsToQuorum(own.quorum(state), state);
  const rules = withPodRules(own.rules, quorum);
  const getLatest = () => {
    const state = getState();
    return state && { state, quorum: quorum(state) };
  };
  const extended: Subject<WithPods> = {
    ...own,
    checks: [POD_READY, ...own.checks.map(waitForStartingPods)],
    causes: [...own.causes, ...POD_CAUSES],
    actions: [...own.actions.map(refuseHostCommands), ...buildPodActions(quorum)],
    commandClassifiers: [KUBECTL_GUARD, ...own.commandClassifiers],
    httpClassifiers: [...buildWorkloadClassifiers(getLatest), ...own.httpClassifiers],
    rules,
    rulesVersion: `${own.rulesVersion} ${RULES_VERSION}`,
    quorum,
    identity: (state, target) => getIdentityFacts(own.identity(state, target), state, target),
    summary: (state) => [...own.summary(state), summarizePods(state)],
    initialQueries(violations, state) {
      const usual = own.initialQueries?.(violations, state) ?? [];
      if (!violations.some(({ target }) => findPod(state, target ?? ''))) return usual;
      const queries = listRuleQueries(rules, { violations, state }, usual);
      return (queries.length > 0 ? queries : usual).filter(({ kind }) => kind === 'http');
    },
    getParameters(state, target) {
      const pod = findPod(state, target)?.pod.name;
      return { ...own.getParameters?.(state, target), namespace: state.kubernetes.namespace, ...(pod && { pod }) };
    },
    missingSources(state) {
      const { workloads } = state.kubernetes;
      const missing = workloads.known ? [] : [{ name: 'Kubernetes', reason: workloads.reason, unavailable: false }];
      return [...missing, ...(own.missingSources?.(state) ?? [])];
    },
    describeResponse(call, body) {
      const report = isWorkloadsCall(call) ? parseReport(body) : null;
      return report ? summarizeReport(report) : (own.describeResponse?.(call, body) ?? null);
    },
    condenseResponse: (call, body) => (isWorkloadsCall(call) ? null : (own.condenseResponse?.(call, body) ?? null)),
    maskResponse: (call, body) => (isWorkloadsCall(call) ? body : (own.maskResponse?.(call, body) ?? body)),
    tools: [...(own.tools ?? []), WORKLOADS_API],
    promptContext: `${own.promptContext}\n\n${PROMPT_CONTEXT}`,
  };
  return extended as Subject<unknown>;
}

const isWorkloadsCall = (call: Call): boolean => call.kind === 'http' && call.api === WORKLOADS_API;

/** Refuses an action such as `start-server` for a node in a pod, where there is no host to run its command on. */
const refuseHostCommands = (action: Action<WithPods>): Action<WithPods> => ({
  ...action,
  precondition: (state, target) =>
    findPod(state, target) && action.call(target, state).kind === 'shell'
      ? no(`${target} runs in a pod, so Kubernetes manages its process`)
      : action.precondition(state, target),
});

/**
 * Returns the facts about a service node and its pod that must stay the same for an approval to remain valid. Facts
 * about the process change with each crash, so they are included only if the pod is ready. Warnings that a tool such as
 * Helm may revert a change are also included, so that the approver sees them with every plan.
 */
function getIdentityFacts(own: readonly ApprovalFact[], state: WithPods, target: Target): readonly ApprovalFact[] {
  const found = findPod(state, target);
  if (!found) return own;
  const { pod, workload } = found;
  const managed = [
    { object: describeDefinition(workload), tool: workload.managedBy },
    ...listChangedConfigMaps(workload).map(({ name, current }) => ({
      object: `configmap/${name}`,
      tool: current?.managedBy,
    })),
  ];
  return [
    ...own.filter(({ fact }) => pod.health.kind === 'ready' || !['process', 'stopped by request'].includes(fact)),
    { fact: 'pod', value: `${pod.name} (${pod.uid?.slice(0, 8) ?? 'missing'})`, compare: 'equal' },
    ...managed.flatMap(({ object, tool }) =>
      tool
        ? [{ fact: object, value: `managed by ${tool}, so a change to it may be reverted`, compare: 'equal' } as const]
        : [],
    ),
  ];
}

/** Returns a line such as `Kubernetes: statefulset/web 2 of 3 ready; pod web-2 is being replaced`. */
function summarizePods(state: WithPods): string {
  const { workloads } = state.kubernetes;
  if (!workloads.known) return `Kubernetes cannot be read: ${workloads.reason}`;
  const counts = listWorkloads(state).map((workload) => {
    const ready = workload.pods.filter(({ health }) => health.kind === 'ready').length;
    return `${formatWorkload(workload)} ${ready} of ${workload.replicas} ready`;
  });
  const unready = listPods(state).find(({ pod }) => pod.health.kind !== 'ready');
  return `Kubernetes: ${counts.join(', ')}${unready ? `; ${describePod(unready.pod)}` : ''}`;
}
