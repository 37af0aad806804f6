import type { HostChanges, HostReport } from '../../domain/drift/host-changes.js';
import { msBetween } from '../../domain/ids.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { formatAge } from '../../domain/text/age.js';
import { fitLine, formatAgo, type RenderLimits, take } from './render-limits.js';

const EVERYTHING = '/etc, crontabs and the files of units';

/** Says how much has changed on a host, and in what and since when. */
export function summarizeHost(report: HostReport): string {
  if ('failure' in report) return `${report.host}: not checked (${report.failure})`;
  const { host, since, at, under, changes, omitted, shownElsewhere } = report;
  const noun = shownElsewhere > 0 ? 'other change' : 'change';
  const count = formatCountWithNoun(changes.length + omitted, noun);
  return `${host}: ${count} to ${under?.join(', ') ?? EVERYTHING} in the last ${formatAge(msBetween(since, at))}`;
}

/** The first report is of the node's own host. */
export const listHostLines = (reports: readonly HostReport[], limits: RenderLimits): readonly string[] =>
  reports
    .flatMap((report, at) => [
      `- ${summarizeHost(report)}`,
      ...('failure' in report ? [] : listDetails(report, at === 0 ? limits.differences : limits.errors, limits)),
    ])
    .map((line) => fitLine(line, limits));

function listDetails({ changes, omitted, written, gaps, at: now }: HostChanges, limit: number, limits: RenderLimits) {
  const left = changes.slice(limit).map(({ path }) => path);
  const more = left.length + omitted;
  const earlier = written.slice(0, limits.errors).map(({ path, at }) => `${path} (${formatAgo(at, now)})`);
  return [
    ...changes
      .slice(0, limit)
      .flatMap(({ text, lines, at }) => [
        `  ${formatAgo(at, now)}, ${text}`,
        ...take(lines, limits.linesPerFile).map((line) => `    ${line}`),
      ]),
    ...(more > 0 ? [`  and ${more} more${left.length > 0 ? `: ${[...new Set(left)].join(', ')}` : ''}`] : []),
    ...(earlier.length > 0 ? [`  last written before that, with no earlier copy: ${earlier.join(', ')}`] : []),
    ...(gaps.length > 0 ? [`  not checked: ${gaps.join('; ')}`] : []),
  ];
}

export function summarizeHosts(reports: readonly HostReport[]): string {
  const counts = reports.map(
    (one) => `${'failure' in one ? 'not checked' : one.changes.length + one.omitted} on ${one.host}`,
  );
  return `changes to watched files: ${counts.join(', ')}`;
}
