import type { TouchedService } from '../src/domain/approval/services.js';
import { getActionSubject } from '../src/domain/ids.js';
import { fingerprint } from '../src/domain/monitor/violation.js';
import type { QueryActivities } from '../workflows/activity-contract.js';
import { getCancellationSignal } from './cancellation.js';
import { findVisibleService } from './estate.js';
import { listFailingFingerprints, listTicketingChecks, listUnknownChecks } from './health.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

/** Lists the fingerprints of the checks that fail or are about to. A check without a result has the target `?`. */
export const listProblems = ({ subject }: SubjectContext, state: unknown): string[] => [
  ...listFailingFingerprints(subject, state),
  ...listUnknownChecks(subject, state).map((check) => fingerprint(subject.name, check, '?')),
];

/** Makes a sample healthy only if the other services that the repair touched are no worse than before it. */
export const withTouchedServices = (
  contexts: SubjectContexts,
  { sample }: Pick<QueryActivities, 'sample'>,
): Pick<QueryActivities, 'sample'> => ({
  async sample(input) {
    const { touched = [], concern } = input;
    const own = await sample(input);
    if (touched.length === 0) return own;
    const found = await Promise.all(touched.map((one) => compare(contexts, one, concern?.before ?? [])));
    const [broken, reasons]: [string[], string[]] = [[], []];
    for (const { service, failures, isUnsure } of found) {
      const isVisible = findVisibleService(contexts, getActionSubject(input), service);
      broken.push(...failures.map(({ id }) => (isVisible ? id : fingerprint(service, 'health', null))));
      const details = isVisible ? `: ${failures.map(({ message }) => message).join(', ')}` : '';
      if (failures.length > 0) reasons.push(`${service} has got worse${details}`);
      else if (isUnsure) reasons.push(`a health check of ${service} has not passed yet`);
    }
    // A node that has just started can fail a little later, so the verification takes its full window.
    const full = { ...own, evidence: 'none' as const, isRollbackFutile: undefined };
    if (reasons.length === 0) return full;
    return {
      ...full,
      healthy: broken.length > 0 || own.healthy === 'no' ? 'no' : 'unknown',
      late: undefined,
      broken: [...own.broken, ...broken],
      reason: [...reasons, own.reason].join('; '),
      ...(broken.length > 0 && { hasHarmedOthers: true }),
    };
  },
});

async function compare(contexts: SubjectContexts, { service, stopped }: TouchedService, before: readonly string[]) {
  const context = getSubjectContext(contexts, service);
  const state = await context.observer.observe('placement', getCancellationSignal());
  // Stopping a node also fails the checks of the whole service, and leaves others without a result.
  const excused = stopped.length > 0 ? [...stopped, '-', 'cluster', '?'] : [];
  const fresh = listProblems(context, state).filter(
    (id) => !before.includes(id) && !excused.some((target) => id.endsWith(`:${target}`)),
  );
  const failing = listTicketingChecks(context.subject)
    .flatMap(({ name, check }) =>
      check(state).broken.map((one) => ({ ...one, id: fingerprint(service, name, one.target) })),
    )
    .filter(({ id }) => fresh.includes(id));
  return { service, failures: failing.filter(({ risk }) => !risk), isUnsure: fresh.length > failing.length };
}
