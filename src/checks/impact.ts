import type { Statement } from '../domain/monitor/health.js';
import { type CheckResult, isMoreSevere } from '../domain/monitor/violation.js';
import { formatCountWithNoun, toSentence } from '../domain/render/format-values.js';
import { getChecksState } from '../subject/check-outcome.js';
import type { HealthReport } from '../subject/health-report.js';

export const CHECKS_HEALTH: HealthReport<unknown> = {
  assessClients: findDeclaredImpact,
  listGauges: (state) => getChecksState(state)?.gauges ?? [],
};

/** Returns the `impact` of the most severe failing check that has one. */
function findDeclaredImpact(state: unknown, results: readonly CheckResult[]): Statement | null {
  const declared = (getChecksState(state)?.results ?? []).flatMap(({ id, severity, failing = [] }) => {
    if (!failing.some(({ impact }) => impact)) return [];
    // The results leave out the nodes that were stopped on purpose.
    const broken = results.find(({ invariant }) => invariant === id)?.broken ?? [];
    const impacts = failing.flatMap((one) => (broken.some(({ target }) => target === one.target) && one.impact) || []);
    const [first, ...others] = new Set(impacts);
    return first ? { id, severity, first, others: others.length } : [];
  });
  const [worst] = declared.sort(
    (a, b) => Number(isMoreSevere(b.severity, a.severity)) - Number(isMoreSevere(a.severity, b.severity)),
  );
  if (!worst) return null;
  const more = worst.others > 0 ? ` The same is true of ${formatCountWithNoun(worst.others, 'other node')}.` : '';
  return {
    tone: isMoreSevere(worst.severity, 'medium') ? 'bad' : 'warning',
    text: toSentence(worst.first) + more,
    check: worst.id,
  };
}
