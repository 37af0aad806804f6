import { type Comparison, type Difference, getInterruption, type NamedPath } from '../../domain/drift/comparison.js';
import { listProcessLines } from '../../domain/drift/processes.js';
import { describeOwner } from '../../domain/lasting/origin.js';
import { formatCountWithNoun } from '../../domain/render/format-values.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import { rankDifferences } from '../rank/rank.js';
import { describeSpaceUser, describeSyntaxError, hasRedactedChange, listOrigin } from '../rules/describe.js';
import { getExposure, isSameChange } from '../rules/same-change.js';
import { countSharedEnds } from './hunks.js';
import { countErrors, describeLogs, renderErrors } from './render-errors.js';
import { fitLine, formatAgo, type RenderLimits, take } from './render-limits.js';

/** A service manager counts a paused process as running, so the process table has the last word. */
export function describeProcess({ process, processes }: Comparison): string {
  const state = processes?.own.find(({ pid }) => pid === processes.main)?.state;
  return `process ${process === 'running' && (state === 'stopped' || state === 'traced') ? 'paused' : process}`;
}

export function describeBasis({ snapshotAt, filesAt, peers }: Comparison): string {
  const format = (at: string) => at.replace(/\.\d+Z$/, 'Z');
  const files = filesAt ? ` (for files and the unit, that of ${format(filesAt)})` : '';
  const parts = [...(snapshotAt ? [`its snapshot of ${format(snapshotAt)}${files}`] : []), ...peers];
  return parts.length === 0 ? 'no snapshot and no healthy peer to compare with' : `compared with ${parts.join(', ')}`;
}

const MAX_NAMED_GAPS = 3;

/** Says why a change may have been missed. Show it before anything that could be read as "nothing changed". */
export function describeGaps(comparison: Comparison): string | null {
  const { snapshotAt, peers, notChecked } = comparison;
  const interruption = getInterruption(comparison);
  if (interruption !== null) return `the comparison did not finish (${interruption})`;
  if (!snapshotAt && peers.length === 0) return 'nothing to compare with';
  const names = notChecked.map(({ what }) => what);
  return names.length > 0 ? `partial comparison (not checked: ${take(names, MAX_NAMED_GAPS).join(', ')})` : null;
}

export function summarizeComparison(comparison: Comparison): string {
  const { node, differences, notChecked } = comparison;
  const neighbours = [...new Set(comparison.nextDoor?.changed.map(({ service }) => service))];
  const hosts = (comparison.hostChanges ?? []).flatMap((one) => ('changes' in one && one.changes[0] ? one.host : []));
  const [first] = rankDifferences(comparison);
  const gaps = describeGaps(comparison);
  const leadsWithGaps = gaps !== null && (!first || getInterruption(comparison) !== null);
  const parts = [
    ...(leadsWithGaps ? [gaps] : []),
    ...(first || !leadsWithGaps ? [formatCountWithNoun(differences.length, 'difference')] : []),
    // The names of the logs would crowd out the first difference.
    ...(first && comparison.errors.length === 0 ? [] : countErrors(comparison)),
    ...(notChecked.length > 0 && !leadsWithGaps ? [`${notChecked.length} not checked`] : []),
    ...(neighbours.length > 0
      ? [`restarted or changed next door: ${take(neighbours, MAX_NAMED_GAPS).join(', ')}`]
      : []),
    ...(hosts.length > 0 ? [`other files changed on ${take(hosts, MAX_NAMED_GAPS).join(', ')}`] : []),
  ];
  return `${comparison.label ?? node}: ${parts.join(', ')}${first ? `; first: ${describeDifference(first.difference)}` : ''}`;
}

/** Returns a comparison's sections as lines. Untrusted text from the host never appears at the start of a line. */
export function renderComparison(comparison: Comparison, limits: RenderLimits) {
  const shorten = (line: string) => toOneLine(line, limits.lineLength);
  const keepSpacing = (line: string) => fitLine(line, limits);
  const differences = rankDifferences(comparison).map(({ difference, reasons }, at) => [
    shorten(`${at + 1}. ${describeDifference(difference)}`),
    ...take(listChangedLines(difference), limits.linesPerFile).map((line) => `   ${keepSpacing(line)}`),
    ...listOwnerLines(difference).map((line) => `   ${shorten(line)}`),
    ...(reasons.length > 0 ? [`   ${shorten(`why: ${reasons.join('; ')}`)}`] : []),
  ]);
  const errors = renderErrors(comparison, limits.lineLength);
  const notices = (comparison.notices ?? []).map(({ source, text }) => shorten(`notice (${source}): ${text}`));
  const reasons = [...new Set(comparison.notChecked.map(({ why }) => why))];
  const listUnchecked = (reason: string) =>
    comparison.notChecked.filter(({ why }) => why === reason).map(({ what }) => what);
  return {
    errors: [
      ...take(errors, limits.errors).flat(),
      ...describeLogs(comparison).map(shorten),
      ...take(notices, limits.errors),
    ],
    paths: (comparison.namedPaths ?? [])
      .slice(0, limits.errors)
      .map((one) => shorten(describeNamedPath(one, comparison.at))),
    configuration: listConfigurationLines(comparison, limits).map(shorten),
    differences: take(differences, limits.differences).flat(),
    related: take(listRelatedLines(comparison), limits.differences).map(shorten),
    nextDoor: listNextDoorLines(comparison, limits).map(keepSpacing),
    processes: take(comparison.processes ? listProcessLines(comparison.processes) : [], limits.processes).map(shorten),
    notChecked: reasons.map((reason) => shorten(`- ${take(listUnchecked(reason), 6).join(', ')}: ${reason}`)),
  };
}

function describeNamedPath({ path, isMissing, entries, volume }: NamedPath, now: string): string {
  const isFound = entries[0]?.path === path;
  const facts = entries.map(({ path: name, linksTo, type, owner, mode, changedAt }) => {
    const link = linksTo === undefined ? '' : `is a symlink to ${linksTo}, which `;
    const state = `is a ${type}, ${owner} ${mode}, changed ${formatAgo(changedAt, now)}`;
    return `${name} ${link}${link && type === 'symlink' ? 'is missing or cannot be reached' : state}`;
  });
  return [
    ...(isFound ? [] : [`${path} ${isMissing ? 'does not exist' : 'could not be looked up'}`]),
    ...facts,
    ...(volume ? [`on ${volume}`] : []),
  ]
    .join('; ')
    .replace(/^/, 'path: ');
}

const RECENT_MS = 24 * 3_600_000;

function listConfigurationLines({ configFiles = [], at: now }: Comparison, limits: RenderLimits): readonly string[] {
  const files = configFiles.map(({ path, writtenAt }) =>
    Date.parse(now) - Date.parse(writtenAt) < RECENT_MS ? `${path} (written ${formatAgo(writtenAt, now)})` : path,
  );
  return files.length > 0
    ? [`known configuration files, newest first: ${take(files, limits.differences).join(', ')}`]
    : [];
}

function listNextDoorLines({ nextDoor, at: now }: Comparison, limits: RenderLimits): readonly string[] {
  if (!nextDoor) return [];
  const ago = (at: string) => formatAgo(at, now);
  const changed = nextDoor.changed.map(({ service, node, host, relation, isFailing, startedAt, changes }) => [
    `- ${service}/${node} on ${host} (${relation}): ${isFailing ? 'down or crash-looping' : startedAt ? `started ${ago(startedAt)}` : 'running'}`,
    ...take(
      changes.map(({ text, lines, at }) => [
        `  ${text}${at ? `, ${ago(at)}` : ''}`,
        ...take(lines, limits.linesPerFile).map((line) => `    ${line}`),
      ]),
      limits.errors,
    ).flat(),
  ]);
  const list = (label: string, names: readonly string[]) =>
    names.length > 0 ? [`- ${label}: ${take(names, limits.differences).join(', ')}`] : [];
  return [
    ...take(changed, limits.errors).flat(),
    ...list(`no restart seen since ${ago(nextDoor.since)}`, nextDoor.unchanged),
    ...list('not checked', nextDoor.unread),
  ];
}

/** Lists each change on other nodes once, with the nodes that have it. */
function listRelatedLines(comparison: Comparison): readonly string[] {
  const all = (comparison.related ?? []).flatMap((other) =>
    other.differences.map((difference) => {
      const own = comparison.differences.find((one) => isSameChange([one, comparison], [difference, other]));
      const state = {
        down: ' (down)',
        unapplied: ' (running, not restarted since)',
        started: ' (started with it)',
        live: '',
      };
      return {
        node: `${other.node}${own ? state[getExposure(difference, other)] : ''}`,
        text: own
          ? `the same change to ${own.kind} ${own.name}`
          : `${describeDifference(difference)}; it affects the traffic of ${comparison.node}`,
      };
    }),
  );
  return [...new Set(all.map(({ text }) => text))].map(
    (text) => `- on ${all.flatMap((one) => (one.text === text ? one.node : [])).join(', ')}: ${text}`,
  );
}

const listOwnerLines = ({ name, managedBy }: Difference): readonly string[] => [
  ...(managedBy ? [describeOwner(name, managedBy)] : []),
  ...(managedBy?.stop
    ? [`it writes the file again at its next run; the change that stops it is: ${JSON.stringify(managedBy.stop)}`]
    : []),
];

export const listChangedLines = ({ hunks = [] }: Difference): readonly string[] =>
  hunks.flatMap(({ healthy, current, keys, comments = [] }) => {
    // A setting can span many lines, such as a block of text. Lines that both versions have would bury the change.
    const omit = (lines: readonly string[], others: readonly string[]) => {
      const own = lines.filter((line) => !others.includes(line));
      return keys && own.length > 0 ? own : lines;
    };
    const [removed, added] = [omit(healthy, current), omit(current, healthy)];
    const narrow = (lines: readonly string[], others: readonly string[]) =>
      lines.length === others.length ? lines.map((line, at) => narrowToEdit(line, others[at] ?? '')) : lines;
    return [
      ...narrow(removed, added).map((line) => `- ${line}`),
      ...[...comments, ...narrow(added, removed)].map((line) => `+ ${line}`),
    ];
  });

const LONG_LINE_CHARS = 160;
const CONTEXT_WORDS = 2;

/** Cuts a long line to the words in which it differs from its other version, and a few around them. */
function narrowToEdit(line: string, other: string): string {
  if (Math.min(line.length, other.length) <= LONG_LINE_CHARS) return line;
  const split = (text: string) => text.split(/(?<=[\s,])(?=\S)/);
  const words = split(line);
  const { start, end } = countSharedEnds(words, split(other));
  const [from, to] = [Math.max(0, start - CONTEXT_WORDS), words.length - Math.max(0, end - CONTEXT_WORDS)];
  return `${from > 0 ? '… ' : ''}${words.slice(from, to).join('')}${to < words.length ? '…' : ''}`;
}

export function describeDifference(difference: Difference): string {
  const { kind, name, descendants, movedTo, wasHealthyWith, filledBy, syntaxError, targetAccess } = difference;
  const notes = [
    ...(syntaxError ? [describeSyntaxError(syntaxError)] : []),
    ...(hasRedactedChange(difference) ? ['a redacted value changed'] : []),
    ...(descendants ? [`and ${descendants} more under this path`] : []),
    ...(movedTo ? [`now at ${movedTo}`] : []),
    ...(targetAccess ? [`its target is ${targetAccess.current} instead of ${targetAccess.healthy}`] : []),
    ...(filledBy ? [describeSpaceUser(filledBy)] : []),
    ...(kind === 'object' ? listOrigin(difference) : []),
    ...(wasHealthyWith ? ['the node was healthy with this value'] : []),
  ];
  return `${kind} ${name}: ${describeChange(difference)}${notes.length > 0 ? ` (${notes.join('; ')})` : ''}`;
}

const MAX_NAMED_KEYS = 8;

function describeChange({ kind, healthy, current, basis, hunks }: Difference): string {
  const isOwn = basis === 'snapshot';
  if (current === null && isOwn && kind === 'unit') return `missing, was ${healthy || '(empty)'}`;
  if (current === null) return isOwn ? 'missing' : 'missing, but present on its peers';
  if (healthy === null)
    return `${isOwn ? 'new' : 'not on its peers'}${current === 'present' || hunks ? '' : `, ${current}`}`;
  if (hunks && (kind === 'file' || kind === 'object')) {
    const keys = take([...new Set(hunks.flatMap((hunk) => hunk.keys ?? []))], MAX_NAMED_KEYS);
    const lines = take([...new Set(hunks.map(({ line }) => line))], MAX_NAMED_KEYS);
    const place =
      keys.length > 0 ? ` at key ${keys.join(', ')}` : lines.length > 0 ? ` at line ${lines.join(', ')}` : '';
    return `${isOwn ? 'changed' : 'differs from its peers'}${place}`;
  }
  return `${current || '(empty)'}, ${isOwn ? 'was' : 'its peers have'} ${healthy || '(empty)'}`;
}
