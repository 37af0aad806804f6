import type { ShellCall } from '../../../../src/domain/diagnosis/query.js';
import type { Target } from '../../../../src/domain/ids.js';
import { asksToKeep } from '../../../../src/domain/text/keep-note.js';
import { getFileName } from '../../../../src/domain/text/plain-text.js';
import type { Assessment } from '../../../../src/subject/candidate.js';
import { addClues } from '../../verdicts/assessment.js';
import { allOf, no } from '../../verdicts/verdict.js';
import { describeNetworkQuality, getNetworkQuality } from '../network-quality.js';
import { buildNftQuery } from '../state.js';
import type { RuleFinding } from '../traffic.js';
import { findUnit, getHostState, type HostsState, type HostView, type NetworkMode } from '../view.js';
import {
  checkCleared,
  defineRemoval,
  diagnoseObstacle,
  leaveUnchecked,
  listForRepair,
  type Obstacle,
  type ObstacleKind,
  searchHost,
} from './obstacle.js';

export const FIREWALL_RULE: ObstacleKind = {
  id: 'packet-filter',
  what: 'firewall rule',
  action: 'delete-filter-rule',
  listedBy: '`iptables-save -c` and `nft -a list ruleset` as root',
  byHand:
    'Medic does not delete a rule that also blocks other sources, or whose comment says that it must be kept. If the block is unintended, insert a rule above it that accepts traffic from the cluster member',
  reverts: ['iptables', 'nftables'],
  find({ rules, rulesGap }, _, node) {
    // The last rule is deleted first. A rollback goes the other way, so each rule returns to its recorded position.
    const blocking = rules.filter(({ status }) => status === 'blocks').sort((a, b) => b.position - a.position);
    const unclear =
      rules.find(({ status }) => status === 'suspected') ?? rules.find(({ status }) => status === 'unverified');
    return {
      obstacles: blocking.map((rule) => toObstacle(node, rule)),
      doubt:
        rulesGap ?? (unclear ? `the firewall rule \`${unclear.name}\` may block traffic: ${unclear.evidence}` : null),
    };
  },
};

function toObstacle(node: Target, rule: RuleFinding): Obstacle {
  const { name, evidence, connections, scope, removal, owner, isRandom = false } = rule;
  const objection = findObjection(rule);
  return {
    node,
    name,
    evidence,
    affects: connections.flatMap(({ from, to }) => [from, to]),
    removal: objection ? null : removal,
    objection,
    ...(owner && { byHand: describeOwnedRule(owner) }),
    opensPort: scope === 'ports',
    isIntermittent: isRandom,
  };
}

function findObjection({ name, owner, scope, removal }: RuleFinding): string | undefined {
  if (asksToKeep(name)) return "the rule's comment asks to keep it";
  if (owner) return `${owner} manages the rule`;
  return scope === 'other' && removal
    ? 'the rule may also block other traffic: if the comparison shows that it is new, revert it with a network change'
    : undefined;
}

const describeOwnedRule = (owner: string): string =>
  owner === 'firewalld'
    ? 'Medic does not delete a rule that firewalld manages. Find its zone with `firewall-cmd --list-all-zones`. Then remove the rich rule or source, or open the port, with `firewall-cmd`, both with and without `--permanent`'
    : `Medic cannot delete the rule, because ${owner} owns its nftables table. Remove the rule through that program`;

const MAX_JOBS_SHOWN = 3;

export const packetFilter: NetworkMode = {
  id: FIREWALL_RULE.id,
  title: 'a firewall rule on a host drops traffic between nodes',
  advice: 'Find out who added the firewall rule, and delete the rule if it is not intended.',
  actions: [defineRemoval(FIREWALL_RULE)],
  diagnose(view, state, suspect) {
    const { victim, node } = suspect;
    const found = listForRepair(FIREWALL_RULE, state, suspect);
    const isOfNft = found.some((one) => one.node === node && (one.byHand || one.removal?.remove.startsWith('nft ')));
    const unit = isOfNft && findUnit(state, node);
    const hostQuery = unit ? buildNftQuery(unit) : suspect.hostQuery;
    const candidate = diagnoseObstacle(FIREWALL_RULE, view, state, { ...suspect, hostQuery });
    const jobsQuery = buildJobsQuery(hostQuery.host);
    return {
      ...candidate,
      queries: found.length > 0 ? [hostQuery, jobsQuery] : [hostQuery],
      assess(facts) {
        const assessed = candidate.assess(facts);
        if (assessed.status === 'refuted') return findBlindSpot(view, facts.state, victim) ?? assessed;
        const jobs = facts.getResponse(jobsQuery);
        if (jobs?.evidence.exit !== 0) return assessed;
        const files = jobs.body.trim().split('\n').slice(0, MAX_JOBS_SHOWN);
        const warn = (names: readonly string[]) => `a job in ${names.join(', ')} may add the rule again`;
        const fact = { text: warn(files.map(getFileName)) };
        return addClues(assessed, [{ text: warn(files), id: jobs.evidence.id, fact }]);
      },
    };
  },
  isGone(state, node) {
    const search = searchHost(FIREWALL_RULE, state, node);
    const traffic = getHostState(state, node)?.traffic;
    // Connections that succeed are enough, even if some rules cannot be evaluated.
    const connects = traffic?.rulesGap === null && traffic.rules.every(({ status }) => status === 'unverified');
    const quality = getNetworkQuality(state, node);
    return allOf(
      checkCleared(FIREWALL_RULE, node, connects ? { ...search, doubt: null } : search),
      ...(quality?.isLossy ? [no(describeNetworkQuality(node, quality))] : []),
    );
  },
};

/** Finds systemd units and cron jobs that change the firewall, and so may restore a deleted rule. */
const buildJobsQuery = (host: string): ShellCall => ({
  kind: 'shell',
  host,
  command: 'grep -rls -e iptables -e "nft " /etc/systemd/system /etc/cron.d',
});

/** A clean host does not rule out a rule at the other end, or one that blocks only Medic, which is not measured. */
function findBlindSpot<P extends HostsState>(view: HostView<P>, state: P, node: Target): Assessment | null {
  const { unreadPeer, mayBlockOutsiders } = getHostState(state, node)?.traffic ?? {};
  const contact = view.find(state, node)?.contact;
  if (mayBlockOutsiders && (contact === 'refused' || contact === 'silent')) {
    const doubt = `Medic cannot reach a port of ${node}, and the firewall on that host drops some connections from outside the cluster`;
    return leaveUnchecked(FIREWALL_RULE, node, doubt);
  }
  if (!unreadPeer) return null;
  return leaveUnchecked(
    FIREWALL_RULE,
    unreadPeer,
    `the firewall of ${unreadPeer}, a peer of ${node}, could not be read`,
  );
}
