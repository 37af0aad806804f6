import type { ShellCall } from '../../../../src/domain/diagnosis/query.js';
import type { FactKind } from '../../../../src/domain/drift/comparison.js';
import type { Target } from '../../../../src/domain/ids.js';
import { negateVerdict } from '../../../../src/domain/monitor/reading.js';
import { type Action, defineAction, getTargetItem, getTargetNode } from '../../../../src/subject/action.js';
import type { Assessment, Facts, RepairPlan } from '../../../../src/subject/candidate.js';
import type { ModeCandidate } from '../../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../../src/subject/health-check.js';
import { open, refuted, supported, undecided, withFacts } from '../../verdicts/assessment.js';
import { no, unknown, yes } from '../../verdicts/verdict.js';
import type { Removal } from '../firewall/ruleset.js';
import type { HostTraffic } from '../traffic.js';
import {
  findUnit,
  getHostState,
  getTimeoutMs,
  type HostsState,
  type HostView,
  listOnePerHost,
  type Suspect,
} from '../view.js';

/** Firewall rules or traffic shapers: things on a host that stand in the way of traffic, and that can be deleted. */
export interface ObstacleKind {
  readonly id: string;
  readonly what: string;
  readonly action: string;
  /** The commands with which a person can look for one. */
  readonly listedBy: string;
  /** Says why Medic leaves some in place, and what to do instead. */
  readonly byHand: string;
  readonly reverts: readonly FactKind[];
  find(traffic: HostTraffic, state: HostsState, node: Target): Search;
}

/** One that is shown to disrupt traffic between members. */
export interface Obstacle {
  /** A node on the host that has it. */
  readonly node: Target;
  /** For example, `INPUT -s 10.0.1.4/32 -j DROP` or `host0 tbf rate 256Kbit burst 1600b lat 262ms`. */
  readonly name: string;
  readonly evidence: string;
  readonly affects: readonly Target[];
  /** `null` if its kind's action must not delete it, or could not restore it. */
  readonly removal: Removal | null;
  /** Why the action must not delete it, and what else may. */
  readonly objection?: string;
  /** Replaces the `byHand` of its kind. */
  readonly byHand?: string;
  /** True if deleting it also lets in addresses outside the cluster. */
  readonly opensPort?: boolean;
  /** True if it lets some traffic through, so that its symptoms come and go with chance or load. */
  readonly isIntermittent: boolean;
}

/** A kind of obstacle is ruled out on a host only if `obstacles` is empty and `doubt` is `null`. */
export interface Search {
  /** In the order in which to delete them. */
  readonly obstacles: readonly Obstacle[];
  /** The reason why the search may have missed one. */
  readonly doubt: string | null;
}

export function searchHost(kind: ObstacleKind, state: HostsState, node: Target): Search {
  const traffic = getHostState(state, node)?.traffic;
  return traffic
    ? kind.find(traffic, state, node)
    : { obstacles: [], doubt: `the host of ${node} could not be queried` };
}

/** Lists the obstacles on any host that affect a node. Those on its own host come first. */
export function listAffecting(kind: ObstacleKind, state: HostsState, node: Target): readonly Obstacle[] {
  const ownHost = findUnit(state, node)?.host;
  const others = listOnePerHost(state.units).flatMap((unit) => (unit.host === ownHost ? [] : unit.node));
  return [node, ...others]
    .flatMap((at) => searchHost(kind, state, at).obstacles)
    .filter(({ affects }) => affects.includes(node));
}

export function diagnoseObstacle<P extends HostsState>(
  kind: ObstacleKind,
  view: HostView<P>,
  state: P,
  suspect: Suspect,
): ModeCandidate<P> {
  const found = listForRepair(kind, state, suspect);
  const byHand = listManualSteps(kind, found);
  return {
    cause: { class: kind.id, target: suspect.node },
    claim: `a ${kind.what} on ${suspect.node} disrupts its traffic with other nodes`,
    queries: [suspect.hostQuery],
    ...(byHand.length > 0 && { advice: `${byHand.join('. ')}.` }),
    assess: (facts) => assessObstacle(kind, view, facts, suspect),
    ...(found.length > 0 &&
      found.every(({ removal }) => removal) && { repair: planRemoval(kind, found), reverts: kind.reverts }),
  };
}

function assessObstacle<P extends HostsState>(
  kind: ObstacleKind,
  view: HostView<P>,
  { state, stateId, getResponse }: Facts<P>,
  suspect: Suspect,
): Assessment {
  const { node, hostQuery } = suspect;
  const answer = getResponse(hostQuery);
  const ids = [answer?.evidence.id ?? null, stateId];
  const found = listForRepair(kind, state, suspect);
  if (found.length > 0) {
    const because = describeObstacles(kind, found);
    const quoted = found.slice(0, 1).flatMap(({ node: at, name, evidence }) => [
      {
        text: `the ${kind.what} on ${at}${found.length > 1 ? `, one of ${found.length},` : ''} is`,
        quote: name,
        id: answer?.body.includes(name) ? answer.evidence.id : stateId,
      },
      { text: evidence, id: stateId },
    ]);
    // Loss and delay come and go, so the ticket stays open until the host is queried, even if its symptoms disappear.
    const mayReturn = !answer || found.some(({ isIntermittent }) => isIntermittent);
    return {
      ...(answer ? withFacts(supported(0.97, because, { for: ids }), ...quoted) : open(0.6, because)),
      ...(mayReturn && { returnsWithinMs: getTimeoutMs(view, state) }),
      outranks: view.network.lookalikes,
    };
  }
  if (!answer) return open(0.3, "the node's host has not been queried yet");
  const { doubt } = searchHost(kind, state, node);
  return doubt === null
    ? refuted(`no ${kind.what} on ${node} disrupts its traffic with other members`, { against: ids })
    : leaveUnchecked(kind, node, doubt);
}

export const leaveUnchecked = ({ listedBy }: ObstacleKind, node: Target, doubt: string): Assessment =>
  undecided(`not checked: ${doubt}`, { checkNext: `${listedBy} on ${node}` });

/**
 * Lists what one plan removes: every obstacle on the suspected host, and those on other hosts that affect the victim.
 * The list is empty unless one on the suspected host affects the victim.
 */
export function listForRepair(kind: ObstacleKind, state: HostsState, { victim, node }: Suspect): readonly Obstacle[] {
  const affecting = listAffecting(kind, state, victim);
  if (!affecting.some((one) => one.node === node)) return [];
  return [...searchHost(kind, state, node).obstacles, ...affecting.filter((one) => one.node !== node)];
}

const MAX_SHOWN = 3;

const listManualSteps = (kind: ObstacleKind, found: readonly Obstacle[]): readonly string[] => [
  ...new Set(found.flatMap(({ removal, byHand = kind.byHand }) => (removal ? [] : byHand))),
];

function describeObstacles(kind: ObstacleKind, found: readonly Obstacle[]): string {
  const { what } = kind;
  const kept = found.filter(({ removal }) => !removal);
  const shown = [...kept, ...found.filter(({ removal }) => removal)].slice(0, MAX_SHOWN);
  return [
    ...shown.map(({ node, name, evidence }) => `the ${what} \`${name}\` on ${node} disrupts traffic: ${evidence}`),
    ...(found.length > shown.length ? [`${found.length - shown.length} more also disrupt traffic`] : []),
    ...listManualSteps(kind, found),
  ].join('; ');
}

const OPENS_PORT = 'deleting the rule also opens the port to addresses outside the cluster';

function planRemoval({ what, action }: ObstacleKind, found: readonly Obstacle[]): RepairPlan {
  const nodes = [...new Set(found.map(({ node }) => node))].join(', ');
  const opening = found.some(({ opensPort }) => opensPort) ? `${OPENS_PORT}; ` : '';
  return {
    title: `delete ${found.length === 1 ? `the ${what}` : `${found.length} ${what}s`} on ${nodes}`,
    wouldHaveRefuted: `evidence that traffic between cluster members is healthy, or that no ${what} on ${nodes} affects it`,
    effect: `traffic between ${nodes} and the other nodes flows again`,
    risk: `${opening}the ${what} may be deliberate`,
    steps: found.map(({ node, name }) => ({ kind: 'action', action, target: `${node} ${name}` })),
  };
}

/** A model takes a bare refusal for a ban on every kind of step, so this names the action and the reason. */
export const explainNoRemoval = ({ action }: ObstacleKind, { objection }: Obstacle): string =>
  `${action} does not apply, because ${objection ?? 'it could not be rolled back'}`;

/** Defines the action that deletes exactly one obstacle. Its target is a node, a space and the obstacle's name. */
export function defineRemoval(kind: ObstacleKind): Action<HostsState> {
  const { what } = kind;
  const search = (state: HostsState, target: Target) => searchHost(kind, state, getTargetNode(target));
  const find = (state: HostsState, target: Target) =>
    search(state, target).obstacles.find(({ name }) => name === getTargetItem(target));
  const isHarmful = (state: HostsState, target: Target): CheckVerdict => {
    const found = find(state, target);
    if (found) return yes(`the ${what} disrupts traffic between members: ${found.evidence}`);
    const { obstacles, doubt } = search(state, target);
    if (obstacles.length === 0 && doubt !== null) return unknown(doubt);
    const shown = obstacles.map((one) => `; \`${one.name}\` does disrupt that traffic`).join('');
    return no(`there is no evidence that the targeted ${what} disrupts traffic between cluster members${shown}`);
  };
  return defineAction({
    name: kind.action,
    describe: (target) => `delete the ${what} \`${getTargetItem(target)}\` on the host of ${getTargetNode(target)}`,
    usage: `delete a ${what} that the cluster state lists; the target is its text in backticks there`,
    cures: [kind.id],
    removesBlock: true,
    needsHost: true,
    // In any other order, a deletion would move the position to which the next one's rollback returns it.
    canFollow(state, previous, target) {
      const names = search(state, target).obstacles.map(({ name }) => name);
      const at = names.indexOf(getTargetItem(previous));
      return at >= 0 && at < names.indexOf(getTargetItem(target));
    },
    precondition(state, target) {
      const found = find(state, target);
      if (found?.removal === null) return no(explainNoRemoval(kind, found));
      const harm = isHarmful(state, target);
      // The command comes from the measurement, so without one there is nothing for a person to approve.
      return harm.verdict === 'unknown'
        ? no(`there is no evidence that the ${what} disrupts traffic: ${harm.reason}`)
        : harm;
    },
    requiresApproval: (state, target) => (find(state, target)?.opensPort ? OPENS_PORT : null),
    call(target, state) {
      const removal = find(state, target)?.removal;
      return removal ? buildRootCall(state, target, removal.remove) : null;
    },
    inverse(state, target) {
      const removal = find(state, target)?.removal;
      if (!removal) return { kind: 'none', why: `there is no such ${what}` };
      return {
        kind: 'restore',
        describe: 'restore the deleted firewall rule or traffic shaper in its original position',
        call: buildRootCall(state, target, removal.restore),
      };
    },
    isDone: (state, target) => negateVerdict(isHarmful(state, target)),
  });
}

function buildRootCall(state: HostsState, target: Target, command: string): ShellCall {
  const node = getTargetNode(target);
  const { host = node, sudo } = findUnit(state, node) ?? {};
  return { kind: 'shell', host, command: `${sudo ? 'sudo -n ' : ''}${command}` };
}

export function checkCleared(
  { what }: ObstacleKind,
  node: Target,
  { obstacles: [first], doubt }: Search,
): CheckVerdict {
  if (first) return no(`\`${first.name}\` on ${node} still disrupts traffic: ${first.evidence}`);
  if (doubt !== null) return unknown(doubt);
  return yes(`there is no evidence that a ${what} on ${node} disrupts traffic between cluster members`);
}
