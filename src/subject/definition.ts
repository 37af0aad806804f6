import { type Call, listDistinctCalls } from '../domain/diagnosis/query.js';
import type { Violation } from '../domain/monitor/violation.js';
import { parseStoredState } from '../domain/stored-text.js';
import type { NamedAction } from './action.js';
import type { Contribution } from './contribution.js';
import type { DiagnosedService, Symptom } from './failure-mode.js';
import { findOutage } from './health.js';
import type { HealthCheck } from './health-check.js';
import type { Operations } from './operations.js';
import { raiseDuringOutage } from './outage-severity.js';
import type { Queries } from './queries.js';
import type { Sources } from './sources.js';

/** Everything that Medic knows about one service: a flat list of contributions, and their combined parts. */
export interface ServiceDefinition<P> extends DiagnosedService<P>, Sources<P>, Queries<P>, Operations<P> {
  readonly contributions: readonly Contribution<P>[];
  /** The IDs of the modes for which `isUpstream` is set. */
  readonly upstream: readonly string[];
  readonly rulesVersion: string;
  initialQueries(violations: readonly Violation[], state: P): readonly Call[];
}

/**
 * Combines contributions. Lists are joined in order. Where only one answer can apply, such as a command's class or a
 * node's description, the later contribution has the first say.
 */
export function defineService<P>(name: string, contributions: readonly Contribution<P>[]): ServiceDefinition<P> {
  const latestFirst = contributions.toReversed();
  const platformFirst = contributions.toSorted((a, b) => Number(!a.isPlatform) - Number(!b.isPlatform));
  const join = <T>(get: (one: Contribution<P>) => readonly T[] | undefined, order = contributions) =>
    order.flatMap((one) => get(one) ?? []);
  const latest = <K extends keyof Contribution<P>>(part: K) => latestFirst.find((one) => one[part])?.[part];
  const findFormatter = (part: 'describeResponse' | 'condenseResponse' | 'maskResponse', call: Call) =>
    latestFirst.find((one) => one[part] && (one.ownsCall?.(call) ?? true));
  const [quorum, identity] = [latest('quorum'), latest('identity')];
  if (!quorum || !identity) throw new Error(`no contribution to ${name} says who its members are`);
  const modes = join((one) => one.modes);
  const service: ServiceDefinition<P> = {
    name,
    contributions,
    rulesVersion: contributions.flatMap((one) => one.rulesVersion ?? []).join(' '),

    nodes: latest('nodes'),
    processStatus: latest('processStatus'),
    describeNodes: latest('describeNodes'),
    getParameters: (state, target) =>
      Object.assign({}, ...contributions.map((one) => one.getParameters?.(state, target))),
    identity: (state, target) =>
      contributions.reduce(
        (facts, one) => one.refineIdentity?.(facts, state, target) ?? facts,
        identity(state, target),
      ),
    expectations: (state) => join((one) => one.expectations?.(state)),
    quorum: (state) =>
      contributions.reduce((groups, one) => one.refineQuorum?.(groups, state) ?? groups, quorum(state)),

    summary: (state) => join((one) => one.summary?.(state)),
    clients: latest('clients'),
    missingSources: (state) => join((one) => one.missingSources?.(state), platformFirst),
    alertNames: latest('alertNames'),
    defaultSettings: latest('defaultSettings'),

    commandClassifiers: join((one) => one.commandClassifiers, latestFirst),
    httpClassifiers: join((one) => one.httpClassifiers, latestFirst),
    tools: join((one) => one.tools),
    get promptContext() {
      return contributions.flatMap((one) => one.promptContext ?? []).join('\n\n');
    },
    fetchToolListings: latest('fetchToolListings'),
    exampleHostCommands: () => join((one) => one.exampleHostCommands?.()),
    checkAliases: latest('checkAliases'),
    describeResponse: (call, body) => findFormatter('describeResponse', call)?.describeResponse?.(call, body) ?? null,
    condenseResponse: (call, body) => findFormatter('condenseResponse', call)?.condenseResponse?.(call, body) ?? null,
    maskResponse: (call, body) => findFormatter('maskResponse', call)?.maskResponse?.(call, body) ?? body,
    initialQueries: (violations, state) => listInitialQueries(service, violations, state),

    checks: raiseDuringOutage(
      join(listChecks, platformFirst).flatMap((check) => tuneCheck(check, contributions) ?? []),
      (state) => findOutage(service, state),
    ),
    symptoms: join(listSymptoms, platformFirst),
    modes,
    upstream: modes.flatMap(({ id, isUpstream }) => (isUpstream ? id : [])),

    actions: [...new Set(join(listActions))].map((action) => addRefusals(action, contributions)),
    exemptActions: join((one) => one.exemptActions),
    stepAccess: latest('stepAccess'),
    playbooks: join((one) => one.playbooks),
    disabledPlaybooks: join((one) => one.disabledPlaybooks),
    getSettingAccess: latest('getSettingAccess'),
    adminCalls: join((one) => one.adminCalls),
    findOperation: latest('findOperation'),
    resolveStatement: latest('resolveStatement'),
    assessPodEffect: latest('assessPodEffect'),
    managedFiles: join((one) => one.managedFiles),
  };
  return service;
}

/** Adds contributions at the end of a service's list. `Q` is the cluster state with the keys that they add to it. */
export const extendService = <P, Q = P>(
  { name, contributions }: ServiceDefinition<P>,
  ...more: readonly Contribution<Q>[]
): ServiceDefinition<P> =>
  defineService(name, [...contributions, ...(more as readonly unknown[] as Contribution<P>[])]);

export const serializeState = <P>({ contributions }: ServiceDefinition<P>, state: P): string =>
  JSON.stringify(contributions.find((one) => one.storage)?.storage?.write(state) ?? state);

export function parseState<P>({ contributions }: Pick<ServiceDefinition<P>, 'contributions'>, json: string): P {
  const stored = parseStoredState(json);
  return (contributions.find((one) => one.storage)?.storage?.read(stored) ?? stored) as P;
}

const listChecks = <P>({ checks = [], modes = [] }: Contribution<P>): readonly HealthCheck<P>[] => [
  ...checks,
  ...modes.flatMap(({ check }) => check ?? []),
];

const listActions = <P>({ actions = [], modes = [] }: Contribution<P>): readonly NamedAction<P>[] => [
  ...actions,
  ...modes.flatMap((mode) => mode.actions ?? []),
];

const listSymptoms = <P>({ symptoms = [], modes = [] }: Contribution<P>): readonly Symptom<P>[] => [
  ...symptoms,
  ...modes.flatMap(({ check }) => (check ? defineSymptom<P>(check.name, [check.name]) : [])),
];

/** Defines the symptom that one of `checks` fails. If several do, the first in the list supplies the target. */
export const defineSymptom = <P>(name: string, checks: readonly string[]): Symptom<P> => ({
  name,
  matches: (violations) =>
    checks.flatMap((check) =>
      violations.flatMap(({ invariant, target }) => (invariant === check && target) || []),
    )[0] ?? null,
});

const tuneCheck = <P>(original: HealthCheck<P>, contributions: readonly Contribution<P>[]): HealthCheck<P> | null =>
  contributions.reduce<HealthCheck<P> | null>(
    (check, one) => (check && one.tuneCheck ? one.tuneCheck(check) : check),
    original,
  );

function addRefusals<P>(action: NamedAction<P>, contributions: readonly Contribution<P>[]): NamedAction<P> {
  if (!contributions.some((one) => one.refuseAction)) return action;
  return {
    ...action,
    precondition(state, target) {
      const [reason] = contributions.flatMap((one) => one.refuseAction?.(action, state, target) ?? []);
      return reason === undefined ? action.precondition(state, target) : { verdict: 'no', reason };
    },
  };
}

function listInitialQueries<P>(service: ServiceDefinition<P>, violations: readonly Violation[], state: P): Call[] {
  const ticket = { service, violations, state };
  const calls = service.contributions.reduce<readonly Call[]>(
    (earlier, one) => [
      ...(one.leadingQueries?.(ticket) ?? []),
      ...(one.refineQueries?.(earlier, ticket) ?? earlier),
      ...(one.initialQueries?.(ticket) ?? []),
    ],
    [],
  );
  return listDistinctCalls(calls);
}
