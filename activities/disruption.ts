import { readUnitAndDependents, type UnitFacts } from '../src/changes/dependent-units.js';
import { readComparison } from '../src/changes/healthy-state.js';
import { findStepReach } from '../src/changes/step-reach.js';
import type { DisruptedUnit, Disruption, SmallerStep } from '../src/domain/approval/disruption.js';
import type { Step, StepPolicyDecision } from '../src/domain/approval/proposal.js';
import { nameUnit } from '../src/domain/changes/describe.js';
import { isPathChange } from '../src/domain/changes/prepared.js';
import { listSoleHolders, nameProcess } from '../src/domain/drift/processes.js';
import { isReloadable } from '../src/drift/rules/activation.js';
import type { SelfScope } from '../src/policy/classifiers/self.js';
import type { UnitControl } from '../src/policy/unit-commands.js';
import { findAction } from '../src/subject/plan.js';
import type { PolicyEvaluation } from '../workflows/activity-contract.js';
import {
  HOST_WIDE_UNIT,
  type HostSurvey,
  limitSurvey,
  listResidents,
  listServicesOn,
  type Resident,
  readInTime,
  runsIn,
} from './residents.js';
import { getClassifierRules, getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

interface DisruptionDeps {
  readonly subjectContexts: SubjectContexts;
  readonly self: SelfScope;
}

interface Survey extends DisruptionDeps, HostSurvey {
  readonly plan: readonly Step[];
}

const SURVEY_MS = 8_000;

/** Adds what each step interrupts to the decisions on a plan that a person may be asked to approve. */
export async function addDisruptions(
  deps: DisruptionDeps,
  own: SubjectContext,
  { ruling, proposal, steps }: Pick<PolicyEvaluation, 'ruling' | 'proposal' | 'steps'>,
): Promise<readonly StepPolicyDecision[]> {
  if (ruling.kind !== 'needs-approval' && ruling.kind !== 'unproven') return steps;
  const survey = { ...deps, plan: proposal.steps, ...limitSurvey(SURVEY_MS) };
  return Promise.all(
    steps.map(async (decision, at) => {
      const step = proposal.steps[at] as Step;
      const owner = step.service === undefined ? own : getSubjectContext(deps.subjectContexts, step.service);
      return { ...decision, disruption: await surveyStep({ ...survey, own: owner }, step, decision) };
    }),
  );
}

async function surveyStep(survey: Survey, step: Step, decision: StepPolicyDecision): Promise<Disruption> {
  const { own, self } = survey;
  const { controls, unknownOn, isComplete } = findStepReach(step, decision, getClassifierRules(own, self));
  const found = await Promise.all(controls.map((control) => surveyControl(survey, step, control)));
  const stopped = [
    ...(decision.stops ?? []).map((node) => ({ service: own.subject.name, node })),
    ...found.flatMap(({ nodes }) => nodes),
  ];
  const isDeclaredHarmless = findAction(own.subject, step.action)?.playbookStep?.stopsNothing;
  const exposed = (isDeclaredHarmless ? [] : unknownOn)
    .flatMap((host) => listServicesOn(survey, host))
    .map(({ subject }) => subject.name)
    .filter((name) => name !== own.subject.name || !decision.stops);
  return {
    units: controls.length > 0 ? found.flatMap(({ units }) => units) : await surveyOperation(survey, step, decision),
    nodes: [...new Map(stopped.map((one) => [`${one.service} ${one.node}`, one])).values()],
    mayStop: [...new Set([...exposed, ...found.flatMap(({ mayStop }) => mayStop)])].filter(
      (name) => !stopped.some(({ service }) => service === name),
    ),
    isComplete: isComplete && found.every((one) => one.isComplete),
  };
}

/** A service's own `restart` operation may restart its program without its unit. */
async function surveyOperation(
  survey: Survey,
  step: Step,
  { stops = [] }: StepPolicyDecision,
): Promise<DisruptedUnit[]> {
  const change = step.change?.change;
  if (change?.kind !== 'run-operation' || change.name !== 'restart' || step.call.kind !== 'shell') return [];
  const { own, signal } = survey;
  const node = (await readInTime(survey, own.listNodes?.(signal)))?.find(({ name }) => stops.includes(name));
  if (!node) return [];
  const hasRestarted = await hasSeenRestart(survey, { service: own, node });
  return [{ name: own.subject.name, host: step.call.host, operation: 'restart', hasRestarted }];
}

async function surveyControl(survey: Survey, step: Step, control: UnitControl): Promise<Disruption> {
  const { host, manager, name, operation } = control;
  const isSystemd = manager.startsWith('systemd');
  const shell = isSystemd ? survey.own.hosts.get(host) : undefined;
  const [residents, read] = await Promise.all([
    listResidents(survey, host),
    readInTime(survey, shell && readUnitAndDependents(shell, control, survey.signal)),
  ]);
  const all: readonly UnitFacts[] = read ?? [{ names: [name], isRunning: true, canReload: false }];
  const running = all.filter(({ isRunning }) => isRunning);
  const listIn = ({ names }: UnitFacts) => residents.filter(({ node }) => node && runsIn(node, manager, names));
  const stopped = running.flatMap(listIn);
  // A container can also be named by its ID.
  const isComplete = isSystemd ? Boolean(read) && !HOST_WIDE_UNIT.test(name) : stopped.length > 0;
  const unsure = residents.filter(({ node }) => !isComplete || !node || node.runner.kind === 'unknown');
  const describe = async (unit: UnitFacts): Promise<DisruptedUnit> => {
    const named = { name: nameUnit({ name: unit.names[0], manager }), host, operation };
    if (operation === 'stop') return named;
    const [hasRestarted, smallerStep] = await Promise.all([
      hasSeenRestart(survey, listIn(unit)[0]),
      unit === all[0] ? findSmallerStep(survey, step, unit, listIn(unit)[0]) : undefined,
    ]);
    return { ...named, hasRestarted, smallerStep };
  };
  return {
    units: await Promise.all(running.filter((unit) => unit === all[0] || listIn(unit).length > 0).map(describe)),
    nodes: stopped.flatMap(({ service, node }) => (node ? { service: service.subject.name, node: node.name } : [])),
    mayStop: unsure.map(({ service }) => service.subject.name),
    isComplete: isComplete && unsure.length === 0,
  };
}

/** Medic watches only the units of nodes, so it has seen no other unit restart. */
const hasSeenRestart = async (survey: Survey, resident: Resident | undefined): Promise<boolean | undefined> =>
  resident?.node ? readInTime(survey, resident.service.hasRestarted?.(resident.node)) : false;

async function findSmallerStep(
  survey: Survey,
  step: Step,
  unit: UnitFacts,
  resident: Resident | undefined,
): Promise<SmallerStep | undefined> {
  const { own, plan, signal } = survey;
  const paths = plan.flatMap(({ change }) => (change && isPathChange(change.change) ? change.change.path : []));
  // A running process keeps what a link led to when it started, such as the folder of a release.
  const switchesLink = plan.some(({ change }) => change?.change.kind === 'set-symlink');
  if (switchesLink || !paths.every(isReloadable)) return undefined;
  const isOwn = resident?.service.subject.name === own.subject.name;
  const node = (isOwn && resident.node?.name) || step.change?.node || step.target;
  const comparison = own.listNodes && (await readInTime(survey, readComparison(own.observer, node, signal)));
  const processes = paths.length === 0 ? comparison?.processes : undefined;
  const held = listSoleHolders(processes).find(({ holder }) =>
    isOwn ? processes?.own.includes(holder) : unit.names.includes(holder.unit ?? ''),
  );
  if (held) return { kind: 'end-process', process: nameProcess(held.holder), deletedFile: held.path };
  return unit.canReload || (isOwn && comparison?.canReload) ? { kind: 'reload' } : undefined;
}
