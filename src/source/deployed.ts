import { between, type Instant } from '../domain/ids.js';
import type { Reading } from '../domain/monitor/reading.js';
import type { SourceSettings } from '../subject/settings.js';
import { type Deploy, running } from './deploy.js';

/** What a picture holds of a subject whose source is known. */
export interface Deployed {
  /** Full hashes of the revisions that run: one, or several while a deploy is on its way. */
  readonly running: Reading<readonly string[]>;
  /** What ran so far, the newest last. */
  readonly deploys: readonly Deploy[];
  /** Files that differ between the last good revision and the one that came after it. */
  readonly changed: Changed | null;
  /** A revision is good once nothing was broken for so long while it ran. */
  readonly provenMs: number;
  readonly source: SourceSettings;
}

/** Paths in the repository, some of them where there are many. */
export interface Changed {
  readonly configuration: readonly string[];
  readonly schema: readonly string[];
}

/** A picture of a subject whose source is known. */
export interface WithDeployed {
  readonly deployed?: Deployed;
}

/** The newest revision that runs, and the last good one before it. */
export interface Change {
  readonly good: Deploy;
  readonly now: Deploy;
}

/** After so long a revision is itself the last good one. */
const SERVED_WELL_MS = 60 * 60_000;

/** `null`: what runs has served well for long, or no good revision is known to have run before it. */
export function changeOf({ deploys, provenMs }: Pick<Deployed, 'deploys' | 'provenMs'>): Change | null {
  const now = running(deploys).at(-1);
  if (!now || now.wellMs >= SERVED_WELL_MS) return null;
  const good = deploys
    .slice(0, deploys.indexOf(now))
    .findLast(({ revision, wellMs }) => revision !== now.revision && wellMs >= provenMs);
  return good ? { good, now } : null;
}

/** Since when something was broken while the good revision still ran; `null`: it began later. */
export function brokenBefore({ good }: Change, provenMs: number): Instant | null {
  // Between two looks at what runs a new revision may already have done harm.
  return good.wellAt !== null && between(good.wellAt, good.until) > 2 * provenMs ? good.wellAt : null;
}

/** As people and commands name a revision. */
export const short = (revision: string): string => revision.slice(0, 12);
