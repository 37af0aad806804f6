import { setTimeout as sleep } from 'node:timers/promises';
import { askClients, askLimiter } from './ask.js';
import { type LimiterNode, ofRole } from './topology.js';

/** Waits for the lab to become healthy. The result describes any conditions still unmet at the deadline. */
export type LimiterHealth = (wish: {
  readonly deadlineMs: number;
}) => Promise<
  | { readonly healthy: true; readonly tookMs: number }
  | { readonly healthy: false; readonly tookMs: number; readonly missing: readonly string[] }
>;

const LOOK_EVERY_MS = 250;

/** Creates a function that waits until every node responds and all clients get correct decisions. */
export function createLimiterHealth(nodes: () => readonly LimiterNode[]): LimiterHealth {
  return async ({ deadlineMs }) => {
    const begun = performance.now();
    for (;;) {
      const missing = await whatIsMissing(nodes().filter(({ isSpare }) => !isSpare));
      const tookMs = Math.round(performance.now() - begun);
      if (missing.length === 0) return { healthy: true, tookMs };
      if (tookMs >= deadlineMs) return { healthy: false, tookMs, missing };
      await sleep(LOOK_EVERY_MS);
    }
  };
}

async function whatIsMissing(nodes: readonly LimiterNode[]): Promise<readonly string[]> {
  const limiters = await Promise.all(
    ofRole(nodes, 'limiter').map(async (node) => ((await askLimiter(node)) ? [] : [`${node.name} does not answer`])),
  );
  return [...limiters.flat(), ...(await unserved(nodes))];
}

async function unserved(nodes: readonly LimiterNode[]): Promise<readonly string[]> {
  const [clients] = ofRole(nodes, 'clients');
  const report = clients ? await askClients(clients) : null;
  if (!report || report.tenants.every(({ calls }) => calls === 0)) return ['the clients have not called yet'];
  return report.tenants.flatMap(({ key, failed, over, wronglyRefused }) =>
    failed + over + wronglyRefused === 0
      ? []
      : [`${key}: ${failed} calls failed, ${over} too many let through, ${wronglyRefused} refused wrongly`],
  );
}
