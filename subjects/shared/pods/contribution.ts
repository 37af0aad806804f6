import type { ApprovalFact } from '../../../src/domain/approval/proposal.js';
import { buildDiffCall } from '../../../src/domain/drift/comparison.js';
import type { Target } from '../../../src/domain/ids.js';
import { sortBySeverity } from '../../../src/domain/monitor/violation.js';
import type { NamedAction } from '../../../src/subject/action.js';
import type { CandidateCause } from '../../../src/subject/candidate.js';
import type { Contribution } from '../../../src/subject/contribution.js';
import { defineSymptom } from '../../../src/subject/definition.js';
import { findSymptom, listCandidates } from '../../../src/subject/diagnosis.js';
import type { Explain, Inquiry, Symptom } from '../../../src/subject/failure-mode.js';
import type { Members } from '../../../src/subject/members.js';
import { refuseToReplace } from './bare-pods.js';
import { assessPodEffect } from './changes/safety.js';
import { POD_READY, ROLLOUT_PROGRESS, SERVICE_ENDPOINTS, waitForStartingPods } from './checks.js';
import { toFailureMode } from './diagnosis.js';
import { PODS_HEALTH } from './impact.js';
import {
  describePod,
  describeReadiness,
  findPod,
  findWorkload,
  formatWorkload,
  isPlaceholder,
  listPods,
  listWorkloads,
} from './lookup.js';
import { badConfigMap } from './modes/bad-configmap.js';
import { crashLoopBackOff, failingProbe, oomKilled, podUnresponsive } from './modes/failing-container.js';
import { missingImage, podEnded, podStarting, podStuck, unschedulable } from './modes/not-started.js';
import { noEndpoints, objectChanged } from './modes/objects.js';
import { badRollout, stuckRollout } from './modes/rollout.js';
import { upstreamUnreachable } from './modes/upstream.js';
import { fullVolume, unboundVolume } from './modes/volumes.js';
import { POD_ACTIONS, POD_CHECK, ROLLOUT_CHECK, SERVICE_CHECK, WORKLOADS_API } from './names.js';
import { listBackgroundQueries, parseReport, summarizeReport } from './queries.js';
import { addPodsToQuorum } from './quorum.js';
import { buildPodActions } from './repair/actions.js';
import { buildWorkloadClassifiers, KUBECTL_GUARD } from './repair/classifiers.js';
import { describeDefinition } from './repair/describe.js';
import { listChangedConfigMaps } from './repair/plan.js';
import { refuseForGood } from './repair/refusals.js';
import type { WithPods } from './state.js';

const PROMPT_CONTEXT = `The nodes run in Kubernetes pods, so there are no shell commands for them. \`GET /pods/NAME\` on the API \`${WORKLOADS_API}\` returns a pod's
status, its events (newest first), its volume claims, and what changed in its pod template and ConfigMaps since they last ran well. For a crash loop, read the
log with \`previous=true\`. Wait while Kubernetes is starting or replacing a pod.
<!-- repair -->
Repair pods with an action, whose target is the node, or else with a change whose object is "kind/name". A pod without a controller is never changed or replaced, but the objects that it uses can be.
A field is such as spec.template.spec.containers[web].env[MODE].value or spec.ports[0].targetPort. Broken pods are replaced for you, so add restart-rollout only if ready pods
must reread a ConfigMap. You may patch resources, env, ports, probes (also type and headers), the rollout strategy (for Recreate, set all of spec.strategy),
enableServiceLinks, DNS options, anti-affinity and spread, and mount a new emptyDir, but not over or under a data, Secret or host mount. Two approvers are needed
for a new image, command or ConfigMap mount, nodeSelector, other affinity, tolerations, name servers, hostAliases, autoscaler metrics, and an exposed Service's
targetPort or selector. Quotas, limit ranges, network policies, pod labels and annotations, priority and Secret references can only be restored. RBAC, security
contexts, service accounts, bound claims, host access and exposing a Service are refused.
<!-- end -->`;

/** Causes come before the symptoms that they explain. */
const MODES = [
  stuckRollout,
  badConfigMap,
  badRollout,
  fullVolume,
  unboundVolume,
  upstreamUnreachable,
  failingProbe,
  oomKilled,
  crashLoopBackOff,
  missingImage,
  unschedulable,
  podStuck,
  podEnded,
  podUnresponsive,
  podStarting,
];

export function contributePods(
  members: Pick<Members<WithPods>, 'quorum'>,
  getState: () => WithPods | null,
): Contribution<WithPods> {
  const quorum = (state: WithPods) => addPodsToQuorum(members.quorum(state), state);
  const getLatest = () => {
    const state = getState();
    return state && { state, quorum: quorum(state) };
  };
  const actions = buildPodActions(quorum);
  return {
    name: 'kubernetes',
    isPlatform: true,
    rulesVersion: 'pods-5',
    checks: [POD_READY, ROLLOUT_PROGRESS, SERVICE_ENDPOINTS],
    symptoms: [podNotReady, defineSymptom('workload-failing', [SERVICE_CHECK, ROLLOUT_CHECK])],
    modes: [objectChanged, noEndpoints, ...MODES.map((mode) => toFailureMode(mode, actions))],
    listLinks: (state) => ({
      serves: listWorkloads(state).flatMap(({ services = [] }) =>
        services.map(({ name }) => `${name}.${state.kubernetes.namespace}.svc`),
      ),
      names: listWorkloads(state).flatMap(({ namedServices = [] }) => namedServices),
      calls: listWorkloads(state).flatMap(({ upstream }) =>
        upstream ? `${upstream.name}.${upstream.namespace}.svc` : [],
      ),
    }),
    commandClassifiers: [KUBECTL_GUARD],
    httpClassifiers: buildWorkloadClassifiers(getLatest),
    tools: [WORKLOADS_API],
    promptContext: PROMPT_CONTEXT,
    summary: (state) => [summarizePods(state)],
    health: PODS_HEALTH,
    getParameters(state, target) {
      const pod = findPod(state, target)?.pod.name;
      return { namespace: state.kubernetes.namespace, ...(pod && { pod }) };
    },
    missingSources: ({ kubernetes: { workloads } }) =>
      workloads.known
        ? workloads.value
            .flatMap(({ servicesError: error }) =>
              error ? { name: 'Kubernetes Services', reason: error.reason, unavailable: error.isDenied } : [],
            )
            .slice(0, 1)
        : [{ name: 'Kubernetes', reason: workloads.reason, unavailable: false }],
    ownsCall: (call) => call.kind === 'http' && call.api === WORKLOADS_API,
    describeResponse(_, body) {
      const report = parseReport(body);
      return report && summarizeReport(report);
    },
    condenseResponse: () => null,
    maskResponse: (_, body) => body,
    chooseCompared,
    leadingQueries({ service, state, violations }) {
      const compared = chooseCompared(
        service,
        state,
        sortBySeverity(violations).map(({ target }) => target),
      );
      return compared && 'hasDiffApi' in state ? [buildDiffCall(compared)] : [];
    },
    tuneCheck: waitForStartingPods,
    refuseAction,
    assessPodEffect,
    refineQuorum: addPodsToQuorum,
    refineIdentity: getIdentityFacts,
    refineQueries(usual, ticket) {
      const targets = sortBySeverity(ticket.violations).flatMap(({ target }) => target ?? []);
      const { objects, logs } = listBackgroundQueries(ticket.state, targets);
      if (!targets.some((target) => findPod(ticket.state, target))) return [...objects, ...usual, ...logs];
      return [...objects, ...listCandidates(ticket).flatMap(({ queries }) => queries), ...logs, ...usual].filter(
        ({ kind }) => kind === 'http',
      );
    },
    overrule: listUrgentCandidates,
  };
}

function refuseAction(action: NamedAction<WithPods>, state: WithPods, target: Target): string | null {
  const found = findPod(state, target);
  if (!found || action.playbookStep) return null;
  if (POD_ACTIONS.some((name) => name === action.name))
    return found.workload.kind === 'pod' ? refuseToReplace(found.pod.name) : null;
  return 'changes' in action || action.needsHost || action.call(target, state)?.kind === 'shell'
    ? refuseForGood(`${target} runs in a pod, so Kubernetes manages its process`, 'use an action for pods')
    : null;
}

const podNotReady: Symptom<WithPods> = {
  name: 'pod-not-ready',
  matches: (violations) => violations.find(({ invariant }) => invariant === POD_CHECK)?.target ?? null,
  leadsTo({ service, violations }) {
    const lead = findSymptom(
      service.symptoms,
      violations.filter(({ invariant }) => invariant !== POD_CHECK),
    );
    return lead ? [lead] : [];
  },
};

/**
 * While a pod is not ready, Kubernetes explains its node's trouble. The exception is a critical outage that the service
 * can repair itself with HTTP calls, such as by a failover, which takes priority over repairing the pod.
 */
function listUrgentCandidates(
  inquiry: Inquiry<WithPods>,
  explain: Explain<WithPods>,
): readonly CandidateCause<WithPods>[] | null {
  const { service, state, target, violations } = inquiry;
  if ((findPod(state, target)?.pod.health.kind ?? 'ready') === 'ready') return null;
  const critical = violations.filter(
    (one) => one.severity === 'critical' && one.target === target && one.invariant !== POD_CHECK,
  );
  const lead = findSymptom(service.symptoms, critical);
  return (lead ? explain(lead) : [])
    .filter(({ repair, queries }) => repair && queries.every(({ kind }) => kind === 'http'))
    .map((candidate) => ({ ...candidate, explainsOthers: true }));
}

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
    ...(isPlaceholder(pod)
      ? []
      : [{ fact: 'pod', value: `${pod.name} (${pod.uid?.slice(0, 8) ?? 'missing'})`, compare: 'equal' } as const]),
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
  const unready = listPods(state).find(({ pod }) => pod.health.kind !== 'ready');
  return `Kubernetes: ${describeReadiness(workloads.value)}${unready ? `; ${describePod(unready.pod)}` : ''}`;
}

/** An alert, or a failure of the whole service, may name no pod. */
function chooseCompared(
  service: Pick<Members<WithPods>, 'describeNodes'>,
  state: WithPods,
  targets: readonly (Target | null)[],
): Target | undefined {
  const hosted = service.describeNodes?.(state).map(({ name }) => name) ?? [];
  const named = targets
    .flatMap((target) => target ?? [])
    .find((target) => hosted.includes(target) || findWorkload(state, target));
  if (named !== undefined) return hosted.includes(named) ? undefined : named;
  const workload = listPods(state).find(({ pod }) => pod.health.kind !== 'ready')?.workload ?? listWorkloads(state)[0];
  return workload && hosted.length === 0 ? formatWorkload(workload) : undefined;
}
