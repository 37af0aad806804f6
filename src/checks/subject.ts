import type { Call } from '../domain/diagnosis/query.js';
import type { Violation } from '../domain/monitor/violation.js';
import type { HealthCheck } from '../subject/health-check.js';
import type { Subject } from '../subject/protocol.js';
import { buildCause, buildHealthCheck, listCheckGaps } from './health-checks.js';
import { type ChecksState, getChecksState } from './outcome.js';
import { buildCheckQuery, CHECK_CLASSIFIERS, CHECKS_API, isCheckQuery } from './query.js';
import { listFailingChecks, withCheckRules } from './rules.js';
import { tuneChecks } from './tuning.js';

/** Version of the diagnosis rules for YAML checks. It is appended to the version of the service's built-in rules. */
const RULES_VERSION = 'checks-2';

const PROMPT_CONTEXT = `Some checks are defined in YAML. If you find no deeper cause, you may use a failing check's ID as the cause class. That cause counts as
repaired once the check passes. \`GET /ID\` on the API \`${CHECKS_API}\` evaluates a check again and returns its condition and its advice. Set the
query's \`node\` field to choose the node.`;

/**
 * Adds YAML checks to a service's adapter. The added methods depend only on the cluster state, so they also work on a
 * recorded state, without the check files.
 */
export function withChecks(
  inner: Subject<unknown>,
  { results, tuned = [] }: Pick<ChecksState, 'results' | 'tuned'>,
): Subject<unknown> {
  const subject: Subject<unknown> = {
    ...inner,
    checks: tuneChecks(inner.checks, tuned),
    missingSources: (state) => [...(inner.missingSources?.(state) ?? []), ...listCheckGaps(state)],
  };
  if (results.length === 0) return subject;
  return {
    ...subject,
    checks: [...subject.checks, ...results.map((result) => ignoreStoppedNodes(buildHealthCheck(result), inner))],
    causes: [...inner.causes, ...results.map(buildCause)],
    httpClassifiers: [...inner.httpClassifiers, ...CHECK_CLASSIFIERS],
    tools: [...(inner.tools ?? []), CHECKS_API],
    rules: withCheckRules(subject, new Set(results.map(({ id }) => id))),
    rulesVersion: `${inner.rulesVersion} ${RULES_VERSION}`,
    initialQueries: (violations, state) => [
      ...(inner.initialQueries?.(violations, state) ?? []),
      ...listCheckQueries(violations, state),
    ],
    summary: (state) => [...inner.summary(state), summarizeChecks(state)],
    describeResponse: (call, body) =>
      isCheckQuery(call) ? (body.split('\n', 1)[0] ?? null) : (inner.describeResponse?.(call, body) ?? null),
    condenseResponse: (call, body) => (isCheckQuery(call) ? null : (inner.condenseResponse?.(call, body) ?? null)),
    maskResponse: (call, body) => (isCheckQuery(call) ? body : (inner.maskResponse?.(call, body) ?? body)),
    promptContext: `${inner.promptContext}\n\n${PROMPT_CONTEXT}`,
  };
}

/**
 * Wraps a health check so that it ignores nodes that were stopped on purpose. A built-in check already reports those
 * nodes, and other checks that fail on them must not page anyone.
 */
const ignoreStoppedNodes = (healthCheck: HealthCheck<unknown>, subject: Subject<unknown>): HealthCheck<unknown> => ({
  ...healthCheck,
  check(state) {
    const result = healthCheck.check(state);
    if (result.broken.length === 0) return result;
    const stopped = (subject.expectations?.(state) ?? []).filter(({ kind }) => kind === 'planned-stop');
    return { ...result, broken: result.broken.filter(({ target }) => !stopped.some((one) => one.target === target)) };
  },
});

const listCheckQueries = (violations: readonly Violation[], state: unknown): readonly Call[] =>
  [...new Set(violations.flatMap(({ target }) => target ?? []))].flatMap((target) =>
    listFailingChecks(state, { target, violations }).map(({ check }) => buildCheckQuery(check.id, target)),
  );

const MAX_NAMED_CHECKS = 3;

/** Returns a line such as `YAML checks: 4 passing, 1 failing (no-leader)`. */
function summarizeChecks(state: unknown): string {
  const all = getChecksState(state)?.results ?? [];
  const results = all.filter(({ uncovered }) => uncovered === undefined || uncovered.targets !== undefined);
  const verdicts = ['failing', 'pending', 'preexisting', 'unknown'] as const;
  const parts = ['passing', ...verdicts].flatMap((verdict) => {
    const ids = results
      .filter((check) => (verdicts.find((one) => check[one]) ?? 'passing') === verdict)
      .map(({ id }) => id);
    const names = `${ids.slice(0, MAX_NAMED_CHECKS).join(', ')}${ids.length > MAX_NAMED_CHECKS ? ', …' : ''}`;
    const label = verdict === 'preexisting' ? 'with a latent risk present since monitoring began' : verdict;
    return ids.length === 0 ? [] : [`${ids.length} ${label}${verdict === 'passing' ? '' : ` (${names})`}`];
  });
  if (results.length < all.length) parts.push(`${all.length - results.length} without data`);
  return `YAML checks: ${parts.join(', ')}`;
}
