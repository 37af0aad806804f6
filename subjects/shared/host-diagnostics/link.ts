/** An interface that recently lost its link. Plain data, because it is stored in the cluster state. */
export interface UnstableLink {
  readonly device: string;
  /** Number of link losses in the last 5 minutes. */
  readonly losses: number;
  /** Longest gap between the last three losses, in seconds. 0 if there was only one. */
  readonly everyS: number;
  /** Seconds since the link last came back up. */
  readonly steadyS: number;
}

/** Reads carrier change counts and link-up messages from networkd, NetworkManager and drivers without root. */
export const LINK_STATUS_COMMAND = `date +now=%s; grep -H . /sys/class/net/*/carrier_changes; journalctl -q --since=-5min -o short-iso -t systemd-networkd -t NetworkManager -t kernel | grep -E 'Gained carrier|link connected|[Ll]ink (is Up|becomes ready)'`;

/** Minimum number of link losses that counts as flapping. Fewer could be a person replugging the cable. */
const MIN_FLAP_COUNT = 3;

const LINK_UP_MESSAGE =
  /^(\d\S*) .* \(?([\w.-]+)\)?: (?:Gained carrier|carrier: link connected|(?:NIC )?Link is Up|link becomes ready)/gm;
const CARRIER_CHANGES_LINE = /^\/sys\/class\/net\/([\w.-]+)\/carrier_changes:(\d+)$/gm;
/** Messages within this many seconds count as one event, because several programs log the same link change. */
const SAME_EVENT_SECONDS = 2;
/** Many drivers report the carrier as off and then as on when the host boots. That is not a link loss. */
const CHANGES_AT_BOOT = 2;

/**
 * Parses the output of `LINK_STATUS_COMMAND`. Link losses are counted from link-up messages, but never exceed what the
 * kernel's carrier change count allows. The cap is needed because a boot, or a network service that restarts, logs a
 * link-up message for every link.
 */
export function parseUnstableLinks(output: string): readonly UnstableLink[] {
  const now = Number(/^now=(\d+)$/m.exec(output)?.[1] ?? 0);
  return [...output.matchAll(CARRIER_CHANGES_LINE)].flatMap(([, device = '', changes]) => {
    const times = parseLinkUpTimes(output, device);
    const losses = Math.min(times.length, Math.ceil((Number(changes) - CHANGES_AT_BOOT) / 2));
    if (device === 'lo' || losses <= 0) return [];
    const last = times.slice(-Math.min(losses, MIN_FLAP_COUNT));
    const gaps = last.slice(1).map((time, at) => time - (last[at] ?? time));
    return [{ device, losses, everyS: Math.max(0, ...gaps), steadyS: now - (times.at(-1) ?? now) }];
  });
}

/** Evidence from earlier releases has Unix times, which `journalctl` prints only from systemd 230. */
const parseSeconds = (time: string): number => Math.floor(Number(time) || Date.parse(time) / 1000);

const parseLinkUpTimes = (output: string, device: string): readonly number[] =>
  [...output.matchAll(LINK_UP_MESSAGE)]
    .flatMap(([, time = '', name]) => (name === device ? [parseSeconds(time)] : []))
    .sort((a, b) => a - b)
    .filter((time, at, all) => at === 0 || time - (all[at - 1] ?? 0) > SAME_EVENT_SECONDS);

/** A link is stable again once it has stayed up for its longest recent gap between losses times this factor. */
const STABLE_GAP_FACTOR = 1.5;

export const getStableAfterSeconds = ({ everyS }: UnstableLink): number => STABLE_GAP_FACTOR * everyS;

export const isFlapping = (link: UnstableLink): boolean =>
  link.losses >= MIN_FLAP_COUNT && link.steadyS < getStableAfterSeconds(link);

/**
 * Describes an unstable link, for example `host0 on kv-3 lost its link 4 times in 5 minutes, at most 14 s apart, and
 * has now been up for 3 s`.
 */
export const describeUnstableLink = (host: string, { device, losses, everyS, steadyS }: UnstableLink): string =>
  `${device} on ${host} lost its link ${losses === 1 ? 'once in 5 minutes' : `${losses} times in 5 minutes, at most ${everyS} s apart`}, and has now been up for ${steadyS} s`;

const LINK_DOWN_PATTERN = 'ip link set .*down|ifdown|ethtool -r';

/**
 * Command that shows interface errors and driver messages. It also finds network service settings, other units and cron
 * jobs that take an interface down.
 */
export const FIND_RESETS_COMMAND = [
  '/sbin/ip -s link',
  `dmesg | grep -iE 'link (is )?down|reset|unit hang|watchdog' | tail -n 10`,
  `systemctl cat systemd-networkd NetworkManager networking | grep -E '^# /|${LINK_DOWN_PATTERN}'`,
  `grep -rHsE '${LINK_DOWN_PATTERN}' /etc/systemd/system /etc/cron.d`,
].join('; ');

/** Parses the output of `FIND_RESETS_COMMAND` into `FILE: LINE` entries. Files that come with the distribution are ignored. */
export function parseLinkResets(output: string): readonly string[] {
  let shown = '';
  const found = output.split('\n').flatMap((line) => {
    const [, unitFile] = /^# (\/\S+)$/.exec(line) ?? [];
    if (unitFile !== undefined) shown = unitFile;
    if (unitFile !== undefined || line.trim() === '') return [];
    const [, file = shown, text = line] = /^(\/[^:\s]+):(.*)$/.exec(line) ?? [];
    return [`${file}: ${text}`];
  });
  return [...new Set(found)].filter((filePath) => /^\/(etc|run)\//.test(filePath));
}

/** Sums receive and transmit errors. A high count suggests a faulty cable or NIC. */
export function parseInterfaceErrors(output: string, device: string): number {
  const own = output.split(/^\d+: /m).find((part) => part.split(/[@:]/, 1)[0] === device) ?? '';
  return [...own.matchAll(/^ +[RT]X: .*\n *\d+ +\d+ +(\d+)/gm)].reduce((sum, [, errors]) => sum + Number(errors), 0);
}
