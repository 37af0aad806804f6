import { createQueryActivities } from '../../../activities/query.js';
import type { Evidence } from '../../../src/domain/diagnosis/evidence.js';
import { MedicError } from '../../../src/domain/errors.js';
import { type EvidenceId, getTicketSubject, type TicketId } from '../../../src/domain/ids.js';
import { describeEvidence } from '../../../src/evidence/describe.js';
import type { EvidenceStore } from '../../../src/evidence/store.js';
import type { TicketTimes } from '../../../workflows/contract.js';
import { loadRecordedType } from '../recorded-type.js';
import { runInActivityContext } from './activity-context.js';
import { getActivityResult, getEvidenceId, type RecordedActivity } from './recorded-activities.js';
import { openRecordedContext } from './recorded-context.js';

/** Replacement query results for the what-if run, keyed by the ID of the recorded evidence that they replace. */
export type ReplacedEvidence = ReadonlyMap<EvidenceId, unknown>;

export interface ReplaceOptions {
  readonly facts: readonly RecordedActivity[];
  /** Query outputs that the user supplied to replace the recorded ones, by evidence ID. */
  readonly bodies: ReadonlyMap<EvidenceId, string>;
  readonly ticket: TicketId;
  readonly times: TicketTimes;
  readonly service: string;
  /** Store in which the user's replacement query outputs are saved. */
  readonly evidence: EvidenceStore;
  readonly secrets: readonly string[];
}

/**
 * Turns the user's replacement query outputs into evidence. As with real output, each is redacted and given a summary
 * line, and a cluster state is checked for violations.
 *
 * @throws MedicError `MEDIC_WHATIF_EVIDENCE` if the recording has no such evidence, or if the replacement for a cluster
 *   state is not a valid cluster state.
 */
export async function replaceEvidence(options: ReplaceOptions): Promise<ReplacedEvidence> {
  const replaced = new Map<EvidenceId, unknown>();
  for (const [id, body] of options.bodies) {
    const activity = options.facts.find((fact) => getEvidenceId(fact) === id && fact.outcome?.kind === 'completed');
    if (!activity) throw new MedicError('MEDIC_WHATIF_EVIDENCE', `${options.ticket} has no evidence ${id}`);
    const replace = activity.name === 'look' ? replaceQueryResult : replaceClusterState;
    replaced.set(id, await replace(options, activity, body));
  }
  return replaced;
}

async function replaceQueryResult(
  { service, evidence, secrets }: ReplaceOptions,
  activity: RecordedActivity,
  body: string,
): Promise<Evidence> {
  const subject = await (await loadRecordedType(service)).describe();
  const {
    id,
    at,
    host,
    service: owner,
    call,
    exit,
    durationMs,
    seenAt,
  } = getActivityResult<Evidence>(activity) as Evidence;
  const responseSummary = call && !owner ? subject.describeResponse?.(call, body) : null;
  return describeEvidence(
    {
      id,
      at,
      host,
      service: owner,
      call,
      exit,
      durationMs,
      seenAt,
      body,
      ...(responseSummary ? { says: responseSummary } : {}),
    },
    { store: evidence, known: secrets },
  );
}

/** Processes a replacement cluster state with the real query activity, as if it came from the live service. */
async function replaceClusterState(
  options: ReplaceOptions,
  { input, askedAt, run }: RecordedActivity,
  body: string,
): Promise<unknown> {
  const { ticket, times, service, evidence, secrets } = options;
  const { id } = input as { id: EvidenceId };
  try {
    const context = await openRecordedContext({ stateJson: body, times, service });
    const { lookAtPicture } = createQueryActivities({
      subjectContexts: new Map([[getTicketSubject(ticket), context]]),
      evidence,
      secrets,
      now: () => askedAt,
      getRefusalReason: () => 'queries cannot run while a what-if replay loads a cluster state from a file',
      onQuery: () => {},
    });
    return await runInActivityContext(run, () => lookAtPicture({ ticket, id }));
  } catch (failure) {
    throw new MedicError(
      'MEDIC_WHATIF_EVIDENCE',
      `${id} is a cluster state, but the replacement file cannot be read as one: ${(failure as Error).message}`,
    );
  }
}
