import type { Violation } from '../monitor/violation.js';

/** A group of active violations that share a cause. */
export interface CauseGroup {
  /**
   * The violation that explains the rest of its group. Omitted if the underlying check has not yet been failing for long enough to
   * be reported as a violation.
   */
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

/**
 * Checks whether a violation needs its own ticket. Returns true for a risk (a weakness that does no harm yet), and for
 * the failure of a cluster-wide check defined in YAML. Such a violation may share its ticket only with its cause, its
 * consequences, and violations of the same check on other nodes.
 */
export const needsOwnTicket = ({ risk, separate }: Pick<Violation, 'risk' | 'separate'>): boolean =>
  risk !== undefined || separate === true;

const isOnlyAbout = (violations: readonly Violation[], isTopic: (violation: Violation) => boolean): boolean =>
  violations.length > 0 &&
  violations.every((v) => isTopic(v) || violations.some((one) => isTopic(one) && one.fingerprint === v.causedBy));

/**
 * Checks whether a ticket is only about risks: weaknesses that do no harm yet, such as too few replicas. Returns true
 * if every violation is either marked as a `risk` or caused by such a violation.
 */
export const isAboutRisk = (violations: readonly Violation[]): boolean =>
  isOnlyAbout(violations, ({ risk }) => risk !== undefined);

/**
 * Checks whether a ticket is reserved for one problem, so that unrelated violations cannot be added to it. Returns true
 * if every violation on the ticket either needs its own ticket (see `needsOwnTicket`) or is caused by such a violation.
 */
export const isExclusive = (violations: readonly Violation[]): boolean => isOnlyAbout(violations, needsOwnTicket);
