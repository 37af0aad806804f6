import { type Instant, msBetween, type TicketId } from '../ids.js';
import { formatCountWithNoun } from '../render/format-values.js';
import { truncateText } from '../text/plain-text.js';
import type { LoggedChange } from './logged-change.js';

/**
 * One line of a ticket's changes. It can stand for several entries of the log, and has the time of the first. A repair
 * has the period from its first step to its last.
 */
export interface RelatedChange extends Omit<LoggedChange, 'environment' | 'host'> {
  readonly hosts: readonly string[];
  /** Set if a restart put it into effect. */
  readonly hasRestart?: true;
  /** Set if it stands for several restarts. */
  readonly restarts?: number;
  /** On Medic's last repair before the symptom: the other lines of its repairs, and their tickets, newest first. */
  readonly earlier?: { readonly count: number; readonly tickets: readonly TicketId[] };
}

export interface RelatedChanges {
  /** The closest leads first. */
  readonly list: readonly RelatedChange[];
  /** How many more lines there would have been. */
  readonly omitted: number;
  /** Set if the log has more than was read, so that `omitted` is a minimum. */
  readonly isCut?: true;
  /** Why changes may be missing, such as `the change log could not be read: timed out`. */
  readonly gap?: string;
}

/**
 * What a change has to do with a ticket, nearest first. `undeclared` is a service that medic.yaml does not list, such as
 * a flag service. `distant` is any declared one, for an alert whose dependencies are not known.
 */
const RELATIONS = ['own', 'related', 'undeclared', 'distant'] as const;
export type Relation = (typeof RELATIONS)[number];

const MINUTE_MS = 60_000;
/** Some faults appear hours after their change. */
export const LOOK_BACK_MS = 24 * 60 * MINUTE_MS;
const RECENT_MS = 120 * MINUTE_MS;
const ROLLOUT_MS = 30 * MINUTE_MS;
const RESTART_WITHIN_MS = 5 * MINUTE_MS;
const MAX = { lines: 12, restartLines: 3, ownPerRound: 3, hosts: 20, summary: 240, steps: 3 };

interface Line {
  readonly entries: [LoggedChange, ...LoggedChange[]];
  readonly restarts: LoggedChange[];
}

/** Chooses a ticket's lines. `relate` returns `null` for a change that has nothing to do with the ticket. */
export function selectChanges(
  changes: readonly LoggedChange[],
  symptomAt: Instant,
  relate: (change: LoggedChange) => Relation | null,
): Pick<RelatedChanges, 'list' | 'omitted'> {
  const related = changes.filter((change) => relate(change) !== null);
  const lines = foldChanges(related, symptomAt);
  const isEarlierRepair = (line: Line) =>
    getEnd(line) < symptomAt && line.entries.every(({ kind, ticket }) => kind === 'repair' || ticket !== undefined);
  const repairs = foldRepairs(lines.filter(isEarlierRepair));
  const maxLines = MAX.lines - repairs.length;
  const rounds = new Map<string, number>();
  // Each service gets a line before any gets another, so that a noisy one hides no other.
  const ranked = lines
    .filter((line) => !isEarlierRepair(line))
    .map((line) => ({ line, change: line.entries[0], leadMs: msBetween(getEarliestTime(line.entries[0]), symptomAt) }))
    .sort((a, b) => Number(a.leadMs < 0) - Number(b.leadMs < 0) || Math.abs(a.leadMs) - Math.abs(b.leadMs))
    .map(({ line, change, leadMs }) => {
      const relation = relate(change) ?? 'distant';
      const key = `${isRestart(change)} ${getOwner(change)}`;
      const before = rounds.get(key) ?? 0;
      rounds.set(key, before + 1);
      const nearness = RELATIONS.indexOf(relation);
      const round =
        relation === 'own'
          ? Math.floor(before / MAX.ownPerRound)
          : before + nearness - 1 + Number(leadMs > RECENT_MS || leadMs < 0);
      return { line, nearness, round: round + Number(isRestart(change)), isRestart: isRestart(change) };
    })
    .sort((a, b) => a.round - b.round || Number(a.isRestart) - Number(b.isRestart) || a.nearness - b.nearness);
  const room = Math.max(0, maxLines - ranked.filter((one) => !one.isRestart).length);
  const restarts = ranked.filter((one) => one.isRestart).slice(0, Math.min(MAX.restartLines, room));
  const kept = ranked.filter((one) => !one.isRestart || restarts.includes(one));
  const list = kept.slice(0, maxLines).map(({ line }) => toRelatedChange(line));
  return { list: [...list, ...repairs], omitted: ranked.length - list.length };
}

/** Gives Medic's own repairs one line, which describes the latest. That one may have caused the symptom. */
function foldRepairs(lines: readonly Line[]): RelatedChange[] {
  const newestFirst = lines.toSorted((a, b) => getEnd(b).localeCompare(getEnd(a))).map(toRelatedChange);
  const latest = newestFirst.find(({ kind }) => kind === 'repair') ?? newestFirst[0];
  if (!latest) return [];
  const others = newestFirst.filter((one) => one !== latest);
  const tickets = [...new Set(others.flatMap(({ ticket }) => ticket ?? []))];
  return [others.length > 0 ? { ...latest, earlier: { count: others.length, tickets } } : latest];
}

const getEnd = ({ entries }: Line): Instant => (entries.at(-1) ?? entries[0]).at;
const isRestart = ({ kind }: LoggedChange): boolean => kind === 'restart';
const getOwner = ({ service, host }: LoggedChange): string => (service ?? host ?? '').toLowerCase();
const getEarliestTime = ({ at, notBefore }: LoggedChange): Instant => notBefore ?? at;

/**
 * Joins a change on several hosts, the steps of a ticket, the restart that follows a change, and a service's other
 * restarts on each side of the symptom.
 */
function foldChanges(changes: readonly LoggedChange[], symptomAt: Instant): Line[] {
  const oldestFirst = changes.toSorted((a, b) => a.at.localeCompare(b.at));
  const lines: Line[] = [];
  const add = (change: LoggedChange, line: Line | undefined) =>
    line ? line.entries.push(change) : lines.push({ entries: [change], restarts: [] });
  for (const change of oldestFirst.filter((one) => !isRestart(one)))
    add(
      change,
      lines.findLast((line) => isSameChange(line, change) && msBetween(line.entries[0].at, change.at) <= ROLLOUT_MS),
    );
  for (const restart of oldestFirst.filter(isRestart)) {
    const isLike = ({ entries: [first] }: Line) =>
      isRestart(first) && getOwner(first) === getOwner(restart) && first.at <= symptomAt === restart.at <= symptomAt;
    const cause = lines.findLast((line) => isPutIntoEffect(line, restart));
    if (cause) cause.restarts.push(restart);
    else add(restart, lines.find(isLike));
  }
  return lines;
}

/** A second entry of the same source and host is a second change, such as a flag that was turned on again. */
function isSameChange({ entries }: Line, change: LoggedChange): boolean {
  const [first] = entries;
  if (first.service?.toLowerCase() !== change.service?.toLowerCase()) return false;
  if (first.kind === 'repair' && change.kind === 'repair') return first.ticket === change.ticket;
  if (entries.some(({ source, host }) => source === change.source && host === change.host)) return false;
  if (first.source === change.source) return first.summary === change.summary;
  return first.service !== undefined && isSameRevision(first.revision, change.revision);
}

function isSameRevision(one = '', other = ''): boolean {
  const [short = '', long = ''] = [one, other].sort((a, b) => a.length - b.length);
  return /^[0-9a-f]{7,}$/.test(short) ? long.startsWith(short) : short !== '' && short === long;
}

/** Only a host's first restart belongs to the change. Further ones may be crashes. */
const isPutIntoEffect = ({ entries, restarts }: Line, restart: LoggedChange): boolean =>
  restarts.every((one) => one.host !== restart.host || one.service !== restart.service) &&
  entries.some(
    (change) =>
      !isRestart(change) &&
      (change.service === undefined
        ? change.kind === 'reboot' && change.host === restart.host
        : getOwner(change) === getOwner(restart) && (change.host ?? restart.host) === restart.host) &&
      restart.at >= getEarliestTime(change) &&
      msBetween(change.at, restart.at) <= RESTART_WITHIN_MS,
  );

/** A pipeline knows more about its release than Medic does, so its words and link are preferred. */
function toRelatedChange(line: Line): RelatedChange {
  const { entries, restarts } = line;
  const [first] = entries;
  const best = entries.find(({ source }) => source !== 'Medic') ?? first;
  const { environment: _environment, host: _host, ...change } = { ...first, ...best };
  const hasSteps = first.kind === 'repair' && entries.length > 1;
  return {
    ...change,
    at: hasSteps ? getEnd(line) : first.at,
    notBefore: hasSteps ? getEarliestTime(first) : first.notBefore,
    summary: hasSteps ? describeSteps(entries) : truncateText(change.summary, MAX.summary),
    hosts: [...new Set([...entries, ...restarts].flatMap(({ host }) => host ?? []))].slice(0, MAX.hosts),
    ...(restarts.length > 0 && first.kind !== 'reboot' && { hasRestart: true }),
    ...(isRestart(first) && entries.length > 1 && { restarts: entries.length }),
  };
}

/** The last step is kept, because it may say that the repair failed or was rolled back. */
function describeSteps(entries: readonly LoggedChange[]): string {
  const steps = [...new Set(entries.map(({ summary }) => summary))];
  const shown =
    steps.length > MAX.steps
      ? steps.toSpliced(1, steps.length - 2, formatCountWithNoun(steps.length - 2, 'more step'))
      : steps;
  const whole = shown.join('; ');
  if (whole.length <= MAX.summary) return whole;
  return shown.map((step) => truncateText(step, Math.floor(MAX.summary / shown.length))).join('; ');
}
