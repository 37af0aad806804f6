import type { Alert } from './alert.js';

/**
 * An alert that its sender reported as firing. Alertmanager sends nothing about an alert that resolves while it is
 * silenced or inhibited, so Medic has to find out for itself that such an alert has ended.
 */
export interface FiringAlert extends Pick<Alert, 'labels' | 'since' | 'tracked'> {
  readonly seenAtMs: number;
  /** True once an Alertmanager has listed the alert. Until then, its sender may be one Medic cannot query. */
  readonly wasListed?: boolean;
  /** Time since which the alert has been continuously missing from Alertmanager's list. */
  readonly missingSinceMs?: number;
  readonly placedAtMs?: number;
  /** The server processes that last listed the alert. */
  readonly listedBy?: string;
}

/** The alerts that the configured Alertmanagers have now, including silenced and inhibited ones. */
export interface AlertListing {
  readonly keys: ReadonlySet<string>;
  /** `none` if no Alertmanager is configured. If `failed`, an alert missing from `keys` may still be firing. */
  readonly state: 'complete' | 'failed' | 'none';
  /** Identifies the server processes, and changes when one restarts. Omitted if one does not say when it started. */
  readonly listedBy?: string;
}

/** A restarted Alertmanager has no alerts until Prometheus resends them, about once a minute. */
const MISSING_GRACE_MS = 5 * 60_000;

export function applyListing(key: string, alert: FiringAlert, listing: AlertListing, nowMs: number): FiringAlert {
  const { missingSinceMs = nowMs, ...rest } = alert;
  if (listing.keys.has(key)) return { ...rest, wasListed: true, listedBy: listing.listedBy ?? alert.listedBy };
  return listing.state === 'complete' && alert.wasListed ? { ...rest, missingSinceMs } : rest;
}

/** Checks whether an alert must be expired by age, because there is no Alertmanager that Medic can ask about it. */
export const endsByAge = ({ wasListed }: FiringAlert, { state }: AlertListing): boolean =>
  state === 'none' || (state === 'complete' && !wasListed);

export function isGone({ missingSinceMs, listedBy }: FiringAlert, listing: AlertListing, nowMs: number): boolean {
  const mayHaveRestarted = listedBy === undefined || listedBy !== listing.listedBy;
  return missingSinceMs !== undefined && (!mayHaveRestarted || nowMs - missingSinceMs >= MISSING_GRACE_MS);
}
