/** An interface that lost its link lately. Plain data: pictures hold it. */
export interface UnsteadyLink {
  readonly device: string;
  /** How often, in the last minutes. */
  readonly losses: number;
  /** The longest time between the last three of them; 0: there was one only. */
  readonly everyS: number;
  /** Since it has had its link again. */
  readonly steadyS: number;
}

/** What networkd, NetworkManager and drivers say when a link is back, and what the kernel counted, without a question to root. */
export const ASK_LINKS = `date +now=%s; grep -H . /sys/class/net/*/carrier_changes; journalctl -q --since=-5min -o short-unix -t systemd-networkd -t NetworkManager -t kernel | grep -E 'Gained carrier|link connected|[Ll]ink (is Up|becomes ready)'`;

/** Fewer losses may be somebody at the cable. */
const OFTEN = 3;

const BACK =
  /^(\d+)\S* .* \(?([\w.-]+)\)?: (?:Gained carrier|carrier: link connected|(?:NIC )?Link is Up|link becomes ready)/gm;
const CHANGES = /^\/sys\/class\/net\/([\w.-]+)\/carrier_changes:(\d+)$/gm;
/** Several programs tell of the same moment. */
const SAME_S = 2;

/** Those in the answer to `ASK_LINKS`. A network service that starts again says the same of every link: the kernel counts the losses. */
export function unsteadyLinksIn(output: string): readonly UnsteadyLink[] {
  const now = Number(/^now=(\d+)$/m.exec(output)?.[1] ?? 0);
  return [...output.matchAll(CHANGES)].flatMap(([, device = '', changes]) => {
    const times = backTimes(output, device);
    const losses = Math.min(times.length, Math.floor(Number(changes) / 2));
    if (device === 'lo' || losses === 0) return [];
    const last = times.slice(-OFTEN);
    const gaps = last.slice(1).map((time, at) => time - (last[at] ?? time));
    return [{ device, losses, everyS: Math.max(0, ...gaps), steadyS: now - (times.at(-1) ?? now) }];
  });
}

const backTimes = (output: string, device: string): readonly number[] =>
  [...output.matchAll(BACK)]
    .flatMap(([, time, name]) => (name === device ? [Number(time)] : []))
    .sort((a, b) => a - b)
    .filter((time, at, all) => at === 0 || time - (all[at - 1] ?? 0) > SAME_S);

/** Once it has had its link for so many times as long as ever, that is over. */
const OVER = 1.5;

export const holdsAfterS = ({ everyS }: UnsteadyLink): number => OVER * everyS;

export const isFlapping = (link: UnsteadyLink): boolean => link.losses >= OFTEN && link.steadyS < holdsAfterS(link);

/** `host0 of kv-3 lost its link 4 times in five minutes, at most 14 s apart, and has had it for 3 s` */
export const linkWords = (host: string, { device, losses, everyS, steadyS }: UnsteadyLink): string =>
  `${device} of ${host} lost its link ${losses} times in five minutes, at most ${everyS} s apart, and has had it for ${steadyS} s`;

const TAKES_DOWN = 'ip link set .*down|ifdown|ethtool -r';

/** Errors of the interfaces and what drivers say; settings of the host's network services, and other units and jobs, that take one down. */
export const FIND_RESETS = [
  '/sbin/ip -s link',
  `dmesg | grep -iE 'link (is )?down|reset|unit hang|watchdog' | tail -n 10`,
  `systemctl cat systemd-networkd NetworkManager networking | grep -E '^# /|${TAKES_DOWN}'`,
  `grep -rHsE '${TAKES_DOWN}' /etc/systemd/system /etc/cron.d`,
].join('; ');

/** `FILE: LINE` for each in the answer to `FIND_RESETS`; what a distribution ships is none. */
export function resetsIn(output: string): readonly string[] {
  let shown = '';
  const found = output.split('\n').flatMap((line) => {
    const [, unitFile] = /^# (\/\S+)$/.exec(line) ?? [];
    if (unitFile !== undefined) shown = unitFile;
    if (unitFile !== undefined || line.trim() === '') return [];
    const [, file = shown, text = line] = /^(\/[^:\s]+):(.*)$/.exec(line) ?? [];
    return [`${file}: ${text}`];
  });
  return [...new Set(found)].filter((place) => /^\/(etc|run)\//.test(place));
}

/** In and out together, by the same answer: many speak for cable or card. */
export function errorsIn(output: string, device: string): number {
  const own = output.split(/^\d+: /m).find((part) => part.split(/[@:]/, 1)[0] === device) ?? '';
  return [...own.matchAll(/^ +[RT]X: .*\n *\d+ +\d+ +(\d+)/gm)].reduce((sum, [, errors]) => sum + Number(errors), 0);
}
