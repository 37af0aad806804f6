import type { Target } from '../domain/ids.js';
import { memoizeByObject } from '../domain/memoize.js';
import type { CheckResult } from '../domain/monitor/violation.js';
import { fillProse } from '../playbooks/fill.js';
import {
  type ChecksState,
  CLUSTER,
  getChecksState,
  isUncovered,
  type RecordedCheck,
  type RecordedUnknown,
} from '../subject/check-outcome.js';
import type { CheckVerdict, HealthCheck } from '../subject/health-check.js';
import type { MissingSource } from '../subject/sources.js';

/** Every sample of a service lists its checks in the same order, so the position at which an ID was last seen is tried first. */
const lastPositions = new Map<string, number>();

export function findRecordedCheck(state: unknown, id: string): RecordedCheck | undefined {
  const checks = getChecksState(state);
  if (!checks) return undefined;
  const guess = checks.results[lastPositions.get(id) ?? 0];
  if (guess?.id === id) return guess;
  const position = indexResults(checks).get(id);
  if (position === undefined) return checks.modes?.find((mode) => mode.id === id);
  lastPositions.set(id, position);
  return checks.results[position];
}

const indexResults = memoizeByObject(({ results }: ChecksState) => new Map(results.map(({ id }, at) => [id, at])));

function listTargets(state: unknown, { scope, roles, targets }: RecordedCheck): readonly Target[] {
  if (targets) return targets;
  if (scope === 'cluster') return [CLUSTER];
  const nodes = Object.entries(getChecksState(state)?.nodes ?? {});
  return nodes.filter(([, role]) => roles?.includes(role) ?? true).map(([name]) => name);
}

export const getGenericTitle = ({ id, title = id }: RecordedCheck, node = 'a node'): string =>
  fillProse(title, { node });

/** The YAML check has already been evaluated, so this only looks up its result in the cluster state. */
export const buildHealthCheck = memoizeByObject(
  (check: RecordedCheck): HealthCheck<unknown> => ({
    name: check.id,
    title: getGenericTitle(check),
    use: check.severity === 'info' ? 'evidence' : 'files',
    optional: true,
    ...(check.explains && { explains: check.explains }),
    check: (state) => toCheckResult(state, check.id),
  }),
);

const toPass = memoizeByObject(({ id }: RecordedCheck): CheckResult => ({ invariant: id, known: true, broken: [] }));

function toCheckResult(state: unknown, invariant: string): CheckResult {
  const recorded = findRecordedCheck(state, invariant);
  if (!recorded) return { invariant, known: false, broken: [], unavailable: true };
  if (!(recorded.failing ?? recorded.pending ?? recorded.unknown ?? recorded.passedAt)) return toPass(recorded);
  const { severity, risk, explains, passedAt, failing = [], pending = [], unknown = [] } = recorded;
  const broken = failing.map(({ target, message, advice, isOwnAdvice, runbook }) => ({
    target,
    severity,
    message,
    ...(advice !== undefined && { advice }),
    ...(isOwnAdvice && { isOwnAdvice }),
    ...(runbook && { runbook }),
    ...(risk && { risk }),
    ...(recorded.measure && { measure: recorded.measure }),
    ...((recorded.scope === 'cluster' || recorded.oneTicket) && { separate: true as const }),
  }));
  if (unknown.length + pending.length === 0) return { invariant, known: true, broken, ...(passedAt && { passedAt }) };
  // Leave out targets on which the check has never had a result. Medic confirms a recovery only when no target is
  // unknown, so one such target would keep the tickets of other targets open forever.
  const lost = unknown.filter(({ neverKnown }) => !neverKnown);
  // Restarting Medic resets the check's `for` timer, so a failing target becomes pending again. Treat such a target as
  // unknown, so that its ticket is not cleared while the timer runs.
  const unjudged = [...lost, ...pending.filter(({ sinceStart }) => sinceStart)].map(({ target }) => target);
  const known = unknown.length < listTargets(state, recorded).length;
  const isIncomplete = !known || unjudged.length > 0;
  return {
    invariant,
    known,
    broken,
    unjudged,
    ...(pending.length > 0 && { pending: pending.map(({ target }) => target) }),
    ...(explains && { waiting: unknown.filter(({ kind }) => kind === 'waiting').map(({ target }) => target) }),
    ...(isIncomplete && !lost.some(({ kind }) => kind === 'missing') && { unavailable: true, explained: true }),
    ...(!known && lost.length === 0 && { neverKnown: true }),
  };
}

export function checkPasses(state: unknown, id: string, target: Target): CheckVerdict {
  const recorded = findRecordedCheck(state, id);
  if (!recorded || !listTargets(state, recorded).includes(target))
    return { verdict: 'unknown', reason: `the check ${id} does not apply to ${target}` };
  const { failing = [], preexisting = [], pending = [], unknown = [] } = recorded;
  const failure = [...failing, ...preexisting, ...pending].find((one) => one.target === target);
  if (failure) return { verdict: 'no', reason: failure.message };
  const gap = unknown.find((one) => one.target === target);
  if (gap) return { verdict: 'unknown', reason: `${id} could not be evaluated on ${target}: ${gap.reason}` };
  if (isUncovered(recorded, target)) return { verdict: 'unknown', reason: `${id} has no data for ${target}` };
  return { verdict: 'yes', reason: `${id} passes on ${target}` };
}

const MAX_NAMED_TARGETS = 3;

/** Lists the sources and values that returned no data, and the entries that were skipped as invalid. */
export function listCheckGaps(state: unknown): readonly MissingSource[] {
  const { results = [], mistakes = [] } = getChecksState(state) ?? {};
  const groups = new Map<string, RecordedUnknown[]>();
  for (const { id, unknown = [] } of results)
    for (const gap of unknown) {
      if (gap.kind === 'waiting') continue;
      const name = gap.source === undefined ? `the values of the check ${id}` : `the source ${gap.source}`;
      const group = groups.get(name) ?? [];
      group.push(gap);
      groups.set(name, group);
    }
  const gaps = [...groups].map(([name, group]): MissingSource => {
    const targets = [...new Set(group.map(({ target }) => target))];
    const where = targets.length > MAX_NAMED_TARGETS ? `${targets.length} nodes` : targets.join(', ');
    const lost = group.find(({ neverKnown }) => !neverKnown);
    return { name: `${name} on ${where}`, reason: (lost ?? group[0])?.reason ?? '', unavailable: !lost };
  });
  gaps.push(...summarizeShippedGaps(results));
  const [reason] = mistakes;
  const name = 'checks that were skipped because of configuration errors (run `medic check list`)';
  return reason === undefined ? gaps : [{ name, reason, unavailable: true }, ...gaps];
}

/** A node that runs a different version may lack many metrics, and one entry per check would be noisy. */
function summarizeShippedGaps(results: readonly RecordedCheck[]): readonly MissingSource[] {
  const uncovered = results.filter((check) => check.uncovered?.reason !== undefined);
  const [first] = uncovered;
  if (!first) return [];
  const name = `the values of ${uncovered.length} shipped ${uncovered.length === 1 ? 'check' : 'checks'}`;
  const reason = `${first.id}: ${first.uncovered?.reason}. \`medic check run --shipped\` lists every check`;
  return [{ name, reason, unavailable: true }];
}
