import type { Approval, ApprovalRequirement, ProposalResponse } from '../domain/approval/approval.js';
import { type ApprovalRequest, type Authority, getApprovalRequirement } from './authority.js';
import {
  type ApprovalContext,
  type ApprovalValidation,
  hasEnoughApprovals,
  listValidApprovals,
  validateApproval,
} from './validate-approval.js';

/** A plan makes one request to each service that it touches. One person's approval can answer several. */
export interface PlanRequests {
  readonly authority: Authority;
  readonly requests: readonly ApprovalRequest[];
}

export type PlanApprovalContext = Omit<ApprovalContext, 'approvalRequest'> & PlanRequests;

export function getPlanRequirement({ authority, requests }: PlanRequests): ApprovalRequirement {
  const needs = requests.map((request) => getApprovalRequirement(authority, request));
  if (needs[0] && needs.length === 1) return needs[0];
  const who = [...new Set(needs.flatMap((need) => need.who))];
  const coversAll = who.some((name) => needs.every((need) => need.unsigned || need.who.includes(name)));
  const unsigned = needs.every((need) => need.unsigned);
  return {
    people: Math.max(unsigned || coversAll ? 1 : 2, ...needs.map(({ people }) => people)),
    unsigned,
    who,
    services: needs.map((need, at) => ({ ...need, service: requests[at]?.subject ?? '' })),
  };
}

/** An answer is accepted if it is valid for any of the services. */
export async function validatePlanAnswer(
  context: PlanApprovalContext,
  answer: ProposalResponse,
): Promise<ApprovalValidation> {
  const results = await Promise.all(
    context.requests.map((approvalRequest) => validateApproval({ ...context, approvalRequest }, answer)),
  );
  return results.reduce((first, next) => (next.ok ? next : first));
}

/** Returns the approvals that count for some service, and the services that do not have enough. */
export async function countPlanApprovals(context: PlanApprovalContext, approvals: readonly Approval[]) {
  const counts = await Promise.all(
    context.requests.map(async (approvalRequest) => {
      const own = { ...context, approvalRequest };
      const valid = await listValidApprovals(own, approvals);
      const { people } = getApprovalRequirement(context.authority, approvalRequest);
      return { service: approvalRequest.subject, valid, people, isEnough: hasEnoughApprovals(own, valid) };
    }),
  );
  return {
    valid: approvals.filter((approval) => counts.some(({ valid }) => valid.includes(approval))),
    short: counts.filter(({ isEnough }) => !isEnough),
  };
}
