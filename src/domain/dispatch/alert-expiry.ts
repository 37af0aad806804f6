import type { Alert } from './alert.js';

/**
 * An alert that its sender reported as firing. Alertmanager sends nothing about an alert that resolves while it is
 * silenced or inhibited, so Medic has to find out for itself that such an alert has ended.
 */
export interface FiringAlert extends Pick<Alert, 'labels' | 'since'> {
  /** When the sender last repeated the alert. */
  readonly seenAtMs: number;
  /** True once an Alertmanager has listed the alert. Other alerts may come from a sender that Medic cannot query. */
  readonly wasListed?: boolean;
  /** Since when every check has found the alert missing from Alertmanager. */
  readonly missingSinceMs?: number;
  /** Where the alert is active, if it arrived before version 0.2, which stored no labels. */
  readonly tracked?: TrackedAlert;
}

export interface TrackedAlert {
  readonly subject: string;
  readonly fingerprint: string;
}

/** The alerts that the configured Alertmanagers have now, including silenced and inhibited ones. */
export interface AlertListing {
  readonly keys: ReadonlySet<string>;
  /** `none` if no Alertmanager is configured. `failed` if one did not respond, so that nothing follows from an absence. */
  readonly state: 'complete' | 'failed' | 'none';
}

/** A restarted Alertmanager has no alerts until Prometheus sends them again, which it does about once a minute. */
const MISSING_GRACE_MS = 5 * 60_000;

/** Updates an alert with what the Alertmanagers list now. */
export function applyListing(key: string, alert: FiringAlert, listing: AlertListing, nowMs: number): FiringAlert {
  const { missingSinceMs = nowMs, ...rest } = alert;
  if (listing.keys.has(key)) return { ...rest, wasListed: true };
  return listing.state === 'complete' && alert.wasListed ? { ...rest, missingSinceMs } : rest;
}

/** Checks whether only its age can tell that an alert has ended, because no Alertmanager can be asked about it. */
export const endsByAge = ({ wasListed }: FiringAlert, { state }: AlertListing): boolean =>
  state === 'none' || (state === 'complete' && !wasListed);

/** Checks whether Alertmanager no longer has an alert that it once listed. */
export const isGone = ({ missingSinceMs }: FiringAlert, nowMs: number): boolean =>
  missingSinceMs !== undefined && nowMs - missingSinceMs >= MISSING_GRACE_MS;
