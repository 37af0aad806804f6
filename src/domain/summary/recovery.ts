import { describeAgreement } from '../drift/agreement.js';
import { type Difference, NETWORK_KINDS } from '../drift/comparison.js';
import { nameProcess } from '../drift/processes.js';
import type { NodeRecovery, UnitEvent } from '../drift/recovery.js';
import { type Instant, isImplicitSubject } from '../ids.js';
import { formatUtcTime } from '../render/format-time.js';
import { formatFirst, joinWithAnd } from '../render/format-values.js';
import { toOneLine } from '../text/plain-text.js';
import type { Ticket } from '../ticket/ticket.js';

export interface RecoverySummary {
  /** Such as `recovered after an edit of /etc/app.conf and a reload of app on web-1`. It claims no cause. */
  readonly text: string;
  readonly details: readonly string[];
  /** What a later ticket with the same symptom is told. `null` if nothing was seen. */
  readonly lead: string | null;
}

const MAX_NAMED = 3;
const MAX_LINES_PER_FILE = 6;
const MAX_LINES = 20;
const MAX_LINE_CHARS = 260;

export function summariseRecovery(ticket: Ticket): RecoverySummary | null {
  const { recovery, subject } = ticket;
  if (!recovery) return null;
  const { nodes, repairs = [] } = recovery;
  const name = ({ service, node, host }: NodeRecovery) => {
    if (host && isImplicitSubject(service)) return host;
    return service === subject || service === node ? node : `${service}/${node}`;
  };
  const time = (at: Instant) => formatUtcTime(at, recovery.at);
  const observed = nodes.flatMap((node) => {
    const found = listChanges(node);
    return found.length > 0 ? `${joinFirst(found)} on ${(isAboutHost(node) && node.host) || name(node)}` : [];
  });
  const changes = [...unique(repairs.map((one) => `the repair in ${one.ticket}`)), ...observed];
  const compared = nodes.flatMap((node) => (node.brokenAt ? name(node) : []));
  const edits = unique(nodes.flatMap(({ differences }) => differences.flatMap(showDifference)));
  const events = unique(
    nodes
      .flatMap(({ host, node, restarts, commands }) => [
        ...restarts.map((one) => ({ ...one, text: `${host ?? node}: ${describeEvent(one)}` })),
        ...commands.map(({ at, by, command }) => ({ at, text: `${host}: ${by} ran sudo ${command}` })),
      ])
      .sort((a, b) => a.at.localeCompare(b.at))
      .map(({ at, text }) => `${time(at)} ${text}`),
  );
  const ended = unique(nodes.flatMap((node) => node.ended.map(({ pid, command }) => `PID ${pid} was ${command}`)));
  const steps = repairs.map(({ host, summary }) => (host ? `${host}: ${summary}` : summary));
  const seen = [...steps, ...edits, ...ended, ...events].map((line) => toOneLine(line, MAX_LINE_CHARS));
  const [brokenAt] = nodes.flatMap((node) => node.brokenAt ?? []).sort();
  const gaps = nodes.flatMap((node) => {
    const unread = node.notChecked.map(({ what, why }) => `${what} (${why})`);
    return unread.length > 0 ? `Not checked on ${name(node)}: ${formatFirst(unread)}` : [];
  });
  const nothing = brokenAt
    ? `recovered with no change seen on ${joinFirst(unique(compared))}`
    : 'recovered, but Medic could not read what changed';
  const text =
    changes.length > 0
      ? `recovered after ${joinFirst(unique(changes))}`
      : `${nothing}${events.length > 0 ? '; the journal shows other work on the host' : ''}`;
  const scope = nodes.some((node) => node.brokenAt && node.host !== null)
    ? 'startup files, settings, processes, network and firewall'
    : 'the workload, its pods and the objects that it depends on';
  // The journal covers the whole host, so it is a lead only if the nodes show nothing.
  const clues = changes.length > 0 ? [...edits, ...ended] : events;
  return {
    text,
    details: [
      ...seen.slice(0, MAX_LINES),
      ...(seen.length > MAX_LINES ? [`and ${seen.length - MAX_LINES} more`] : []),
      ...(brokenAt && changes.length === 0 ? [`Compared with ${time(brokenAt)}: ${scope}`] : []),
      ...unique(gaps),
      ...describeAgreement(ticket),
    ],
    lead: changes.length + seen.length > 0 ? [text, ...clues.slice(0, MAX_LINES_PER_FILE)].join('; ') : null,
  };
}

/** Firewall rules, units and processes belong to the host. A node that is named as its unit need not be named twice. */
const isAboutHost = ({ node, differences, restarts }: NodeRecovery): boolean =>
  differences.every(({ kind }) => NETWORK_KINDS.includes(kind)) ||
  restarts.some(({ unit, isAutomatic }) => unit === node && !isAutomatic);

const unique = (lines: readonly string[]): string[] => [...new Set(lines)];

const joinFirst = (items: readonly string[]): string =>
  items.length > MAX_NAMED ? formatFirst(items, MAX_NAMED) : joinWithAnd(items);

/** A crash loop restarts a node all the time, so an automatic restart is named only if nothing else happened. */
function listChanges({ differences, ended, resumed, restarts }: NodeRecovery): readonly string[] {
  const own = restarts.filter(({ isOwn }) => isOwn);
  const changes = [
    ...differences.map(nameDifference),
    ...ended.map((one) => `the end of ${nameProcess(one)}`),
    ...resumed.map((one) => `the resumption of ${nameProcess(one)}`),
    ...own.filter(({ isAutomatic }) => !isAutomatic).map(describeEvent),
  ];
  return changes.length > 0 ? changes : own.map(describeEvent);
}

const describeEvent = ({ action, unit, isAutomatic }: UnitEvent): string =>
  `${isAutomatic ? 'an automatic' : 'a'} ${action} of ${unit}`;

function nameDifference({ kind, name, current, healthy }: Difference): string {
  const label = kind === 'iptables' || kind === 'nftables' ? 'firewall rule' : kind;
  const thing = toOneLine(
    kind === 'file' || kind === 'entry' || kind === 'object'
      ? name
      : `the ${label} ${name.startsWith('/') ? 'of ' : ''}${name}`,
    MAX_LINE_CHARS / 2,
  );
  if (current === null || healthy === null) return `the ${healthy === null ? 'removal' : 'addition'} of ${thing}`;
  return kind === 'file' ? `an edit of ${thing}` : `a change to ${thing}`;
}

function showDifference({ kind, name, current, healthy, hunks, changedBy }: Difference): readonly string[] {
  const show = (lines: readonly string[]) => toOneLine(lines.join(' / '), MAX_LINE_CHARS / 3) || '(nothing)';
  const by = changedBy ? ` (by ${changedBy})` : '';
  if (!hunks) return [`${kind} ${name}: ${current ?? 'absent'} -> ${healthy ?? 'absent'}${by}`];
  return hunks
    .slice(0, MAX_LINES_PER_FILE + 1)
    .map((one) => `${name}:${one.line}: ${show(one.current)} -> ${show(one.healthy)}${by}`)
    .fill(`${name}: and more`, MAX_LINES_PER_FILE);
}
