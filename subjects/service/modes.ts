import type { Target } from '../../src/domain/ids.js';
import { getValueOrNull } from '../../src/domain/monitor/reading.js';
import type { Assessment, Facts } from '../../src/subject/candidate.js';
import type { HostView } from '../shared/host-diagnostics/view.js';
import { parseVolumes } from '../shared/host-diagnostics/volume.js';
import type { NodeView } from '../shared/node-view.js';
import type { ProcessRole } from '../shared/processes/role.js';
import { checkStatus } from '../shared/processes/status.js';
import { addClues, type Clue, open, refuted } from '../shared/verdicts/assessment.js';
import { allOf, ifAvailable, no, unknown, yes } from '../shared/verdicts/verdict.js';
import { listDiskQueries, listLogQueries } from './commands.js';
import { createProcessManager } from './processes.js';
import { describeOutage, describePortProblem, describeProcessProblem, findNode } from './state/nodes.js';
import { describeFailover, describeSuccessor, listSingleRoles } from './state/roles.js';
import { explainUnsafeStart, listGuards } from './state/unsafe-start.js';
import type { ServiceState } from './state.js';

const CONTACTS = { open: 'accepts', refused: 'refused', failed: 'silent', unknown: 'unknown' } as const;

const NODES: NodeView<ServiceState> = {
  find(state, name) {
    const node = findNode(state, name);
    return node ? { ...node, contact: CONTACTS[getValueOrNull(node.connection)?.kind ?? 'unknown'] } : null;
  },
  checkServing(state, name) {
    const node = findNode(state, name);
    if (!node) return unknown(`${name} is not a node of ${state.name}`);
    const outage = describeOutage(node);
    if (outage !== null) return no(outage);
    const { process, connection, label = name } = node;
    return allOf(
      ...ifAvailable(process, checkStatus(label, process)),
      ...ifAvailable(connection, connection.known ? yes(`${label} accepts connections`) : unknown(connection.reason)),
    );
  },
};

/**
 * Medic does not know which connections between these nodes are needed, and a firewall may block the others on purpose.
 * So a host's network is suspected only when Medic itself cannot connect, and never because a YAML check fails.
 */
export const HOST_VIEW: HostView<ServiceState> = {
  ...NODES,
  network: { explains: ['port-unreachable'], lookalikes: ['cut-off'] },
  disk: { explains: ['node-down'], lookalikes: ['cut-off'] },
};

export const hasUnreachableProcess = ({ nodes }: ServiceState): boolean =>
  nodes.some((node) => describePortProblem(node) !== null && describeProcessProblem(node) === null);

export const PROCESS_ROLE: ProcessRole<ServiceState> = {
  ...NODES,
  getManager: createProcessManager,
  listLogQueries: (state, name) => listLogQueries(findNode(state, name)),
  explains: ['node-down'],
  start: {
    action: 'start-node',
    effect: 'runs again',
    risk: describeRisk,
    requiresApproval: explainMissingData,
    // `systemctl start` waits until the service is ready, and systemd allows 90 seconds for that by default.
    timeoutMs: 100_000,
  },
  resume: { action: 'resume-process', risk: describeRisk },
  mustStayDown(state, node) {
    const reason = explainUnsafeStart(state, node);
    const advice = `Keep ${node} down until you know that no other node has taken over its role, or until it is set up to follow that node. \`unsafeStart\` in medic.yaml sets which checks prevent a start.`;
    return reason === null ? null : { reason, advice };
  },
  dead: {
    // The log cannot explain a SIGKILL, and would only show an unrelated error.
    assess: (fromHost, { node, host, quoteExit }, facts) =>
      awaitFailover(
        host.value?.signal === 'SIGKILL' ? fromHost : addClues(fromHost, [quoteExit(), ...listFullDisks(facts, node)]),
        facts,
        node,
      ),
  },
  frozen: {
    assess: (fromHost, { node, host }, facts) =>
      host.value?.state === 'running'
        ? refuted(`no signal has stopped the ${node} process`, { against: [host.id] })
        : awaitFailover(fromHost, facts, node),
  },
  crashLoop: {
    listQueries: (state, name) => listDiskQueries(findNode(state, name)),
    assess: (fromHost, { node }, facts) => addClues(fromHost, listFullDisks(facts, node)),
  },
};

/** The diagnosis looks again several times within this period. */
const FAILOVER_RECHECK_MS = 60_000;

/** Keeps a cause open, and so its repair unproposed, until the manager has chosen a new primary. */
function awaitFailover(found: Assessment, { state, stateId }: Facts<ServiceState>, name: Target): Assessment {
  if (found.status !== 'supported' || !state.replication?.failover) return found;
  const [failover, successor] = [describeFailover(state), describeSuccessor(state, name)];
  if (failover === null) return successor ? addClues(found, [{ text: successor, id: stateId }]) : found;
  return { ...open(0.6, `${found.because}; ${failover}`, { for: found.for }), returnsWithinMs: FAILOVER_RECHECK_MS };
}

/** A node that starts without its data may create an empty database, and then serve or replicate it. */
function explainMissingData(state: ServiceState, target: Target): string | null {
  const { emptyDataDirs: [empty] = [], unlistedDataDirs: [unlisted] = [] } = findNode(state, target) ?? {};
  if (empty) return `the data directory ${empty} is missing or empty, so ${target} would start without its data`;
  return unlisted ? `Medic could not list ${unlisted}, so it does not know whether ${target} still has its data` : null;
}

function listFullDisks(facts: Facts<ServiceState>, name: Target): readonly Clue[] {
  const node = findNode(facts.state, name);
  return listDiskQueries(node)
    .flatMap((query) => facts.getResponse(query) ?? [])
    .flatMap(({ body, evidence }) =>
      parseVolumes(body, node?.dataDirs)
        .filter(({ data, free, size }) => data.length > 0 && free < 0.01 * size)
        .slice(0, 1)
        .map(({ mount }) => ({ text: `the data disk ${mount} has less than 1% free`, id: evidence.id })),
    );
}

function describeRisk(state: ServiceState, name: Target): string {
  const node = findNode(state, name);
  const { manager, units } = state.replication?.failover ?? {};
  if (units?.length) return `${manager} decides the role of ${name} once it runs`;
  if (listSingleRoles(state).length > 0) return `no other node has taken over the role of ${name}`;
  const passed = [...new Set((node ? listGuards(state, node) : []).map(({ id }) => id))];
  return passed.length > 0
    ? `the checks that guard a start of ${name} pass: ${passed.join(', ')}`
    : `Medic does not know whether another node has taken over the role of ${name}`;
}
