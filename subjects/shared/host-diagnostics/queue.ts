import type { Removal } from './firewall/ruleset.js';

export const LIST_QUEUES = '/sbin/tc -s qdisc show';

/** A `tc` queueing discipline that can delay or drop packets on purpose. */
export interface Shaper {
  readonly device: string;
  /** The device and its queueing settings, such as `eth0 tbf rate 256Kbit burst 1600b lat 262ms`. */
  readonly name: string;
  /** The delay that `netem` adds to every packet. It is 0 for other queueing disciplines. */
  readonly delayMs: number;
  readonly sent: number;
  readonly dropped: number;
  readonly overlimits: number;
  readonly backlog: number;
  /** Set only for a root `tbf` or `netem` without children, because only those can be restored by one command. */
  readonly removal: Removal | null;
}

const QDISC =
  /^qdisc (\S+) \S+ dev (\S+) (root|parent \S+) (?:refcnt \d+ )?(.*)\n Sent \d+ bytes (\d+) pkt \(dropped (\d+), overlimits (\d+) .*\n(?: rate .*\n)? backlog \S+ (\d+)p/gm;

/** Matches queueing disciplines that only order packets, and drop them only when the link itself is full. */
const NOT_SHAPING = /^(noqueue|noop|[pb]fifo\w*|fq|fq_codel|fq_pie|codel|pie|sfq|mq|mqprio|multiq|prio)$/;
const SAFE_TEXT = /^[\w.%: -]+$/;
const MS_PER_UNIT: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1_000 };

/** Parses the output of {@link LIST_QUEUES}. Returns `null` if it lists no queue at all, which means that `tc` did not run. */
export function parseShapers(output: string): readonly Shaper[] | null {
  const qdiscs = [...output.matchAll(QDISC)];
  if (qdiscs.length === 0) return null;
  return qdiscs.flatMap(([, kind = '', device = '', parent, options = '', ...counters]) => {
    if (NOT_SHAPING.test(kind)) return [];
    const [sent = 0, dropped = 0, overlimits = 0, backlog = 0] = counters.map(Number);
    const spec = `${kind} ${options.replace(/ direct_packets_stat \d+/, '')}`.trim();
    const [, delay = '0', unit = 'ms'] = (kind === 'netem' && / delay ([\d.]+)(us|ms|s)\b/.exec(options)) || [];
    const hasChildren = qdiscs.some(([, , other, place]) => other === device && /^parent (?!ffff:)/.test(place ?? ''));
    const isRestorable = parent === 'root' && /^(tbf|netem)$/.test(kind) && SAFE_TEXT.test(`${device} ${spec}`);
    const removal = { remove: `tc qdisc del dev ${device} root`, restore: `tc qdisc add dev ${device} root ${spec}` };
    return {
      device,
      name: `${device} ${spec}`,
      delayMs: Number(delay) * (MS_PER_UNIT[unit] ?? 1),
      sent,
      dropped,
      overlimits,
      backlog,
      removal: isRestorable && !hasChildren ? removal : null,
    };
  });
}

/** Names the shapers in a listing, with or without counters. `ingress` and `clsact` only hold filters. */
export const listShaperNames = (output: string): readonly string[] =>
  [
    ...output.matchAll(/^qdisc (?!ingress|clsact)(\S+) \S+ dev (\S+) (?:root|parent \S+)(?: refcnt \d+)?(.*)/gm),
  ].flatMap(([, kind = '', device, options]) => (NOT_SHAPING.test(kind) ? [] : `${device} ${kind}${options}`.trim()));

const NOTICEABLE_DELAY_MS = 10;

/** Describes what a traffic shaper did to packets between two readings, or returns `null` if it let them pass. */
export function describeShaping(before: Shaper, after: Shaper): string | null {
  if (after.dropped > before.dropped) return `dropped ${after.dropped - before.dropped} packets`;
  if (after.delayMs >= NOTICEABLE_DELAY_MS && after.sent > before.sent)
    return `delayed ${after.sent - before.sent} packets by ${after.delayMs} ms`;
  // With a very low rate limit, it is possible that no packet is sent between the two readings. The `overlimits`
  // counter of `htb` then does not rise, so check for packets that stayed in the queue.
  const stillQueued = Math.min(before.backlog - (after.sent - before.sent), after.backlog);
  if (stillQueued > 0) return `kept ${stillQueued} packets queued throughout the measurement`;
  const isQueueing = after.overlimits > before.overlimits && before.backlog + after.backlog > 0;
  return isQueueing
    ? `exceeded its rate limit ${after.overlimits - before.overlimits} times, with packets queued`
    : null;
}
