import type { Invariant, Subject } from '../../src/subject/protocol.js';
import { obstacleRows } from '../shared/host-diagnostics/rows.js';
import type { Service } from '../shared/processes/manager.js';
import { TOOL_ROWS } from './command-rows.js';
import { inTime } from './invariants/in-time.js';
import { pdClusterId } from './invariants/pd.js';
import { clientsServed } from './invariants/service.js';
import type { TikvPicture } from './picture.js';
import { servicesManager } from './processes.js';
import { describeAnswerOf } from './rules/describe-answer.js';
import { TIKV } from './subject.js';

/** Where a lab has its own clients to tell of trouble, these signs do in a cluster of somebody else. */
const FILE_HERE: readonly string[] = ['peers-fast', 'answers-quick', 'store-not-slow', 'store-serves'];

export interface FleetOptions {
  readonly name: string;
  /** What runs its nodes, on the hosts that can be asked, as far as it is known now. */
  readonly units: () => readonly Service[];
  /** Names of those hosts. */
  readonly hosts: readonly string[];
  /** Somebody tells how its clients are served. */
  readonly hasClients?: boolean;
}

/**
 * A cluster that Medic did not make. Of a node whose unit is known its host is asked; looks at any other host stay on the
 * board, so that everybody sees what would have decided, and are answered with what is missing.
 */
export function fleetTikv({ name, units, hosts, hasClients = false }: FleetOptions): Subject<TikvPicture> {
  const manager = servicesManager(units);
  return {
    ...TIKV,
    name,
    invariants: [
      ...TIKV.invariants.map((one) => inFleet(one, hasClients)),
      pdClusterId,
      ...(hasClients ? [inTime(clientsServed)] : []),
    ],
    commandRows: [...obstacleRows(units), ...manager.rows, ...TOOL_ROWS],
    describeAnswer: describeAnswerOf(manager),
    hostLooks: manager.looks,
    promptContext: `${TIKV.promptContext}\n${hosts.length === 0 ? NO_HOSTS : SOME_HOSTS}`,
  };
}

const NO_HOSTS = `- No host of this cluster can be asked, and its keys are neither written nor read. What a process does is known from
  PD and from open ports alone: a refused port is a sign, not a proof. Say what a person has to look at on the host.`;

const SOME_HOSTS = `- Each node runs as a unit of systemd on its host (\`tikv-20160\`, \`pd-2379\`): look with \`systemctl show\`, \`journalctl -u\`
  and other reading programs. Where the queries for hosts name \`podman\` or \`docker\`, it runs as a container. Logs of TiKV and PD that
  are units are files below the folder of their deployment. Hosts that are not listed cannot be asked. Keys of this cluster are
  neither written nor read.`;

/** A cluster that is not ours gets none of our own writes and reads: it is judged by what its clients tell, if they do. */
function inFleet(invariant: Invariant<TikvPicture>, hasClients: boolean): Invariant<TikvPicture> {
  if (invariant.name === 'probe-ok') return { ...invariant, use: hasClients ? 'files' : 'evidence' };
  // So does this one, and no busy machine fills a disk.
  if (invariant.name === 'store-has-space') return { ...invariant, use: 'files' };
  return FILE_HERE.includes(invariant.name) ? { ...inTime(invariant), use: 'files' } : invariant;
}
