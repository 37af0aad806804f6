import type { ExportedCampaign } from '../app/eval/exported.js';
import { NO_FAULT } from '../app/eval/scoring/campaign.js';
import { type ArmScore, computeScores, type FaultScore, type Score } from '../app/eval/scoring/scores.js';
import type { Interval } from '../app/eval/scoring/wilson.js';

const OPERATOR_TABLE_HEADER = [
  '| operator | fault trials passed | control trials passed | recovered | gain over baseline |',
  '|---|---|---|---|---|',
];
const FAULT_TABLE_HEADER = [
  '| fault | operator | passed | 95% CI | detected | repaired | verified | actions |',
  '|---|---|---|---|---|---|---|---|',
];

/** Renders the tables committed in `docs/results.md`, with results for each setup under test and for each fault. */
export function renderCampaignTables({ campaign, trials }: Pick<ExportedCampaign, 'campaign' | 'trials'>): string {
  const baselineArms = campaign.arms.flatMap(({ name, operator }) => (operator === 'none' ? [name] : []));
  const { arms, faults, voids } = computeScores(trials, baselineArms);
  const cared = faults.filter(({ arm, fault }) => !baselineArms.includes(arm) && fault !== NO_FAULT);
  const days = trials.map(({ at }) => at.slice(0, 10)).sort();
  const planned = campaign.arms.map(({ name, repeats }) => `${repeats} with \`${name}\``).join(', ');
  return [
    `${trials.length} trials (per fault: ${planned}), ${[...new Set([days[0], days.at(-1)])].join(' to ')}; ${voids.length} were invalid.\n`,
    ...[...OPERATOR_TABLE_HEADER, ...arms.map(formatOperatorRow), ''],
    ...[...FAULT_TABLE_HEADER, ...cared.map(formatFaultRow), ''],
  ].join('\n');
}

const formatOperatorRow = ({ arm, wins, leftAlone, mended, lift }: ArmScore): string =>
  formatTableRow([
    arm,
    formatScore(wins),
    formatScore(leftAlone),
    formatScore(mended),
    lift ? formatInterval(lift) : '-',
  ]);

const formatFaultRow = ({ fault, arm, score, detectMs, repairMs, provenMs, acts }: FaultScore): string =>
  formatTableRow([
    ...[fault, arm, `${score.wins} of ${score.of}`, formatInterval(score.interval)],
    ...[detectMs, repairMs, provenMs].map(formatSeconds),
    String(acts ?? '-'),
  ]);

const formatTableRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
const formatScore = ({ wins, of, interval }: Score): string =>
  of === 0 ? '-' : `${wins} of ${of} (${formatInterval(interval)})`;
const formatInterval = ({ low, high }: Interval): string => `${Math.round(100 * low)} to ${Math.round(100 * high)}%`;
const formatSeconds = (ms: number | null): string => (ms === null ? '-' : `${(ms / 1_000).toFixed(1)} s`);
