import type { Target } from '../../../src/domain/ids.js';
import { asksToKeep } from '../../../src/domain/text/keep-note.js';
import type { Removal } from '../../shared/host-diagnostics/firewall/ruleset.js';
import type { HostTraffic, RuleFinding } from '../../shared/host-diagnostics/traffic.js';
import type { TikvState } from '../state.js';
import { describeNetworkQuality, getNetworkQuality } from './round-trips.js';
import { getHostState } from './volumes.js';

/**
 * `packet-filter` is a firewall rule that blocks connections between members. `slow-queue` is a traffic shaper that
 * delays a host's traffic.
 */
export type HostFaultKind = 'packet-filter' | 'slow-queue';

export const HOST_FAULT_KINDS: readonly HostFaultKind[] = ['packet-filter', 'slow-queue'];

/** A firewall rule or traffic shaper that is shown to disrupt traffic between members. */
export interface HostFault {
  /** A node on the host that has the firewall rule or traffic shaper. */
  readonly node: Target;
  /**
   * The firewall rule or traffic shaper as text, such as `INPUT -s 10.0.1.4/32 -j DROP` or `host0 tbf rate 256Kbit
   * burst 1600b lat 262ms`.
   */
  readonly name: string;
  /** The measurement that shows that traffic is disrupted. */
  readonly evidence: string;
  /** The nodes whose connections this fault disrupts. */
  readonly affects: readonly Target[];
  /**
   * The commands that delete and restore the rule or shaper. `null` if Medic must not delete it, or could not restore
   * it.
   */
  readonly removal: Removal | null;
  /** True if deleting the firewall rule also lets in addresses outside the cluster. */
  readonly opensPort: boolean;
  /** True if the fault lets some traffic through, so that its symptoms come and go with chance or load. */
  readonly isIntermittent: boolean;
}

/**
 * The result of checking a node's host for one kind of host fault. That kind is ruled out if `obstacles` is empty and
 * `doubt` is `null`.
 */
export interface HostFaultCheck {
  /** The faults that were found, in the order in which to delete them. */
  readonly obstacles: readonly HostFault[];
  /** The reason why the check may have missed a fault, or `null` if the check was conclusive. */
  readonly doubt: string | null;
}

export function checkHostFaults(state: TikvState, node: Target, kind: HostFaultKind): HostFaultCheck {
  const traffic = getHostState(state, node)?.traffic;
  if (!traffic) return { obstacles: [], doubt: `the host of ${node} could not be queried` };
  return kind === 'packet-filter' ? checkRules(state, node, traffic) : checkQueues(state, node, traffic);
}

/**
 * Finds the firewall rules that block traffic between members. The rules are listed in the order in which to delete
 * them, from the last position to the first. A rollback restores them in the opposite order, so each rule can be
 * inserted at its recorded position.
 */
function checkRules(state: TikvState, node: Target, { rules, rulesGap }: HostTraffic): HostFaultCheck {
  const blocking = rules.filter(({ status }) => status === 'blocks').sort((a, b) => b.position - a.position);
  const unclear =
    rules.find(({ status }) => status === 'suspected') ?? rules.find(({ status }) => status === 'unverified');
  return {
    obstacles: blocking.map((rule) => ({
      node,
      name: rule.name,
      evidence: rule.evidence,
      affects: rule.connections.flatMap(({ from, to }) => [from, to]),
      removal: rule.scope === 'other' || isAllowlist(state, rule) || asksToKeep(rule.name) ? null : rule.removal,
      opensPort: rule.scope === 'ports',
      isIntermittent: rule.isRandom === true,
    })),
    doubt:
      rulesGap ?? (unclear ? `the firewall rule \`${unclear.name}\` may block traffic: ${unclear.evidence}` : null),
  };
}

/**
 * Checks whether a firewall rule is the catch-all deny rule at the end of an allowlist. A rule is treated as such if it
 * closes a port but some stores can still connect.
 */
function isAllowlist({ units = [], health }: TikvState, { scope, connections }: RuleFinding): boolean {
  const getHost = (name: Target) => units.find((unit) => unit.node === name)?.host;
  const targets = new Set(connections.map(({ to }) => getHost(to)));
  const sources = new Set(connections.map(({ from }) => getHost(from)));
  const getsPast = (host?: string) => host !== undefined && !targets.has(host) && !sources.has(host);
  return scope === 'ports' && targets.size === 1 && health.stores.some(({ name }) => getsPast(getHost(name)));
}

/**
 * Finds the traffic shapers that disrupt traffic. A shaper counts only while it is delaying packets and the host's
 * round trips are worse than those of other hosts.
 */
function checkQueues(state: TikvState, node: Target, { queues, rulesGap }: HostTraffic): HostFaultCheck {
  if (queues === null) return { obstacles: [], doubt: `the traffic shapers on the host of ${node} could not be read` };
  const networkQuality = getNetworkQuality(state, node);
  const isHarmed = networkQuality !== null && (networkQuality.isSlow || networkQuality.isLossy);
  const queueFaults = queues.flatMap(({ name, activity, removal }): HostFault[] =>
    activity !== null && isHarmed
      ? [
          {
            node,
            name,
            evidence: `the shaper ${activity}, and ${describeNetworkQuality(node, networkQuality)}`,
            affects: [node],
            removal,
            opensPort: false,
            isIntermittent: true,
          },
        ]
      : [],
  );
  if (queueFaults.length > 0) return { obstacles: queueFaults, doubt: null };
  if (networkQuality !== null && !isHarmed) return { obstacles: queueFaults, doubt: null };
  const [queue] = queues;
  const unclear =
    queue &&
    `the traffic shaper \`${queue.name}\` is on the route to other members, but there is no evidence that it delays traffic`;
  return { obstacles: queueFaults, doubt: unclear ?? (isHarmed ? rulesGap : null) };
}

/** Returns the host faults of one kind, on any host, that affect a node. Those on its own host come first. */
export function listHostFaultsAffecting(state: TikvState, node: Target, kind: HostFaultKind): readonly HostFault[] {
  const { units = [] } = state;
  const ownHost = units.find((unit) => unit.node === node)?.host;
  const otherHosts = new Map(units.flatMap((unit) => (unit.host === ownHost ? [] : [[unit.host, unit.node] as const])));
  return [node, ...otherHosts.values()]
    .flatMap((at) => checkHostFaults(state, at, kind).obstacles)
    .filter(({ affects }) => affects.includes(node));
}

/**
 * Chooses the host to inspect for faults that affect `node`, and returns a node on that host. Prefers a host with a
 * confirmed fault, then one with a firewall rule that may apply to the connections of `node`.
 */
export function locateHostFault(state: TikvState, node: Target): Target {
  const [shown] = HOST_FAULT_KINDS.flatMap((kind) => listHostFaultsAffecting(state, node, kind));
  if (shown) return shown.node;
  const mayApply = (at: Target) =>
    getHostState(state, at)?.traffic?.rules.some(({ connections }) =>
      connections.some(({ from, to }) => from === node || to === node),
    );
  const others = (state.units ?? []).map((unit) => unit.node);
  return [node, ...others].find(mayApply) ?? node;
}

const MAX_LISTED = 40;

/**
 * Returns one line about the firewall rules and traffic shapers that disrupt or may disrupt traffic, or no line if
 * there are none.
 */
export function summarizeHostFaults(state: TikvState): readonly string[] {
  const nodes = [...new Map(state.units?.map(({ host, node }) => [host, node])).values()];
  const parts = nodes.flatMap((node) => {
    const found = HOST_FAULT_KINDS.flatMap((kind) => checkHostFaults(state, node, kind).obstacles);
    const doubtful = getHostState(state, node)?.traffic?.rules.find(({ status }) => status === 'suspected');
    return [
      ...found.map(
        ({ name, removal }) => `\`${node} ${name}\` disrupts traffic${removal ? '' : ', but Medic must not delete it'}`,
      ),
      ...(doubtful ? [`\`${node} ${doubtful.name}\` was not checked`] : []),
    ];
  });
  const more = parts.length > MAX_LISTED ? `; and ${parts.length - MAX_LISTED} more` : '';
  return parts.length === 0 ? [] : [`firewalls and shapers: ${parts.slice(0, MAX_LISTED).join('; ')}${more}`];
}
