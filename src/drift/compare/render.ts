import type { Comparison, Difference, ReportedError } from '../../domain/drift/comparison.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import { rankDifferences } from '../rank/rank.js';
import { describeSpaceUser } from '../rules/describe.js';

/** How much of a comparison to show. */
export interface RenderLimits {
  readonly errors: number;
  readonly differences: number;
  readonly linesPerFile: number;
  readonly lineLength: number;
}

/** A comparison's sections, as lines of text. Untrusted text from the host never appears at the start of a line. */
export interface RenderedComparison {
  readonly errors: readonly string[];
  readonly differences: readonly string[];
  readonly notChecked: readonly string[];
}

export function describeBasis({ snapshotAt, peers }: Comparison): string {
  const parts = [...(snapshotAt ? [`its snapshot of ${snapshotAt.replace(/\.\d+Z$/, 'Z')}`] : []), ...peers];
  return parts.length === 0 ? 'no snapshot and no healthy peer to compare with' : `compared with ${parts.join(', ')}`;
}

/** Summarises a comparison in one line. */
export function summarizeComparison(comparison: Comparison): string {
  const { node, differences, errors, notChecked, snapshotAt, peers } = comparison;
  const [first] = rankDifferences(comparison);
  const counts = [
    snapshotAt || peers.length > 0 ? formatCountWithNoun(differences.length, 'difference') : 'nothing to compare with',
    formatCountWithNoun(errors.length, 'error'),
    ...(notChecked.length > 0 ? [`${notChecked.length} not checked`] : []),
  ];
  return `${node}: ${counts.join(', ')}${first ? `; first: ${describeDifference(first.difference)}` : ''}`;
}

export function renderComparison(comparison: Comparison, limits: RenderLimits): RenderedComparison {
  const shorten = (line: string) => toOneLine(line, limits.lineLength);
  const differences = rankDifferences(comparison).map(({ difference, reasons }, at) => [
    shorten(`${at + 1}. ${describeDifference(difference)}`),
    ...take(listChangedLines(difference), limits.linesPerFile).map((line) => `   ${shorten(line)}`),
    ...(reasons.length > 0 ? [`   ${shorten(`why: ${reasons.join('; ')}`)}`] : []),
  ]);
  const errors = sortErrors(comparison.errors).map(({ source, text, isFatal }) =>
    shorten(`${isFatal ? 'fatal' : 'error'} (${source}): ${text}`),
  );
  const notices = (comparison.notices ?? []).map(({ source, text }) => shorten(`notice (${source}): ${text}`));
  const reasons = [...new Set(comparison.notChecked.map(({ why }) => why))];
  const listUnchecked = (reason: string) =>
    comparison.notChecked.filter(({ why }) => why === reason).map(({ what }) => what);
  return {
    errors: [...take(errors, limits.errors), ...take(notices, limits.errors)],
    differences: take(differences, limits.differences).flat(),
    notChecked: reasons.map((reason) => shorten(`- ${take(listUnchecked(reason), 6).join(', ')}: ${reason}`)),
  };
}

const take = <T>(items: readonly T[], limit: number): readonly (T | string)[] =>
  items.length <= limit ? items : [...items.slice(0, limit), `and ${items.length - limit} more`];

/** Sorts fatal errors first, and the process's own messages before those of its service manager. */
function sortErrors(errors: readonly ReportedError[]): readonly ReportedError[] {
  const sources = [...new Set(errors.map(({ source }) => source))];
  return [...errors]
    .reverse()
    .sort((a, b) => Number(b.isFatal) - Number(a.isFatal) || sources.indexOf(a.source) - sources.indexOf(b.source));
}

const listChangedLines = ({ hunks = [] }: Difference): readonly string[] =>
  hunks.flatMap(({ healthy, current }) => [
    ...healthy.map((line) => `- ${line}`),
    ...current.map((line) => `+ ${line}`),
  ]);

function describeDifference(difference: Difference): string {
  const { kind, name, descendants, movedTo, wasHealthyWith, filledBy } = difference;
  const notes = [
    ...(descendants ? [`and ${descendants} more under this path`] : []),
    ...(movedTo ? [`now at ${movedTo}`] : []),
    ...(filledBy ? [describeSpaceUser(filledBy)] : []),
    ...(wasHealthyWith ? ['the node was healthy with this value'] : []),
  ];
  return `${kind} ${name}: ${describeChange(difference)}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

function describeChange({ kind, healthy, current, basis, hunks }: Difference): string {
  const isOwn = basis === 'snapshot';
  if (current === null) return isOwn ? 'missing' : 'missing, but present on its peers';
  if (healthy === null)
    return `${isOwn ? 'new' : 'not on its peers'}${current === 'present' || hunks ? '' : `, ${current}`}`;
  if (hunks && kind === 'file')
    return `${isOwn ? 'changed' : 'differs from its peers'} at line ${hunks.map(({ line }) => line).join(', ')}`;
  return `${current || '(empty)'}, ${isOwn ? 'was' : 'its peers have'} ${healthy || '(empty)'}`;
}
