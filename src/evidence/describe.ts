import { parseAlertReading } from '../domain/diagnosis/alert-reading.js';
import type { Evidence, QueryFailure } from '../domain/diagnosis/evidence.js';
import type { Call } from '../domain/diagnosis/query.js';
import { DIFF_API, MAX_COMPARISON_EXCERPT_BYTES } from '../domain/drift/comparison.js';
import type { EvidenceId, Instant } from '../domain/ids.js';
import { getHeadAndTail, toOneLine } from '../domain/text/plain-text.js';
import type { Redacted } from '../domain/text/redact.js';
import { redact } from '../domain/text/redact.js';
import type { EvidenceStore } from './store.js';

/** A request and its raw response, before redaction. */
export interface Observation extends QueryFailure {
  readonly id: EvidenceId;
  readonly at: Instant;
  readonly host: string;
  readonly service?: string;
  /** `null` for an observation of the cluster state. */
  readonly call: Call | null;
  /** Exit code or HTTP status, or `null` if there was no response. */
  readonly exit: number | null;
  readonly durationMs: number;
  /** Shown in place of `exit`. */
  readonly outcome?: string;
  readonly body: string;
  /** A service-specific, one-line summary of a successful response. Defaults to the response's first line. */
  readonly says?: string;
  /** The relevant part of a long response, chosen by service-specific code. Defaults to its start and end. */
  readonly excerpt?: string;
  /** URL at which a person can view this query's result. */
  readonly seenAt?: string;
  readonly document?: string;
}

export interface DescribeDeps {
  readonly store: EvidenceStore;
  /** Values to mask wherever they appear. See `listEnvSecrets`. */
  readonly known: readonly string[];
}

const MAX_LINE = 200;
const MAX_LINK = 2_000;
const MAX_EXCERPT_BYTES = 1024;

/**
 * Converts an observation into the evidence record kept in workflow history. Everything, including the call, is
 * redacted first. The full body goes to the evidence store. The record keeps only the start and end of the body, and a
 * one-line summary.
 */
export async function describeEvidence(seen: Observation, { store, known }: DescribeDeps): Promise<Evidence> {
  const clean = (text: string) => redact(text, { known });
  const body = clean(seen.body);
  const failure = seen.failure === undefined ? null : clean(seen.failure);
  const cleanSummary = seen.says === undefined ? undefined : clean(seen.says).text;
  const call = seen.call && redactCall(seen.call, clean);
  const alert = parseAlertReading(seen.call, body.text);
  return {
    id: seen.id,
    at: seen.at,
    host: seen.host,
    ...(seen.service && { service: seen.service }),
    call: call?.call ?? null,
    exit: seen.exit,
    durationMs: seen.durationMs,
    line: toOneLine(
      summarizeObservation({ ...seen, body: body.text, says: cleanSummary, failure: failure?.text }),
      MAX_LINE,
    ),
    ...getHeadAndTail(
      seen.excerpt === undefined ? compactJson(body.text) : clean(seen.excerpt).text,
      seen.call?.kind === 'http' && seen.call.api === DIFF_API ? MAX_COMPARISON_EXCERPT_BYTES : MAX_EXCERPT_BYTES,
    ),
    ...(await store.put(body.text)),
    redactions: body.redactions + (failure?.redactions ?? 0) + (call?.redactions ?? 0),
    // Only query responses are untrusted, because they are arbitrary text from the remote side. A cluster state is
    // typed data from Medic's own clients.
    tainted: seen.call !== null,
    ...(seen.seenAt && { seenAt: clean(seen.seenAt).text.slice(0, MAX_LINK) }),
    ...(alert && { alert }),
    ...(seen.document && { document: clean(seen.document).text }),
    ...(failure && { failure: failure.text }),
    ...(seen.unavailable && { unavailable: true }),
    ...(seen.connection && { connection: seen.connection }),
  };
}

/** Puts one element on each line, unindented, so that an excerpt shows more and does not end inside a value. */
function compactJson(body: string): string {
  if (body.length <= MAX_EXCERPT_BYTES || !isIndented(body)) return body;
  return body.replace(/\n\s*/g, '').replace(/([}\]]),(?=["{[])/g, '$1,\n');
}

const isIndented = (body: string): boolean => /^\s*[[{]\s*\n/.test(body);

function redactCall(call: Call, clean: (text: string) => Redacted): { call: Call; redactions: number } {
  if (call.kind === 'shell') {
    const command = clean(call.command);
    return { call: { ...call, command: command.text }, redactions: command.redactions };
  }
  const path = clean(call.path);
  const body = call.body === undefined ? null : clean(call.body);
  return {
    call: { ...call, path: path.text, ...(body && { body: body.text }) },
    redactions: path.redactions + (body?.redactions ?? 0),
  };
}

/** For example, `tikv-2 exited 137, died`, `exit 1: no such node (+3 lines)` or `HTTP 503: no leader`. */
function summarizeObservation({
  call,
  exit,
  outcome: given,
  body,
  says,
  failure,
}: Omit<Observation, 'failure'> & { failure: string | undefined }): string {
  const text = isIndented(body) ? body.replace(/\s*\n\s*/g, ' ') : body;
  const lines = text.split('\n').filter((line) => line.trim() !== '');
  const firstLine = lines[0]?.trim() ?? 'no output';
  const more = lines.length > 1 ? ` (+${lines.length - 1} ${lines.length === 2 ? 'line' : 'lines'})` : '';
  if (call === null) return failure ? `no cluster state: ${failure}` : lines.join(' · ') || firstLine;
  if (exit === null) return `no response: ${failure ?? 'reason unknown'}`;
  if (says !== undefined && !failure) return says;
  const outcome = given ?? (call.kind === 'shell' ? `exit ${exit}` : `HTTP ${exit}`);
  const failureSuffix = failure ? ` (${failure})` : '';
  // The line count must remain visible when a long first line is truncated.
  const availableChars = MAX_LINE - outcome.length - failureSuffix.length - more.length - 2;
  return `${outcome}${failureSuffix}: ${toOneLine(firstLine, Math.max(availableChars, 20))}${more}`;
}
