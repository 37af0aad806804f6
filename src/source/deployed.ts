import { type Instant, msBetween } from '../domain/ids.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { SourceSettings } from '../subject/settings.js';
import { type Deploy, listRunningDeploys } from './deploy.js';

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

export interface WithDeploymentState {
  readonly deployed?: DeploymentState;
}

/** The newest running revision and the last good one before it. */
export interface RevisionChange {
  readonly good: Deploy;
  readonly now: Deploy;
}

/** After running healthily this long, a revision counts as good, and its deploy is no longer suspected. */
const KNOWN_GOOD_AFTER_MS = 60 * 60_000;

/** Returns `null` if the running revision has long been healthy, or no earlier good revision is known. */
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

/** Returns when the problem began, but only if the last good revision was still running then. */
export function getPreDeployFailureTime({ good }: RevisionChange, provenMs: number): Instant | null {
  // Allow a margin, because a new revision can start causing failures between two polls, before Medic sees that it has
  // been deployed.
  return good.wellAt !== null && msBetween(good.wellAt, good.until) > 2 * provenMs ? good.wellAt : null;
}

export const shortenRevision = (revision: string): string => revision.slice(0, 12);
