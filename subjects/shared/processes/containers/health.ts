import { toStep } from '../../../../src/domain/changes/describe.js';
import { buildDiffCall } from '../../../../src/domain/drift/comparison.js';
import { getComparison } from '../../../../src/domain/drift/recorded.js';
import type { Target } from '../../../../src/domain/ids.js';
import { getValueOrNull } from '../../../../src/domain/monitor/reading.js';
import { isAlert } from '../../../../src/domain/monitor/violation.js';
import type { Assessment, Facts, RepairPlan } from '../../../../src/subject/candidate.js';
import type { Contribution } from '../../../../src/subject/contribution.js';
import type { FailureMode } from '../../../../src/subject/failure-mode.js';
import type { HealthCheck } from '../../../../src/subject/health-check.js';
import type { NodeView } from '../../node-view.js';
import { open, refuted, supported, withFacts } from '../../verdicts/assessment.js';
import { broken, checkEach, PASSED, unknownWithout } from '../../verdicts/check.js';
import { no, unknown } from '../../verdicts/verdict.js';
import { shortenLogLine } from '../log-errors.js';
import type { Service } from '../manager.js';
import { hasDied, isCollateralStop } from '../status.js';
import { findUpstream } from './upstream.js';

const CHECK = 'container-healthy';

export interface ContainerView<P> extends NodeView<P> {
  /** Omitted for a data store, whose own failure modes decide on restarts, and whose upstreams are its own members. */
  canReload?(state: P, node: Target): boolean;
}

/** Adds the engine's own health check, and the causes behind it, to a service that runs in containers. */
export function contributeContainers<P>(view: ContainerView<P>, units: () => readonly Service[]): Contribution<P> {
  const isGone: FailureMode<P>['isGone'] = (state, node) => {
    const { health } = getStatus(view, state, node) ?? {};
    if (health?.state === 'starting') return unknown(`the health check of ${node} has not passed yet`);
    return health?.state === 'unhealthy' ? no(describeHealth(node, health.output)) : view.checkServing(state, node);
  };
  const modes = [
    defineUnhealthy(view),
    defineUpstreamMode(view, units, 'moved'),
    defineUpstreamMode(view, units, 'down'),
  ];
  return {
    name: 'containers',
    rulesVersion: 'containers-1',
    checks: [defineCheck(view, units)],
    symptoms: [
      {
        name: CHECK,
        // Any other check of the node says more about what is wrong.
        matches: (violations) =>
          violations.find(
            ({ invariant, target }) =>
              invariant === CHECK &&
              !violations.some((one) => one.invariant !== CHECK && one.target === target && !isAlert(one)),
          )?.target ?? null,
      },
    ],
    modes: modes.map((mode) => ({ ...mode, isGone })),
  };
}

function getStatus<P>(view: NodeView<P>, state: P, node: Target) {
  const found = view.find(state, node);
  return found && getValueOrNull(found.process);
}

const describeHealth = (node: Target, output: string): string =>
  `${node} fails its container's health check: ${output}`;

const defineCheck = <P>(view: NodeView<P>, units: () => readonly Service[]): HealthCheck<P> => ({
  name: CHECK,
  title: 'no container is unhealthy',
  use: 'files',
  optional: true,
  unavailableReason: 'it applies only to a running container that has a health check',
  lags: true,
  check: (state) =>
    checkEach(
      CHECK,
      units().flatMap(({ node, engine }) => {
        const found = engine && view.find(state, node);
        return found ? { name: node, process: found.process } : [];
      }),
      ({ name, process }) => {
        if (!process.known) return unknownWithout(process);
        const { health } = process.value;
        return health?.state === 'unhealthy' ? broken('high', describeHealth(name, health.output)) : PASSED;
      },
    ),
});

function gatherFacts<P>(view: NodeView<P>, facts: Facts<P>, node: Target) {
  const { health } = getStatus(view, facts.state, node) ?? {};
  const { comparison, id = null } = getComparison(facts, node) ?? {};
  const failing = health?.state === 'unhealthy' ? health : undefined;
  const upstream = comparison && findUpstream(comparison, failing?.output);
  const clues = [
    ...(failing ? [{ text: `the health check says: ${failing.output}`, id: facts.stateId }] : []),
    ...(upstream && upstream.line !== failing?.output
      ? [{ text: `the log says: ${shortenLogLine(upstream.line)}`, id }]
      : []),
  ];
  return { failing, comparison, id, upstream, clues };
}

function planRestart(node: Target, canReload: boolean): Pick<RepairPlan, 'title' | 'risk' | 'steps'> {
  return canReload
    ? {
        title: `reload ${node}`,
        risk: 'this also applies any edit to its configuration',
        steps: [toStep({ kind: 'run-operation', name: 'reload' }, node)],
      }
    : {
        title: `restart ${node}`,
        risk: `${node} drops its connections, and whatever it holds only in memory`,
        steps: [toStep({ kind: 'control-unit', operation: 'restart' }, node)],
      };
}

const defineUnhealthy = <P>(view: ContainerView<P>): Omit<FailureMode<P>, 'isGone'> => ({
  id: 'container-unhealthy',
  title: 'a container fails its own health check',
  advice:
    "Start from the health check's output and the container's log. If they name another service, check that first.",
  explains: [CHECK],
  diagnose: ({ target: node }) => ({
    claim: `${node} fails its container's health check`,
    isSymptom: true,
    queries: [buildDiffCall(node)],
    assess(facts): Assessment {
      const { failing, comparison, id, upstream, clues } = gatherFacts(view, facts, node);
      if (!failing) return refuted(`the engine does not report ${node} as unhealthy`, { against: [facts.stateId] });
      const found = withFacts(supported(0.8, describeHealth(node, failing.output), { for: [id] }), ...clues);
      // If the check has failed ever since the last start, a restart has already been tried.
      const isHung = failing.hasPassed && /timeout|timed out/i.test(failing.output) && !upstream;
      const isAlone = comparison?.container?.peers.every(({ state }) => state !== 'down');
      const isUnchanged = comparison?.differences.every(
        (one) => one.wasHealthyWith || one.definesContainer || one.kind === 'entry',
      );
      if (!view.canReload || !isHung || !isAlone || !isUnchanged || comparison?.dependencies.dataDirs.length)
        return found;
      const wouldHaveRefuted = 'a change to the container, or a log that blames another service';
      return { ...found, repair: { ...planRestart(node, false), wouldHaveRefuted, effect: `${node} responds again` } };
    },
  }),
});

const UPSTREAM_MODES = {
  moved: {
    id: 'stale-upstream-address',
    title: 'a container still uses the old address of another',
    advice: 'Reload or restart it. To prevent this, make it resolve the name again at run time.',
  },
  down: {
    id: 'upstream-container-down',
    title: 'a container needs another that is not running',
    advice: 'Bring the other container back first. Restarting this one does not help until then.',
  },
} as const;

/** Above a process that died, and below a change that explains the failure. */
const UPSTREAM_CONFIDENCE = 0.955;

const defineUpstreamMode = <P>(
  view: ContainerView<P>,
  units: () => readonly Service[],
  kind: 'moved' | 'down',
): Omit<FailureMode<P>, 'isGone'> => ({
  ...UPSTREAM_MODES[kind],
  explains: 'any',
  diagnose({ state, target: node, violations, rivals }) {
    if (violations.every(({ risk }) => risk)) return [];
    const status = getStatus(view, state, node);
    const hasCrashed = status && hasDied(status) && status.signal === null && !isCollateralStop(status);
    if (!view.canReload || !(status?.state === 'running' || (kind === 'down' && hasCrashed))) return [];
    return {
      claim: kind === 'moved' ? `${node} uses an old address of its upstream` : `an upstream of ${node} is down`,
      explainsOthers: true,
      queries: [buildDiffCall(node)],
      assess(facts): Assessment {
        const { comparison, id, upstream, clues } = gatherFacts(view, facts, node);
        if (!comparison) return open(0.1, `the log of ${node} has not been read`);
        if (upstream?.kind === 'unexplained')
          return open(0.3, `${node} cannot connect, and no other container shows why`, { for: [id] });
        if (upstream?.kind !== kind || units().some(({ name }) => name === upstream.peer.name))
          return refuted(`the errors of ${node} point to no such container`, { against: [id] });
        // A program's own failure mode knows better whether the lost connection matters.
        const own = hasCrashed ? [] : rivals.filter((one) => !one.isSymptom || one.isFailureMode);
        if (own.some((one) => one.cause.class !== 'crash-loop' && one.assess(facts).status === 'supported'))
          return open(0.3, `${node} cannot reach ${upstream.peer.name}, but another cause fits`, { for: [id] });
        const { name, ips } = upstream.peer;
        const claim =
          upstream.kind === 'moved'
            ? `${node} still connects to ${upstream.ip}, but ${name} has started since and is at ${ips[0]}`
            : `${node} cannot reach ${name}, which is not running`;
        const found = { ...withFacts(supported(UPSTREAM_CONFIDENCE, claim, { for: [id] }), ...clues), claim };
        if (kind === 'down') return found;
        const plan = planRestart(node, view.canReload?.(facts.state, node) === true);
        const wouldHaveRefuted = 'a container that serves the logged address, or an upstream that is down';
        return { ...found, repair: { ...plan, wouldHaveRefuted, effect: `${node} looks up ${name} again` } };
      },
    };
  },
});

/** The same check and causes without any nodes, for listing and tuning them. */
export const CONTAINER_KNOWLEDGE = contributeContainers<unknown>(
  { find: () => null, checkServing: () => unknown('there are no nodes') },
  () => [],
);
