import { condition } from '@temporalio/workflow';
import type { DeployCriteria } from '../../src/domain/agents/objective.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { msBetween } from '../../src/domain/ids.js';
import { escapeMarkdown } from '../../src/domain/text/markdown.js';
import type { MeasuredEvidence } from '../activity-contract.js';
import { catchActivityFailure, measureActivities } from '../activity-options.js';
import type { TicketRun } from './run.js';

/** Measurements that an agent evaluates in addition to its input files. */
export interface Measurement {
  readonly measured: readonly MeasuredEvidence[];
  /** The service that was measured. Omitted if Medic does not monitor that service. */
  readonly subject?: string;
}

const EMPTY_MEASUREMENT: Measurement = { measured: [] };

/**
 * Measures a service's objectives (SLOs) once enough time has passed since a deploy. `inputHash` identifies the file or
 * event that describes the deploy. Does nothing if the ticket is not allowed to run queries.
 */
export async function measure(run: TicketRun, inputHash: string): Promise<Measurement> {
  if (run.ticket.limits.looks === 0) return EMPTY_MEASUREMENT;
  const criteria = await measureActivities.yardstick.executeWithOptions(
    { summary: 'load the service objectives used to check the deploy' },
    [{ material: inputHash }],
  );
  if (!criteria) return EMPTY_MEASUREMENT;
  await waitUntilMeasurable(run, criteria);
  if (run.stopRequest) return EMPTY_MEASUREMENT;
  const { objectives, subject } = criteria;
  const found = await Promise.all(objectives.map((objective) => measureObjective(run, { ...criteria, objective })));
  const evidence = found.flatMap((one) => one.evidence ?? []);
  const { ticket } = run;
  run.updateState({
    evidence: [...ticket.evidence, ...evidence],
    spent: { ...ticket.spent, looks: ticket.spent.looks + objectives.length },
  });
  run.recordEvent({ type: 'looked', why: 'compare the service before and after the deploy', evidence });
  return { measured: found.map(({ measured }) => measured), ...(subject !== undefined && { subject }) };
}

async function waitUntilMeasurable(run: TicketRun, { until }: DeployCriteria): Promise<void> {
  const waitMs = msBetween(run.now(), until);
  if (waitMs <= 0) return;
  const why = 'observing the service after the deploy';
  run.recordEvent({ type: 'waited', why, until });
  run.publishStatus(`waiting until ${until}: ${why}`);
  await condition(() => run.stopRequest !== null, waitMs, { summary: `waiting: ${why}` });
}

type ObjectiveQuery = Omit<DeployCriteria, 'objectives'> & Pick<MeasuredEvidence, 'objective'>;

async function measureObjective(
  run: TicketRun,
  { objective, ...within }: ObjectiveQuery,
): Promise<{ readonly measured: MeasuredEvidence; readonly evidence?: Evidence }> {
  const id = run.allocateEvidenceId();
  const { from, until, subject } = within;
  const found = await catchActivityFailure(
    measureActivities.measure.executeWithOptions({ summary: `${id}: ${escapeMarkdown(objective.series)}` }, [
      { id, objective, from, until, ...(subject !== undefined && { subject }) },
    ]),
  );
  if (!found.ok) return { measured: { objective, failure: found.why } };
  const { exit, line, sha256, seenAt } = found.value;
  const answer = exit !== null && exit < 300 ? { sha256 } : { failure: line };
  return { measured: { objective, ...answer, ...(seenAt && { seenAt }) }, evidence: found.value };
}
