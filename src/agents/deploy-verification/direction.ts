/** The direction in which a metric gets worse: 1 if higher is worse, -1 if lower is worse, and 0 if unknown. */
export type BadDirection = 1 | -1 | 0;

const BAD_WORD =
  /^(?:errs?|errors?|fail\w*|fehler\w*|5xx|5\d\d|exceptions?|panics?|latency|latencies|duration|p\d{2,3}|delay|lag|restarts?|crash\w*|oom\w*|timeouts?|backlog|saturation|retry|retries|dropped|rejected|miss(?:es)?|down|downtime|un(?:available|availability|healthy|ready|successful|reachable))$/;
const GOOD_WORD = /^(?:success\w*|succeeded|avail\w*|up|uptime|throughput|ready|healthy|hits?|apdex)$/;
/** Words that can reverse the meaning of a name, as in `error_budget_remaining` or `seconds_since_last_success`. */
const REVERSING_WORD =
  /^(?:no|non|not|without|free|budget|remaining|left|since|last|until|between|timestamp|limit|capacity|processed|consumers|workers|false|unknown)$/;
/**
 * Words that suggest that higher is worse, even next to a word such as `ready` or `hits`, as in `time_to_ready_seconds`
 * or `throttle_hits`.
 */
const DOUBTFUL_WORD =
  /^(?:time|seconds|ms|milliseconds|age|wait\w*|throttl\w*|block\w*|ratelimit\w*|quota|scale|backed|queue)$/;
/**
 * Words that suggest a success rate, even in a name that seems to be about latency or errors, as in `latency_sli` or
 * `requests_under_500_ms`.
 */
const COMPLIANCE_WORD = /^(?:sl[aio]|compliance|compliant|within|under|below|good|ok|met|headroom|score|margin)$/;
/** Matches the labels that say which outcome a series counts, such as `status` or `code`. */
const OUTCOME_LABEL = /\b\w*(?:status|code|result|outcome|condition|state|phase)="([^"]*)"/g;

/** Judges by the words in a series name. Returns 0 (unknown) if they conflict. */
export function inferBadDirection(name: string): BadDirection {
  const [metric = ''] = name.split('{');
  const outcomes = splitWords([...name.matchAll(OUTCOME_LABEL)].map(([, value]) => value).join(' '));
  const words = splitWords(metric);
  if ([...words, ...outcomes].some((word) => REVERSING_WORD.test(word))) return 0;
  // A latency histogram's `_count`, `_bucket` and `_sum` grow with traffic, so a rise does not imply higher latency.
  // For these series, use only the labels to decide whether a rise is bad.
  const isRequestCount = /(?:seconds|duration|latency)_(?:count|bucket|sum)$/.test(metric);
  const relevantWords =
    !isRequestCount && words.some((word) => BAD_WORD.test(word) || GOOD_WORD.test(word)) ? words : outcomes;
  const [isBad, isGood] = [BAD_WORD, GOOD_WORD].map((pattern) => relevantWords.some((word) => pattern.test(word)));
  if (isBad) return isGood || words.some((word) => COMPLIANCE_WORD.test(word)) ? 0 : 1;
  const isDoubtful = words.some((word) => DOUBTFUL_WORD.test(word)) || outcomes.some((word) => BAD_WORD.test(word));
  return isGood && !isDoubtful ? -1 : 0;
}

const splitWords = (text: string): string[] =>
  text
    .replaceAll(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replaceAll(/not[ _-]?(ready|available|healthy)/g, 'un$1')
    .replaceAll(/response[ _-]time/g, 'latency')
    .replaceAll(/queue(?:[ _-](?:depth|length|len|size|wait|time|age)|$)/g, 'backlog')
    .replaceAll(/(?:messages|jobs|tasks)[ _-](?:ready|available)/g, 'backlog')
    .split(/[^\p{L}\d]+/u);
