import { listChangesEvidence } from '../change-log/ticket-changes.js';
import { type Cause, formatCause, isCauseClassName, MAX_CAUSE_CLASS_LENGTH } from '../diagnosis/cause.js';
import type { Evidence } from '../diagnosis/evidence.js';
import { getLeadingHypothesis } from '../diagnosis/hypotheses.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import { listKnowledgeEvidence } from '../diagnosis/runbook.js';
import type { EvidenceId } from '../ids.js';
import { toOneLine } from '../text/plain-text.js';
import type { ProposalDraft } from './proposal.js';

export interface ProposalEvidence {
  readonly hypotheses: readonly Hypothesis[];
  readonly evidence: readonly Evidence[];
  /** The causes whose repair Medic can verify. If empty, they are unknown, and all but `other` are accepted. */
  readonly causes: readonly string[];
}

/**
 * Checks that a proposal is backed by evidence, before the policy evaluates it. The rules and playbooks must meet all of
 * this, because they cannot judge a doubt, and asking them again costs nothing. For a model, see {@link reviewDraft}.
 */
export function listMissingJustification(draft: ProposalDraft, proposalEvidence: ProposalEvidence): string[] {
  const hypothesis = findHypothesis(proposalEvidence.hypotheses, draft.cause);
  return [
    ...checkVerifiable(draft, proposalEvidence.causes),
    ...(hypothesis
      ? [...checkLeading(hypothesis, proposalEvidence.hypotheses), ...checkSupported(hypothesis)]
      : [`no hypothesis names the cause ${formatCause(draft.cause)}`]),
    ...checkCitations(draft, proposalEvidence.evidence),
    ...(draft.probe ? [] : checkRefutationTest(draft, hypothesis, proposalEvidence.evidence)),
    ...(draft.probe ? [] : checkTestSource(draft, proposalEvidence.evidence)),
    ...(draft.probe ? [] : checkAlternative(draft, proposalEvidence)),
    ...checkSteps(draft),
  ];
}

export interface DraftReview {
  /** Why the draft goes back to its author. */
  readonly objections: readonly string[];
  /** What the approver should know, if it does not. */
  readonly doubts: readonly string[];
  /** The draft without a test or an alternative that the ticket does not bear out. */
  readonly checked: ProposalDraft;
}

/** Objects to a model's draft only if it cannot be verified or carried out, or if it rests on something untrue. */
export function reviewDraft(draft: ProposalDraft, grounds: ProposalEvidence): DraftReview {
  const { hypotheses, evidence, causes } = grounds;
  const { cause, probe, test, alternative } = draft;
  const hypothesis = findHypothesis(hypotheses, cause);
  const isTested =
    checkRefutationTest(draft, hypothesis, evidence).length + checkTestSource(draft, evidence).length === 0;
  const isWeighed = checkAlternative(draft, grounds).length === 0;
  const unweighed = !isWeighed && alternative && formatCause(alternative.cause) !== formatCause(cause);
  return {
    objections: [
      ...checkVerifiable(draft, causes),
      ...(hypothesis?.status === 'refuted' ? checkSupported(hypothesis) : []),
      ...checkCitations(draft, evidence),
      ...(hypothesis && hypothesis.status !== 'open' ? [] : checkObserved(draft, evidence)),
      ...checkSteps(draft),
    ],
    doubts: [
      ...listCauseDoubts(cause, hypotheses),
      ...(probe || isTested ? [] : ['the plan has no probe, and names no query that tested its cause']),
      ...(!probe && unweighed ? [`${nameCause(alternative.cause)} was named as another cause, but not weighed`] : []),
    ],
    checked: { ...draft, test: isTested ? test : undefined, alternative: isWeighed ? alternative : undefined },
  };
}

function listCauseDoubts(cause: Cause, hypotheses: readonly Hypothesis[]): string[] {
  const own = findHypothesis(hypotheses, cause);
  if (!own) return [`the plan's cause, ${nameCause(cause)}, is not part of the diagnosis`];
  if (own.status === 'open') return ["the plan's cause is only suspected"];
  const leading = getLeadingHypothesis(hypotheses);
  return leading && leading !== own ? [`the diagnosis ranks ${nameCause(leading.cause)} above the plan's cause`] : [];
}

/** A model wrote the target, which must not pass for a line of Medic's own. */
const nameCause = (cause: Cause): string => toOneLine(formatCause(cause), Number.POSITIVE_INFINITY);

const findHypothesis = (hypotheses: readonly Hypothesis[], cause: Cause): Hypothesis | null =>
  hypotheses.find((h) => formatCause(h.cause) === formatCause(cause)) ?? null;

/** A supported hypothesis has passed the same check. */
function checkObserved(draft: ProposalDraft, evidence: readonly Evidence[]): string[] {
  const hearsay = [...listKnowledgeEvidence(evidence), ...listChangesEvidence(evidence)];
  return draft.evidence.length > 0 && draft.evidence.every((id) => hearsay.includes(id))
    ? ['the proposal cites only documents or the change log, which do not show the state of the service']
    : [];
}

const checkSteps = ({ steps }: ProposalDraft): string[] => [
  ...(steps.length === 0 ? ['the proposal has no steps'] : []),
  ...(steps.length > 1 && steps.some(({ kind }) => kind === 'patch')
    ? ['a patch must be the only step in its plan, because a person has to apply the patch']
    : []),
];

const checkTestSource = ({ test }: ProposalDraft, evidence: readonly Evidence[]): string[] =>
  test && listKnowledgeEvidence(evidence).includes(test.evidence)
    ? ['the test must be a query of the service, not of a document']
    : [];

/** If Medic has no built-in check for this kind of cause, the proposal needs a probe. */
function checkVerifiable({ cause, probe }: ProposalDraft, causes: readonly string[]): string[] {
  if (cause.class === 'other')
    return ['a fix for an unknown cause (`other`) cannot be verified, so no action is allowed'];
  if (cause.service && !probe)
    return [`a cause in ${cause.service} needs a probe (a query that shows whether the fault is present)`];
  if (causes.length === 0 || causes.includes(cause.class)) return [];
  if (!isCauseClassName(cause.class))
    return [`a cause class must be kebab-case and have at most ${MAX_CAUSE_CLASS_LENGTH} characters`];
  return probe
    ? []
    : [
        `Medic has no built-in check for the cause ${cause.class}, so the proposal needs a probe (a query that shows whether the fault is present)`,
      ];
}

function checkLeading(hypothesis: Hypothesis, hypotheses: readonly Hypothesis[]): string[] {
  const first = getLeadingHypothesis(hypotheses);
  return first?.id === hypothesis.id
    ? []
    : [`${hypothesis.id} is not the leading hypothesis (leading: ${first?.id ?? 'none'})`];
}

const checkSupported = ({ id, status }: Hypothesis): string[] =>
  status === 'supported' || status === 'confirmed'
    ? []
    : [`hypothesis ${id} is ${status}, but must be supported by evidence`];

function checkCitations(draft: ProposalDraft, evidence: readonly Evidence[]): string[] {
  const known = new Set<EvidenceId>(evidence.map((e) => e.id));
  const unknown = draft.evidence.filter((id) => !known.has(id));
  if (draft.evidence.length === 0) return ['the proposal cites no evidence'];
  return unknown.length > 0 ? [`the proposal cites evidence that does not exist: ${unknown.join(', ')}`] : [];
}

/** The hypothesis must cite a query that could have refuted it. A cluster state snapshot does not count. */
function checkRefutationTest(
  draft: ProposalDraft,
  hypothesis: Hypothesis | null,
  evidence: readonly Evidence[],
): string[] {
  const { test } = draft;
  const name = hypothesis?.id ?? formatCause(draft.cause);
  if (!test) return [`the proposal names no query that could have refuted ${name}`];
  const testEvidence = evidence.find(({ id }) => id === test.evidence);
  if (!testEvidence)
    return [`the proposal cites ${test.evidence} as the query that tested its cause, but that evidence does not exist`];
  if (!isCompletedQuery(testEvidence))
    return [
      `the proposal cites ${testEvidence.id} as the query that tested its cause, but that evidence is ${testEvidence.call ? 'a query that got no response' : 'a cluster state, not a query'}`,
    ];
  const { id } = testEvidence;
  const missing: string[] = [];
  if (hypothesis && !listCitations(hypothesis).includes(id))
    missing.push(
      `the proposal cites ${id} as the query that tested its cause, but hypothesis ${name} does not cite that query`,
    );
  if (isBlank(test.wouldHaveRefuted))
    missing.push(`the proposal does not say what result in ${id} would have refuted ${name}`);
  return missing;
}

/** The approver is told that the alternative was weighed, so it must have been. */
function checkAlternative(draft: ProposalDraft, { hypotheses }: ProposalEvidence): string[] {
  const { alternative } = draft;
  if (!alternative) return [];
  const name = formatCause(alternative.cause);
  if (name === formatCause(draft.cause)) return ["the proposal's alternative cause is the same as its proposed cause"];
  const other = findHypothesis(hypotheses, alternative.cause);
  if (!other) return [`the proposal's alternative cause, ${name}, is not a hypothesis on this ticket`];
  return [
    ...(listCitations(other).length > 0
      ? []
      : [`no evidence is cited for or against the proposal's alternative cause, ${other.id}`]),
    ...(isBlank(alternative.why) ? [`the proposal does not say why ${other.id} is not the cause`] : []),
  ];
}

export interface UpstreamCheckInput extends Omit<ProposalEvidence, 'causes'> {
  /**
   * Cause classes that must be ruled out first, because they can make healthy nodes look overloaded or make the cluster
   * look too small. Empty if the proposal neither adds nor moves nodes or load.
   */
  readonly upstream: readonly string[];
  readonly cause: ProposalDraft['cause'];
}

/**
 * Lists the causes that must still be ruled out before a plan may add, move or restart healthy nodes. Each cause in
 * `upstream` must be a hypothesis that a query result has refuted. Symptoms often suggest adding nodes when the real
 * cause is a dead or partitioned node.
 *
 * {@link listMissingJustification} checks the proposal's own cause.
 */
export function listUnrefutedUpstream({ upstream, cause, hypotheses, evidence }: UpstreamCheckInput): string[] {
  const queryIds = new Set(evidence.filter(isCompletedQuery).map(({ id }) => id));
  return upstream
    .filter((name) => name !== cause.class)
    .flatMap((name) => {
      const candidates = hypotheses.filter((h) => h.cause.class === name);
      if (candidates.length === 0) return [`${UPSTREAM_MESSAGE} ${name}, which is not yet a hypothesis on this ticket`];
      return candidates
        .flatMap((h) => checkRefutedByQuery(h, queryIds))
        .map((message) => `${UPSTREAM_MESSAGE} ${message}`);
    });
}

/** Returns the causes of the hypotheses that {@link listUnrefutedUpstream} objects to. */
export function listUnrefutedCauses({ upstream, cause, hypotheses, evidence }: UpstreamCheckInput): Cause[] {
  const queryIds = new Set(evidence.filter(isCompletedQuery).map(({ id }) => id));
  return hypotheses
    .filter((h) => h.cause.class !== cause.class && upstream.includes(h.cause.class))
    .flatMap((h) => (checkRefutedByQuery(h, queryIds).length > 0 ? [h.cause] : []));
}

/** Says to the approver what {@link listUnrefutedUpstream} says to the rules. */
export function listUpstreamDoubts(input: UpstreamCheckInput): string[] {
  const { upstream, cause, hypotheses } = input;
  const unconsidered = upstream.filter(
    (name) => name !== cause.class && !hypotheses.some((h) => h.cause.class === name),
  );
  const names = [...listUnrefutedCauses(input).map(nameCause), ...unconsidered];
  return names.length > 0 ? [`no query has ruled out ${names.join(', ')}, which can cause the same symptoms`] : [];
}

const UPSTREAM_MESSAGE = 'before a plan adds nodes, moves load or restarts healthy nodes, a query must rule out';

function checkRefutedByQuery(h: Hypothesis, queryIds: ReadonlySet<EvidenceId>): string[] {
  if (h.status !== 'refuted') return [`${formatCause(h.cause)}: ${h.id} is ${h.status}`];
  return h.against.some((id) => queryIds.has(id))
    ? []
    : [`${formatCause(h.cause)}: ${h.id} is marked refuted, but not by a query result`];
}

const isCompletedQuery = ({ call, exit }: Evidence): boolean => call !== null && exit !== null;

const listCitations = (h: Hypothesis): readonly EvidenceId[] => [...h.for, ...h.against];

const isBlank = (text: string): boolean => text.trim() === '';
