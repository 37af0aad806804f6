import pLimit from 'p-limit';
import { type Alert, getReasonToIgnore } from '../../src/domain/dispatch/alert.js';
import {
  type AlertListing,
  applyListing,
  endsByAge,
  type FiringAlert,
  isGone,
} from '../../src/domain/dispatch/alert-expiry.js';
import { getAlertName } from '../../src/domain/dispatch/alert-labels.js';
import type { TrackedAlert } from '../../src/domain/dispatch/place-alerts.js';
import type { SubjectStateStore } from '../../src/subject/type.js';

export interface AlertExpiryOptions {
  readonly store: SubjectStateStore;
  /** Time after which an alert expires if its sender does not repeat it and no Alertmanager lists it. */
  readonly expireAfterMs: number;
  readonly list: () => Promise<AlertListing>;
  readonly place: (alerts: readonly Pick<Alert, 'key' | 'labels'>[]) => ReadonlyMap<string, TrackedAlert>;
  readonly hasSubject: (subject: string) => boolean;
  readonly now: () => number;
  readonly log: (message: string, fields: Record<string, unknown>) => void;
}

export type FiringAlerts = ReadonlyMap<string, FiringAlert>;

/** Remembers where each firing alert was reported, and ends those for which no resolution is sent. */
export interface AlertExpiry {
  /** Completes the records of an older Medic, which kept either none or no places. */
  adopt(listTracked: () => Promise<readonly (TrackedAlert & Pick<Alert, 'key' | 'since'>)[]>): Promise<void>;
  /** Records alerts, and returns all records. Calls that arrive during a write are batched into the next write. */
  record(alerts: readonly Alert[]): Promise<FiringAlerts>;
  /** Finds the alerts that have ended and passes them to `resolve`. If `resolve` rejects, the next sweep retries. */
  sweep(resolve: (alerts: readonly Alert[]) => Promise<unknown>, polled?: AlertListing): Promise<void>;
}

/** Alerts that arrive within this time are placed in view of each other. */
const TOGETHER_MS = 5 * 60_000;
/** An alert that arrives at the limit is not tracked until there is room and its sender repeats it. */
const MAX_RECORDED = 50_000;
/** Senders could not repeat their alerts while Medic was down, and they take some minutes to retry. */
const STARTUP_GRACE_MS = 15 * 60_000;

export function createAlertExpiry({
  store,
  expireAfterMs,
  list,
  place,
  hasSubject,
  now,
  log,
}: AlertExpiryOptions): AlertExpiry {
  const startedAtMs = now();
  const oneByOne = pLimit(1);
  const read = async () => {
    const stored = ((await store.read()) ?? []) as [string, FiringAlert][];
    return new Map(stored.filter(([, { tracked }]) => !tracked || hasSubject(tracked.subject)));
  };
  const isExpired = ({ seenAtMs }: FiringAlert) =>
    now() - seenAtMs >= expireAfterMs && now() - startedAtMs >= Math.min(expireAfterMs, STARTUP_GRACE_MS);
  let waiting: (readonly Alert[])[] = [];
  let next: Promise<FiringAlerts> | null = null;

  function placeNew(alerts: readonly Alert[], firing: FiringAlerts): ReadonlyMap<string, TrackedAlert> {
    const fresh = alerts.filter((one) => one.status === 'firing' && !firing.get(one.key)?.tracked);
    if (fresh.length === 0) return new Map();
    const recent = [...firing].filter(
      ([, { placedAtMs }]) => placedAtMs !== undefined && now() - placedAtMs < TOGETHER_MS,
    );
    return place([...recent.map(([key, { labels }]) => ({ key, labels })), ...fresh]);
  }

  async function recordWaiting(): Promise<FiringAlerts> {
    const alerts = waiting.flat().filter((one) => one.status === 'resolved' || !getReasonToIgnore(one));
    [waiting, next] = [[], null];
    const firing = await read();
    const places = placeNew(alerts, firing);
    for (const { key, status, labels, since } of alerts) {
      const { wasListed, source, tracked = places.get(key), placedAtMs = now() } = firing.get(key) ?? {};
      if (status === 'resolved') firing.delete(key);
      else if (firing.has(key) || firing.size < MAX_RECORDED)
        firing.set(key, { labels, since, seenAtMs: now(), wasListed, source, tracked, placedAtMs });
    }
    if (alerts.length > 0) await store.write([...firing]);
    return firing;
  }

  return {
    async adopt(listTracked) {
      const [isFirst, firing] = [(await store.read()) === null, await read()];
      if (!isFirst && [...firing.values()].every(({ tracked }) => tracked)) return;
      for (const { key, since, ...tracked } of (await listTracked()).slice(0, MAX_RECORDED))
        firing.set(key, { labels: {}, since, seenAtMs: now(), tracked, ...firing.get(key) });
      await store.write([...firing]);
    },
    record(alerts) {
      waiting.push(alerts);
      next ??= Promise.resolve().then(() => oneByOne(recordWaiting));
      return next;
    },
    async sweep(resolve, polled) {
      if (!polled && (await read()).size === 0) return;
      const listing = polled ?? (await list());
      if (!polled && listing.state === 'failed')
        log('stale alerts are not being cleared, because an Alertmanager is not responding', {});
      if (!polled && listing.gaps.length > 0)
        log('some stale alerts are not being cleared, because a list of alerts is incomplete', {});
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
          if (!polled)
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
  after !== undefined &&
  after.wasListed === before.wasListed &&
  after.source === before.source &&
  after.listedBy === before.listedBy &&
  after.missingSinceMs === before.missingSinceMs;

function toResolvedAlert(key: string, { labels, since, tracked }: FiringAlert): Alert {
  return { key, status: 'resolved', labels, since, text: `alert ${getAlertName({ labels })}`, tracked };
}
