import type { Violation } from '../monitor/violation.js';

/** The active violations that have one cause. */
export interface CauseGroup {
  /** The violation that explains the others. Omitted while the cause has not failed for long enough to be reported. */
  readonly cause?: Violation;
  /** The cause, if it is reported, followed by its consequences. */
  readonly members: readonly [Violation, ...Violation[]];
}

/** Groups violations by `causedBy`. A violation that is neither a cause nor a consequence is in no group. */
export function listCauseGroups(active: readonly Violation[]): readonly CauseGroup[] {
  const causeIds = new Set(active.flatMap(({ causedBy }) => causedBy ?? []));
  return [...causeIds].flatMap((id) => {
    const cause = active.find(({ fingerprint }) => fingerprint === id);
    const [first, ...rest] = [...(cause ? [cause] : []), ...active.filter(({ causedBy }) => causedBy === id)];
    return first ? [{ cause, members: [first, ...rest] }] : [];
  });
}

/** Checks whether a ticket's violations are about a risk, which means that they are all risks or their consequences. */
export const isAboutRisk = (violations: readonly Violation[]): boolean =>
  violations.length > 0 &&
  violations.every(
    ({ risk, causedBy }) => risk !== undefined || violations.some((one) => one.risk && one.fingerprint === causedBy),
  );
