import type { BudgetNotice } from '../src/domain/budget/budget-notice.js';
import type { BudgetActivities } from '../workflows/activity-contract.js';
import { getCurrentEventId } from './run-id.js';

export interface BudgetDeps {
  /** Sends a budget notification. `event` is an ID for it that stays the same if the activity is retried. */
  readonly sendNotice: (notice: BudgetNotice & { readonly event: string }) => Promise<void>;
}

/** Creates the activity that sends budget notifications. */
export function createBudgetActivities({ sendNotice }: BudgetDeps): BudgetActivities {
  return {
    async tellBudget(notice) {
      await sendNotice({ ...notice, event: getCurrentEventId() });
    },
  };
}
