import {
  DEFAULT_CHANGE_RETENTION_MS,
  type LoggedChange,
  type NewChange,
} from '../../../src/domain/change-log/logged-change.js';
import { placeChange } from '../../../src/domain/change-log/place-change.js';
import type { AlertEstate } from '../../../src/domain/dispatch/resolve-alert.js';
import { MedicError } from '../../../src/domain/errors.js';
import { instant } from '../../../src/domain/ids.js';
import type { KnownSecrets } from '../../../src/domain/text/clean.js';
import { buildEntry, type ChangeLog } from '../../../src/evidence/change-log.js';
import type { ChangeReport } from './parse-report.js';

export interface ReportDeps extends KnownSecrets {
  readonly changeLog: ChangeLog;
  readonly estate: AlertEstate;
  /** Returns `retention.changes`, if it is set. */
  readonly getRetentionMs: () => Promise<number | undefined>;
  readonly now: () => number;
}

export interface ReportReceipt {
  /** `false` if the change was already logged. */
  readonly isNew: boolean;
  readonly environments: readonly string[];
}

/** Tickets show it. No sender can choose it, so that a report never looks like something that Medic saw. */
const SOURCE = 'report';
const MAX_CLOCK_SKEW_MS = 5 * 60_000;
const RETRY_WINDOW_MS = 5 * 60_000;
const RECENT_CHANGES = 20;
const DAY_MS = 86_400_000;

/** Throws `MEDIC_REPORT_TIME`, or the store's error. */
export async function logReport({ id, at, ...fields }: ChangeReport, deps: ReportDeps): Promise<ReportReceipt> {
  const { summary, service, host, environment, revision, author, url } = fields;
  const atMs = at === undefined ? undefined : Date.parse(at);
  const change: NewChange = {
    ...fields,
    environment,
    key: JSON.stringify([SOURCE, summary, service, host, environment, revision, author, url, id ?? atMs]),
    kind: 'reported',
    source: SOURCE,
    at: instant(atMs === undefined ? deps.now() : await checkTime(atMs, deps)),
  };
  const isIdentified = id !== undefined || at !== undefined;
  return logEverywhere(change, deps, (one) => (isIdentified ? deps.changeLog.record(one) : logUnlessRetry(one, deps)));
}

/** Logs a change in each environment that it belongs to. */
export async function logEverywhere(
  change: NewChange,
  { estate, changeLog, known }: ReportDeps,
  record = changeLog.record,
): Promise<ReportReceipt> {
  const placed = placeChange(change, estate);
  const isNew = (await Promise.all(placed.map((one) => record(one)))).includes(true);
  return { isNew, environments: placed.map((one) => buildEntry(one, { known }).environment) };
}

/** Returns the time to log. A sender's clock may be slightly ahead, and a ticket must see its change at once. */
async function checkTime(atMs: number, { now, getRetentionMs }: ReportDeps): Promise<number> {
  const [nowMs, retentionMs = DEFAULT_CHANGE_RETENTION_MS] = [now(), await getRetentionMs()];
  const refuse = (why: string) => new MedicError('MEDIC_REPORT_TIME', `${instant(atMs)} is ${why}`);
  if (atMs > nowMs + MAX_CLOCK_SKEW_MS) throw refuse(`in the future: it is now ${instant(nowMs)}`);
  if (atMs < nowMs - retentionMs)
    throw refuse(`older than the ${Math.round(retentionMs / DAY_MS)} days for which changes are kept`);
  return Math.min(atMs, nowMs);
}

/**
 * A report with neither `id` nor `at` is a retry if it repeats the latest one of its service and host within minutes.
 * So a flag that is turned on, off and on again is logged three times, however quickly that happens.
 */
async function logUnlessRetry(change: NewChange, { changeLog, known }: ReportDeps): Promise<boolean> {
  const entry = buildEntry(change, { known });
  const { service, host } = entry;
  const atMs = Date.parse(entry.at);
  const { changes } = await changeLog.list({
    environment: change.environment,
    services: service ? [service] : [],
    hosts: host && !service ? [host] : [],
    sinceMs: atMs - RETRY_WINDOW_MS,
    untilMs: atMs + MAX_CLOCK_SKEW_MS,
    limit: RECENT_CHANGES,
  });
  const latest = changes.find((one) => one.kind === 'reported' && one.service === service && one.host === host);
  if (latest && getContent(latest) === getContent(entry)) return false;
  return changeLog.record({
    ...change,
    // Two workers that receive the report at once derive the same key.
    key: `${change.key} after ${latest?.id ?? Math.floor(atMs / RETRY_WINDOW_MS)}`,
    // The order of reports must not depend on which worker's clock is ahead.
    at: instant(Math.max(atMs, latest ? Date.parse(latest.at) + 1 : 0)),
  });
}

const getContent = ({ summary, revision, author, url }: LoggedChange): string =>
  JSON.stringify([summary, revision, author, url]);
