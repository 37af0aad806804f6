import * as z from 'zod';
import { instant } from '../domain/ids.js';
import { gap, known, type Reading } from '../domain/monitor/reading.js';
import type { SourceSettings } from '../subject/settings.js';
import type { SubjectStateStore } from '../subject/type.js';
import { type Deploy, updateDeploys } from './deploy.js';
import { type ChangedFiles, type DeploymentState, getRevisionChange } from './deployed.js';
import { fetchChangedFiles, fetchRunningRevisions, type RevisionHosts } from './revisions.js';

export interface WatchDeploysOptions {
  readonly source: SourceSettings;
  readonly places: RevisionHosts;
  readonly memory: SubjectStateStore;
  /** Time for which a revision must run healthily to count as good. */
  readonly provenMs: number;
  /** Interval between polls of the running revisions. A ticket always triggers a fresh poll. */
  readonly everyMs: number;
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
        deploys = updateDeploys(deploys, { at: instant(now()), revisions: running.value, isWell });
        keep(newest);
      }
      return { running, deploys, changed: await compare(deploys), provenMs, source };
    },
  };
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
