import type { Verdict } from '../monitor/reading.js';
import { SUDO_REFUSAL } from '../text/sudo.js';
import type { Evidence } from './evidence.js';
import type { ProbeCondition } from './probe.js';

/** A probe's response, with its whole redacted body. */
export interface ProbeResponse {
  readonly evidence: Pick<Evidence, 'call' | 'exit' | 'failure' | 'bytes'>;
  readonly body: string;
}

/** Maximum size of a shell query's output. The rest is discarded. */
export const MAX_QUERY_OUTPUT_BYTES = 256 * 1024;
/** Follows an output that reached that size, which no longer shows once secrets or lines have been removed. */
export const CUT_OFF_MARK = '\n[the rest was cut off]\n';
/** Follows a configuration file if a file that it includes was not read. */
export const UNREAD_INCLUDE_MARK = '[not every included file was read]\n';

/** The exit codes with which `timeout` and a shell report that a command did not finish. */
const NOT_RUN_EXIT_CODES: readonly number[] = [124, 126, 127];

/** A pipeline returns only its last exit code, so only the output shows that an earlier command did not run. */
const NOT_RUN_OUTPUT = /^(?:\S*sh: .*\bnot found|sudo(?:-rs)?: .*(?:password|not found).*)$/m;

/** Matches error messages that mean that a command could not read the file or resource that it was meant to check. */
const UNREADABLE_OUTPUT =
  /permission denied|operation not permitted|connection refused|(?:could not|couldn't|failed to) connect|timed out/i;

/** Any `curl` error except HTTP 404. In a pipeline, the exit code is lost, so this is the only sign. */
const CURL_FAILURE = /^curl: \(\d+\) (?!.*\berror: 404\b)/m;
const MISSING_FILE = /no such file or directory/i;

/** Most programs exit with 1 for a negative result, such as no match, and higher for errors. These do not. */
const NEGATIVE_EXITS: readonly { readonly command: RegExp; readonly codes: readonly number[] }[] = [
  { command: /\bsystemctl\b/, codes: [3, 4] },
  { command: /\bgetent\b/, codes: [2] },
  { command: /\bmountpoint\b/, codes: [32] },
  { command: /\bcurl\b/, codes: [22] },
  // If the error messages of `ls` or `grep` are suppressed, exit code 2 is the only sign of a missing file.
  { command: /\b(?:ls|grep)\b.*2> ?\/dev\/null|\bgrep(?: -\w+)* -[a-zA-Z]*s/, codes: [2] },
];

/**
 * Checks whether a response shows the fault. The result is `unknown` if the query did not run, or if it failed in a way
 * that says nothing about the condition. A broken probe therefore never counts as a repaired fault.
 */
export function showsFault(condition: ProbeCondition, response: ProbeResponse): Verdict {
  if (!hasRun(response)) return 'unknown';
  switch (condition.result) {
    case 'fails':
      return isSuccess(response) ? 'no' : 'yes';
    case 'succeeds':
      if (isSuccess(response)) return 'yes';
      return isNegativeAnswer(response) ? 'no' : 'unknown';
    case 'contains':
    case 'lacks': {
      const isFound = response.body.includes(condition.text);
      if (!isFound && !isCompleteText(response)) return 'unknown';
      return isFound === (condition.result === 'contains') ? 'yes' : 'no';
    }
  }
}

function hasRun({ evidence: { call, exit, failure }, body }: ProbeResponse): boolean {
  if (exit === null || failure !== undefined) return false;
  if (call?.kind !== 'shell') return true;
  return !NOT_RUN_EXIT_CODES.includes(exit) && !NOT_RUN_OUTPUT.test(body) && !SUDO_REFUSAL.test(body);
}

const isSuccess = ({ evidence: { call, exit } }: ProbeResponse): boolean =>
  call?.kind === 'shell' ? exit === 0 : exit !== null && exit >= 200 && exit < 300;

/** A false `test`, a `grep` without a match and HTTP 404 are answers, unlike an error. */
function isNegativeAnswer({ evidence: { call, exit }, body }: ProbeResponse): boolean {
  if (call?.kind !== 'shell') return exit === 404;
  if (UNREADABLE_OUTPUT.test(body) || CURL_FAILURE.test(body)) return false;
  if (exit === 1 || MISSING_FILE.test(body)) return true;
  return NEGATIVE_EXITS.some(({ command, codes }) => command.test(call.command) && codes.includes(exit ?? 0));
}

/** The absence of some text is meaningful only if the response was not truncated or cut short by an error. */
function isCompleteText(response: ProbeResponse): boolean {
  const { evidence, body } = response;
  if (evidence.call?.kind === 'shell' && (evidence.bytes >= MAX_QUERY_OUTPUT_BYTES || body.includes(CUT_OFF_MARK)))
    return false;
  if (body.includes(UNREAD_INCLUDE_MARK)) return false;
  if (isSuccess(response)) return evidence.call?.kind !== 'shell' || !CURL_FAILURE.test(body);
  // With no output, exit code 1 is what `grep` returns if nothing matches. Any other failure without output, such as
  // that of `curl -s`, means that the command could not read anything.
  const isSilentFailure = body.trim() === '' && evidence.exit !== 1;
  return !isSilentFailure && isNegativeAnswer(response);
}
