import { type Instant, msBetween } from '../domain/ids.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { SourceSettings } from '../subject/settings.js';
import { type Deploy, listRunningDeploys } from './deploy.js';

/** The running revisions and deploy history of a service that has a source repository configured. */
export interface DeploymentState {
  /** Full hashes of the running revisions. There are several while a deploy is in progress. */
  readonly running: Reading<readonly string[]>;
  /** Deploy history, newest last. */
  readonly deploys: readonly Deploy[];
  /** Files that differ between the last good revision and the newer one. */
  readonly changed: ChangedFiles | null;
  /** Time for which a revision must run healthily to count as good. */
  readonly provenMs: number;
  readonly source: SourceSettings;
}

/** Repository paths of the configuration and schema files that a deploy changed. Long lists are truncated. */
export interface ChangedFiles {
  readonly configuration: readonly string[];
  readonly schema: readonly string[];
}

/** The cluster state of a service that has a source repository configured. */
export interface WithDeploymentState {
  readonly deployed?: DeploymentState;
}

/** The newest running revision and the last good one before it. */
export interface RevisionChange {
  readonly good: Deploy;
  readonly now: Deploy;
}

/**
 * Once the current revision has run healthily for this long, it counts as the last good revision and its deploy is no
 * longer a candidate cause.
 */
const KNOWN_GOOD_AFTER_MS = 60 * 60_000;

/**
 * Returns the most recent change of revision. Returns `null` if the running revision has been healthy for a long time,
 * or no earlier good revision is known.
 */
export function getRevisionChange({
  deploys,
  provenMs,
}: Pick<DeploymentState, 'deploys' | 'provenMs'>): RevisionChange | null {
  const now = listRunningDeploys(deploys).at(-1);
  if (!now || now.wellMs >= KNOWN_GOOD_AFTER_MS) return null;
  const good = deploys
    .slice(0, deploys.indexOf(now))
    .findLast(({ revision, wellMs }) => revision !== now.revision && wellMs >= provenMs);
  return good ? { good, now } : null;
}

/**
 * Returns the time at which the problem began, if that was before the deploy, while the last good revision was still
 * running. Otherwise returns `null`.
 */
export function getPreDeployFailureTime({ good }: RevisionChange, provenMs: number): Instant | null {
  // Allow a margin, because a new revision can start causing failures between two polls, before Medic sees that it has
  // been deployed.
  return good.wellAt !== null && msBetween(good.wellAt, good.until) > 2 * provenMs ? good.wellAt : null;
}

/** Abbreviates a revision for messages and commands. */
export const shortenRevision = (revision: string): string => revision.slice(0, 12);
