import type { Operator } from './operator.js';

/** The scheduling state exposed by the API. */
export interface ScheduleView {
  /** True once the PD leader has finished waiting for initial region heartbeats and can start scheduling. */
  readonly prepared: boolean;
  readonly operators: readonly Operator[];
  /** Recently ended operators, oldest first. */
  readonly records: readonly Operator[];
}

/** The scheduling state of a member that is not the leader. */
export const NO_SCHEDULE: ScheduleView = { prepared: false, operators: [], records: [] };
