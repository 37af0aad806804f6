import type { ExportedCampaign } from '../app/eval/exported.js';
import { NO_FAULT } from '../app/eval/scoring/campaign.js';
import { type ArmScore, computeScores, type FaultScore, type Score } from '../app/eval/scoring/scores.js';
import type { Interval } from '../app/eval/scoring/wilson.js';

const ARMS = [
  '| operator | fault trials passed | control trials passed | recovered | gain over baseline |',
  '|---|---|---|---|---|',
];
const FAULTS = [
  '| fault | operator | passed | 95% CI | detected | repaired | verified | actions |',
  '|---|---|---|---|---|---|---|---|',
];

/** Renders the tables committed in `docs/results.md`, with results per operator and per fault. */
export function campaignTables({ campaign, trials }: Pick<ExportedCampaign, 'campaign' | 'trials'>): string {
  const nobody = campaign.arms.flatMap(({ name, operator }) => (operator === 'none' ? [name] : []));
  const { arms, faults, voids } = computeScores(trials, nobody);
  const cared = faults.filter(({ arm, fault }) => !nobody.includes(arm) && fault !== NO_FAULT);
  const days = trials.map(({ at }) => at.slice(0, 10)).sort();
  const planned = campaign.arms.map(({ name, repeats }) => `${repeats} with \`${name}\``).join(', ');
  return [
    `${trials.length} trials (per fault: ${planned}), ${[...new Set([days[0], days.at(-1)])].join(' to ')}; ${voids.length} were invalid.\n`,
    ...[...ARMS, ...arms.map(armLine), ''],
    ...[...FAULTS, ...cared.map(faultLine), ''],
  ].join('\n');
}

const armLine = ({ arm, wins, leftAlone, mended, lift }: ArmScore): string =>
  line([arm, scoreWords(wins), scoreWords(leftAlone), scoreWords(mended), lift ? rangeWords(lift) : '-']);

const faultLine = ({ fault, arm, score, detectMs, repairMs, provenMs, acts }: FaultScore): string =>
  line([
    ...[fault, arm, `${score.wins} of ${score.of}`, rangeWords(score.interval)],
    ...[detectMs, repairMs, provenMs].map(seconds),
    String(acts ?? '-'),
  ]);

const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
const scoreWords = ({ wins, of, interval }: Score): string =>
  of === 0 ? '-' : `${wins} of ${of} (${rangeWords(interval)})`;
const rangeWords = ({ low, high }: Interval): string => `${Math.round(100 * low)} to ${Math.round(100 * high)}%`;
const seconds = (ms: number | null): string => (ms === null ? '-' : `${(ms / 1_000).toFixed(1)} s`);
