import { formatCause } from '../domain/diagnosis/cause.js';
import type { Hypothesis, HypothesisUpdate } from '../domain/diagnosis/hypothesis.js';
import { MAX_CALLS_PER_QUERY, type NextStep, type ReasonerResult } from '../domain/diagnosis/next-step.js';
import { showsFault } from '../domain/diagnosis/probe-verdict.js';
import { type Call, listDistinctCalls, serializeCall } from '../domain/diagnosis/query.js';
import type { ReasonerInput } from '../domain/diagnosis/reasoner-input.js';
import { buildDiffCall } from '../domain/drift/comparison.js';
import type { EvidenceId } from '../domain/ids.js';
import { type FilledPlaybook, fillPlaybook, type ProbedPlaybook, showsDifference } from '../playbooks/probed.js';
import { parseState, type ServiceDefinition } from '../subject/definition.js';
import { findAction } from '../subject/plan.js';
import type { Reasoner, ReasonerTools } from './reasoner.js';
import { hashRulesVersion, NO_MODEL } from './rules.js';

/** Higher than for any cause that the built-in rules find, because a person has accepted the playbook. */
const CONFIDENCE = 0.97;
/** Low enough that any other supported cause ranks higher. */
const CONFIDENCE_AFTER_TRYING = 0.3;
/** Counts the distinct probe queries in one ticket. Playbooks whose queries exceed the limit are not tried. */
const MAX_QUERIES = 2 * MAX_CALLS_PER_QUERY;
/** Maximum number of times that a playbook is proposed. It is proposed again only if its proposal expired. */
const MAX_PROPOSALS = 3;

export interface PlaybookDeps {
  readonly subject: Pick<ServiceDefinition<unknown>, 'nodes' | 'contributions' | 'actions'>;
  /** Returns the service's current playbooks. It is called in every round of an investigation. */
  readonly load: () => Promise<readonly ProbedPlaybook[]>;
  readonly warn: (why: string) => void;
}

/**
 * Makes an investigation try playbooks before it asks `reasoner` (the model or rules) for a diagnosis. Each playbook
 * has a query that detects its fault. If the fault is found on one of the ticket's nodes, the playbook is proposed and
 * `reasoner` is not called. No hypothesis is recorded for a playbook whose fault is absent.
 */
export function tryPlaybooksFirst(reasoner: Reasoner, deps: PlaybookDeps): Reasoner {
  return {
    name: reasoner.name,
    async reason(input, tools) {
      const candidates = await listCandidates(deps, input, tools);
      const untried = candidates.filter((one) => !wasTried(one, input));
      const decided = await decide(untried, input, tools);
      if (decided) return { ...decided, ...NO_MODEL, promptSha: hashRulesVersion('playbooks') };
      const result = await reasoner.reason(input, tools);
      return { ...result, hypotheses: [...demote(candidates, input), ...result.hypotheses] };
    },
  };
}

async function listCandidates(
  deps: PlaybookDeps,
  { violations, expected, picture: stateSummary }: ReasonerInput,
  { body }: ReasonerTools,
): Promise<readonly FilledPlaybook[]> {
  const { subject, load } = deps;
  const playbooks = (await load()).filter((playbook) => isInstalled(playbook, deps));
  if (playbooks.length === 0) return [];
  const nodes = (subject.nodes?.(parseState(subject, await body(stateSummary.evidence))) ?? []).filter(
    ({ name }) =>
      violations.some(({ target, unknown }) => target === name && !unknown) &&
      !expected.some(({ target }) => target === name),
  );
  return nodes.flatMap((node) => playbooks.flatMap((playbook) => fillPlaybook(playbook, node) ?? []));
}

/** Steps other than typed changes run from the copy that Medic loaded when it started, so the file must still match it. */
function isInstalled({ name, steps, sha256 }: ProbedPlaybook, { subject, warn }: PlaybookDeps): boolean {
  const isCurrent = steps.every(
    ({ change }, at) => change || findAction(subject, `${name}/${at + 1}`)?.playbookStep?.sha256 === sha256,
  );
  if (!isCurrent)
    warn(
      `skipped playbook ${name}: it has steps other than \`change\`, so it must be in the service's \`playbooks\` folder when Medic starts`,
    );
  return isCurrent;
}

async function decide(
  candidates: readonly FilledPlaybook[],
  input: ReasonerInput,
  { body }: ReasonerTools,
): Promise<Pick<ReasonerResult, 'nextStep' | 'hypotheses'> | null> {
  const findResult = (call: Call) =>
    input.evidence.findLast(
      (one) => one.call && serializeCall(one.call) === serializeCall(call) && one.at >= (input.reopenedAt ?? ''),
    );
  for (const candidate of candidates) {
    const evidence = findResult(getQuery(candidate));
    if (!evidence) continue;
    const response = { evidence, body: await body(evidence.id) };
    const isMatch = candidate.difference
      ? showsDifference(candidate, response.body)
      : showsFault(candidate.probe.faultWhen, response) === 'yes';
    if (isMatch) return propose(candidate, evidence.id);
  }
  const calls = listDistinctCalls(candidates.map(getQuery))
    .slice(0, MAX_QUERIES)
    .filter((call) => !findResult(call));
  // Stop requesting queries once any has been refused. A refused query produces no evidence, so it would look as if it
  // still had to run and be requested again.
  if (calls.length === 0 || input.refusals.length > 0 || input.left.looks < 2 * MAX_QUERIES) return null;
  const nextStep: NextStep = { kind: 'look', why: "the playbooks' probes", calls: calls.slice(0, MAX_CALLS_PER_QUERY) };
  return { nextStep, hypotheses: [] };
}

/**
 * Returns the query that tests for a playbook's fault. This is usually `probe.call`, but that shows only whether a
 * value has changed. If the playbook expects a specific faulty value, the query instead lists all of the node's
 * differences from its healthy state, which include the current values.
 */
const getQuery = ({ difference, node, probe }: FilledPlaybook): Call => (difference ? buildDiffCall(node) : probe.call);

const getCause = ({ playbook, node }: FilledPlaybook) => ({ class: playbook.cures[0] ?? playbook.name, target: node });

function propose(candidate: FilledPlaybook, id: EvidenceId): Pick<ReasonerResult, 'nextStep' | 'hypotheses'> {
  const { playbook, node, claim, probe, steps } = candidate;
  const cause = getCause(candidate);
  const because = `${claim} (playbook ${playbook.name})`;
  const proposal = {
    title: `run playbook ${playbook.name} on ${node}`,
    playbook: playbook.name,
    cause,
    evidence: [id],
    effect: playbook.effect,
    risk: playbook.risk,
    probe,
    steps,
  };
  return {
    nextStep: { kind: 'propose', proposal },
    hypotheses: [
      {
        cause,
        claim,
        status: 'supported',
        confidence: CONFIDENCE,
        for: [id],
        against: [],
        because,
        facts: [{ text: `the probe of playbook ${playbook.name} shows this fault on ${node}`, evidence: id }],
        playbook: playbook.name,
      },
    ],
  };
}

/**
 * Checks whether a playbook was already tried. That is the case if a plan was proposed for its cause, or if its plan
 * was rejected before it became a proposal. A playbook whose proposals all expired may be tried again, up to
 * `MAX_PROPOSALS` times in total.
 */
function wasTried(candidate: FilledPlaybook, { proposals, hypotheses }: ReasonerInput): boolean {
  const past = proposals.filter(({ cause }) => formatCause(cause) === formatCause(getCause(candidate)));
  if (past.length === 0) return hypotheses.some((hypothesis) => isFrom(candidate, hypothesis, proposals));
  return past.length >= MAX_PROPOSALS || past.some(({ end }) => end !== 'expired');
}

/** Lowers the confidence in causes whose playbook was tried, so that they do not outrank another diagnosis. */
const demote = (
  candidates: readonly FilledPlaybook[],
  { hypotheses, proposals }: ReasonerInput,
): readonly HypothesisUpdate[] =>
  hypotheses
    .filter(({ confidence }) => confidence.at(-1)?.value === CONFIDENCE)
    .filter((hypothesis) => candidates.some((candidate) => isFrom(candidate, hypothesis, proposals)))
    .map(({ id: _, ...hypothesis }) => ({ ...hypothesis, confidence: CONFIDENCE_AFTER_TRYING }));

/** Checks whether a playbook's probe made the latest update to a hypothesis. */
function isFrom(candidate: FilledPlaybook, hypothesis: Hypothesis, proposals: ReasonerInput['proposals']): boolean {
  if (formatCause(hypothesis.cause) !== formatCause(getCause(candidate))) return false;
  const { name } = candidate.playbook;
  if (hypothesis.playbook !== undefined) return hypothesis.playbook === name;
  // Released versions named the playbook only on the proposal.
  const wasDemoted = hypothesis.confidence.some(({ value }) => value === CONFIDENCE_AFTER_TRYING);
  return !wasDemoted && proposals.some(({ playbook }) => playbook === name);
}
