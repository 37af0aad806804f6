import type { Cause } from '../../src/domain/diagnosis/cause.js';
import type { Probe } from '../../src/domain/diagnosis/probe.js';
import { describeProbeCheck, listProbeObjections } from '../../src/domain/diagnosis/probe-check.js';
import { describeCall } from '../../src/domain/diagnosis/query.js';
import { formatInlineCode } from '../../src/domain/text/markdown.js';
import { catchActivityFailure, probeActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

export interface ProbeOutcome {
  /** Reasons why the probe (a query that tests for the suspected cause) does not justify the proposed repair. */
  readonly objections: readonly string[];
  /** The result of testing for the suspected cause, as shown to the approver. Omitted if there are objections. */
  readonly result?: string;
}

/**
 * Runs a draft proposal's probe, which is a read-only query that shows whether the cause is present. The probe runs on
 * the target and on a healthy peer, and both results are stored as evidence.
 */
export async function checkProbe(run: TicketRun, probe: Probe, { target }: Cause): Promise<ProbeOutcome> {
  const ids = [run.allocateEvidenceId(), run.allocateEvidenceId()] as const;
  const check = await catchActivityFailure(
    probeActivities.checkProbe.executeWithOptions(
      { summary: `${ids[0]}: run the probe ${formatInlineCode(describeCall(probe.call))}` },
      [{ ticket: run.ticket.id, probe, target, ids }],
    ),
  );
  if (typeof check === 'string') return { objections: [`the probe could not be run: ${check}`] };
  const evidence = [check.own.evidence, ...(check.peer.run ? [check.peer.run.evidence] : [])];
  run.addEvidence('probe for the fault before the repair', evidence);
  const objections = listProbeObjections(probe, check);
  return objections.length > 0 ? { objections } : { objections, result: describeProbeCheck(check) };
}
