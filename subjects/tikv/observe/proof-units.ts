import type { Cause } from '../../../src/domain/diagnosis/cause.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Service } from '../../shared/processes/manager.js';
import type { CauseName } from '../causes.js';
import type { TikvInventory } from '../inventory.js';

/** Whose hosts are asked. */
export interface AskedUnits {
  /** Whether their processes run. */
  readonly processes: readonly Service[];
  /** What stands in their way. */
  readonly hosts: readonly Service[];
}

export interface KnownUnits {
  readonly units: readonly Service[];
  readonly inventory: Pick<TikvInventory, 'pd'>;
  /** Nodes whose ports answered last time. */
  readonly answering: ReadonlySet<Target>;
}

/** Causes that stand on a host, and with how many other hosts its round trips are compared: two are needed, and one may be silent. */
const COMPARED: Readonly<Record<string, number>> = {
  'packet-filter': 3,
  'slow-queue': 3,
  'link-flapping': 0,
} satisfies Partial<Record<CauseName, number>>;

/** Causes that are in PD, whichever store they are about. */
const OF_PD: readonly string[] = ['pd-stale', 'foreign-scheduler', 'scheduling-stopped'] satisfies CauseName[];

/**
 * A proof takes sample after sample, and a cluster may have hundreds of hosts. It needs the word of the one that was repaired, of PD's
 * where the cause is in PD, and of those whose nodes do not answer: somebody may have stopped them.
 */
export function unitsForProof(cause: Cause, { units, inventory, answering }: KnownUnits): AskedUnits {
  const own = units.find(({ node }) => node === cause.target);
  const isPd = ({ node }: Service) => inventory.pd.some(({ name }) => name === node);
  const isOfPd = !own || isPd(own) || OF_PD.includes(cause.class);
  const processes = units.filter((unit) => unit === own || (isOfPd && isPd(unit)) || !answering.has(unit.node));
  const compared = COMPARED[cause.class];
  if (!own || compared === undefined) return { processes, hosts: [] };
  const elsewhere = units.filter(({ host }) => host !== own.host);
  elsewhere.sort((a, b) => Number(answering.has(b.node)) - Number(answering.has(a.node)));
  const oneOfEachHost = [...new Map(elsewhere.map((unit) => [unit.host, unit])).values()];
  return { processes, hosts: [own, ...oneOfEachHost.slice(0, compared)] };
}
