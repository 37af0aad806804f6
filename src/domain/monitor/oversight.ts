/** Something that Medic itself cannot do now. */
export interface Trouble {
  /** `watch`: clusters are not looked at. `workflows`: some cannot go on. `store`: what workers share cannot be written. */
  readonly about: 'watch' | 'workflows' | 'store';
  /** Names of what it is about now; never empty. */
  readonly of: readonly string[];
  /** What it is and what it means, for a person; the first line is a title. */
  readonly text: string;
}

/** Without a sample for so long a subject counts as unwatched. */
export const UNWATCHED_MS = 40_000;
/** More names than this are counted. */
const NAMES = 20;

/**
 * Subjects without a sample for too long; `null`: all are watched.
 *
 * @param lastMs - when each was last sampled; for one that never was, when it should have begun
 */
export function unwatched(lastMs: ReadonlyMap<string, number>, nowMs: number): Trouble | null {
  const blind = [...lastMs].filter(([, at]) => nowMs - at > UNWATCHED_MS).map(([subject]) => subject);
  return notWatched(blind, lastMs.size);
}

/** `blind`: of so many subjects. */
export function notWatched(blind: readonly string[], of: number): Trouble | null {
  if (blind.length === 0) return null;
  const title = `${blind.length} of ${of} subjects not watched: ${listed(blind)}`;
  const means = `There is no sample of them for ${UNWATCHED_MS / 1_000} s: what breaks there is not noticed.`;
  return { about: 'watch', of: blind, text: `${title}\n\n${means}` };
}

/** `why`: what is said of the last try to write there. */
export function storeAway(place: string, why: string): Trouble {
  const means =
    'Subjects are watched all the same, and open tickets try for a while; then a person gets them. Closed ones are kept once it takes them.';
  return { about: 'store', of: [place], text: `the store of the workers takes nothing: ${place}\n\n${means}\n${why}` };
}

/** The first names, and how many more there are. */
export function listed(names: readonly string[]): string {
  const more = names.length - NAMES;
  return [...names.slice(0, NAMES), ...(more > 0 ? [`${more} more`] : [])].join(', ');
}

/** What people are to be told now. */
export interface TroubleNews {
  /** With something in it that was not told yet. */
  readonly begun: readonly Trouble[];
  readonly over: readonly Trouble[];
}

/** Compares the troubles of now with those that people know of. */
export function troubleNews(known: readonly Trouble[], now: readonly Trouble[]): TroubleNews {
  const knownOf = ({ about }: Trouble) => known.find((one) => one.about === about)?.of ?? [];
  return {
    begun: now.filter((one) => one.of.some((name) => !knownOf(one).includes(name))),
    over: known.filter(({ about }) => !now.some((one) => one.about === about)),
  };
}
