import type { Cause } from '../../../src/domain/diagnosis/cause.js';
import type { Target } from '../../../src/domain/ids.js';
import type { Service } from '../../shared/processes/manager.js';
import type { TikvInventory } from '../inventory.js';

export interface KnownUnits {
  readonly units: readonly Service[];
  readonly inventory: Pick<TikvInventory, 'pd'>;
  /** Nodes whose ports responded in the previous observation. */
  readonly answering: ReadonlySet<Target>;
}

/** Causes that originate in PD, whichever store they affect. */
const PD_CAUSES: readonly string[] = ['pd-stale', 'foreign-scheduler', 'scheduling-stopped'];

/**
 * Selects the systemd units to poll while verifying a repair, because a cluster may have too many hosts to poll them
 * all. Selects the repaired node, the PD members if the cause is in PD, and unresponsive nodes, which an operator may
 * have stopped.
 */
export function selectVerificationUnits(cause: Cause, { units, inventory, answering }: KnownUnits): readonly Service[] {
  const own = units.find(({ node }) => node === cause.target);
  const isPd = ({ node }: Service) => inventory.pd.some(({ name }) => name === node);
  const isOfPd = !own || isPd(own) || PD_CAUSES.includes(cause.class);
  return units.filter((unit) => unit === own || (isOfPd && isPd(unit)) || !answering.has(unit.node));
}
