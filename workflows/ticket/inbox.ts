import type { Amendment, AmendmentResult } from '../../src/domain/approval/amendment.js';
import type { DecisionState, Refusal } from './decisions.js';

/** A repair plan that an operator has edited or written, and that is being checked. */
export interface PendingAmendment {
  readonly asked: Amendment;
  /** Whether the amendment was signed by the person it names. Omitted until it has been validated. */
  signed?: boolean;
  /** True for a plan that was sent to an escalated ticket, where there is no proposal to amend. */
  readonly isOwnPlan: boolean;
  /** Set once a plan that was sent to an escalated ticket has been turned into a proposal. */
  isProposed?: true;
  /** The policy engine's decision, or the reason why the amendment was not accepted. */
  answer: AmendmentResult | Refusal | null;
}

/** Incoming responses to proposals, which the main loop consumes. */
export interface Inbox extends DecisionState {
  amendment: PendingAmendment | null;
  hinted: boolean;
}
