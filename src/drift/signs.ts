import { getLogSeverity } from '../domain/diagnosis/log-severity.js';
import { pickQuote } from '../domain/diagnosis/quote.js';
import { CONFIG_CHECK, type Difference, parseComparisonBody, type ReportedError } from '../domain/drift/comparison.js';
import { type ChangeSign, type ErrorSign, maskNumbers, type Signs } from '../domain/episodes/signs.js';
import { type Instant, instant } from '../domain/ids.js';
import { maskIds } from '../domain/text/log-ids.js';
import { serializeComparison } from './compare/serialize.js';
import { parseLogTime } from './snapshot/log-time.js';

const MAX_LOG_LINES = 500;
const MAX_LINE_LENGTH = 2_000;

/**
 * Collects the errors and changes in the responses to a ticket's queries, each of which is a comparison or a log.
 *
 * @param errorsFrom - An error that was last logged before this time is `older`.
 */
export function readSigns(bodies: readonly string[], errorsFrom: Instant): Signs {
  const parsed = bodies.map(parseComparisonBody);
  const comparisons = parsed.filter((one) => one !== null);
  const logged = bodies.flatMap((body, at) => (parsed[at] ? [] : readLog(body, errorsFrom)));
  // A host's comparison has read the same logs, and knows the host's time zone.
  const hasDatedLogs = comparisons.some(({ host }) => host !== null);
  return {
    errors: [
      ...logged.filter(({ age }) => age !== 'undated' || !hasDatedLogs),
      ...comparisons.flatMap(({ errors }) => errors.filter(isLogged).map((one) => toErrorSign(one, errorsFrom))),
    ],
    changes: comparisons.flatMap(({ differences }) => differences.filter(isSteady).map(toChangeSign)),
  };
}

/** The other errors depend on the moment at which a restarting process is read. */
const isLogged = ({ source }: ReportedError): boolean => source !== 'exit status' && source !== CONFIG_CHECK;

/** A clock's offset differs at every read. */
const isSteady = ({ kind }: Difference): boolean => kind !== 'clock';

/** The error with which a process exited stays current for as long as the process is down. */
const isOlder = ({ at, isFatal, isEarlier, kind = 'survived' }: ReportedError, errorsFrom: Instant): boolean =>
  isEarlier === true || (!isFatal && kind === 'survived' && at !== undefined && at < errorsFrom);

function toErrorSign(error: ReportedError, errorsFrom: Instant): ErrorSign {
  const { text, isFatal } = error;
  const age = isOlder(error, errorsFrom) ? 'older' : 'current';
  return { key: maskNumbers(quoteEnds(maskIds(text))), text, quote: quoteEnds(text), isFatal, age };
}

/** A traceback begins with the request that failed, and ends with the reason. */
const quoteEnds = (text: string): string =>
  [...new Set([pickQuote(text), pickQuote(text.slice(text.lastIndexOf('\n') + 1))])].join(' … ');

function readLog(body: string, errorsFrom: Instant): readonly ErrorSign[] {
  const lines = body
    .split('\n')
    .slice(-MAX_LOG_LINES)
    .map((line) => line.slice(0, MAX_LINE_LENGTH));
  return lines.flatMap((text): ErrorSign | [] => {
    if (['routine', 'unknown'].includes(getLogSeverity(text))) return [];
    const error = { source: 'log', text, isFatal: false };
    const atMs = parseLogTime(text, 'Z');
    const hasZone = atMs !== null && atMs === parseLogTime(text, '+01:00');
    return hasZone
      ? toErrorSign({ ...error, at: instant(atMs) }, errorsFrom)
      : { ...toErrorSign(error, errorsFrom), age: 'undated' };
  });
}

export const toChangeSign = ({ kind, name, current, hunks, wasHealthyWith }: Difference): ChangeSign => ({
  name: `${kind} ${name}`,
  value: hunks ? JSON.stringify(hunks.map((hunk) => [hunk.healthy, hunk.current])) : (current ?? ''),
  isHarmless: wasHealthyWith === true,
});

/** Marks the errors of a comparison that were last logged before an episode. Any other response is returned as it is. */
export function markOlderErrors(body: string, errorsFrom: Instant, previousEnd?: Instant): string {
  const comparison = parseComparisonBody(body);
  // A failing check dates the errors more exactly than this. An alert does not.
  if (comparison?.hasFailureStart || !comparison?.errors.some((one) => !one.isEarlier && isOlder(one, errorsFrom)))
    return body;
  const errors = comparison.errors.map((one): ReportedError => {
    if (!isOlder(one, errorsFrom)) return one;
    const isBeforeRecovery = one.at !== undefined && previousEnd !== undefined && one.at < previousEnd;
    return { ...one, isEarlier: true, kind: undefined, ...(isBeforeRecovery && { isBeforeRecovery }) };
  });
  return serializeComparison({ ...comparison, errors }, []);
}
