import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { FactKind } from '../../../src/domain/drift/comparison.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, RepairPlan } from '../../../src/subject/candidate.js';
import { buildFirewallJobsQuery, buildHostStateQuery, buildNftQuery } from '../../shared/host-diagnostics/state.js';
import { open, refuted, supported, undecided } from '../../shared/verdicts/assessment.js';
import { buildHostFaultTarget } from '../actions/host-faults.js';
import type { CauseName } from '../causes.js';
import { PROGRAMS } from '../processes.js';
import {
  checkHostFaults,
  HOST_FAULT_KINDS,
  type HostFault,
  type HostFaultKind,
  listHostFaultsAffecting,
  locateHostFault,
} from '../state/host-faults.js';
import { findStore, getTimings, isResponding } from '../state/lookup.js';
import { getHostState } from '../state/volumes.js';
import type { TikvState } from '../state.js';
import {
  buildLinkFlappingCandidate,
  findFlappingLink,
  findUnstableLink,
  isPossiblyFlapping,
} from './flapping-candidate.js';

type TikvCandidate = CandidateCause<TikvState>;

/** Causes whose symptoms, seen from outside the host, resemble those of a firewall rule or traffic shaper. */
const HOST_FAULT_LOOKALIKES: readonly CauseName[] = [
  'link-loss',
  'peer-link-loss',
  'link-slow',
  'cpu-starved',
  'grpc-paused',
];

/**
 * Adds firewall rules, traffic shapers and a flapping link as candidate causes if the hosts can be queried. Finding one
 * of these faults rules out other causes with similar symptoms, such as CPU starvation.
 */
export function withHostFaultCandidates(
  store: Target,
  clusterState: TikvState,
  candidates: readonly TikvCandidate[],
): readonly TikvCandidate[] {
  const node = locateHostFault(clusterState, store);
  const unit = clusterState.units?.find((one) => one.node === node);
  if (!unit || !clusterState.hosts) return candidates;
  const hostQuery = buildHostStateQuery(unit, PROGRAMS);
  const { obstacles } = checkHostFaults(clusterState, node, 'packet-filter');
  const isOfNft = obstacles.some(({ removal }) => removal?.remove.startsWith('nft '));
  return [
    buildHostFaultCandidate('packet-filter', {
      store,
      node,
      clusterState,
      hostQuery: isOfNft ? buildNftQuery(unit) : hostQuery,
    }),
    buildHostFaultCandidate('slow-queue', { store, node, clusterState, hostQuery }),
    buildLinkFlappingCandidate(unit, clusterState),
    ...candidates.map((candidate) =>
      HOST_FAULT_LOOKALIKES.some((name) => name === candidate.cause.class)
        ? refuteIfHostFault(hostQuery, { store, node, candidate })
        : candidate,
    ),
  ];
}

/**
 * Wraps a candidate cause so that it is refuted while a network fault on the host of `node` explains the symptoms. If
 * that host's link may be flapping, the cause is neither confirmed nor refuted yet.
 */
const refuteIfHostFault = (
  hostQuery: ShellCall,
  { store, node, candidate }: { readonly store: Target; readonly node: Target; readonly candidate: TikvCandidate },
): TikvCandidate => ({
  ...candidate,
  assess(facts) {
    const assessed = candidate.assess(facts);
    const isObstructed = HOST_FAULT_KINDS.some((kind) => listHostFaultsAffecting(facts.state, store, kind).length > 0);
    const found = isObstructed || findFlappingLink(facts.state, node);
    if (assessed.status === 'refuted') return assessed;
    // A store that is catching up after a link drop can look starved of CPU. Doubt `cpu-starved` only if the host
    // reported a link drop. An unresponsive host is not enough, because CPU starvation can cause that too.
    const mayBeLink =
      candidate.cause.class === 'cpu-starved'
        ? findUnstableLink(facts.state, node) !== undefined
        : isPossiblyFlapping(facts.state, node);
    if (!found && mayBeLink) return open(0.3, `the host of ${node} may have briefly lost its link`);
    if (!found) return assessed;
    const evidenceId = facts.getResponse(hostQuery)?.evidence.id ?? null;
    return refuted(`a network fault on the host of ${node} explains the symptoms`, {
      against: [evidenceId, facts.stateId],
    });
  },
});

const HOST_FAULT_LABELS: Readonly<
  Record<
    HostFaultKind,
    { readonly what: string; readonly action: string; readonly decides: string; readonly byHand: string }
  >
> = {
  'packet-filter': {
    what: 'firewall rule',
    action: 'delete-filter-rule',
    decides: '`iptables-save -c` and `nft -a list ruleset` as root',
    byHand:
      'Medic does not delete a rule that also blocks other sources, or whose comment says that it must be kept. If the block is unintended, insert a rule above it that accepts traffic from the cluster member',
  },
  'slow-queue': {
    what: 'traffic shaper',
    action: 'delete-queue',
    decides: '`tc -s qdisc show`',
    byHand:
      'Medic will not delete this traffic shaper because the deletion could not be rolled back: raise the rate limit, or delete the shaper with `tc`',
  },
};

const REVERTED_CHANGES: Readonly<Record<HostFaultKind, readonly FactKind[]>> = {
  'packet-filter': ['iptables', 'nftables'],
  'slow-queue': ['qdisc'],
};

const MAX_FILES_SHOWN = 3;
const MAX_HOST_FAULTS_SHOWN = 3;

interface HostFaultContext {
  /** The store that the ticket is about. */
  readonly store: Target;
  /** The node whose host is suspected of having the fault. */
  readonly node: Target;
  readonly clusterState: TikvState;
  readonly hostQuery: ShellCall;
}

function buildHostFaultCandidate(
  kind: HostFaultKind,
  { store, node, clusterState, hostQuery }: HostFaultContext,
): TikvCandidate {
  const { what, decides } = HOST_FAULT_LABELS[kind];
  const found = listForRepair(clusterState, { store, node, kind });
  const isRule = kind === 'packet-filter' && found.length > 0;
  const origin = isRule ? buildFirewallJobsQuery(hostQuery.host) : null;
  return {
    cause: { class: kind, target: node },
    claim: `a ${what} on ${node} disrupts its traffic with other nodes`,
    queries: [hostQuery, ...(origin ? [origin] : [])],
    assess(facts) {
      const answer = facts.getResponse(hostQuery);
      const now = listForRepair(facts.state, { store, node, kind });
      if (!answer) return assessBeforeQuery(kind, now, facts.state);
      const ids = [answer.evidence.id, facts.stateId];
      if (now.length === 0) {
        const doubt =
          checkHostFaults(facts.state, node, kind).doubt ?? explainPossibleExternalBlock(facts.state, store, kind);
        if (doubt !== null) return undecided(`not checked: ${doubt}`, { checkNext: `${decides} on ${node}` });
        return refuted(`no ${what} on ${node} disrupts its traffic with other members`, { against: ids });
      }
      const owner = origin && facts.getResponse(origin);
      const files = owner?.evidence.exit === 0 ? owner.body.trim().split('\n').slice(0, MAX_FILES_SHOWN) : [];
      const by = files.length > 0 ? `; a job in ${files.join(', ')} may add the rule again` : '';
      const because = describeHostFaults(kind, now) + by;
      const assessment = supported(0.97, because, { for: [...ids, by === '' ? null : (owner?.evidence.id ?? null)] });
      return now.some(({ isIntermittent }) => isIntermittent) ? markIntermittent(assessment, facts.state) : assessment;
    },
    ...(found.length > 0 && found.every(({ removal }) => removal)
      ? { repair: planRemoval(kind, found), reverts: REVERTED_CHANGES[kind] }
      : {}),
  };
}

/**
 * Assesses a possible firewall rule or traffic shaper before the investigation has queried the host. If monitoring has
 * already found one, it is marked as an intermittent cause, because packet loss and delay come and go. The ticket then
 * stays open even if its symptoms briefly disappear.
 */
function assessBeforeQuery(kind: HostFaultKind, measured: readonly HostFault[], state: TikvState): Assessment {
  if (measured.length === 0) return open(0.3, "the node's host has not been queried yet");
  return markIntermittent(open(0.6, describeHostFaults(kind, measured)), state);
}

const markIntermittent = (assessment: Assessment, state: TikvState): Assessment => ({
  ...assessment,
  returnsWithinMs: getTimings(state).disconnectedMs,
});

/**
 * Lists the firewall rules or traffic shapers that one repair plan removes. These are all the faults on the host of
 * `node`, plus the faults on other hosts that affect `store`. The list is empty unless a fault on the host of `node`
 * affects `store`.
 */
function listForRepair(
  state: TikvState,
  { store, node, kind }: Pick<HostFaultContext, 'store' | 'node'> & { readonly kind: HostFaultKind },
): readonly HostFault[] {
  const against = listHostFaultsAffecting(state, store, kind);
  if (!against.some((one) => one.node === node)) return [];
  return [...checkHostFaults(state, node, kind).obstacles, ...against.filter((one) => one.node !== node)];
}

/**
 * Explains why a firewall may be keeping Medic itself from reaching a running store, or returns `null`. Medic measures
 * only connections between members, so it cannot rule this out.
 */
function explainPossibleExternalBlock(state: TikvState, name: Target, kind: HostFaultKind): string | null {
  const store = findStore(state, name);
  if (kind !== 'packet-filter' || !store || !getHostState(state, name)?.traffic?.mayBlockOutsiders) return null;
  if (store.witness.known && store.witness.value.state !== 'running') return null;
  const isStatusShut = store.reach.known && !isResponding(store.reach.value);
  const isClientShut = store.clientPort.known && store.clientPort.value.kind !== 'open';
  return isStatusShut || isClientShut
    ? `Medic cannot reach a port of ${name}, and the firewall on that host drops some connections from outside the cluster`
    : null;
}

function describeHostFaults(kind: HostFaultKind, found: readonly HostFault[]): string {
  const { what, byHand } = HOST_FAULT_LABELS[kind];
  const kept = found.filter(({ removal }) => !removal);
  const shown = [...kept, ...found.filter(({ removal }) => removal)].slice(0, MAX_HOST_FAULTS_SHOWN);
  return [
    ...shown.map(({ node, name, evidence }) => `the ${what} \`${name}\` on ${node} disrupts traffic: ${evidence}`),
    ...(found.length > shown.length ? [`${found.length - shown.length} more also disrupt traffic`] : []),
    ...(kept.length > 0 ? [byHand] : []),
  ].join('; ');
}

function planRemoval(kind: HostFaultKind, found: readonly HostFault[]): RepairPlan {
  const { what, action } = HOST_FAULT_LABELS[kind];
  const nodes = [...new Set(found.map(({ node }) => node))].join(', ');
  const opening = found.some(({ opensPort }) => opensPort)
    ? 'deleting the rule also opens the port to addresses outside the cluster; '
    : '';
  return {
    title: `delete ${found.length === 1 ? `the ${what}` : `${found.length} ${what}s`} on ${nodes}`,
    wouldHaveRefuted: `evidence that traffic between cluster members is healthy, or that no ${what} on ${nodes} affects it`,
    effect: `traffic between ${nodes} and the other nodes flows again`,
    risk: `${opening}the ${what} may be intentional; it can be restored exactly as it was`,
    steps: found.map((one) => ({ kind: 'action', action, target: buildHostFaultTarget(one) })),
  };
}
