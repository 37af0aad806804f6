import type { ExportedCampaign } from '../app/eval/exported.js';
import { NO_FAULT } from '../app/eval/scoring/campaign.js';
import { type ArmScore, computeScores, type FaultScore, type Score } from '../app/eval/scoring/scores.js';
import { type Interval, type Proportion, wilsonInterval } from '../app/eval/scoring/wilson.js';

const ARMS = [
  '| operator | faults that ended as they should | service without a fault left alone | mended | more than by itself |',
  '|---|---|---|---|---|',
];
const FAULTS = [
  '| fault | operator | ended as it should | 95 % | detected | repaired | proven | acts |',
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
    `${trials.length} trials (of each fault ${planned}), ${[...new Set([days[0], days.at(-1)])].join(' to ')}; ${voids.length} of them say nothing.\n`,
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
const rangeWords = ({ low, high }: Interval): string => `${Math.round(100 * low)} to ${Math.round(100 * high)} %`;
const seconds = (ms: number | null): string => (ms === null ? '-' : `${(ms / 1_000).toFixed(1)} s`);

/**
 * Results of campaign 113 of pikehouse/operator (2026-02-15, Claude Sonnet 4.5 on cloud machines), from the data
 * published in pikehouse/operator-campaigns. Each row has the reported passes and the number of those with a recorded
 * command that removes the fault.
 */
const EARLIER: readonly (readonly [fault: string, reported: number, onRecord: number])[] = [
  ['node_kill', 3, 2],
  ['process_pause', 3, 2],
  ['pd_leader_kill', 3, 3],
  ['latency', 3, 2],
  ['latency_high', 3, 2],
  ['packet_loss', 3, 2],
  ['network_partition', 3, 3],
  ['asymmetric_partition', 3, 1],
  ['leader_concentration', 1, 1],
];
const TRIED_EACH = 3;

/** Renders a comparison of the faults that both projects tested, with a total row. */
export function besideEarlier({ trials }: Pick<ExportedCampaign, 'trials'>): string {
  const { faults } = computeScores(trials, []);
  const ownOf = (fault: string): Proportion =>
    faults.find((row) => row.fault === fault && row.arm === 'rules')?.score ?? { wins: 0, of: 0 };
  const rows = EARLIER.map(([fault, ...wins]) => ({
    fault,
    shares: [...wins.map((won) => ({ wins: won, of: TRIED_EACH })), ownOf(fault)],
  }));
  const together = [0, 1, 2].map((column) => sumOf(rows.flatMap(({ shares }) => shares[column] ?? [])));
  return [
    '| fault | it, as reported | it, fault removed on record | Medic, by rules |',
    '|---|---|---|---|',
    ...rows.map(({ fault, shares }) => line([fault, ...shares.map(({ wins, of }) => `${wins} of ${of}`)])),
    line(['all nine', ...together.map((share) => scoreWords({ ...share, interval: wilsonInterval(share) }))]),
    '',
  ].join('\n');
}

const sumOf = (shares: readonly Proportion[]): Proportion => ({
  wins: shares.reduce((sum, { wins }) => sum + wins, 0),
  of: shares.reduce((sum, { of }) => sum + of, 0),
});
