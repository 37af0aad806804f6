const MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ');
const MONTH = `(?<month>${MONTHS.join('|')})`;
const YEAR = String.raw`(?<year>\d{4})`;
const TIME = String.raw`(?<time>[ \d]\d:\d\d:\d\d)(?:[.,](?<fraction>\d+))?`;
/** PHP names a zone, such as `Europe/Berlin`. That gives no time, rather than one in the host's zone. */
const ZONE = String.raw` ?(?<zone>Z|UTC|GMT|[+-]\d\d:?\d\d|[A-Z]\w+/[\w/]+(?=\]))?`;

const FORMATS = [
  // 2026-01-02T03:04:05Z
  String.raw`${YEAR}[-/](?<month>\d\d)[-/](?<day>\d\d)[T ]${TIME}${ZONE}`,
  // 02 Jan 2026 03:04:05, 02-Jan-2026 03:04:05 (PHP, BIND, Tomcat), 02/Jan/2026:03:04:05 +0000 (CUPS)
  String.raw`(?<day>\d\d?)[ /-]${MONTH}[ /-]${YEAR}[ :]${TIME}${ZONE}`,
  // [Fri Jan 02 03:04:05.678 2026] (Apache), Jan  2 03:04:05 (syslog)
  String.raw`^\[?(?:[A-Z][a-z]{2} )?${MONTH} +(?<day>\d\d?) ${TIME}(?: ${YEAR}(?![\w.-]))?`,
].map((source) => new RegExp(source));

/** Seconds since 1970, as Mosquitto, Squid and Nagios write them. */
const EPOCH = /^\[?([12]\d{9})(?:\.(\d{3})\d*)?[\]: ]/;
const DAY_MS = 86_400_000;

/**
 * Parses a timestamp near the start of a line.
 *
 * @param hostZone - Applies if the timestamp has no zone.
 * @param nowMs - Without it, a timestamp that has no year gives no time.
 */
export function parseLogTime(line: string, hostZone: string, nowMs?: number): number | null {
  const start = line.slice(0, 64);
  const [first] = FORMATS.map((format) => format.exec(start))
    .filter((match) => match !== null)
    .sort((a, b) => a.index - b.index);
  if (!first?.groups) {
    const [, seconds, ms = '999'] = EPOCH.exec(start) ?? [];
    return seconds ? Number(seconds + ms) : null;
  }
  const { year, month = '', day = '', time = '', fraction = '999', zone = hostZone } = first.groups;
  const date = [MONTHS.indexOf(month) + 1 || month, day].map((part) => `${part}`.padStart(2, '0')).join('-');
  const offset = zone.replace(/^(UTC|GMT)$/, 'Z').replace(/(\d\d)(\d\d)$/, '$1:$2');
  const parseIn = (one: number | string) => Date.parse(`${one}-${date}T${time.replace(' ', '0')}.${fraction}${offset}`);
  if (year) return parseIn(year) || null;
  if (nowMs === undefined) return null;
  const latestYear = new Date(nowMs + DAY_MS).getUTCFullYear();
  return [latestYear, latestYear - 1].map(parseIn).find((ms) => ms <= nowMs + DAY_MS) ?? null;
}
