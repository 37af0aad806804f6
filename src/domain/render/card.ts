import type { ApprovalFact, ApprovalFacts, Proposal, Step, StepPolicyDecision } from '../approval/proposal.js';
import { formatCause } from '../diagnosis/cause.js';
import type { Evidence } from '../diagnosis/evidence.js';
import { getConfidence } from '../diagnosis/hypotheses.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import { describeCall } from '../diagnosis/query.js';
import type { TicketId } from '../ids.js';
import { formatEvidenceLine } from './narrative.js';
import { describeJustification, describeRollback, formatAuthor, formatPolicyDecision } from './proposal-lines.js';

/*
 * The content of the approval card, except for time-dependent parts. It is both displayed and hashed, and a decision
 * refers to the hash, so the decision covers everything on the card.
 */

/** One section of the card, such as `risk`, with its lines. */
export type Section = readonly [name: string, lines: readonly string[]];

/** The rationale for a proposal, which is known before policy evaluates it. */
export interface ProposalRationale {
  readonly id: TicketId;
  readonly severity: string;
  readonly symptom: string;
  readonly proposal: Omit<Proposal, 'steps'>;
  readonly board: readonly Hypothesis[];
  readonly evidence: readonly Evidence[];
}

/** Builds the rationale sections. The first is the ticket's header line. */
export const buildRationaleSections = (rationale: ProposalRationale): readonly [Section, Section, ...Section[]] => [
  ['ticket', [`${rationale.id}  severity ${rationale.severity}`]],
  ['symptom', [rationale.symptom]],
  ['why', formatReasoning(rationale)],
  ...describeJustification(rationale.proposal).map(({ name, words }): Section => [name, [words]]),
];

/** A plan and its policy decisions. */
export interface EvaluatedPlan {
  readonly proposal: Proposal;
  /** Missing in tickets from version 0.1, as is the margin. */
  readonly steps?: readonly StepPolicyDecision[];
  readonly basis: ApprovalFacts;
  readonly margin?: string;
}

export const buildPlanSections = ({ proposal, steps, basis, margin }: EvaluatedPlan): readonly Section[] => [
  ...proposal.steps.map((step, i): Section => [`step ${i + 1}`, formatStepLines(step, steps?.[i])]),
  ['effect', [proposal.effect]],
  ['risk', [proposal.risk]],
  ...(margin ? [['margin', [margin]] as const] : []),
  ['facts', [formatApprovalFacts(basis, proposal.steps.length)]],
  ...(proposal.steps.some(({ inverse }) => inverse.kind === 'restore') ? [ROLLBACK_SECTION] : []),
];

/** `PROPOSAL #2  start the store tikv-0 (by ana)` */
export const formatCardTitle = ({ number, title, by, signed }: Omit<Proposal, 'steps'>): string =>
  `PROPOSAL #${number}  ${title}${by === undefined ? '' : ` (by ${formatAuthor({ by, signed })})`}`;

/** Approving a plan also approves its automatic rollback. */
const ROLLBACK_SECTION: Section = ['if worse', ['completed steps are rolled back automatically, in reverse order']];

/** Lists the cause, all evidence that supports it, and the causes that were ruled out. */
function formatReasoning({ proposal, board, evidence }: ProposalRationale): string[] {
  const leading = board.find(({ id }) => id === proposal.hypothesis);
  const cited = new Set([...(leading?.for ?? []), ...proposal.evidence]);
  const refuted = board.filter(({ status }) => status === 'refuted').map(formatRefutedHypothesis);
  return [
    leading ? formatLeadingHypothesis(leading) : formatCause(proposal.cause),
    ...evidence.filter(({ id }) => cited.has(id)).map((each) => `  ${formatEvidenceLine(each)}`),
    ...(refuted.length > 0 ? [`ruled out: ${refuted.join(', ')}`] : []),
  ];
}

const formatLeadingHypothesis = (h: Hypothesis): string =>
  `${h.id} ${formatCause(h.cause)} (${getConfidence(h).toFixed(2)}): ${h.because}${h.against.length > 0 ? `; evidence against: ${h.against.join(' ')}` : ''}`;

/** Formats a refuted hypothesis. The reason is in its evidence, which `e N` displays. */
const formatRefutedHypothesis = ({ id, cause, against }: Hypothesis): string =>
  `${id} ${formatCause(cause)} (${against.join(' ')})`;

function formatStepLines(step: Step, stepDecision: StepPolicyDecision | undefined): string[] {
  const call = describeCall(step.call);
  const commands = stepDecision?.commands ?? [];
  const isFlat = commands.length <= 1 && commands.every((command) => call.endsWith(command));
  return [
    call,
    ...(isFlat ? [] : commands.map((command, i) => `  runs ${i + 1}. ${command}`)),
    ...(stepDecision ? [`  ${formatPolicyDecision(stepDecision.ruling)}`] : []),
    ...(stepDecision?.trial ? ['  dry-run output:', ...stepDecision.trial.map((line) => `    ${line}`)] : []),
    `  undo: ${describeRollback(step)}`,
    ...(step.inverse.kind === 'restore' ? [`    ${describeCall(step.inverse.call)}`] : []),
  ];
}

/** Formats the facts that policy checked for a plan with `steps` steps. A fact common to all steps appears once. */
export function formatApprovalFacts(approvalFacts: ApprovalFacts, steps: number): string {
  const facts = approvalFacts.filter(isDisplayed).map(({ fact, value }) => `${toDisplayName(fact)}: ${value}`);
  const isOfAll = (text: string) =>
    facts.filter((other) => stripStepPrefix(other) === stripStepPrefix(text)).length === steps;
  return [...new Set(facts.map((factText) => (isOfAll(factText) ? stripStepPrefix(factText) : factText)))].join(' · ');
}

/** Renames a fact for display only. Stored fact names must not change, because they are compared with older records. */
const toDisplayName = (fact: string): string => fact.replace('gaps in the picture', 'gaps in the cluster state');

const stripStepPrefix = (text: string): string => text.replace(/^step \d+: /, '');

/** Checks whether to display a fact. Commands and rollbacks are already shown with their step. */
const isDisplayed = ({ fact, compare }: ApprovalFact): boolean =>
  compare !== 'shown' && !/(^|: )(command|undo)$/.test(fact);
