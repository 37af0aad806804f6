import { CancellationScope, condition, isCancellation } from '@temporalio/workflow';
import { isAlertQuery } from '../../src/domain/diagnosis/alert-reading.js';
import type { Evidence } from '../../src/domain/diagnosis/evidence.js';
import { MAX_CALLS_PER_QUERY } from '../../src/domain/diagnosis/next-step.js';
import { trackQueryResults } from '../../src/domain/diagnosis/progress.js';
import { type Call, describeCall, serializeCall } from '../../src/domain/diagnosis/query.js';
import { isKnowledgeQuery } from '../../src/domain/diagnosis/runbook.js';
import { DIFF_API } from '../../src/domain/drift/comparison.js';
import { getPreviousIncidentEnd } from '../../src/domain/episodes/episodes.js';
import type { EvidenceId } from '../../src/domain/ids.js';
import { formatInlineCode } from '../../src/domain/text/markdown.js';
import { getRemainingLimits } from '../../src/domain/ticket/limits.js';
import { catchActivityFailure, queryActivities } from '../activity-options.js';
import type { StartedQuery, TicketRun } from './run.js';

/**
 * Runs up to eight queries in parallel. Queries that exceed the ticket's limit are not run, and the model or the rules
 * are told so.
 *
 * @param graceMs - How long to wait for the slowest queries, which then go on in `run.queries`. If omitted, all are awaited.
 */
export async function runQueries(run: TicketRun, calls: readonly Call[], why: string, graceMs?: number): Promise<void> {
  const left = getRemainingLimits(run.ticket.limits, run.ticket.spent).looks;
  const allowedCalls = calls.slice(0, Math.min(MAX_CALLS_PER_QUERY, left));
  if (allowedCalls.length < calls.length)
    run.recordObjection(
      'look',
      `${calls.length - allowedCalls.length} queries were skipped because they exceeded the query limit for the step or the ticket`,
    );
  if (allowedCalls.length === 0) return rejectEmptyQuery(run);
  if (isRepeatedQuery(run, allowedCalls))
    await condition(() => run.stopRequest !== null, run.times.proof.sampleMs, {
      summary: run.describeRow('wait before repeating the same queries'),
    });
  if (graceMs !== undefined || run.queries.length > 0) {
    const batch = allowedCalls.map((call) => findStarted(run, call) ?? startQuery(run, call, why));
    return graceMs === undefined ? finishQueries(run) : waitForMost(run, batch, graceMs);
  }
  const results = await Promise.all(
    allowedCalls.map(async (call) => ({ call, ...(await runQuery(run, run.allocateEvidenceId(), call)) })),
  );
  countQueries(run, results.length);
  recordResults(run, why, results);
}

function countQueries(run: TicketRun, count: number): void {
  run.updateState({ spent: { ...run.ticket.spent, looks: run.ticket.spent.looks + count } });
}

function recordResults(
  run: TicketRun,
  why: string,
  results: readonly Pick<StartedQuery, 'call' | 'found' | 'failure' | 'isLate'>[],
): void {
  // An objection recorded while the model was thinking would be cleared, unread, by its answer.
  for (const { failure } of results) if (failure) run.recordObjection('look', failure);
  const evidence = results.flatMap(({ found }) => found ?? []);
  run.updateState({ evidence: [...run.ticket.evidence, ...evidence] });
  run.recordEvent({ type: 'looked', why, evidence: evidence.map(withoutExcerpt) });
  const progress = trackQueryResults(run.ticket.progress, results);
  // The turn that asked for a late result has already been counted.
  if (progress.idle === 0 || results.some(({ isLate }) => !isLate)) run.recordProgress(progress);
}

const findStarted = (run: TicketRun, call: Call): StartedQuery | undefined =>
  run.queries.find((one) => serializeCall(one.call) === serializeCall(call));

function startQuery(run: TicketRun, call: Call, why: string): StartedQuery {
  const scope = new CancellationScope();
  const query: StartedQuery = { id: run.allocateEvidenceId(), call, why, scope, found: null, isDone: false };
  run.queries.push(query);
  countQueries(run, 1);
  scope
    .run(async () => {
      Object.assign(query, await runQuery(run, query.id, call));
      query.isDone = true;
    })
    .catch((error: unknown) => {
      if (!isCancellation(error)) throw error;
      run.queries = run.queries.filter((one) => one !== query);
    });
  return query;
}

/** A model can rarely decide without these, so a call that lacks them would be wasted. */
const isEssential = ({ call }: StartedQuery): boolean =>
  (call.kind === 'http' && call.api === DIFF_API) || isAlertQuery(call) || isKnowledgeQuery(call);

const MAX_WAIT_FOR_MOST_MS = 15_000;

/** Waits for the essential queries and half of all, and then briefly for the rest. There is always at least one result. */
async function waitForMost(run: TicketRun, batch: readonly StartedQuery[], graceMs: number): Promise<void> {
  const beganMs = Date.now();
  const listLate = () => batch.filter(({ isDone }) => !isDone);
  const hasMost = () => listLate().length <= batch.length / 2 && !listLate().some(isEssential);
  await condition(() => listLate().length < batch.length);
  if (!hasMost()) await condition(hasMost, MAX_WAIT_FOR_MOST_MS, { summary: 'wait for the main results' });
  // A busy worker or a slow link delays all queries alike.
  const forMs = Math.max(graceMs, Math.round((Date.now() - beganMs) / 2));
  if (hasMost() && listLate().length > 0)
    await condition(() => listLate().length === 0, forMs, { summary: 'wait briefly for the slower queries' });
  for (const query of listLate()) query.isLate = true;
  collectResults(run);
}

/** Adds the results that have arrived to the ticket's evidence. */
export function collectResults(run: TicketRun): void {
  const done = run.queries.filter(({ isDone }) => isDone);
  run.queries = run.queries.filter(({ isDone }) => !isDone);
  for (const why of new Set(done.map((one) => one.why)))
    recordResults(
      run,
      why,
      done.filter((one) => one.why === why),
    );
}

/** Waits for every running query, unless a person stops the ticket or starts it over. */
export async function finishQueries(run: TicketRun): Promise<void> {
  const isOver = () => run.stopRequest !== null || run.ticket.retryRequest !== undefined;
  await condition(() => run.queries.every(({ isDone }) => isDone) || isOver());
  collectResults(run);
}

/** Keeps the results that have arrived, and cancels the other queries. */
export function dropQueries(run: TicketRun): void {
  collectResults(run);
  for (const { scope } of run.queries.splice(0)) scope.cancel();
}

function rejectEmptyQuery(run: TicketRun): void {
  run.recordObjection('look', 'the step has no queries that can be run');
  run.recordProgress(trackQueryResults(run.ticket.progress, []));
}

/** The timeline keeps only one line per query. The excerpts are in the ticket's evidence list. */
const withoutExcerpt = (evidence: Evidence): Evidence => ({ ...evidence, head: '', tail: '' });

/**
 * Checks whether the calls only repeat the previous queries. If so, the caller pauses first, because only the passing
 * of time can change the results and a ticket has a limited number of investigation rounds.
 */
function isRepeatedQuery(run: TicketRun, calls: readonly Call[]): boolean {
  const last = run.ticket.trail.events.findLast(({ type }) => type === 'looked' || type === 'retry');
  if (last?.type !== 'looked') return false;
  const before = new Set(last.evidence.flatMap(({ call }) => (call ? [serializeCall(call)] : [])));
  return calls.every((call) => before.has(serializeCall(call)));
}

async function runQuery(run: TicketRun, id: EvidenceId, call: Call): Promise<Pick<StartedQuery, 'found' | 'failure'>> {
  const found = await catchActivityFailure(
    queryActivities.look.executeWithOptions(
      { summary: run.describeRow(`collect evidence ${id}: ${formatInlineCode(describeCall(call))}`) },
      [
        {
          ticket: run.ticket.id,
          id,
          call,
          errorsFrom: run.ticket.episodes?.investigation.errorsFrom,
          previousEnd: run.ticket.episodes && getPreviousIncidentEnd(run.ticket.episodes),
        },
      ],
    ),
  );
  if (found.ok) return { found: found.value };
  return { found: null, failure: `${describeCall(call)} could not be run: ${found.why}` };
}
