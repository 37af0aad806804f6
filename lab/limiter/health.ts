import { setTimeout as sleep } from 'node:timers/promises';
import { fetchClientsReport, fetchLimiterStatus } from './requests.js';
import { filterByRole, type LimiterNode } from './topology.js';

/** Waits for the lab to become healthy. The result describes any conditions still unmet at the deadline. */
export type LimiterHealthWait = (options: {
  readonly deadlineMs: number;
}) => Promise<
  | { readonly healthy: true; readonly tookMs: number }
  | { readonly healthy: false; readonly tookMs: number; readonly missing: readonly string[] }
>;

const POLL_INTERVAL_MS = 250;

/** Creates a function that waits until every node responds and every client is rate-limited correctly. */
export function createLimiterHealthWait(nodes: () => readonly LimiterNode[]): LimiterHealthWait {
  return async ({ deadlineMs }) => {
    const begun = performance.now();
    for (;;) {
      const missing = await listUnmetConditions(nodes().filter(({ isSpare }) => !isSpare));
      const tookMs = Math.round(performance.now() - begun);
      if (missing.length === 0) return { healthy: true, tookMs };
      if (tookMs >= deadlineMs) return { healthy: false, tookMs, missing };
      await sleep(POLL_INTERVAL_MS);
    }
  };
}

async function listUnmetConditions(nodes: readonly LimiterNode[]): Promise<readonly string[]> {
  const limiters = await Promise.all(
    filterByRole(nodes, 'limiter').map(async (node) =>
      (await fetchLimiterStatus(node)) ? [] : [`${node.name} is not responding`],
    ),
  );
  return [...limiters.flat(), ...(await checkClients(nodes))];
}

async function checkClients(nodes: readonly LimiterNode[]): Promise<readonly string[]> {
  const [clients] = filterByRole(nodes, 'clients');
  const report = clients ? await fetchClientsReport(clients) : null;
  if (!report || report.tenants.every(({ calls }) => calls === 0)) return ['the clients have not made any calls yet'];
  return report.tenants.flatMap(({ key, failed, over, wronglyRefused }) =>
    failed + over + wronglyRefused === 0
      ? []
      : [
          `${key}: ${failed} calls failed, ${over} were allowed over the limit, ${wronglyRefused} were wrongly rejected`,
        ],
  );
}
