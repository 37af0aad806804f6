import { type ApprovalFacts, listChangedFacts, type PolicyDecision } from './proposal.js';

/**
 * Two versions of a plan's policy decision and of the facts that its approval is based on: the version that a user last
 * saw, and the current version.
 */
export interface PlanComparison {
  readonly before: { readonly approvalFacts: ApprovalFacts; readonly ruling: PolicyDecision };
  readonly now: { readonly approvalFacts: ApprovalFacts; readonly ruling: PolicyDecision };
  /**
   * Messages about what has happened to the plan since the earlier version, such as the reason why a step was not
   * allowed to start, or why an amendment was refused.
   */
  readonly reportedChanges: readonly string[];
}

/** Lists the changes since a user last saw the plan, one per line: each changed fact, then the policy decision. */
export function listPlanChanges({ before, now, reportedChanges }: PlanComparison): readonly string[] {
  const facts = listChangedFacts(before.approvalFacts, now.approvalFacts);
  const policyChanges =
    before.ruling.kind === now.ruling.kind
      ? []
      : [`policy: ${before.ruling.kind} -> ${now.ruling.kind} (${now.ruling.reason})`];
  const seen = reportedChanges.filter((line) => !facts.some((fact) => fact.endsWith(line)));
  return [...seen, ...facts, ...policyChanges];
}
