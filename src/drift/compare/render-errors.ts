import { pickQuote } from '../../domain/diagnosis/quote.js';
import type { Comparison, ReadLog, ReportedError } from '../../domain/drift/comparison.js';
import { isStrongClue, labelError } from '../../domain/drift/recorded.js';
import { msBetween } from '../../domain/ids.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { formatAge } from '../../domain/text/age.js';
import { toOneLine, truncateMiddle } from '../../domain/text/plain-text.js';
import { isFrame } from '../../domain/text/tracebacks.js';
import { groupBy } from '../../util/group-by.js';

/** Sorts fatal errors first and earlier ones last, and the process's own messages before its service manager's. */
export function sortErrors(errors: readonly ReportedError[]): readonly ReportedError[] {
  const sources = [...new Set(errors.map(({ source }) => source))];
  return [...errors]
    .reverse()
    .sort(
      (a, b) =>
        Number(b.isFatal) - Number(a.isFatal) ||
        Number(isStrongClue(b)) - Number(isStrongClue(a)) ||
        Number(a.isEarlier ?? false) - Number(b.isEarlier ?? false) ||
        sources.indexOf(a.source) - sources.indexOf(b.source),
    );
}

/** Returns the lines of each error. */
export function renderErrors({ errors, at: now }: Comparison, lineLength: number): readonly (readonly string[])[] {
  return omitRepeatedTracebacks(sortErrors(errors.filter((one) => !one.isBeforeRecovery))).map((error) => {
    const { source, text, count, at, isEarlier, context } = error;
    const notes = [source, count && `${count} like it`, isEarlier && at && `${formatAge(msBetween(at, now))} ago`];
    const line = `${labelError(error)} (${notes.filter(Boolean).join(', ')}): ${text}`;
    return [
      getFrames(error) ? truncateMiddle(toOneLine(line, line.length), 2 * lineLength) : toOneLine(line, lineLength),
      ...(context ? [toOneLine(`  just before it: ${context}`, lineLength)] : []),
    ];
  });
}

const getFrames = ({ text }: ReportedError): string => text.split('\n').filter(isFrame).join('\n');

/** A program may write one stack trace to both its log file and the journal. */
function omitRepeatedTracebacks(errors: readonly ReportedError[]): readonly ReportedError[] {
  const keys = errors.map((error) => getFrames(error) && `${getFrames(error)} ${pickQuote(error.text)}`);
  return errors.filter((_, at) => !keys[at] || keys.indexOf(keys[at]) === at);
}

/** Counts the errors for a summary. It never gives a count of zero without the logs and period that it is about. */
export function countErrors(comparison: Comparison): readonly string[] {
  const { errors } = comparison;
  const current = errors.filter(({ isEarlier }) => !isEarlier).length;
  if (current > 0) return [formatCountWithNoun(current, 'error')];
  return errors.length > 0 ? [formatCountWithNoun(errors.length, 'earlier error')] : describeLogs(comparison);
}

/** Says which logs were searched, how far back, and what `renderErrors` leaves out. */
export function describeLogs({ logs, errors, at: now }: Comparison): readonly string[] {
  const past = errors.filter((one) => one.isBeforeRecovery).length;
  const omitted =
    past > 0 ? [`left out: ${formatCountWithNoun(past, 'error')} last logged before the previous incident ended`] : [];
  if (!logs) return omitted;
  if (logs.length === 0) return ['no log was read'];
  const describePeriod = ({ since, lastLines }: ReadLog) => {
    if (lastLines !== undefined) return `last ${formatCountWithNoun(lastLines, 'line')}`;
    return since ? `last ${formatAge(Math.max(0, msBetween(since, now)))}` : 'all lines';
  };
  const parts = [...groupBy(logs, describePeriod)].map(
    ([period, group]) =>
      `${group.map(({ source }) => (source === 'journal' ? "its unit's journal" : source)).join(', ')} (${period})`,
  );
  return [...omitted, `${errors.length > 0 ? 'logs read:' : 'no error recognised in'} ${parts.join(', ')}`];
}
