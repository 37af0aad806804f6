import { readAlerts } from '../../src/agents/events/alertmanager.js';
import type { Alert } from '../../src/domain/dispatch/alert.js';
import type { AlertListing } from '../../src/domain/dispatch/alert-expiry.js';
import { buildProblem, type SelfProblem } from '../../src/domain/monitor/self-monitor.js';
import { type KnownSecrets, maskSecrets } from '../../src/domain/text/clean.js';
import type { Env } from '../../src/util/env.js';
import { type AlertSource, fetchAlerts, fetchStartTime, type ListedAlert } from './list-alerts.js';

export interface PollResult extends AlertListing {
  readonly alerts: readonly ListedAlert[];
  readonly failures: readonly { readonly source: string; readonly why: string }[];
}

export async function listAlerts(sources: readonly AlertSource[], env: Env): Promise<PollResult> {
  const lists = await Promise.all(
    sources.map(async (source) => ({ source: new URL(source.tool.url).host, ...(await fetchAlerts(source, env)) })),
  );
  const alerts = lists.flatMap((list) => (list.ok ? list.value : []));
  const failures = lists.flatMap((list) => (list.ok ? [] : list));
  const state = sources.length === 0 ? 'none' : failures.length > 0 ? 'failed' : 'complete';
  // Read after the lists, so that a list from a restarted server is never taken for one from before the restart.
  const starts = state === 'complete' ? await Promise.all(sources.map((one) => fetchStartTime(one, env))) : null;
  const listedBy = starts?.every(Boolean) ? starts.join() : undefined;
  return { alerts, failures, state, listedBy, keys: new Set(alerts.map(({ key }) => key)) };
}

export interface AlertPollerOptions extends KnownSecrets {
  readonly list: () => Promise<PollResult>;
  /** Takes alerts as if a webhook had sent them. If it rejects, the next poll offers them again. */
  readonly receive: (alerts: readonly Alert[]) => Promise<unknown>;
  /** Ends the alerts that are no longer listed. */
  readonly sweep: (listing: AlertListing) => Promise<void>;
  readonly setProblem: (problem: SelfProblem | null) => void;
  readonly now: () => number;
}

/** Like a webhook's repeats, this restores a record that another worker has overwritten. It opens no second ticket. */
const REPEAT_MS = 15 * 60_000;

/** Returns a function that polls once. Only what is new since the last poll is masked and delivered. */
export function createAlertPoller({
  list,
  receive,
  sweep,
  setProblem,
  known,
  now,
}: AlertPollerOptions): () => Promise<void> {
  const identify = ({ key, startsAt }: ListedAlert) => `${key} ${startsAt}`;
  let delivered = new Set<string>();
  let repeatedAtMs = now();
  return async () => {
    const result = await list();
    const { alerts, failures } = result;
    const means = `New alerts get no ticket, and none counts as resolved. Check \`tools\` with \`medic doctor\`.\n${failures[0]?.why}`;
    const sources = failures.map(({ source }) => source);
    setProblem(
      maskSecrets(buildProblem('alerts', sources, { title: 'the alerts cannot be polled', means }), { known }),
    );
    if (now() - repeatedAtMs >= REPEAT_MS) [delivered, repeatedAtMs] = [new Set(), now()];
    const active = alerts.filter(({ state }) => state === 'active');
    const fresh = active.filter((alert) => !delivered.has(identify(alert)));
    try {
      if (fresh.length > 0) await receive(await readAlerts(fresh, { known }));
      delivered = new Set(active.map(identify));
    } finally {
      await sweep(result);
    }
  };
}
