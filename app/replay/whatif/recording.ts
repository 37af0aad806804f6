import type { Thought } from '../../../src/domain/diagnosis/next-step.js';
import type { ActRecord } from '../../../src/domain/dispatch/desk.js';
import { MedicError } from '../../../src/domain/errors.js';
import { instant, ticketWorkflowId } from '../../../src/domain/ids.js';
import type { Archive, ArchivedTicket } from '../../../src/evidence/archive.js';
import type { ActInput, ThinkActivities } from '../../../workflows/activity-contract.js';
import type { TicketInput } from '../../../workflows/contract.js';
import { earlierHistories, parseHistory } from '../../client/history.js';
import { hasRun, type RecordedActivity, recordedActivities, resultOf } from './facts.js';
import { decoded, type Script, scriptOf } from './script.js';

/** One recorded ticket, taken apart. */
export interface Recording {
  /** Its runs, the oldest first: a ticket that waits for long goes on in new ones. */
  readonly scripts: readonly Script[];
  readonly facts: readonly RecordedActivity[];
  readonly input: TicketInput;
}

export interface RecordingSource {
  /** JSON text of its last history. */
  readonly history: string;
  /** Those of the runs that it continues, the oldest first. */
  readonly earlier?: readonly string[];
  readonly workflowId: string;
  /** For messages. */
  readonly source: string;
}

/** The kind of service that a ticket is about: a subject may have any name. */
export const serviceOf = ({ admission, filing }: TicketInput): string => admission.type ?? filing.subject;

/** Throws `MEDIC_HISTORY_UNREADABLE`, also for the history of another kind of workflow. */
export function readRecording({ history, earlier = [], workflowId, source }: RecordingSource): Recording {
  const scripts = [...earlier, history].map((text) => ({
    ...scriptOf(parseHistory(text, source), source),
    workflowId,
  }));
  const input = decoded<TicketInput>(scripts[0]?.input[0]);
  if (!input?.filing) throw new MedicError('MEDIC_HISTORY_UNREADABLE', `${source}: it is not the history of a ticket`);
  return { scripts, facts: recordedActivities(scripts), input };
}

/** Of an archived ticket, over all of its runs; `null`: its history is not there. */
export async function archivedRecording(
  { ticket: { id: ticket }, history }: Pick<ArchivedTicket, 'ticket' | 'history'>,
  archive: Pick<Archive, 'historyOf'>,
): Promise<Recording | null> {
  if (history === null) return null;
  const earlier = await earlierHistories({ ticket, history, archive });
  return readRecording({ history, earlier, workflowId: ticketWorkflowId(ticket), source: ticket });
}

/** A recorded turn of thinking; `thought` null: it failed, or the record ends before it ended. */
export interface RecordedThinking {
  readonly activity: RecordedActivity;
  readonly input: Parameters<ThinkActivities['think']>[0];
  readonly thought: Thought | null;
}

export const thinkingIn = ({ facts }: Recording): RecordedThinking[] =>
  facts
    .filter(({ name }) => name === 'think')
    .map((activity) => ({
      activity,
      input: activity.input as RecordedThinking['input'],
      thought: resultOf<Thought>(activity) ?? null,
    }));

/** Who thought in this record, the last time; `null`: nobody did. */
export const thinkerOf = (recording: Recording): string | null =>
  thinkingIn(recording).findLast(({ thought }) => thought)?.thought?.reasoner ?? null;

/** What it ran, for the rates of pre-approvals. */
export const actsIn = ({ facts }: Recording): ActRecord[] =>
  facts
    .filter((fact) => fact.name === 'act' && hasRun(fact))
    .map(({ input, askedAt, id, run }) => {
      const { plan } = input as ActInput;
      return { key: `${run}.${id}`, action: plan.action ?? 'call', target: plan.target, at: instant(askedAt) };
    });
