import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../src/domain/ids.js';
import { formatCountWithNoun, formatFirst } from '../../../src/domain/render/format-values.js';
import type { Contribution } from '../../../src/subject/contribution.js';
import type { FailureMode } from '../../../src/subject/failure-mode.js';
import { isDown } from '../node-view.js';
import type { Service } from '../processes/manager.js';
import { allOf } from '../verdicts/verdict.js';
import { buildHostFaultClassifiers } from './classifiers.js';
import { condenseHostState } from './condense.js';
import { parseIptables } from './firewall/iptables.js';
import { LIST_NFT, parseNftables } from './firewall/nftables.js';
import { isDropRule, listRules, type Ruleset } from './firewall/ruleset.js';
import { defineDiskFull } from './modes/disk-full.js';
import { linkFlapping } from './modes/link-flapping.js';
import { explainNoRemoval, listAffecting, type Obstacle, searchHost } from './modes/obstacle.js';
import { FIREWALL_RULE, packetFilter } from './modes/packet-filter.js';
import { slowQueue, TRAFFIC_SHAPER } from './modes/slow-queue.js';
import { listShaperNames } from './queue.js';
import { buildHostStateQuery } from './state.js';
import {
  findUnit,
  getHostState,
  type HostsState,
  type HostView,
  listOnePerHost,
  type NetworkMode,
  type Suspect,
} from './view.js';

/**
 * Contributes the ways in which a host fails its nodes. They need the `hosts` that `inspectHosts` adds to the state.
 *
 * @param listUnits - Omitted for a lab, whose nodes run on Medic's own machine: its network must never be changed.
 */
export function contributeHosts<P extends HostsState>(
  view: HostView<P>,
  listUnits?: () => readonly Service[],
): Contribution<P> {
  return {
    name: 'hosts',
    rulesVersion: 'hosts-3',
    modes: [...[packetFilter, slowQueue, linkFlapping].map((mode) => applyMode(mode, view)), defineDiskFull(view)],
    commandClassifiers: listUnits ? buildHostFaultClassifiers(listUnits) : [],
    summary: summarizeObstacles,
    ownsCall: (call) => call.kind === 'shell' && (call.command.includes('iptables-save') || isNftListing(call)),
    condenseResponse: condenseHostState,
    describeResponse: (call, body) => {
      const firewall =
        call.kind === 'shell' && isNftListing(call)
          ? describeDropRules('nftables', parseNftables(body))
          : describeDropRules('iptables', parseIptables(body));
      const shapers = listShaperNames(body);
      if (shapers.length === 0) return firewall;
      return `tc has ${formatCountWithNoun(shapers.length, 'traffic shaper')}: ${formatFirst(shapers)}${firewall ? `; ${firewall}` : ''}`;
    },
  };
}

const applyMode = <P extends HostsState>(mode: NetworkMode, view: HostView<P>): FailureMode<P> => ({
  ...mode,
  explains: view.network.explains,
  diagnose({ state, target }) {
    const suspect = findSuspect(view, state, target);
    return suspect ? mode.diagnose(view, state, suspect) : [];
  },
  // A lab's nodes have no hosts of their own.
  isGone: (state, node) => allOf(view.checkServing(state, node), ...(state.units ? [mode.isGone(state, node)] : [])),
});

const KINDS = [FIREWALL_RULE, TRAFFIC_SHAPER];

/**
 * Prefers a host with a confirmed obstacle to the victim's traffic, then one with a firewall rule that may apply to it.
 * Returns `null` if the hosts were not inspected, or if the process is down, which no network fault explains.
 */
function findSuspect<P extends HostsState>(view: HostView<P>, state: P, victim: Target): Suspect | null {
  const status = view.find(state, victim);
  if (!state.hosts || (status && isDown(status))) return null;
  const mayApply = (at: Target) =>
    getHostState(state, at)?.traffic?.rules.some(({ connections }) =>
      connections.some(({ from, to }) => from === victim || to === victim),
    );
  const node =
    KINDS.flatMap((kind) => listAffecting(kind, state, victim))[0]?.node ??
    [victim, ...(state.units ?? []).map((unit) => unit.node)].find(mayApply) ??
    victim;
  const unit = findUnit(state, node);
  return unit ? { victim, node, hostQuery: buildHostStateQuery(unit, view.programs) } : null;
}

export const listObstacles = (state: HostsState, node: Target): readonly Obstacle[] =>
  KINDS.flatMap((kind) => searchHost(kind, state, node).obstacles);

const MAX_LISTED = 40;

/** Names each obstacle with the target and action by which a model can propose its deletion. */
function summarizeObstacles(state: HostsState): readonly string[] {
  const parts = listOnePerHost(state.hosts && state.units).flatMap(({ node }) => {
    const doubtful = getHostState(state, node)?.traffic?.rules.find(({ status }) => status === 'suspected');
    return [
      ...KINDS.flatMap((kind) =>
        searchHost(kind, state, node).obstacles.map(
          (one) =>
            `\`${node} ${one.name}\` disrupts traffic (${one.removal ? kind.action : explainNoRemoval(kind, one)})`,
        ),
      ),
      ...(doubtful ? [`\`${node} ${doubtful.name}\` was not checked`] : []),
    ];
  });
  const more = parts.length > MAX_LISTED ? `; and ${parts.length - MAX_LISTED} more` : '';
  return parts.length === 0 ? [] : [`firewalls and shapers: ${parts.slice(0, MAX_LISTED).join('; ')}${more}`];
}

const isNftListing = ({ command }: ShellCall): boolean =>
  command.endsWith(LIST_NFT) && !command.includes('iptables-save');

const MAX_RULES_SHOWN = 3;

/** For example, `iptables has 1 drop rule: INPUT -s 10.0.1.4/32 -j DROP (312 packets)`. The busiest rules come first. */
function describeDropRules(firewall: string, ruleset: Ruleset | null): string | null {
  if (!ruleset || (firewall === 'nftables' && ruleset.size === 0)) return null;
  const rules = listRules(ruleset)
    .filter(isDropRule)
    .sort((a, b) => (b.packets ?? 0) - (a.packets ?? 0));
  const queue = listRules(ruleset).find(({ verdict }) => verdict.kind === 'queue');
  if (rules.length === 0)
    return `${firewall} has no drop rules${queue ? `, but passes packets to a program: ${queue.name}` : ''}`;
  const shown = rules
    .slice(0, MAX_RULES_SHOWN)
    .map(({ name, packets }) => name + (packets === null ? '' : ` (${packets} packets)`));
  return `${firewall} has ${formatCountWithNoun(rules.length, 'drop rule')}: ${shown.join('; ')}${rules.length > shown.length ? '; ...' : ''}`;
}
