import { ApplicationFailure } from '@temporalio/activity';
import { getNodeValues, swapNodeInCall, swapNodeValues } from '../src/domain/diagnosis/node-values.js';
import type { Probe } from '../src/domain/diagnosis/probe.js';
import type { PeerCheck, ProbeRun } from '../src/domain/diagnosis/probe-check.js';
import { showsFault } from '../src/domain/diagnosis/probe-verdict.js';
import { type Call, describeCall, serializeCall } from '../src/domain/diagnosis/query.js';
import {
  buildLoneDiffCall,
  DIFF_API,
  type Difference,
  parseComparisonBody,
  setPeerCheck,
} from '../src/domain/drift/comparison.js';
import { type EvidenceId, getTicketSubject, instant, type Target, type TicketId } from '../src/domain/ids.js';
import { joinWithAnd } from '../src/domain/render/format-values.js';
import { getFileName } from '../src/domain/text/plain-text.js';
import { parseDiffPath } from '../src/drift/diff-api.js';
import { isSameChange } from '../src/drift/rules/same-change.js';
import { reuseRecentResponses } from '../src/subject/attach.js';
import type { SubjectNode } from '../src/subject/members.js';
import type { ProbeActivities } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { explainUnknownService, findVisibleService } from './estate.js';
import { listViolations } from './health.js';
import { createQueryActivities, type QueryDeps } from './query.js';
import { getSubjectContext, type SubjectContext } from './subject-context.js';

/** Runs a probe once. A probe is a read-only query, plus a condition on its output that indicates the fault. */
export type ProbeRunner = (ticket: TicketId, id: EvidenceId, probe: Probe) => Promise<ProbeRun>;

/** Tests `faultWhen` on the redacted output, so that it cannot be used to guess a secret. */
export function createProbeRunner(deps: QueryDeps, { isPeerCheck = false } = {}): ProbeRunner {
  const { look } = createQueryActivities({ ...deps, knowledge: undefined });
  return async (ticket, id, { call, faultWhen }) => {
    const evidence = await look({ ticket, id, call: setPeerCheck(call, isPeerCheck) });
    const body = await deps.evidence.get(evidence.sha256);
    return { evidence, showsFault: showsFault(faultWhen, { evidence, body }) };
  };
}

export function createProbeActivities(deps: QueryDeps): ProbeActivities {
  const runProbe = createProbeRunner(deps);
  const runOnPeer = createProbeRunner(deps, { isPeerCheck: true });
  return {
    async checkProbe({ ticket, probe, target, service, ids: [ownId, peerId] }) {
      const [contexts, from] = [deps.subjectContexts, getTicketSubject(ticket)];
      if (service && !findVisibleService(contexts, from, service))
        throw ApplicationFailure.nonRetryable(explainUnknownService(contexts, from, service));
      const context = reuseRecentResponses(getSubjectContext(contexts, service ?? from));
      const probing = runProbe(ticket, ownId, probe);
      const isShown = async () => (await probing).showsFault === 'yes';
      const run = (peerProbe: Probe) => runOnPeer(ticket, peerId, peerProbe);
      const test = { probe, target, service, run, isShown };
      const [own, peer] = await Promise.all([probing, checkPeers(context, test, deps.now)]);
      return { own, peer: own.showsFault === 'yes' ? peer : notCompared('the probe does not show the fault') };
    },
  };
}

interface PeerTest {
  readonly probe: Probe;
  readonly target: Target;
  readonly service?: string;
  readonly run: (probe: Probe) => Promise<ProbeRun>;
  /** Waits for the probe on the target, and says whether it showed the fault. */
  readonly isShown: () => Promise<boolean>;
}

/** The first peer is probed alongside the target. The others matter only if it turns out to have the same change. */
async function checkPeers(context: SubjectContext, test: PeerTest, now: () => number): Promise<PeerCheck> {
  const { probe, target, run, isShown } = test;
  const state = await context.observer.observe('vitals', getCancellationSignal());
  const peers = listPeerProbes(context, state, { ...test, nowMs: now() });
  if ('kind' in peers) return peers;
  const hasSameChange = createChangeTest(context, target, probe);
  const check = async (peer: (typeof peers)[number]): Promise<PeerCheck | ProbeRun> => {
    const result = await run(peer.probe);
    if (result.showsFault !== 'yes' || !(await isShown())) return compare(peer.name, result);
    if (!probe.peerCall && (await lacksPath(peer.probe.call, run)))
      return notCompared(`${peer.name} does not have the path that the probe reads`, result);
    return (await hasSameChange(peer.name)) ? result : compare(peer.name, result);
  };
  let changed: ProbeRun | undefined;
  for (const group of [peers.slice(0, 1), peers.slice(1, MAX_PEERS)])
    for (const result of await Promise.all(group.map(check))) {
      if ('kind' in result) return result;
      changed = result;
    }
  const names = peers.slice(0, MAX_PEERS).map(({ name }) => name);
  return notCompared(`the same change is on ${joinWithAnd(names)}, which may fail next`, changed);
}

const MAX_PEERS = 3;

const notCompared = (why: string, run?: ProbeRun): PeerCheck => ({ kind: 'not-compared', why, ...(run && { run }) });

const compare = (name: string, run: ProbeRun): PeerCheck =>
  run.showsFault === 'unknown' ? notCompared(`${name} gave no usable result`, run) : { kind: 'compared', name, run };

/** Lists the probe for each peer that is up and passes its checks, or says why there is none. */
function listPeerProbes(
  { subject }: SubjectContext,
  state: unknown,
  { probe, target, service, nowMs }: PeerTest & { readonly nowMs: number },
): readonly { readonly name: string; readonly probe: Probe }[] | PeerCheck {
  const nodes = subject.nodes?.(state) ?? [];
  const own = nodes.find(({ name }) => name === target);
  // The failure of a whole group, such as a lost quorum, names none of its members.
  const unhealthy = new Set([
    ...listViolations(subject, state, instant(nowMs)).flatMap((one) =>
      one.risk ? [] : [one.target, ...(one.involves ?? [])],
    ),
    ...(subject.describeNodes?.(state) ?? []).flatMap(({ name, isUp }) => (isUp ? [] : name)),
    ...subject.quorum(state).members.flatMap(({ id, alive, isDown }) => (isDown || alive === 'no' ? id : [])),
  ]);
  if (service && !unhealthy.has(target))
    return notCompared(`the checks of ${service} do not show this fault, so a peer that passes them may have it too`);
  if (probe.peerCall) {
    const call = probe.peerCall;
    const named = nodes.filter((node) => node !== own && isAbout(call, node));
    const peer = named.find(({ role }) => role === own?.role) ?? named[0];
    return peer && unhealthy.has(peer.name)
      ? notCompared(`${peer.name}, the peer named in the proposal, is not healthy`)
      : [{ name: peer?.name ?? 'the peer named in the proposal', probe: { ...probe, call } }];
  }
  if (probe.call.service && probe.call.service !== service) return notCompared('the probe queries another service');
  if (!own) return notCompared(`${target} is not a node`);
  const peers = nodes.filter((node) => node !== own && node.role === own.role && !unhealthy.has(node.name));
  if (peers.length === 0) return notCompared(`no other node with the role ${own.role} is healthy`);
  // Prefer peers that the probe's call does not name. If the probe tests the connection from the target to a peer,
  // running it on that same peer would test nothing.
  const isNamed = ({ parameters: { hostname } }: SubjectNode) =>
    Number(hostname !== undefined && describeCall(probe.call).includes(hostname));
  const comparable = peers
    .sort((a, b) => isNamed(a) - isNamed(b))
    .map((peer) => ({ name: peer.name, probe: swapNode(probe, own, peer) }))
    .filter((peer) => serializeCall(peer.probe.call) !== serializeCall(probe.call));
  return comparable.length > 0 ? comparable : notCompared('the query is not specific to one node');
}

const isAbout = (call: Call, { name, parameters }: SubjectNode): boolean =>
  call.kind === 'shell' ? call.host === parameters.host : (call.node ?? parseDiffPath(call.path)?.node) === name;

/**
 * Returns a test for whether a peer on which a probe shows the fault was changed too: it shares a change with the
 * target, or what the probe reads has changed there. Such a peer is no evidence against the cause.
 */
function createChangeTest({ subject, observer }: SubjectContext, target: Target, probe: Probe) {
  const read = async (node: Target) => {
    if (!subject.tools?.includes(DIFF_API)) return null;
    return parseComparisonBody((await observer.http(buildLoneDiffCall(node), getCancellationSignal())).body);
  };
  const isProbed = (name: string) => describeCall(probe.call).includes(getFileName(name));
  let reading: ReturnType<typeof read> | undefined;
  return async (peer: Target): Promise<boolean> => {
    reading ??= read(target);
    const [own, other] = await Promise.all([reading, read(peer)]);
    if (!other) return false;
    const isShared = (theirs: Difference) => own?.differences.some((one) => isSameChange([one, own], [theirs, other]));
    return (
      other.differences.some((one) => isProbed(one.name) || isShared(one)) ||
      (other.unappliedFiles ?? []).some(isProbed)
    );
  };
}

function swapNode({ call, faultWhen }: Probe, own: SubjectNode, peer: SubjectNode): Probe {
  const [from, to] = [getNodeValues(own), getNodeValues(peer)];
  return {
    call: swapNodeInCall(call, from, to),
    faultWhen: 'text' in faultWhen ? { ...faultWhen, text: swapNodeValues(faultWhen.text, from, to) } : faultWhen,
  };
}

/** Matches an absolute path that is a whole word and needs no quoting. */
const PATH_ARGUMENT = /(?<=\s['"]?)\/[\w.@+/-]+(?=['"]?(?:[\s;|]|$))/g;
const MAX_PATHS = 8;

/** A probe that is repeated on a peer with another directory layout may name a path that is missing there. */
async function lacksPath(call: Call, run: (probe: Probe) => Promise<ProbeRun>): Promise<boolean> {
  const paths = call.kind === 'shell' ? (call.command.match(PATH_ARGUMENT) ?? []) : [];
  if (call.kind !== 'shell' || paths.length === 0) return false;
  const listing = await run({
    call: { ...call, command: `ls -d ${paths.slice(0, MAX_PATHS).join(' ')}` },
    faultWhen: { result: 'contains', text: 'No such file' },
  });
  return listing.showsFault === 'yes';
}
