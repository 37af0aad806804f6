import { join } from 'node:path';
import { getLabType } from '../../chaos/labs.js';
import type { TicketId } from '../../src/domain/ids.js';
import { formatHypotheses } from '../../src/domain/render/hypothesis-lines.js';
import { formatEvidenceLine, renderTimelineEvent } from '../../src/domain/render/narrative.js';
import { type ArchivedSummary, createArchive } from '../../src/evidence/archive.js';
import type { CampaignFiles } from './files.js';
import { renderEvaluationPage } from './scoring/page.js';
import type { ScoredTrial, TrialRecord } from './scoring/record.js';
import { computeScores, type Scores } from './scoring/scores.js';
import type { TicketNarrative } from './scoring/trial-page.js';
import { hasTrialPassed } from './scoring/verdict.js';

/** Maximum number of timeline entries shown per ticket. The rest remain in the ticket's archive. */
const MAX_TIMELINE_ENTRIES = 200;
const MAX_TICKETS = 5;

export const scoreCampaign = ({ campaign, records }: CampaignFiles): Scores =>
  computeScores(
    records(),
    campaign.arms.flatMap(({ name, operator }) => (operator === 'none' ? [name] : [])),
  );

export async function renderCampaignReport(files: CampaignFiles): Promise<string> {
  const { campaign, conditions, trials } = files;
  const records = files.records();
  const scoredTrials = records.filter((record) => record.kind === 'judged');
  const stories = new Map<number, readonly TicketNarrative[]>();
  for (const record of scoredTrials) stories.set(record.trial.number, await loadNarratives(record, files));
  const { begun, medic, cores, node } = conditions;
  return renderEvaluationPage({
    campaign,
    records,
    stories,
    localPrograms: (await getLabType(campaign.subject).lab()).localPrograms,
    planned: trials.length,
    scores: scoreCampaign(files),
    conditions: `Started ${begun} with Medic ${medic} on ${cores} cores and Node ${node}.`,
  });
}

async function loadNarratives({ trial, work }: ScoredTrial, files: CampaignFiles): Promise<readonly TicketNarrative[]> {
  const archive = createArchive({ home: join(files.getTrialFolder(trial), 'medic') });
  const tickets = work.tickets.slice(0, MAX_TICKETS) as TicketId[];
  const archived = await Promise.all(tickets.map((ticket) => archive.load(ticket)));
  return archived.flatMap((one) => (one ? [toTicketNarrative(one)] : []));
}

const toTicketNarrative = ({ ticket, trail }: ArchivedSummary): TicketNarrative => ({
  ticket: ticket.id,
  timeline: trail.slice(0, MAX_TIMELINE_ENTRIES).flatMap((event) => {
    const { tag, lines, details } = renderTimelineEvent(event);
    return lines.length + details.length === 0 ? [] : [{ at: event.at, tag, lines: [...lines, ...details] }];
  }),
  hypotheses: formatHypotheses(ticket.hypotheses),
  commands: ticket.evidence.map((evidence) => ({
    line: formatEvidenceLine(evidence),
    output: [evidence.head, evidence.tail].filter((part) => part !== '').join('\n…\n'),
  })),
});

const COLUMNS: Readonly<Record<string, (record: ScoredTrial) => string | number | null>> = {
  trial: ({ trial }) => trial.number,
  fault: ({ trial }) => trial.fault,
  operator: ({ trial }) => trial.arm,
  seed: ({ trial }) => trial.seed,
  target: ({ target }) => target,
  won: ({ verdict }) => Number(hasTrialPassed(verdict)),
  missing: ({ verdict }) => verdict.missing.join(' '),
  by: ({ verdict }) => verdict.by,
  end: ({ claim }) => claim.end,
  cause: ({ claim }) => claim.cause,
  acts: ({ claim }) => claim.acts,
  queries: ({ work }) => work.queries,
  detect_ms: ({ work }) => work.detectMs,
  repair_ms: ({ work }) => work.repairMs,
  proven_ms: ({ work }) => work.provenMs,
  load_1m: ({ load1 = null }) => load1,
  tokens: ({ work }) => work.tokens,
  usd: ({ work }) => work.usd,
};

export function renderTrialsCsv(records: readonly TrialRecord[]): string {
  const rows = records.flatMap((record) =>
    record.kind === 'judged' ? [Object.values(COLUMNS).map((column) => formatCsvCell(column(record)))] : [],
  );
  return [Object.keys(COLUMNS), ...rows].map((row) => `${row.join(',')}\r\n`).join('');
}

/** Formats a CSV cell, escaping text that a spreadsheet would interpret as a formula. */
function formatCsvCell(value: string | number | null): string {
  const text = String(value ?? '');
  const safe = typeof value === 'string' && /^[=+\-@\t]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
