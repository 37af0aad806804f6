import { formatCause } from '../diagnosis/cause.js';
import { isUntested } from '../diagnosis/hypotheses.js';
import type { Hypothesis } from '../diagnosis/hypothesis.js';
import type { EvidenceId } from '../ids.js';

/**
 * Formats the hypotheses in columns, one per line: the cause, the confidence history, and the evidence for and against.
 * A refuted hypothesis shows only the evidence that refutes it. For example:
 *
 * - `H1 process-dead/tikv-2 0.30 → 0.95 supported for e2 e4: the host shows tikv-2 exited 137, died`
 * - `H2 process-frozen/tikv-2 0.30 → 0.02 refuted by e2: there is no process to be frozen`
 */
export function formatHypotheses(hypotheses: readonly Hypothesis[]): string[] {
  const names = hypotheses.map((h) => formatCause(h.cause));
  const beliefs = hypotheses.map(formatConfidenceHistory);
  return hypotheses.map((h, i) =>
    [
      `${h.id} ${padToColumn(names[i], names)}`,
      padToColumn(beliefs[i], beliefs),
      `${formatHypothesisEvidence(h)}: ${h.because}`,
    ].join('  '),
  );
}

const padToColumn = (text = '', column: readonly string[]): string =>
  text.padEnd(Math.max(...column.map((other) => other.length)));

function formatHypothesisEvidence(h: Hypothesis): string {
  if (h.status === 'refuted') return h.against.length > 0 ? `refuted by ${h.against.join(' ')}` : 'refuted';
  const against = h.against.length > 0 ? `  against ${h.against.join(' ')}` : '';
  return `${h.status.padEnd(9)}  for ${formatEvidenceIds(h.for)}${against}`;
}

const formatEvidenceIds = (list: readonly EvidenceId[]): string => (list.length > 0 ? list.join(' ') : '-');

const MAX_VALUES = 4;

/** Such as `0.30 → 0.60 → 0.95`. A long history shows only the first value and the latest ones. */
export function formatConfidenceHistory({ confidence }: Hypothesis): string {
  const values = confidence.map(({ value }) => value.toFixed(2)).filter((value, i, all) => value !== all[i - 1]);
  const shown = values.length <= MAX_VALUES ? values : [...values.slice(0, 1), '…', ...values.slice(1 - MAX_VALUES)];
  return shown.join(' → ');
}

/** Formats the hypotheses of one investigation round. Untested ones share a line, because they have no details yet. */
export function formatTurnHypotheses(hypotheses: readonly Hypothesis[]): string[] {
  const untested = hypotheses.filter(isUntested).map((h) => formatCause(h.cause));
  return [
    ...(untested.length > 0 ? [`not yet tested: ${untested.join(', ')}`] : []),
    ...formatHypotheses(hypotheses.filter((h) => !isUntested(h))),
  ];
}
