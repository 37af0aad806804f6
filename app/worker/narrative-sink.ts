import type { InjectedSinks } from '@temporalio/worker';
import type { WorkflowInfo } from '@temporalio/workflow';
import type { NarrativeSinks } from '../../workflows/contract.js';

export type TicketEventListener = (
  ...args: [...Parameters<NarrativeSinks['story']['event']>, run: Pick<WorkflowInfo, 'firstExecutionRunId'>]
) => void;

/** If `when` is `always`, events are also delivered during replay, which is how `medic replay` prints them. */
export const createNarrativeSink = (
  onEvent: TicketEventListener,
  when: 'live' | 'always',
): InjectedSinks<NarrativeSinks> => ({
  story: {
    event: { fn: (info, ...eventArgs) => onEvent(...eventArgs, info), callDuringReplay: when === 'always' },
  },
});
