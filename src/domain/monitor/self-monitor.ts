export interface SelfProblem {
  /** `watch`: monitoring is late or absent. `workflows`: some are stuck. `store`: storage is not writable. */
  readonly about: 'watch' | 'workflows' | 'store';
  /** Names of the affected services, workflows or storage locations, or `*` for all services. Never empty. */
  readonly of: readonly string[];
  /** Description of the problem and its impact. The first line is the title. */
  readonly text: string;
}

export const UNMONITORED_AFTER_MS = 40_000;
const MAX_LISTED_NAMES = 20;

/** `lastMs` has the time of each service's last sample, or else the time that sampling should have started. */
export function detectUnmonitored(lastMs: ReadonlyMap<string, number>, nowMs: number): SelfProblem | null {
  const unmonitored = [...lastMs].filter(([, at]) => nowMs - at > UNMONITORED_AFTER_MS).map(([subject]) => subject);
  return buildUnmonitoredProblem(unmonitored, lastMs.size);
}

export function buildUnmonitoredProblem(unmonitored: readonly string[], total: number): SelfProblem | null {
  if (unmonitored.length === 0) return null;
  const title = `${unmonitored.length} of ${total} services are not being monitored: ${formatNames(unmonitored)}`;
  const means = `These services have not been polled for ${UNMONITORED_AFTER_MS / 1_000} s, so Medic will not detect their failures.`;
  return { about: 'watch', of: unmonitored, text: `${title}\n\n${means}` };
}

/** Placeholder for all the services that an overloaded worker monitors. `*` is not a valid service name. */
const ALL_SUBJECTS = '*';

/**
 * While polling is behind schedule, reports that the worker is overloaded instead of listing the unmonitored services.
 * An overloaded worker samples its services in turn, so that list would keep changing, and each new name would cause a
 * notification.
 *
 * @param behind - How far polling has fallen behind, or `null` if it is on time.
 * @param known - The problems that were already reported. Once reported, an overload remains active until polling
 *   catches up.
 */
export function explainByOverload(
  unmonitored: SelfProblem | null,
  behind: string | null,
  known: readonly SelfProblem[],
): SelfProblem | null {
  const reported = known.find(({ of }) => of.includes(ALL_SUBJECTS));
  if (behind === null) return unmonitored;
  if (!unmonitored) return reported ?? null;
  const means = `Some services have not been polled for ${UNMONITORED_AFTER_MS / 1_000} s, so Medic will detect their failures late. Add a worker, or give this worker more CPU.`;
  return { about: 'watch', of: [ALL_SUBJECTS], text: `${behind}\n\n${means}` };
}

/** Builds the report for an unwritable shared store. `why` is the error from the last write attempt. */
export function buildStoreProblem(location: string, why: string): SelfProblem {
  const means =
    'Monitoring continues. Open tickets retry for a while, then escalate to a person. Closed tickets are archived once writes succeed again.';
  return {
    about: 'store',
    of: [location],
    text: `the workers' shared storage is not accepting writes: ${location}\n\n${means}\n${why}`,
  };
}

export function formatNames(names: readonly string[]): string {
  const more = names.length - MAX_LISTED_NAMES;
  return [...names.slice(0, MAX_LISTED_NAMES), ...(more > 0 ? [`${more} more`] : [])].join(', ');
}

export interface SelfProblemChanges {
  /** Problems that affect at least one service, workflow or storage location that has not been reported yet. */
  readonly begun: readonly SelfProblem[];
  readonly over: readonly SelfProblem[];
}

export function diffSelfProblems(known: readonly SelfProblem[], now: readonly SelfProblem[]): SelfProblemChanges {
  const getKnownItems = ({ about }: SelfProblem) => known.find((one) => one.about === about)?.of ?? [];
  return {
    begun: now.filter((one) => one.of.some((name) => !getKnownItems(one).includes(name))),
    over: known.filter(({ about }) => !now.some((one) => one.about === about)),
  };
}
