import { shortenLabel } from '../text/series-name.js';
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
  /** The server processes that last listed the alert, unless others have answered since. */
  readonly listedBy?: string;
  /** The source that last listed the alert. */
  readonly source?: string;
}

/** The alerts that the configured Alertmanagers have now, including silenced and inhibited ones. */
export interface AlertListing {
  /** The sources that answered. */
  readonly sources: readonly string[];
  /** The source of each alert, by its key. */
  readonly keys: ReadonlyMap<string, string>;
  /** Where a source's answer says nothing about the alerts with these names or, without `names`, about any. */
  readonly gaps: readonly { readonly source: string; readonly names?: readonly string[] }[];
  /** `none` if no Alertmanager is configured. If `failed`, an alert missing from `keys` may still be firing. */
  readonly state: 'complete' | 'failed' | 'none';
  /** Identifies the server processes, and changes when one restarts. Omitted if one is unknown or has replicas. */
  readonly listedBy?: string;
}

/** A restarted Alertmanager has no alerts until Prometheus resends them, about once a minute. */
const MISSING_GRACE_MS = 5 * 60_000;
/** Several polls. Behind a load balancer, one poll can get its list from one replica and the start time from another. */
const CONFIRM_MS = 40_000;

export function applyListing(key: string, alert: FiringAlert, listing: AlertListing, nowMs: number): FiringAlert {
  const { missingSinceMs = nowMs, ...rest } = alert;
  const source = listing.keys.get(key);
  if (source !== undefined) return { ...rest, wasListed: true, source, listedBy: listing.listedBy };
  if (listing.state !== 'complete' || !alert.wasListed) return rest;
  if (isInGap(alert, listing)) return { ...rest, listedBy: undefined };
  return { ...rest, missingSinceMs, listedBy: alert.listedBy === listing.listedBy ? alert.listedBy : undefined };
}

/** An alert whose source is not recorded, or has another address now, could belong to any source. */
const isInGap = ({ source = '', labels: { alertname = '' } }: FiringAlert, { gaps, sources }: AlertListing): boolean =>
  gaps
    .filter((gap) => gap.source === source || !sources.includes(source))
    .some(({ names }) => !names || names.some((name) => shortenLabel(name) === alertname));

/** Checks whether an alert must be expired by age, because there is no Alertmanager that Medic can ask about it. */
export const endsByAge = ({ wasListed }: FiringAlert, { state }: AlertListing): boolean =>
  state === 'none' || (state === 'complete' && !wasListed);

export const isGone = ({ missingSinceMs, listedBy }: FiringAlert, nowMs: number): boolean =>
  missingSinceMs !== undefined && nowMs - missingSinceMs >= (listedBy === undefined ? MISSING_GRACE_MS : CONFIRM_MS);
