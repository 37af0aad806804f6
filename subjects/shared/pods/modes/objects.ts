import { describeChange } from '../../../../src/domain/changes/describe.js';
import {
  buildDiffCall,
  buildFactCall,
  type Difference,
  parseObjectFact,
} from '../../../../src/domain/drift/comparison.js';
import { getComparison } from '../../../../src/domain/drift/recorded.js';
import type { Target } from '../../../../src/domain/ids.js';
import { toOneLine } from '../../../../src/domain/text/plain-text.js';
import type { Facts, RepairPlan } from '../../../../src/subject/candidate.js';
import type { FailureMode } from '../../../../src/subject/failure-mode.js';
import type { CauseVerdict } from '../../../../src/subject/health-check.js';
import { open, supported, withFacts } from '../../verdicts/assessment.js';
import { no, unknown } from '../../verdicts/verdict.js';
import { checkReady, SYMPTOM } from '../diagnosis.js';
import { findPod, findWorkload, formatWorkload, listAffectedWorkloads } from '../lookup.js';
import { getPodFacts } from '../queries.js';
import { describeReason } from '../reasons.js';
import type { WithPods } from '../state.js';

/** Something that Kubernetes shows to be wrong, with the differences that would directly cause it. */
interface Signal {
  readonly text: string;
  isCausedBy(object: string, field: string): boolean;
}

/** `field` is empty for a whole object. */
const SERVICE_FAULTS = {
  deleted: { field: /^$/, advice: 'Create the Service again. If it was removed on purpose, close this ticket' },
  selector: { field: /^spec\.selector/, advice: "Make the Service's selector match the pods' labels" },
  port: { field: /^spec\.ports/, advice: "Set the Service's targetPort to a port on which the pods listen" },
  empty: { field: /^spec\.selector/, advice: 'Check kube-controller-manager, which maintains the endpoints' },
} as const;

function listWorkloadSignals(state: WithPods, own: Target): readonly (Signal & { readonly advice: string })[] {
  const workload = findWorkload(state, own);
  if (!workload || formatWorkload(workload) !== own) return [];
  if (workload.replicas === 0 && workload.kind !== 'daemonset')
    return [
      {
        text: `${own} is scaled to 0`,
        advice: `Unless it was stopped on purpose, scale ${own} up again`,
        isCausedBy: (object, field) => object === own && field === 'spec.replicas',
      },
    ];
  return (workload.services ?? []).flatMap(({ name, problem }) => {
    if (!problem) return [];
    const fault = SERVICE_FAULTS[problem.kind];
    const isWantedLabel = (field: string) =>
      problem.labels?.includes(/^spec\.template\.metadata\.labels[.["]+([^\]"]+)/.exec(field)?.[1] ?? '') === true;
    return {
      text: `service/${name} ${problem.message}`,
      advice: fault.advice,
      isCausedBy: (object: string, field: string) =>
        object === own ? isWantedLabel(field) : object === `service/${name}` && fault.field.test(field),
    };
  });
}

function listSignals(facts: Facts<WithPods>, target: Target): readonly Signal[] {
  const pod = findPod(facts.state, target)?.pod;
  const own = listWorkloadSignals(facts.state, target);
  const report = pod?.health.kind === 'stuck' && getPodFacts(facts, pod);
  if (!report) return own;
  const text = describeReason(report);
  const missing = /configmap "([\w.-]+)" not found/.exec(text)?.[1];
  return [...own, { text, isCausedBy: (object, field) => object === `configmap/${missing}` && field === '' }];
}

function checkServing(state: WithPods, target: Target): CauseVerdict {
  const workloads = listAffectedWorkloads(state, target);
  const [signal] = workloads.flatMap((one) => listWorkloadSignals(state, formatWorkload(one)));
  const error = workloads.find(({ servicesError }) => servicesError?.isDenied === false)?.servicesError;
  if (error) return unknown(error.reason);
  return signal ? no(signal.text) : checkReady(state, target);
}

export const noEndpoints: FailureMode<WithPods> = {
  id: 'no-endpoints',
  title: "a Service does not lead to the workload's pods, or the workload is scaled to 0",
  explains: 'any',
  isGone: checkServing,
  diagnose({ state, target }) {
    const [signal] = listWorkloadSignals(state, target);
    if (!signal) return [];
    const { text: claim, advice } = signal;
    return {
      claim,
      advice,
      queries: [],
      explainsOthers: true,
      assess: ({ stateId }) => supported(SYMPTOM, claim, { for: [stateId] }),
    };
  },
};

export const objectChanged: FailureMode<WithPods> = {
  id: 'object-changed',
  title: 'a Kubernetes object was changed or deleted, and Kubernetes shows the failure in that very place',
  advice: 'Give the object its healthy values again, also in the manifest or chart that defines it',
  explains: 'any',
  isGone: checkServing,
  diagnose({ state, target }) {
    const workload = findWorkload(state, target);
    if (!workload || !('hasDiffApi' in state)) return [];
    if (formatWorkload(workload) !== target && findPod(state, target)?.pod.health.kind !== 'stuck') return [];
    return {
      claim: `an object that ${target} depends on was changed`,
      queries: [buildDiffCall(target)],
      explainsOthers: true,
      assess(facts) {
        const recorded = getComparison(facts, target);
        if (!recorded) return open(0.1, `${target} has not been compared with its healthy state`);
        const signals = listSignals(facts, target);
        const findSignal = ({ name, current }: Difference) => {
          const { object, field = '' } = parseObjectFact(name);
          return field === '' && current !== null ? undefined : signals.find((one) => one.isCausedBy(object, field));
        };
        const [first, ...rest] = recorded.comparison.differences.filter(findSignal);
        const signal = first && findSignal(first);
        if (!first || !signal) return open(0.1, 'no difference that Medic can restore explains the failure');
        const change = [first, ...rest].map(describeDifference).join('; ');
        const found = supported(0.95, `${change}, and ${signal.text}`, {});
        return {
          ...withFacts(found, { text: change, id: recorded.id }, { text: signal.text, id: facts.stateId }),
          claim: describeDifference(first),
          repair: buildRestore(target, [first, ...rest]),
        };
      },
    };
  },
};

function describeDifference({ name, healthy, current, changedBy }: Difference): string {
  const [from, to] = [healthy, current].map((value) => toOneLine(value ?? 'unset', 80));
  const what = parseObjectFact(name).field ? `changed from ${from} to ${to}` : 'deleted';
  return `${name} was ${what}${changedBy ? ` by ${changedBy}` : ''}`;
}

function buildRestore(target: Target, differences: readonly [Difference, ...Difference[]]): RepairPlan {
  const places = differences.map(({ name }) => parseObjectFact(name));
  const steps = [...new Set(places.map(({ object }) => object))].map((object) => {
    const fields = places.flatMap((one) => (one.object === object && one.field) || []);
    const change = { kind: 'restore-object', object, ...(fields.length > 0 && { fields }) } as const;
    return { kind: 'change', describe: describeChange(change), change, target } as const;
  });
  return {
    title: steps.map(({ describe }) => describe).join(', and '),
    wouldHaveRefuted: 'an object that matches its healthy version',
    effect: 'this change is reverted; other differences are left alone',
    risk: 'the change may have been deliberate, and whatever made it may make it again',
    probe: { call: buildFactCall(target, differences[0]), faultWhen: { result: 'contains', text: 'differs' } },
    steps,
  };
}
