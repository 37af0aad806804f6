import type { AgentReport, Remedy } from '../../src/domain/agents/agent-report.js';
import { describeStep } from '../../src/domain/changes/describe-step.js';
import type { Cause } from '../../src/domain/diagnosis/cause.js';
import { updateHypotheses } from '../../src/domain/diagnosis/hypotheses.js';
import type { EvidenceId } from '../../src/domain/ids.js';
import type { ExaminationResult, PlaybookMatch } from '../activity-contract.js';
import { playbookActivities } from '../activity-options.js';
import { dropProposal } from './pending.js';
import { draftProposal } from './propose.js';
import type { TicketRun } from './run.js';
import { verify } from './verify.js';

/**
 * Proposes one of the service's playbooks, if it carries out a step of the plan in the agent's report. The proposal is
 * then handled like any repair, with one exception. If policy does not pre-approve it for this agent, it is only
 * reported, and no approval is requested.
 *
 * @returns Whether there is such a playbook.
 */
export async function proposeRemedy(
  run: TicketRun,
  found: ExaminationResult,
  subject: string | undefined,
): Promise<boolean> {
  const { remedy, summary } = found.report;
  if (!remedy || subject === undefined || !run.ticket.agentRun) return false;
  const { agent, agentRun } = run.ticket;
  const playbook = await playbookActivities.playbookFor.executeWithOptions(
    { summary: `find a playbook for ${remedy.cause.class}` },
    [{ subject, agent, cause: remedy.cause }],
  );
  if (!playbook) return false;
  run.updateState({ agentRun: { ...agentRun, actsOn: { subject, proof: playbook.proof } } });
  const evidenceIds = [found.evidence.id, ...listMeasurementEvidence(run)];
  recordSupportedCause(run, { cause: remedy.cause, because: summary, grounds: evidenceIds });
  await draftProposal(run, buildPlaybookDraft(playbook, { cause: remedy.cause, grounds: evidenceIds }));
  return true;
}

const listMeasurementEvidence = ({ ticket }: TicketRun): readonly EvidenceId[] =>
  ticket.evidence.flatMap(({ id, call }) => (call?.kind === 'http' ? [id] : []));

interface CauseWithEvidence {
  readonly cause: Cause;
  readonly grounds: readonly EvidenceId[];
}

/** Always recorded as refuted, because the agent rules out an older problem before it suggests a repair. */
const PREEXISTING_CAUSE: Cause = { class: 'other', target: 'before' };

function recordSupportedCause(
  run: TicketRun,
  { cause, because, grounds }: CauseWithEvidence & { readonly because: string },
): void {
  const { hypotheses, evidence, turn } = run.ticket;
  const blamed = { cause, claim: because, status: 'supported', confidence: 0.9, for: grounds, against: [], because };
  const other = {
    ...blamed,
    cause: PREEXISTING_CAUSE,
    claim: 'the problem existed before the deploy',
    status: 'refuted',
    confidence: 0.05,
  };
  const updates = [blamed, { ...other, for: [], against: grounds }] as const;
  const known = new Set(evidence.map(({ id }) => id));
  run.updateState({
    hypotheses: updateHypotheses(hypotheses, updates as Parameters<typeof updateHypotheses>[1], { turn, known })
      .hypotheses,
  });
}

function buildPlaybookDraft(
  { name, title, effect, risk, wouldHaveRefuted }: PlaybookMatch,
  { cause, grounds }: CauseWithEvidence,
) {
  const [evidence] = grounds as [EvidenceId];
  return {
    title: `${title} (playbook ${name}) on ${cause.target}`,
    cause,
    evidence: grounds,
    effect,
    risk,
    test: { evidence, wouldHaveRefuted },
    alternative: { cause: PREEXISTING_CAUSE, why: 'measurements show that the service got worse after the deploy' },
    steps: [{ kind: 'action', action: name, target: cause.target } as const],
  };
}

/** An agent never requests approval, so the proposal is dropped and its commands go into the agent's report. */
export function recordManualRemedy(run: TicketRun): void {
  const { pending } = run.ticket;
  if (!pending) return;
  const { steps, title } = pending.proposal;
  const commandsText = steps.map((step) => `\`${describeStep(step)}\``).join(', then ');
  const reason = pending.ruling?.reason ?? 'policy did not decide';
  dropProposal(run, { end: 'not-run', note: reason });
  recordRemedyOutcome(run, `Medic would run ${commandsText} to ${title}, but ${reason}`);
}

export async function verifyRemedy(run: TicketRun): Promise<void> {
  await verify(run);
  if (run.ticket.phase === 'resolved') recordRemedyOutcome(run, 'the repair ran and was verified');
}

/** Records the repair's outcome in the agent's report, by appending it to the plan step that the repair carries out. */
export function recordRemedyOutcome(run: TicketRun, message: string): void {
  const { report } = run.ticket;
  if (report?.remedy) run.updateState({ report: annotatePlanStep(report, report.remedy, message) });
}

const annotatePlanStep = (report: AgentReport, { step }: Remedy, message: string): AgentReport => ({
  ...report,
  plan: report.plan.map((each, at) => (at === step ? `${each}: ${message}` : each)),
});
