import type { Cause } from '../../../src/domain/diagnosis/cause.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Service } from '../../shared/processes/manager.js';
import type { TikvInventory } from '../inventory.js';

/** The systemd units whose hosts are queried while a repair is verified. */
export interface UnitsToQuery {
  /** Units whose process status is checked. */
  readonly processes: readonly Service[];
  /** Units whose hosts are inspected for faults. */
  readonly hosts: readonly Service[];
}

export interface KnownUnits {
  readonly units: readonly Service[];
  readonly inventory: Pick<TikvInventory, 'pd'>;
  /** Nodes whose ports responded in the previous observation. */
  readonly answering: ReadonlySet<Target>;
}

/**
 * For each kind of host fault, the number of other hosts to query when verifying a repair. Their round-trip times are
 * compared with the repaired host's. That takes two other hosts, plus a spare in case one does not respond.
 */
const COMPARISON_HOSTS_BY_CAUSE: Readonly<Record<string, number>> = {
  'packet-filter': 3,
  'slow-queue': 3,
  'link-flapping': 0,
} satisfies Partial<Record<string, number>>;

/** Causes that originate in PD, whichever store they affect. */
const PD_CAUSES: readonly string[] = ['pd-stale', 'foreign-scheduler', 'scheduling-stopped'] satisfies string[];

/**
 * Selects the systemd units to poll while verifying a repair, because a cluster may have too many hosts to poll them
 * all. Selects the repaired node, the PD members if the cause is in PD, and unresponsive nodes, which an operator may
 * have stopped.
 */
export function selectVerificationUnits(cause: Cause, { units, inventory, answering }: KnownUnits): UnitsToQuery {
  const own = units.find(({ node }) => node === cause.target);
  const isPd = ({ node }: Service) => inventory.pd.some(({ name }) => name === node);
  const isOfPd = !own || isPd(own) || PD_CAUSES.includes(cause.class);
  const processes = units.filter((unit) => unit === own || (isOfPd && isPd(unit)) || !answering.has(unit.node));
  const compared = COMPARISON_HOSTS_BY_CAUSE[cause.class];
  if (!own || compared === undefined) return { processes, hosts: [] };
  const elsewhere = units.filter(({ host }) => host !== own.host);
  elsewhere.sort((a, b) => Number(answering.has(b.node)) - Number(answering.has(a.node)));
  const oneOfEachHost = [...new Map(elsewhere.map((unit) => [unit.host, unit])).values()];
  return { processes, hosts: [own, ...oneOfEachHost.slice(0, compared)] };
}
