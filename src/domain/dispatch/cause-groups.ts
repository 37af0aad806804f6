import type { Violation } from '../monitor/violation.js';

export interface CauseGroup {
  /** Omitted if the underlying check has not yet been failing for long enough to be a violation. */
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

/** Such a violation shares a ticket only with its cause, its consequences and the same check on other nodes. */
export const needsOwnTicket = ({ risk, separate }: Pick<Violation, 'risk' | 'separate'>): boolean =>
  risk !== undefined || separate === true;

const isOnlyAbout = (violations: readonly Violation[], isTopic: (violation: Violation) => boolean): boolean =>
  violations.length > 0 &&
  violations.every((v) => isTopic(v) || violations.some((one) => isTopic(one) && one.fingerprint === v.causedBy));

/** True if every violation is either marked as a `risk` or caused by such a violation. */
export const isAboutRisk = (violations: readonly Violation[]): boolean =>
  isOnlyAbout(violations, ({ risk }) => risk !== undefined);

/** True if every violation needs its own ticket or is caused by one that does. Unrelated ones cannot join. */
export const isExclusive = (violations: readonly Violation[]): boolean => isOnlyAbout(violations, needsOwnTicket);
