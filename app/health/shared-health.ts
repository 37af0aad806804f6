import type { SubjectContexts } from '../../activities/subject-context.js';
import { sanitizeForDisplay } from '../../src/domain/text/clean.js';
import { type ObjectStore, readJson } from '../../src/evidence/object-store.js';
import { type LatestSamples, type PublishedSample, summariseSample, type TimedSample } from './latest-samples.js';
import { locateNodes } from './node-places.js';

export interface SharedHealthOptions {
  readonly objects: ObjectStore;
  readonly latest: Pick<LatestSamples, 'getOwn' | 'adopt'>;
  readonly subjectContexts: SubjectContexts;
  readonly owners: { readonly name: string; readonly peers: readonly { readonly name: string }[] };
  readonly isWatching: (subject: string) => boolean;
  readonly secrets: readonly string[];
  readonly now: () => number;
}

const FOLDER = 'workers';
/** While a service's results stay the same, the figures in its summary are renewed this often. */
const SUMMARY_MS = 60_000;
const DAY_MS = 86_400_000;

const describeResults = ({ results }: TimedSample): string =>
  results.map(({ known, broken, unjudged }) => `${known}${broken.map(({ target }) => target)}${unjudged}`).join();

/** Creates a function that publishes the latest samples of this worker's services, and reads the other workers'. */
export function createHealthExchange(options: SharedHealthOptions): () => Promise<void> {
  const { objects, latest, subjectContexts, owners, isWatching, secrets, now } = options;
  const summaries = new Map<string, { readonly results: string; readonly published: PublishedSample }>();
  let isCleanedUp = false;

  function summarise(subject: string): [string, PublishedSample][] {
    const [sample, context] = [latest.getOwn(subject), subjectContexts.get(subject)];
    if (!sample || !context) return [];
    const [results, before] = [describeResults(sample), summaries.get(subject)];
    if (before?.results === results && sample.at - before.published.at < SUMMARY_MS)
      return [[subject, { ...before.published, at: sample.at }]];
    const places = locateNodes(context, sample.state);
    const published = { ...sanitizeForDisplay(summariseSample(sample), { known: secrets }), places };
    summaries.set(subject, { results, published });
    return [[subject, published]];
  }

  return async () => {
    if (owners.peers.length === 0) return;
    // A worker in a container gets a new name whenever it is replaced.
    if (!isCleanedUp) await objects.removeOlder(FOLDER, now() - DAY_MS);
    isCleanedUp = true;
    const own = [...subjectContexts.keys()].filter(isWatching).flatMap(summarise);
    await objects.write(`${FOLDER}/${owners.name}.json`, JSON.stringify(own));
    for (const { name } of owners.peers)
      for (const [subject, sample] of (await readJson<typeof own>(objects, `${FOLDER}/${name}.json`)) ?? [])
        latest.adopt(subject, sample);
  };
}
