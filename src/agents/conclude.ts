import type { AgentReport } from '../domain/agents/agent-report.js';

/** What an agent found in the input that it could read. Only {@link concludeReport} turns this into a report. */
export interface Analysis extends Pick<AgentReport, 'verdict' | 'findings' | 'plan' | 'gaps' | 'notes' | 'remedy'> {
  /**
   * `clear` means that nothing is wrong, and `minor` that nothing serious is wrong. `attention` means that there is a
   * problem, or that one cannot be ruled out.
   */
  readonly status: 'clear' | 'minor' | 'attention';
  readonly reason: string;
  /** Number of tests, series, cost items or reports that the verdict is based on. */
  readonly checked: number;
}

export const CANNOT_TELL = 'cannot tell';

export const inconclusive = (reason: string, { gaps, notes }: Pick<Analysis, 'gaps' | 'notes'>): Analysis => ({
  verdict: CANNOT_TELL,
  status: 'attention',
  reason,
  checked: 0,
  findings: [],
  plan: [],
  gaps,
  notes,
});

/**
 * Builds an agent's report. A verdict that nothing serious is wrong becomes `cannot tell` if nothing was checked or any
 * input is incomplete. A problem that was found is always reported.
 */
export function concludeReport({ status, reason, checked, notes = [], ...analysis }: Analysis): AgentReport {
  const gaps = [...new Set(analysis.gaps)];
  const missingEvidence = status === 'attention' ? null : describeMissingEvidence(checked, gaps);
  const verdict = missingEvidence === null ? analysis.verdict : CANNOT_TELL;
  return {
    ...analysis,
    verdict,
    needs: status === 'clear' && missingEvidence === null ? 'nobody' : 'person',
    summary: `${verdict}: ${missingEvidence ?? reason}`,
    plan: [...new Set(analysis.plan)],
    gaps,
    ...(notes.length > 0 && { notes: [...new Set(notes)] }),
  };
}

function describeMissingEvidence(checked: number, [first, ...others]: readonly string[]): string | null {
  if (first === undefined) return checked > 0 ? null : 'the agent found nothing to check in its input files';
  return `the evidence is incomplete: ${first}${others.length > 0 ? ` (and ${others.length} more)` : ''}`;
}
