import type { Target } from '../domain/ids.js';
import { isFullyEvaluated } from '../domain/monitor/violation.js';
import { formatCountWithNoun } from '../domain/render/format-values.js';
import { getChecksState } from '../subject/check-outcome.js';
import type { HealthCheck } from '../subject/health-check.js';
import { groupBy } from '../util/group-by.js';
import { findRecordedCheck } from './health-checks.js';
import { nameChecks, nameNodes } from './sources/reach.js';

/** A check that has no result for some or all of the nodes or other parts that it examines. */
export interface UncheckedItem {
  readonly check: string;
  /** Empty if the whole check has no result and does not say which targets it covers. */
  readonly targets: readonly Target[];
  readonly reason: string;
}

/** What one sample of a service covers. Every screen that reports no problem shows this beside it. */
export interface Watched {
  /** The checks that open tickets and have a result, on at least one node. */
  readonly checks: readonly string[];
  /** The team's own sources. */
  readonly sources: readonly string[];
  readonly fileSystems: readonly string[];
  readonly unchecked: readonly UncheckedItem[];
  /** What else is left out: sources, file systems, and checks that are disabled or invalid. */
  readonly gaps: readonly { readonly name: string; readonly reason: string }[];
}

export function assessWatched<P>(checks: readonly HealthCheck<P>[], state: P): Watched {
  const { reach, mistakes = [] } = getChecksState(state) ?? {};
  const ticketing = checks.filter(({ use }) => use === 'files');
  const hasResult = ({ name, check }: HealthCheck<P>) => check(state).known && !lacksAllData(state, name);
  return {
    checks: ticketing.filter(hasResult).map(({ name }) => name),
    sources: reach?.sources ?? [],
    fileSystems: reach?.fileSystems ?? [],
    unchecked: ticketing.flatMap((check) => findUnchecked(check, state) ?? []),
    gaps: [
      ...(reach?.gaps ?? []).map(({ name, reason }) => ({ name, reason })),
      ...mistakes.map((reason) => ({ name: 'an entry with a mistake', reason })),
    ],
  };
}

/** A shipped check without data reports no failure, which must not be shown as a pass. */
export function lacksAllData(state: unknown, id: string): boolean {
  const uncovered = findRecordedCheck(state, id)?.uncovered;
  return uncovered !== undefined && uncovered.targets === undefined;
}

export function findUnchecked<P>({ name, check, unavailableReason }: HealthCheck<P>, state: P): UncheckedItem | null {
  const recorded = findRecordedCheck(state, name);
  if (!recorded) {
    const result = check(state);
    const reason = result.unavailable
      ? (unavailableReason ?? 'Medic has no access to the data for this check')
      : 'the data for this check is missing';
    return isFullyEvaluated(result) ? null : { check: name, targets: result.unjudged ?? [], reason };
  }
  const { unknown = [], uncovered } = recorded;
  if (unknown.length === 0 && !uncovered) return null;
  return {
    check: name,
    targets: [...unknown.map(({ target }) => target), ...(uncovered?.targets ?? [])],
    reason:
      unknown[0]?.reason ??
      uncovered?.reason ??
      uncovered?.basicReason ??
      'the check needs more samples, or its nodes are not responding',
  };
}

export const describeWatched = ({ checks, sources, fileSystems }: Watched): readonly string[] => [
  `${formatCountWithNoun(checks.length, 'check')}${checks.length > 0 ? `: ${nameChecks(checks)}` : ''}`,
  ...(sources.length > 0 ? [`your sources: ${sources.join(', ')}`] : []),
  ...(fileSystems.length > 0 ? [`file systems: ${fileSystems.join(', ')}`] : []),
];

const MAX_REASONS = 6;

/** Returns one line for each reason. Another version of a program may lack many metrics, so the last line sums up. */
export function describeUnwatched({ checks, unchecked, gaps }: Watched): readonly string[] {
  const locate = ({ check, targets }: UncheckedItem) => (checks.includes(check) ? ` on ${nameNodes(targets)}` : '');
  const name = (items: readonly UncheckedItem[]) => nameChecks(items.map(({ check }) => check));
  const groups = [...groupBy(unchecked, (item) => `${locate(item)}: ${item.reason}`)];
  const rest = groups.slice(MAX_REASONS).flatMap(([, items]) => items);
  return [
    ...gaps.map((gap) => `${gap.name}: ${gap.reason}`),
    ...groups.slice(0, MAX_REASONS).map(([why, items]) => `${name(items)}${why}`),
    ...(rest.length > 0 ? [`${name(rest)}: \`medic service review\` gives the reasons`] : []),
  ];
}

/** The short form, on one line and without reasons. */
export function summariseWatched({ checks, sources, fileSystems, unchecked, gaps }: Watched): string {
  const covered = nameChecks([formatCountWithNoun(checks.length, 'check'), ...sources, ...fileSystems]);
  const omitted = nameChecks([...unchecked.map(({ check }) => check), ...gaps.map(({ name }) => name)]);
  return `watched: ${covered}${omitted && `; not watched: ${omitted}`}`;
}
