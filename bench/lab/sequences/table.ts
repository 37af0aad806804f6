import { formatCountWithNoun } from '../../../src/domain/render/format-values.js';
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
  const reasons = known.map(formatKnownDifference);
  return [
    `### ${fault}`,
    '',
    `${agreed} of ${comparison.events.length} events match; ${formatCountWithNoun(differences.length, 'difference')}.`,
    '',
    '| event | real cluster | simulator | |',
    '|---|---|---|---|',
    ...comparison.events.map(formatEventRow),
    '',
    ...(reasons.length > 0 ? [...reasons, ''] : []),
  ].join('\n');
}

const VERDICT_TEXTS: Readonly<Record<string, string>> = {
  earlier: 'occurred earlier on the simulator',
  later: 'occurred later on the simulator',
  'only real': 'occurred only on the real cluster',
  'only simulated': 'occurred only on the simulator',
};

function formatKnownDifference({ what, why }: KnownDifference): string {
  const [, verdict = '', healed, event] = /^([^:]+): (healed, )?(.*)$/.exec(what) ?? [];
  const opening = healed ? 'After the fault was removed, the event' : 'The event';
  const text = VERDICT_TEXTS[verdict];
  return `- ${text ? `${opening} "${event}" ${text}` : what}. Reason: ${why}.`;
}

function formatEventRow({ phase, event, realS, standInS, verdict }: EventComparison): string {
  const at = (s: number | null) => {
    if (s === null) return '-';
    return phase === 'during' ? `+${s} s` : `healed +${s} s`;
  };
  return `| ${event} | ${at(realS)} | ${at(standInS)} | ${verdict} |`;
}
