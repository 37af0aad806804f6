import pLimit from 'p-limit';
import { getAlertKey } from '../../src/agents/events/alertmanager.js';
import type { WebTool } from '../../src/config/tools.js';
import { type Alert, getAlertName } from '../../src/domain/dispatch/alert.js';
import {
  type AlertListing,
  applyListing,
  endsByAge,
  type FiringAlert,
  isGone,
  type TrackedAlert,
} from '../../src/domain/dispatch/alert-expiry.js';
import type { SubjectStateStore } from '../../src/subject/type.js';
import { fetchAllAlerts } from '../../src/tools/alertmanager.js';
import type { Env } from '../../src/util/env.js';

export interface AlertExpiryOptions {
  readonly store: SubjectStateStore;
  /** Time after which an alert expires if its sender does not repeat it and no Alertmanager lists it. */
  readonly expireAfterMs: number;
  readonly list: () => Promise<AlertListing>;
  readonly now: () => number;
  readonly log: (message: string, fields: Record<string, unknown>) => void;
}

export type EndedAlert = Alert & Pick<FiringAlert, 'tracked'>;

/** Expires alerts for which the sender never sends a resolution. */
export interface AlertExpiry {
  /** Creates records for alerts received by an older Medic, which kept none. Does nothing if records exist. */
  adopt(listTracked: () => Promise<readonly (TrackedAlert & Pick<Alert, 'key' | 'since'>)[]>): Promise<void>;
  /** Records the alerts of a webhook. Calls that arrive during a write are batched into the next write. */
  record(alerts: readonly Alert[]): Promise<void>;
  /** Finds the alerts that have ended and passes them to `resolve`. If `resolve` rejects, the next sweep retries. */
  sweep(resolve: (alerts: readonly EndedAlert[]) => Promise<unknown>): Promise<void>;
}

/** An alert that arrives at the limit is not tracked until there is room and its sender repeats it. */
const MAX_RECORDED = 50_000;
/** Senders could not repeat their alerts while Medic was down, and they take some minutes to retry. */
const STARTUP_GRACE_MS = 15 * 60_000;

export function createAlertExpiry({ store, expireAfterMs, list, now, log }: AlertExpiryOptions): AlertExpiry {
  const startedAtMs = now();
  const oneByOne = pLimit(1);
  const read = async () => new Map(((await store.read()) ?? []) as [string, FiringAlert][]);
  const isExpired = ({ seenAtMs }: FiringAlert) =>
    now() - seenAtMs >= expireAfterMs && now() - startedAtMs >= Math.min(expireAfterMs, STARTUP_GRACE_MS);
  let waiting: (readonly Alert[])[] = [];
  let next: Promise<void> | null = null;

  async function recordWaiting(): Promise<void> {
    const alerts = waiting.flat();
    [waiting, next] = [[], null];
    const firing = await read();
    for (const { key, status, labels, since } of alerts) {
      if (status === 'resolved') firing.delete(key);
      else if (firing.has(key) || firing.size < MAX_RECORDED)
        firing.set(key, { labels, since, seenAtMs: now(), wasListed: firing.get(key)?.wasListed });
    }
    await store.write([...firing]);
  }

  return {
    async adopt(listTracked) {
      if ((await store.read()) !== null) return;
      const alerts = (await listTracked()).slice(0, MAX_RECORDED);
      await store.write(
        alerts.map(({ key, since, ...tracked }) => [key, { labels: {}, since, seenAtMs: now(), tracked }]),
      );
    },
    async record(alerts) {
      if (alerts.length === 0) return;
      waiting.push(alerts);
      next ??= Promise.resolve().then(() => oneByOne(recordWaiting));
      await next;
    },
    async sweep(resolve) {
      if ((await read()).size === 0) return;
      const listing = await list();
      if (listing.state === 'failed')
        log('stale alerts are not being cleared, because an Alertmanager is not responding', {});
      // Make incoming webhooks wait, so that an alert that fires again during this step is not wrongly cleared.
      await oneByOne(async () => {
        const before = await read();
        const firing = new Map([...before].map(([key, one]) => [key, applyListing(key, one, listing, now())]));
        const hasEnded = (one: FiringAlert) => isGone(one, now()) || (endsByAge(one, listing) && isExpired(one));
        const ended = [...firing]
          .filter(([, one]) => hasEnded(one))
          .map(([key, one]) => ({
            ...toResolvedAlert(key, one),
            ...(!isGone(one, now()) && { expired: true as const }),
          }));
        if (ended.length > 0) {
          await resolve(ended);
          log('cleared alerts that their sender no longer reports', { count: ended.length, first: ended[0]?.text });
        }
        for (const { key } of ended) firing.delete(key);
        // Write only if something changed, because a write can overwrite what another worker has just recorded.
        if ([...before].some(([key, one]) => !isSameState(one, firing.get(key)))) await store.write([...firing]);
      });
    },
  };
}

const isSameState = (before: FiringAlert, after: FiringAlert | undefined): boolean =>
  after !== undefined && after.wasListed === before.wasListed && after.missingSinceMs === before.missingSinceMs;

function toResolvedAlert(key: string, { labels, since, tracked }: FiringAlert): EndedAlert {
  const alert = { key, status: 'resolved', labels, since, text: '' } as const;
  return { ...alert, text: tracked?.fingerprint ?? `alert ${getAlertName(alert)}`, ...(tracked && { tracked }) };
}

/** Lists the alerts of all the given Alertmanagers. Each is queried only once, even if several services share it. */
export async function listAlerts(alertmanagers: readonly WebTool[], env: Env): Promise<AlertListing> {
  const distinct = new Map(alertmanagers.map((settings) => [JSON.stringify(settings), settings]));
  if (distinct.size === 0) return { keys: new Set(), state: 'none' };
  const lists = await Promise.all([...distinct.values()].map((settings) => fetchAllAlerts(settings, env)));
  return {
    keys: new Set(lists.flatMap((alerts) => alerts ?? []).map(({ labels }) => getAlertKey(labels))),
    state: lists.includes(null) ? 'failed' : 'complete',
  };
}
