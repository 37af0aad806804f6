import type { HealthCheck, Subject } from '../../src/subject/protocol.js';
import { buildHostFaultClassifiers } from '../shared/host-diagnostics/classifiers.js';
import type { Service } from '../shared/processes/manager.js';
import { ignoreWhenOverloaded } from './checks/overload.js';
import { pdClusterIdCheck } from './checks/pd.js';
import { clientsServedCheck } from './checks/service.js';
import { TOOL_CLASSIFIERS } from './command-classifiers.js';
import { createServicesManager } from './processes.js';
import { createResponseDescriber } from './rules/describe-response.js';
import type { TikvState } from './state.js';
import { TIKV } from './subject.js';

/**
 * Health checks that open tickets in an external cluster. In a lab, the lab's own clients report such problems instead.
 */
const FLEET_TICKET_CHECKS: readonly string[] = ['peers-fast', 'answers-quick', 'store-not-slow', 'store-serves'];

export interface FleetOptions {
  readonly name: string;
  /** Returns the currently known services that run the nodes on accessible hosts. */
  readonly units: () => readonly Service[];
  /** Names of the accessible hosts. */
  readonly hosts: readonly string[];
  /** True if a source of client metrics is configured. */
  readonly hasClients?: boolean;
}

/**
 * Creates the subject for a cluster that Medic did not create. Medic queries a node's host if the node's unit is known.
 * Queries for other hosts stay listed with the hypotheses, so that readers can see what would have been decisive. Their
 * result explains what is missing.
 */
export function createFleetTikv({ name, units, hosts, hasClients = false }: FleetOptions): Subject<TikvState> {
  const manager = createServicesManager(units);
  return {
    ...TIKV,
    name,
    invariants: [
      ...TIKV.invariants.map((one) => adaptCheckForFleet(one, hasClients)),
      pdClusterIdCheck,
      ...(hasClients ? [ignoreWhenOverloaded(clientsServedCheck)] : []),
    ],
    commandClassifiers: [...buildHostFaultClassifiers(units), ...manager.rows, ...TOOL_CLASSIFIERS],
    describeAnswer: createResponseDescriber(manager),
    hostLooks: manager.looks,
    promptContext: `${TIKV.promptContext}\n${hosts.length === 0 ? NO_HOSTS_PROMPT : SOME_HOSTS_PROMPT}`,
  };
}

const NO_HOSTS_PROMPT = `- No host of this cluster can be asked, and its keys are neither written nor read. What a process does is known from
  PD and from open ports alone: a refused port is a sign, not a proof. Say what a person has to look at on the host.`;

const SOME_HOSTS_PROMPT = `- Each node runs as a unit of systemd on its host (\`tikv-20160\`, \`pd-2379\`): look with \`systemctl show\`, \`journalctl -u\`
  and other reading programs. Where the queries for hosts name \`podman\` or \`docker\`, it runs as a container. Logs of TiKV and PD that
  are units are files below the folder of their deployment. Hosts that are not listed cannot be asked. Keys of this cluster are
  neither written nor read.`;

/**
 * Adapts a health check to an external cluster. Medic sends no probe reads or writes to such a cluster and relies on
 * client metrics, if there are any.
 */
function adaptCheckForFleet(invariant: HealthCheck<TikvState>, hasClients: boolean): HealthCheck<TikvState> {
  if (invariant.name === 'probe-ok') return { ...invariant, use: hasClients ? 'files' : 'evidence' };
  // Low disk space also opens a ticket here. An overloaded machine cannot cause it.
  if (invariant.name === 'store-has-space') return { ...invariant, use: 'files' };
  return FLEET_TICKET_CHECKS.includes(invariant.name)
    ? { ...ignoreWhenOverloaded(invariant), use: 'files' }
    : invariant;
}
