import type { Call } from '../domain/diagnosis/query.js';
import type { Target } from '../domain/ids.js';
import { formatFirst } from '../domain/render/format-values.js';
import type { NamedAction } from '../subject/action.js';
import { type ChecksState, getChecksState } from '../subject/check-outcome.js';
import type { Contribution } from '../subject/contribution.js';
import type { TicketFacts } from '../subject/failure-mode.js';
import type { HealthCheck } from '../subject/health-check.js';
import type { Members } from '../subject/members.js';
import { buildHealthCheck, listCheckGaps } from './health-checks.js';
import { CHECKS_HEALTH } from './impact.js';
import {
  buildCheckMode,
  buildFailingCheckSymptom,
  canExplain,
  listFailingChecks,
  listSuspectedModes,
} from './modes.js';
import { buildCheckQuery, CHECK_CLASSIFIERS, CHECKS_API, isCheckQuery, parseCheckResponse } from './query.js';
import { tuneCheck } from './tuning.js';

const RULES_VERSION = 'checks-5';

const PROMPT_CONTEXT = `\`/ID\` on the API \`${CHECKS_API}\` evaluates a YAML check on \`node\`, and returns its condition and advice. Without a deeper cause, a failing check's ID may be the class, which is repaired once the check passes.`;

/** Depends only on the cluster state, so it also works on a recorded state, without the check files. */
export function contributeChecks(
  { results, modes = [], tuned = [] }: Pick<ChecksState, 'results' | 'modes' | 'tuned'>,
  members: Pick<Members<unknown>, 'expectations'>,
): Contribution<unknown> {
  const overrides: Contribution<unknown> = {
    name: 'checks',
    tuneCheck: (check) => tuneCheck(check, tuned),
    missingSources: listCheckGaps,
  };
  const all = [...results, ...modes];
  if (all.length === 0) return overrides;
  return {
    ...overrides,
    rulesVersion: RULES_VERSION,
    checks: results.map((result) => ignoreStoppedNodes({ hasOwnSeverity: true, ...buildHealthCheck(result) }, members)),
    symptoms: [buildFailingCheckSymptom(all)],
    modes: all.map(buildCheckMode),
    refuseAction: explainBlock,
    httpClassifiers: CHECK_CLASSIFIERS,
    tools: [CHECKS_API],
    initialQueries: listCheckQueries,
    summary: (state) => (results.length > 0 ? [summarizeChecks(state)] : []),
    health: CHECKS_HEALTH,
    ownsCall: isCheckQuery,
    describeResponse(_, body) {
      const result = parseCheckResponse(body);
      return result
        ? `${result.verdict} on ${result.target}: ${result.details}${result.error ? `; ${result.error}` : ''}`
        : body;
    },
    condenseResponse: () => null,
    maskResponse: (_, body) => body,
    promptContext: PROMPT_CONTEXT,
  };
}

/** A check also blocks the repairs of the failure modes behind the checks that it names. Losing its data lifts no block. */
function explainBlock({ name, cures }: NamedAction<unknown>, state: unknown, target: Target): string | null {
  const { results = [], modes = [], nodes = {} } = getChecksState(state) ?? {};
  const repaired = [...results, ...modes]
    .filter(({ id, repair }) => cures.includes(id) || repair === name.split('/')[0])
    .flatMap(({ id, symptom = [] }) => [id, ...symptom]);
  const blocker = results.find(
    ({ blocks = [], failing = [], pending = [], preexisting = [], unknown = [] }) =>
      blocks.some((id) => cures.includes(id) || repaired.includes(id)) &&
      [...failing, ...pending, ...preexisting, ...unknown].some((one) => canExplain(one.target, target, nodes)),
  );
  return blocker ? `this repair must not run until the check ${blocker.id} passes` : null;
}

/** A built-in check already reports nodes that were stopped on purpose, and other checks must not page anyone for them. */
const ignoreStoppedNodes = (
  healthCheck: HealthCheck<unknown>,
  members: Pick<Members<unknown>, 'expectations'>,
): HealthCheck<unknown> => ({
  ...healthCheck,
  check(state) {
    const result = healthCheck.check(state);
    if (result.broken.length === 0) return result;
    const stopped = (members.expectations?.(state) ?? []).filter(({ kind }) => kind === 'planned-stop');
    return { ...result, broken: result.broken.filter(({ target }) => !stopped.some((one) => one.target === target)) };
  },
});

function listCheckQueries(ticket: TicketFacts<unknown>): readonly Call[] {
  const targets = new Set(ticket.violations.flatMap(({ target }) => target ?? []));
  const failing = [...targets].flatMap((target) => listFailingChecks({ ...ticket, target }));
  return [...failing, ...listSuspectedModes(ticket)].map(({ check, target }) => buildCheckQuery(check.id, target));
}

const MAX_NAMED_CHECKS = 3;
/** Unlike a failing check, one without data is named nowhere else in a ticket. */
const MAX_NAMED_UNREAD = 8;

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
  const unread = all.filter((check) => !results.includes(check)).map(({ id }) => id);
  if (unread.length > 0) parts.push(`${unread.length} without data (${formatFirst(unread, MAX_NAMED_UNREAD)})`);
  return `YAML checks: ${parts.join(', ')}`;
}
