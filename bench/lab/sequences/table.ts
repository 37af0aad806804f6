import { type Comparison, type EventComparison, listDifferences } from './compare.js';
import type { KnownDifference } from './known-differences.js';

export interface FaultComparison {
  readonly fault: string;
  readonly comparison: Comparison;
  readonly known: readonly KnownDifference[];
}

/**
 * Renders the generated section of lab/docs/sequences.md, which compares each fault's effects on the simulator and on a
 * real cluster.
 */
export function renderSequencePage(faults: readonly FaultComparison[]): string {
  return faults.map(renderFaultSection).join('\n');
}

function renderFaultSection({ fault, comparison, known }: FaultComparison): string {
  const differences = listDifferences(comparison);
  const agreed = comparison.events.filter(({ verdict }) => verdict === 'agrees').length;
  const reasons = known.map(({ what, why }) => `- ${what}: ${why}`);
  return [
    `### ${fault}`,
    '',
    `${agreed} of ${comparison.events.length} events match; ${differences.length} differences.`,
    '',
    '| event | real cluster | simulator | |',
    '|---|---|---|---|',
    ...comparison.events.map(formatEventRow),
    '',
    ...(reasons.length > 0 ? [...reasons, ''] : []),
  ].join('\n');
}

function formatEventRow({ phase, event, realS, standInS, verdict }: EventComparison): string {
  const at = (s: number | null) => {
    if (s === null) return '-';
    return phase === 'during' ? `+${s} s` : `healed +${s} s`;
  };
  return `| ${event} | ${at(realS)} | ${at(standInS)} | ${verdict} |`;
}
