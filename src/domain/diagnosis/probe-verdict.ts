import type { Verdict } from '../monitor/reading.js';
import type { Evidence } from './evidence.js';
import type { ProbeCondition } from './probe.js';

/** A probe's response, with its whole redacted body. */
export interface ProbeResponse {
  readonly evidence: Pick<Evidence, 'call' | 'exit' | 'failure' | 'bytes'>;
  readonly body: string;
}

/** Maximum size of a shell query's output. The rest is discarded. */
export const MAX_QUERY_OUTPUT_BYTES = 256 * 1024;

/** The exit codes with which `timeout` and a shell report that a command did not run to its end. */
const NOT_RUN_EXIT_CODES: readonly number[] = [124, 126, 127];

/** A pipeline has the exit code of its last command, so only the output shows that an earlier one did not run. */
const NOT_RUN_OUTPUT =
  /^(?:\S*sh: .*\bnot found|sudo: .*(?:password|not found|not allowed).*|\S+ is not in the sudoers file.*)$/m;

/** Errors that mean that a command could not read what it was asked about. */
const UNREADABLE_OUTPUT =
  /permission denied|operation not permitted|connection refused|(?:could not|couldn't|failed to) connect|timed out/i;

/** Any error of `curl` except HTTP 404. In a pipeline, only this message shows it. */
const CURL_FAILURE = /^curl: \(\d+\) (?!.*\berror: 404\b)/m;
const MISSING_FILE = /no such file or directory/i;

/** Most programs answer "no" with exit code 1, and use higher codes for errors. These are the exceptions. */
const NEGATIVE_EXITS: readonly { readonly command: RegExp; readonly codes: readonly number[] }[] = [
  { command: /\bsystemctl\b/, codes: [3, 4] },
  { command: /\bgetent\b/, codes: [2] },
  { command: /\bmountpoint\b/, codes: [32] },
  { command: /\bcurl\b/, codes: [22] },
  // With its messages turned off, a missing file shows only in the exit code.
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
  return !NOT_RUN_EXIT_CODES.includes(exit) && !NOT_RUN_OUTPUT.test(body);
}

const isSuccess = ({ evidence: { call, exit } }: ProbeResponse): boolean =>
  call?.kind === 'shell' ? exit === 0 : exit !== null && exit >= 200 && exit < 300;

/** Checks whether a failed query means "no", as `test`, `grep` and HTTP 404 do, and not "cannot tell". */
function isNegativeAnswer({ evidence: { call, exit }, body }: ProbeResponse): boolean {
  if (call?.kind !== 'shell') return exit === 404;
  if (UNREADABLE_OUTPUT.test(body) || CURL_FAILURE.test(body)) return false;
  if (exit === 1 || MISSING_FILE.test(body)) return true;
  return NEGATIVE_EXITS.some(({ command, codes }) => command.test(call.command) && codes.includes(exit ?? 0));
}

/** Checks whether the absence of a text from this response means anything. */
function isCompleteText(response: ProbeResponse): boolean {
  const { evidence, body } = response;
  if (evidence.call?.kind === 'shell' && evidence.bytes >= MAX_QUERY_OUTPUT_BYTES) return false;
  if (isSuccess(response)) return evidence.call?.kind !== 'shell' || !CURL_FAILURE.test(body);
  // `grep` exits with 1 if nothing matches. Any other silent failure, such as that of `curl -s`, read nothing.
  const isSilentFailure = body.trim() === '' && evidence.exit !== 1;
  return !isSilentFailure && isNegativeAnswer(response);
}
