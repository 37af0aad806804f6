import type { ShellCall } from '../../../src/domain/diagnosis/query.js';
import type { FactKind } from '../../../src/domain/drift/comparison.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Assessment, CandidateCause, Facts, RepairPlan } from '../../../src/subject/candidate.js';
import type { Contribution } from '../../../src/subject/contribution.js';
import type { FailureMode, Inquiry, ModeCandidate } from '../../../src/subject/failure-mode.js';
import type { CheckVerdict } from '../../../src/subject/health-check.js';
import {
  describeUnstableLink,
  getStableAfterSeconds,
  isFlapping,
  parseInterfaceErrors,
  parseLinkResets,
  type UnstableLink,
} from '../../shared/host-diagnostics/link.js';
import {
  buildFirewallJobsQuery,
  buildHostStateQuery,
  buildLinkResetsQuery,
  buildNftQuery,
  buildStrayFilesQuery,
} from '../../shared/host-diagnostics/state.js';
import type { StrayFile } from '../../shared/host-diagnostics/volume.js';
import type { Service } from '../../shared/processes/manager.js';
import { open, refuted, supported, tooEarly, undecided } from '../../shared/verdicts/assessment.js';
import { allOf, no, unknown, yes } from '../../shared/verdicts/verdict.js';
import { buildHostFaultTarget, deleteFilterRule, deleteQueue } from '../actions/host-faults.js';
import { checkNodeServing } from '../diagnosis/recovery.js';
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
import { describeNetworkQuality, getNetworkQuality } from '../state/round-trips.js';
import { getUnresponsiveMs } from '../state/trends.js';
import { findHostWithFullVolume, getHostState, listStrayFiles } from '../state/volumes.js';
import type { TikvState } from '../state.js';

const packetFilter: FailureMode<TikvState> = {
  id: 'packet-filter',
  title: 'a firewall rule on a host drops traffic between nodes',
  advice: 'Find out who added the firewall rule, and delete the rule if it is not intended.',
  explains: ['store-failing'],
  diagnose: (inquiry) => diagnoseHostFault('packet-filter', inquiry),
  actions: [deleteFilterRule],
  isGone: (state, node) =>
    allOf(
      checkNodeServing(state, node),
      checkNoHostFault(state, node, 'packet-filter'),
      checkRoundTripNormal(state, node),
    ),
};

const slowQueue: FailureMode<TikvState> = {
  id: 'slow-queue',
  title: 'a traffic shaper on a host slows all of its outbound traffic',
  advice: 'List the traffic shapers with `tc qdisc show`, and delete the one that is not intended.',
  explains: ['store-failing'],
  diagnose: (inquiry) => diagnoseHostFault('slow-queue', inquiry),
  actions: [deleteQueue],
  isGone: (state, node) =>
    allOf(
      checkNodeServing(state, node),
      checkNoHostFault(state, node, 'slow-queue'),
      checkRoundTripNormal(state, node),
    ),
};

const linkFlapping: FailureMode<TikvState> = {
  id: 'link-flapping',
  title: 'a network interface on a host is flapping',
  advice: "Check the interface's cable, switch port and driver messages.",
  explains: ['store-failing'],
  diagnose({ state, target }) {
    const unit = findSuspectUnit(state, target);
    return unit ? buildLinkFlappingCandidate(unit, state) : [];
  },
  isGone: (state, node) => allOf(checkNodeServing(state, node), checkLinkStable(state, node)),
};

/** Finding one of these faults rules out other causes with similar symptoms, such as CPU starvation. */
export const HOSTS: Contribution<TikvState> = {
  name: 'hosts',
  modes: [packetFilter, slowQueue, linkFlapping],
  refineCandidate(candidate, { state }) {
    const { class: id, target: store } = candidate.cause;
    const unit = HOST_FAULT_LOOKALIKES.includes(id) && findSuspectUnit(state, store);
    return unit
      ? refuteIfHostFault(buildHostStateQuery(unit, PROGRAMS), { store, node: unit.node, candidate })
      : candidate;
  },
};

/** Returns the unit whose host may have a fault that affects `store`, if the hosts can be queried. */
function findSuspectUnit(state: TikvState, store: Target): Service | undefined {
  const node = locateHostFault(state, store);
  return state.hosts && state.units?.find((one) => one.node === node);
}

function diagnoseHostFault(kind: HostFaultKind, { state, target: store }: Inquiry<TikvState>) {
  const unit = findSuspectUnit(state, store);
  if (!unit) return [];
  const isOfNft = checkHostFaults(state, unit.node, kind).obstacles.some(({ removal }) =>
    removal?.remove.startsWith('nft '),
  );
  const hostQuery = isOfNft ? buildNftQuery(unit) : buildHostStateQuery(unit, PROGRAMS);
  return buildHostFaultCandidate(kind, { store, node: unit.node, clusterState: state, hostQuery });
}

/** Adds what the host shows to a hypothesis that a node's disk is full: the files that filled it, and their removal. */
export function withStrayFiles(
  candidate: ModeCandidate<TikvState>,
  { state, target: node }: Inquiry<TikvState>,
): ModeCandidate<TikvState> {
  const host = findHostWithFullVolume(state, node);
  const strays = listStrayFiles(state, node);
  const hostQuery = host && buildStrayFilesQuery(host.name, host.volume);
  return {
    ...candidate,
    queries: [...candidate.queries, ...(hostQuery ? [hostQuery] : [])],
    ...(strays.length > 0 && { repair: buildMoveFilesRepair(node, strays) }),
    assess(facts) {
      const full = candidate.assess(facts);
      if (full.status !== 'supported') return full;
      const found = listStrayFiles(facts.state, node).map(
        ({ path, bytes }) => `${path} (${Math.round(bytes / 2 ** 20)} MiB)`,
      );
      const who =
        found.length > 0 ? `; files written in the last hour that are not TiKV data: ${found.join(', ')}` : '';
      const grew = hostQuery ? (facts.getResponse(hostQuery)?.evidence.id ?? null) : null;
      return supported(full.confidence, `${full.because}${who}`, { for: [...full.for, grew] });
    },
  };
}

/** Repair for a disk that was filled by something other than the store. */
const buildMoveFilesRepair = (store: Target, files: readonly StrayFile[]): RepairPlan => ({
  title: `move ${files.map(({ path }) => path).join(' and ')} off the disk of ${store}`,
  wouldHaveRefuted: `evidence that only the store's own data fills the disk of ${store}`,
  effect: `${store} has free space again, and the file is kept on another disk of the same host`,
  risk: 'a process that is still writing to the file will keep filling the disk; the file can be moved back',
  steps: files.map(({ path }) => ({ kind: 'action', action: 'move-file-aside', target: `${store} ${path}` })),
});

type TikvCandidate = CandidateCause<TikvState>;

/** Causes whose symptoms, seen from outside the host, resemble those of a firewall rule or traffic shaper. */
const HOST_FAULT_LOOKALIKES: readonly string[] = [
  'link-loss',
  'peer-link-loss',
  'link-slow',
  'cpu-starved',
  'grpc-paused',
];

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

/** Returns the flapping link on this node's host, or `undefined` if there is none or the host state is unknown. */
const findFlappingLink = (state: TikvState, node: Target): UnstableLink | undefined =>
  getHostState(state, node)?.links.find(isFlapping);

/**
 * Candidate cause for a host that repeatedly loses its network link. Medic searches for what takes the interface down
 * only after it has seen flapping.
 */
function buildLinkFlappingCandidate({ node, host, sudo }: Service, state: TikvState): CandidateCause<TikvState> {
  const hostQuery = buildHostStateQuery({ host, sudo }, PROGRAMS);
  const origin = buildLinkResetsQuery(host);
  const isFound = findFlappingLink(state, node) !== undefined;
  return {
    cause: { class: 'link-flapping', target: node },
    claim: `the network link on the host of ${node} is flapping`,
    queries: [hostQuery, ...(isFound ? [origin] : [])],
    assess(facts) {
      const seen = facts.getResponse(hostQuery);
      if (!seen) return open(0.3, "the node's host has not been queried yet");
      const ids = [seen.evidence.id, facts.stateId];
      const flapping = findFlappingLink(facts.state, node);
      if (!flapping) return assessLinkStability(facts, node, ids);
      const owner = facts.getResponse(origin);
      const [reset] = owner ? parseLinkResets(owner.body) : [];
      const by = reset === undefined ? '' : `; ${reset}`;
      const errors = parseInterfaceErrors(owner?.body ?? '', flapping.device);
      const message = `${describeUnstableLink(node, flapping)}${errors > 0 ? `; interface errors: ${errors}` : ''}${by}`;
      return {
        ...supported(0.97, message, { for: [...ids, owner?.evidence.id ?? null] }),
        returnsWithinMs: getStableAfterMs(facts.state, flapping),
      };
    },
  };
}

/**
 * Time to wait for an unreachable host in case its link is only flapping, in multiples of the heartbeat timeout after
 * which PD marks a store Disconnected.
 */
const HOST_WAIT_FACTOR = 2;

/** Time that a link must stay up after a drop to count as stable, in multiples of PD's Disconnected threshold. */
const STABLE_LINK_FACTOR = 5;

/**
 * Returns a network link on the node's host that went down recently and has not yet stayed up long enough to count as
 * stable. Returns `undefined` if there is none or the host state is unknown.
 */
const findUnstableLink = (state: TikvState, node: Target): UnstableLink | undefined =>
  getHostState(state, node)?.links.find((link) => link.steadyS * 1_000 < getStableAfterMs(state, link));

/**
 * Checks whether the host's network link dropped recently. A host that has only just become unreachable also counts.
 */
const isPossiblyFlapping = (state: TikvState, node: Target): boolean =>
  getHostState(state, node) === null
    ? getUnresponsiveMs(state, node) < HOST_WAIT_FACTOR * getTimings(state).disconnectedMs
    : findUnstableLink(state, node) !== undefined;

const getStableAfterMs = (state: TikvState, link: UnstableLink): number =>
  Math.max(STABLE_LINK_FACTOR * getTimings(state).disconnectedMs, getStableAfterSeconds(link) * 1_000);

function assessLinkStability({ state }: Facts<TikvState>, node: Target, ids: Assessment['for']): Assessment {
  const links = getHostState(state, node)?.links;
  const { disconnectedMs } = getTimings(state);
  if (!links)
    return isPossiblyFlapping(state, node)
      ? assessAsIntermittent(`the host of ${node} is not responding right now`, STABLE_LINK_FACTOR * disconnectedMs)
      : undecided(`the host of ${node} is not responding`, { checkNext: `\`ip -s link\` on ${node}` });
  const lost = findUnstableLink(state, node);
  return lost
    ? assessAsIntermittent(
        `${describeUnstableLink(node, lost)}: the link may drop again`,
        getStableAfterMs(state, lost),
        ids,
      )
    : refuted(`the network link on the host of ${node} is stable`, { against: ids });
}

const assessAsIntermittent = (because: string, returnsWithinMs: number, ids: Assessment['for'] = []): Assessment => ({
  ...tooEarly(0.35, because, { for: ids }),
  returnsWithinMs,
});

/**
 * Checks that no firewall rule or traffic shaper (depending on `kind`) on the node's host disrupts traffic to other
 * nodes.
 */
export function checkNoHostFault(state: TikvState, node: Target, kind: HostFaultKind): CheckVerdict {
  if (!state.units) return yes('this check does not apply, because lab nodes do not have their own hosts');
  const { obstacles, doubt } = checkHostFaults(state, node, kind);
  const [first] = obstacles;
  if (first) return no(`\`${first.name}\` on ${node} still disrupts traffic: ${first.evidence}`);
  const traffic = getHostState(state, node)?.traffic;
  // If connections now succeed, let the repair pass verification even if Medic cannot evaluate some firewall rules.
  const connects = traffic?.rulesGap === null && traffic.rules.every(({ status }) => status === 'unverified');
  if (doubt !== null && !(kind === 'packet-filter' && connects)) return unknown(doubt);
  return yes(
    `there is no evidence that a ${kind === 'packet-filter' ? 'firewall rule' : 'traffic shaper'} on ${node} disrupts traffic between cluster members`,
  );
}

/**
 * Checks that round trips to the node's host are neither slow nor lossy compared with other hosts. Passes if no kernel
 * reports round-trip times.
 */
function checkRoundTripNormal(state: TikvState, node: Target): CheckVerdict {
  const networkQuality = getNetworkQuality(state, node);
  if (!networkQuality) return yes('the hosts do not report round-trip times');
  return networkQuality.isSlow || networkQuality.isLossy
    ? no(describeNetworkQuality(node, networkQuality))
    : yes(describeNetworkQuality(node, networkQuality));
}

/** Checks that no network interface on the node's host is flapping. */
function checkLinkStable(state: TikvState, node: Target): CheckVerdict {
  if (!state.units) return yes('this check does not apply, because lab nodes do not have their own hosts');
  const links = getHostState(state, node)?.links;
  if (!links) return unknown(`the link state on the host of ${node} could not be read`);
  const flapping = links.find(isFlapping);
  return flapping ? no(describeUnstableLink(node, flapping)) : yes(`the network link on the host of ${node} is stable`);
}
