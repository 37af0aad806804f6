import type { LimiterLab } from '../../../lab/limiter/client.js';
import { takeServedReport } from '../../../lab/limiter/requests.js';
import { filterByRole } from '../../../lab/limiter/topology.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { LabClients, LoadPattern, RequestStats } from '../../lab.js';

const ERROR_LABELS = { over: 'admitted above its limit', wronglyRefused: 'rejected below its limit' } as const;

/**
 * Reads statistics from the lab's built-in clients. They send requests continuously and know which rate limits should
 * apply.
 */
export async function listenToClients(lab: LimiterLab, demand: LoadPattern): Promise<LabClients> {
  const [clients] = filterByRole(lab.topology().nodes, 'clients');
  const take = async (next?: LoadPattern): Promise<RequestStats> => {
    const taken = clients && (await takeServedReport(clients, next));
    if (!taken) throw new MedicError('MEDIC_LAB_UNHEALTHY', "the rate limiter's clients are not responding");
    const wrong = taken.wrong.map(({ key, trouble, times }) => `${key} was ${ERROR_LABELS[trouble]} ${times} times`);
    return { ...taken, wrong };
  };
  await take(demand);
  return { takeStats: () => take(), stop: async () => [] };
}
