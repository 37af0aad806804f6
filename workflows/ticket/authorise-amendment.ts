import type { ErrorCode } from '../../src/domain/errors.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import { authoriseActivities } from '../activity-options.js';
import type { ApprovalWaitResult } from './authorise-decision.js';
import { recordIgnoredMessage } from './decisions.js';
import type { Inbox } from './inbox.js';
import type { TicketRun } from './run.js';
import { getSignedRun } from './signed-run.js';

/** If the current configuration does not let the sender amend the plan, the original plan stays pending. */
export async function authoriseAmendment(run: TicketRun, inbox: Inbox): Promise<Exclude<ApprovalWaitResult, 'left'>> {
  const { amendment } = inbox;
  const { pending } = run.ticket;
  if (!amendment || !(pending || amendment.isOwnPlan) || run.stopRequest) return 'answered';
  const { asked, isOwnPlan } = amendment;
  // An assistant has no key. Its plan gets all of its authority from the person who approves it.
  if (asked.isAssistant) return 'answered';
  const signedRun = isOwnPlan ? getSignedRun(run) : (pending?.run ?? '');
  const authorisation = await authoriseActivities.authoriseRequest.executeWithOptions(
    { summary: `check that ${escapeMarkdown(asked.by)} may amend the plan` },
    [{ purpose: 'amendment', subject: run.ticket.subject, run: signedRun, request: asked }],
  );
  if (authorisation.kind === 'counts') {
    amendment.signed = authorisation.signed;
    return 'answered';
  }
  const { code, reason } = authorisation;
  recordIgnoredMessage(run, inbox, {
    type: 'unauthorised',
    proposal: pending?.proposal.number ?? run.ticket.proposals.length + 1,
    answer: 'amend',
    by: asked.by,
    code,
    reason,
  });
  amendment.answer = { code: code as ErrorCode, message: reason };
  inbox.amendment = null;
  return 'waiting';
}
