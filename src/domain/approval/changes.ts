import { type ApprovalFacts, listChangedFacts, type PolicyDecision } from './proposal.js';

/** A plan's policy decision and approval facts, as a user last saw them and as they are now. */
export interface PlanComparison {
  readonly before: { readonly approvalFacts: ApprovalFacts; readonly ruling: PolicyDecision };
  readonly now: { readonly approvalFacts: ApprovalFacts; readonly ruling: PolicyDecision };
  /** What has happened since the earlier version, such as why a step could not start. */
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
