import type { Alert } from './alert.js';

/**
 * An alert that its sender reported as firing. Alertmanager sends nothing about an alert that resolves while it is
 * silenced or inhibited, so Medic has to find out for itself that such an alert has ended.
 */
export interface FiringAlert extends Pick<Alert, 'labels' | 'since'> {
  readonly seenAtMs: number;
  /** True once an Alertmanager has listed the alert. Until then, its sender may be one Medic cannot query. */
  readonly wasListed?: boolean;
  /** Time since which the alert has been continuously missing from Alertmanager's list. */
  readonly missingSinceMs?: number;
  /** The alert's service and fingerprint. Set for alerts received before version 0.2, whose labels were not stored. */
  readonly tracked?: TrackedAlert;
}

export interface TrackedAlert {
  readonly subject: string;
  readonly fingerprint: string;
}

/** The alerts that the configured Alertmanagers have now, including silenced and inhibited ones. */
export interface AlertListing {
  readonly keys: ReadonlySet<string>;
  /** `none` if no Alertmanager is configured. If `failed`, an alert missing from `keys` may still be firing. */
  readonly state: 'complete' | 'failed' | 'none';
}

/** A restarted Alertmanager has no alerts until Prometheus resends them, about once a minute. */
const MISSING_GRACE_MS = 5 * 60_000;

export function applyListing(key: string, alert: FiringAlert, listing: AlertListing, nowMs: number): FiringAlert {
  const { missingSinceMs = nowMs, ...rest } = alert;
  if (listing.keys.has(key)) return { ...rest, wasListed: true };
  return listing.state === 'complete' && alert.wasListed ? { ...rest, missingSinceMs } : rest;
}

/** Checks whether an alert must be expired by age, because there is no Alertmanager that Medic can ask about it. */
export const endsByAge = ({ wasListed }: FiringAlert, { state }: AlertListing): boolean =>
  state === 'none' || (state === 'complete' && !wasListed);

export const isGone = ({ missingSinceMs }: FiringAlert, nowMs: number): boolean =>
  missingSinceMs !== undefined && nowMs - missingSinceMs >= MISSING_GRACE_MS;
