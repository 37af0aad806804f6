import type { Alert } from './alert.js';

/**
 * An alert that its sender reported as firing. Alertmanager sends nothing about an alert that resolves while it is
 * silenced or inhibited, so Medic has to find out for itself that such an alert has ended.
 */
export interface FiringAlert extends Pick<Alert, 'labels' | 'since'> {
  /** Time at which the alert was last received from its sender. */
  readonly seenAtMs: number;
  /**
   * True once the alert has appeared in a configured Alertmanager's list of alerts. Until then, the alert may have come
   * from a system that Medic cannot query.
   */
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
  /**
   * `none` if no Alertmanager is configured. `failed` if an Alertmanager did not respond, in which case an alert that
   * is missing from `keys` may still be firing.
   */
  readonly state: 'complete' | 'failed' | 'none';
}

/**
 * Time for which an alert must be missing from Alertmanager before it counts as resolved. A restarted Alertmanager has
 * no alerts until Prometheus resends them, which happens about once a minute.
 */
const MISSING_GRACE_MS = 5 * 60_000;

/** Updates the record of an alert according to whether any Alertmanager currently lists that alert. */
export function applyListing(key: string, alert: FiringAlert, listing: AlertListing, nowMs: number): FiringAlert {
  const { missingSinceMs = nowMs, ...rest } = alert;
  if (listing.keys.has(key)) return { ...rest, wasListed: true };
  return listing.state === 'complete' && alert.wasListed ? { ...rest, missingSinceMs } : rest;
}

/** Checks whether an alert must be expired by age, because there is no Alertmanager that Medic can ask about it. */
export const endsByAge = ({ wasListed }: FiringAlert, { state }: AlertListing): boolean =>
  state === 'none' || (state === 'complete' && !wasListed);

/**
 * Checks whether an alert that Alertmanager used to list has been missing from its list for long enough to count as
 * resolved.
 */
export const isGone = ({ missingSinceMs }: FiringAlert, nowMs: number): boolean =>
  missingSinceMs !== undefined && nowMs - missingSinceMs >= MISSING_GRACE_MS;
