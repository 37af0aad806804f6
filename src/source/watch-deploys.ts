import * as z from 'zod';
import { type Instant, instant } from '../domain/ids.js';
import { gap, known, type Reading } from '../domain/monitor/reading.js';
import type { LogSeen, SeenChange } from '../evidence/seen-changes.js';
import type { SourceSettings } from '../subject/settings.js';
import type { SubjectStateStore } from '../subject/type.js';
import { type Deploy, listRunningDeploys, updateDeploys } from './deploy.js';
import { type ChangedFiles, type DeploymentState, getRevisionChange, shortenRevision } from './deployed.js';
import { fetchChangedFiles, fetchRunningRevisions, type RevisionHosts } from './revisions.js';

export interface WatchDeploysOptions {
  readonly source: SourceSettings;
  readonly places: RevisionHosts;
  readonly memory: SubjectStateStore;
  /** Time for which a revision must run healthily to count as good. */
  readonly provenMs: number;
  /** Interval between polls of the running revisions. A ticket always triggers a fresh poll. */
  readonly everyMs: number;
  readonly logSeen?: LogSeen;
  readonly warn: (why: string) => void;
  readonly now: () => number;
}

export interface DeployWatch {
  /** `now` always polls and waits for the result. `usual` polls in the background, and only if a poll is due. */
  poll(how: 'usual' | 'now'): Promise<void>;
  recordHealth(isWell: boolean | null): Promise<DeploymentState>;
}

/** Interval at which the deploy history is saved when nothing new was deployed. */
const SAVE_INTERVAL_MS = 60_000;
/** The releases that are kept for another attempt while the change log cannot be written. */
const MAX_UNLOGGED = 20;

const DEPLOY_HISTORY_SCHEMA = z.array(
  z.strictObject({
    revision: z.string(),
    from: z.string(),
    until: z.string(),
    wellMs: z.number(),
    wellAt: z.string().nullable(),
  }),
);

/** Tracks which revisions have run and how healthy the service was on each. */
export async function watchDeploys(options: WatchDeploysOptions): Promise<DeployWatch> {
  const { source, places, memory, provenMs, everyMs, warn, now } = options;
  const compare = createChangedFilesLookup(options);
  let deploys: readonly Deploy[] = DEPLOY_HISTORY_SCHEMA.safeParse(await memory.read()).data ?? [];
  let running: Reading<readonly string[]> = gap('not queried yet', buildReadingOrigin(options));
  let pendingPoll: Promise<void> | null = null;
  let lastPolledAt = Number.NEGATIVE_INFINITY;
  let confirmedAt: Instant | undefined;
  let unlogged: readonly SeenChange[] = [];
  let keptAt = Number.NEGATIVE_INFINITY;

  const pollRevisions = async (): Promise<void> => {
    lastPolledAt = now();
    running = await fetchRunningRevisions(source, places).then(
      (revisions) => known(revisions, buildReadingOrigin(options)),
      (error: Error) => gap(error.message, buildReadingOrigin(options)),
    );
    pendingPoll = null;
  };
  const keep = (newest: Deploy | undefined): void => {
    if (deploys.at(-1)?.from === newest?.from && now() - keptAt < SAVE_INTERVAL_MS) return;
    keptAt = now();
    memory.write(deploys).catch((error: Error) => warn(`could not save the deploy history: ${error.message}`));
  };

  return {
    async poll(mode) {
      if (mode === 'usual' && now() - lastPolledAt < everyMs) return;
      pendingPoll ??= pollRevisions();
      if (mode === 'now') await pendingPoll;
    },
    async recordHealth(isWell) {
      const newest = deploys.at(-1);
      if (running.known) {
        const releases = listReleases(listRunningDeploys(deploys), running, { ...options, confirmedAt });
        confirmedAt = running.observedAt;
        deploys = updateDeploys(deploys, { at: instant(now()), revisions: running.value, isWell });
        unlogged = [...unlogged, ...releases].slice(-MAX_UNLOGGED);
        const sent = unlogged;
        if (sent.length > 0 && (await options.logSeen?.(sent)))
          unlogged = unlogged.filter((one) => !sent.includes(one));
        keep(newest);
      }
      return { running, deploys, changed: await compare(deploys), provenMs, source };
    },
  };
}

/** `confirmedAt` is the time of the previous poll. After a restart, only the stored history says when that was. */
function listReleases(
  before: readonly Deploy[],
  { value: revisions, observedAt }: { readonly value: readonly string[]; readonly observedAt: Instant },
  { source, everyMs, confirmedAt }: WatchDeploysOptions & { readonly confirmedAt: Instant | undefined },
): readonly SeenChange[] {
  const previous = before.at(-1);
  if (!previous) return [];
  // Without `running`, Medic has seen only the repository.
  const what = source.running === undefined ? "the repository's revision" : 'revision';
  return revisions
    .filter((revision) => !before.some((deploy) => deploy.revision === revision))
    .map((revision) => ({
      key: `${previous.revision} ${previous.from} ${revision}`,
      at: observedAt,
      notBefore: confirmedAt ?? instant(Date.parse(previous.until) - everyMs),
      kind: 'release',
      summary: `${what} ${shortenRevision(previous.revision)} -> ${shortenRevision(revision)}`,
      revision,
      previousRevision: previous.revision,
    }));
}

const buildReadingOrigin = ({ source: { on = 'medic', running }, now }: WatchDeploysOptions) => ({
  at: instant(now()),
  source: running === undefined ? 'the source repository' : `${on}$ ${running}`,
});

/** Returns a function that lists the files changed by a deploy. Each deploy is queried only once. */
function createChangedFilesLookup({ source, places, provenMs }: WatchDeploysOptions) {
  let cachedChanges: { readonly of: string; readonly changed: Promise<ChangedFiles | null> } = {
    of: '',
    changed: Promise.resolve(null),
  };
  return (deploys: readonly Deploy[]): Promise<ChangedFiles | null> => {
    const change = getRevisionChange({ deploys, provenMs });
    const pair = change ? ([change.good.revision, change.now.revision] as const) : null;
    const cacheKey = pair?.join(' ') ?? '';
    if (cacheKey !== cachedChanges.of)
      cachedChanges = {
        of: cacheKey,
        changed: pair ? fetchChangedFiles(source, pair, places.git).catch(() => null) : Promise.resolve(null),
      };
    return cachedChanges.changed;
  };
}
