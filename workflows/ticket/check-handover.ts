import { flattenAdvice, type StructuredAdvice } from '../../src/domain/diagnosis/advice.js';
import { listAlertScopes } from '../../src/domain/dispatch/alert-scope.js';
import { isImplicitSubject } from '../../src/domain/ids.js';
import { listAllViolations } from '../../src/domain/ticket/ticket.js';
import { catchActivityFailure, handoverActivities } from '../activity-options.js';
import { getOwnPlanCause } from './own-plan.js';
import type { TicketRun } from './run.js';

/** Adds what the policy thinks of each step. If it cannot be asked, the advice goes out as not checked. */
export async function checkHandover<Advice extends StructuredAdvice>(run: TicketRun, given: Advice): Promise<Advice> {
  const { options = [] } = given;
  const hasCommands = options.some(({ steps }) => steps.some(({ command, draft }) => command || draft));
  if (!hasCommands) return given;
  const { ticket, place } = run;
  const checked = await catchActivityFailure(
    handoverActivities.checkHandover.executeWithOptions(
      { summary: run.describeRow("check the handover's steps against the policy") },
      [
        {
          ticket: ticket.id,
          ...place,
          agent: ticket.agent,
          cause: getOwnPlanCause(ticket, []),
          options,
          appliedBefore: ticket.applied.length > 0 ? ticket.applied.flatMap(({ change }) => change ?? []) : undefined,
          ...(isImplicitSubject(ticket.subject) && { alertScopes: listAlertScopes(listAllViolations(ticket)) }),
        },
      ],
    ),
  );
  if (!checked.ok) return given;
  const advice = { ...given, options: checked.value };
  return { ...advice, advice: flattenAdvice(advice) };
}
