import { getNodeValues, swapNodeInCall, swapNodeValues } from '../src/domain/diagnosis/node-values.js';
import type { Probe } from '../src/domain/diagnosis/probe.js';
import type { PeerCheck, ProbeRun } from '../src/domain/diagnosis/probe-check.js';
import { showsFault } from '../src/domain/diagnosis/probe-verdict.js';
import { type Call, describeCall, serializeCall } from '../src/domain/diagnosis/query.js';
import { setPeerCheck } from '../src/domain/drift/comparison.js';
import { type EvidenceId, getTicketSubject, instant, type Target, type TicketId } from '../src/domain/ids.js';
import type { SubjectNode } from '../src/subject/members.js';
import type { ProbeActivities } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { listViolations } from './health.js';
import { createQueryActivities, type QueryDeps } from './query.js';
import { getSubjectContext } from './subject-context.js';

/** Runs a probe once. A probe is a read-only query, plus a condition on its output that indicates the fault. */
export type ProbeRunner = (ticket: TicketId, id: EvidenceId, probe: Probe) => Promise<ProbeRun>;

/** Tests `faultWhen` on the redacted output, so that it cannot be used to guess a secret. */
export function createProbeRunner(deps: QueryDeps, { isPeerCheck = false } = {}): ProbeRunner {
  const { look } = createQueryActivities(deps);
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
    async checkProbe({ ticket, probe, target, ids: [ownId, peerId] }) {
      const own = await runProbe(ticket, ownId, probe);
      if (own.showsFault !== 'yes') return { own, peer: notCompared('the probe does not show the fault') };
      const run = (peerProbe: Probe) => runOnPeer(ticket, peerId, peerProbe);
      if (probe.peerCall)
        return { own, peer: compare('the peer named in the proposal', await run({ ...probe, call: probe.peerCall })) };
      const peer = await findPeerProbe(deps, { ticket, probe, target });
      if ('kind' in peer) return { own, peer };
      const result = await run(peer.probe);
      if (result.showsFault === 'yes' && (await lacksPath(peer.probe.call, run)))
        return { own, peer: notCompared(`${peer.name} does not have the path that the probe reads`, result) };
      return { own, peer: compare(peer.name, result) };
    },
  };
}

const notCompared = (why: string, run?: ProbeRun): PeerCheck => ({ kind: 'not-compared', why, ...(run && { run }) });

const compare = (name: string, run: ProbeRun): PeerCheck =>
  run.showsFault === 'unknown' ? notCompared(`${name} gave no usable result`, run) : { kind: 'compared', name, run };

async function findPeerProbe(
  { subjectContexts, now }: QueryDeps,
  { ticket, probe, target }: { readonly ticket: TicketId; readonly probe: Probe; readonly target: Target },
): Promise<{ readonly name: string; readonly probe: Probe } | PeerCheck> {
  const { subject, observer } = getSubjectContext(subjectContexts, getTicketSubject(ticket));
  const state = await observer.observe('vitals', getCancellationSignal());
  const nodes = subject.nodes?.(state) ?? [];
  const own = nodes.find(({ name }) => name === target);
  if (!own) return notCompared(`${target} is not a node`);
  const violations = listViolations(subject, state, instant(now())).filter(({ risk }) => !risk);
  const unhealthy = new Set(violations.map((violation) => violation.target));
  const peers = nodes.filter((node) => node !== own && node.role === own.role && !unhealthy.has(node.name));
  if (peers.length === 0) return notCompared(`no other node with the role ${own.role} is healthy`);
  // Prefer peers that the probe's call does not name. If the probe tests the connection from the target to a peer,
  // running it on that same peer would test nothing.
  const isNamed = ({ parameters: { hostname } }: SubjectNode) =>
    Number(hostname !== undefined && describeCall(probe.call).includes(hostname));
  const comparable = peers
    .sort((a, b) => isNamed(a) - isNamed(b))
    .map((peer) => ({ name: peer.name, probe: swapNode(probe, own, peer) }))
    .find((peer) => serializeCall(peer.probe.call) !== serializeCall(probe.call));
  return comparable ?? notCompared('the query is not specific to one node');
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
