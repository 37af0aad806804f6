import { type Evidence, notAvailable } from '../../../src/domain/diagnosis/evidence.js';
import { type Call, describeCall } from '../../../src/domain/diagnosis/query.js';
import { type EvidenceId, instant } from '../../../src/domain/ids.js';
import { describeEvidence } from '../../../src/evidence/describe.js';
import type { EvidenceStore } from '../../../src/evidence/store.js';

/** Runs a read-only query on the live service, and returns its evidence and its whole output. */
export type LiveQuery = (call: Call) => Promise<{ readonly evidence: Evidence; readonly text: string }>;

/** A query for which the recording has no result. `at` is the workflow's time, in epoch ms. */
export interface UnrecordedQuery {
  readonly id: EvidenceId;
  readonly call: Call;
  readonly at: number;
}

export interface UnrecordedQueryDeps {
  readonly evidence: EvidenceStore;
  /** Runs a query against the live service. If omitted, the result of every unrecorded query is unknown. */
  readonly queryLive?: LiveQuery;
  readonly note: (text: string) => void;
}

/** The query runs against the live service if the user requested that. Otherwise its result is unknown. */
export async function answerUnrecordedQuery(
  { id, call, at }: UnrecordedQuery,
  { evidence: store, queryLive, note }: UnrecordedQueryDeps,
): Promise<Evidence> {
  if (queryLive) {
    const { evidence, text } = await queryLive(call);
    await store.put(text);
    note(`${describeCall(call)}: not recorded, so it was run live and shows the service as it is now`);
    return { ...evidence, id };
  }
  note(`${describeCall(call)}: not recorded, so the result is unknown (--live fetches it)`);
  const host = call.kind === 'shell' ? call.host : (call.node ?? call.api);
  const missing = notAvailable('this query was not recorded, so its result is unknown');
  const seen = { id, at: instant(at), host, call, exit: null, durationMs: 0, body: '', ...missing };
  return { ...(await describeEvidence(seen, { store, known: [] })), line: missing.failure };
}
