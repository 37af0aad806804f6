import { CHANGES_API } from '../../domain/change-log/ticket-changes.js';
import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { type Call, ESTATE_API, QUERIES_API } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { isKnowledgeQuery } from '../../domain/diagnosis/runbook.js';
import { DIFF_API } from '../../domain/drift/comparison.js';
import { escapeControls, getHeadAndTail } from '../../domain/text/plain-text.js';
import { shortenTracebacks } from '../../domain/text/tracebacks.js';
import type { ReasonerTools } from '../reasoner.js';
import {
  collapseHealthChecks,
  collapseLogLines,
  dropCarriageReturns,
  factorSharedFields,
  omitShownFrames,
  removePadding,
  splitJsonElements,
  TRACEBACK_SEPARATOR,
} from './compact-output.js';
import { isWhole } from './evidence-text.js';
import { selectLines } from './select-lines.js';
import { isUnseen, type Seen } from './transcript.js';

/** Output up to this size is shown in full, because that costs less than an extra model call to read it. */
const MAX_WHOLE_BYTES = 4_096;
/** After its first turn, the model has asked for the output itself, and is more likely to need all of it. */
const MAX_REQUESTED_BYTES = 8_192;
/** A service's description takes the place of its part of the prompt. */
const MAX_DESCRIPTION_BYTES = 16_384;
/** A larger result keeps only its start and end, because ranking its lines would hold up the worker. */
const MAX_RANKED_BYTES = 2 * 1_024 * 1_024;

const isKubernetes = (call: Call | null): boolean => call?.kind === 'http' && call.api === 'kubernetes';

const isOutput = (call: Call | null): boolean =>
  call?.kind === 'shell' || call?.api === QUERIES_API || isKubernetes(call);

function isContainerLog(call: Call | null): boolean {
  if (call?.kind !== 'shell' && !(call && isKubernetes(call))) return false;
  const command = call.kind === 'shell' ? call.command : new URLSearchParams(call.path.split('?')[1]).get('command');
  if (command === null) return call.kind === 'http' && /\/pods\/[^/]+\/log(\?|$)/.test(call.path);
  return /^(sudo )?((docker|podman|kubectl|compose|-n \S+) )*logs /.test(command) && !/[;\n]|&&|\|\|/.test(command);
}

export interface ExcerptSources extends Seen {
  readonly body: ReasonerTools['body'];
  /** Returns the service's own summary of a response, or an empty text. Evidence keeps only the ends of a long one. */
  readonly condense?: (call: Call, body: string) => string;
}

/**
 * Prepares each result that the model has not seen yet. Repeated log lines are collapsed, and what is then short enough
 * is shown in full. Of anything longer, the most useful lines are shown.
 */
export async function widenExcerpts(input: ReasonerInput, sources: ExcerptSources): Promise<ReasonerInput> {
  // A conversation that is restarted needs its runbook again.
  const runbook = input.evidence.find(({ document }) => document);
  const names = [...new Set(input.violations.flatMap(({ target }) => target ?? []))];
  const widen = async (one: Evidence): Promise<Evidence> => {
    const { call } = one;
    const api = call?.kind === 'http' ? call.api : null;
    // A comparison has already put its most useful part first.
    if (!call || api === DIFF_API || (one !== runbook && !isUnseen(one, sources))) return one;
    if (isWhole(one) && !isKnowledgeQuery(call))
      return isOutput(call) ? replaceHead(one, collapseLines(one.head, call)) : one;
    const whole = one.bytes > MAX_RANKED_BYTES ? null : await sources.body(one.id).catch(() => null);
    if (whole === null) return one;
    if (isKnowledgeQuery(one.call)) return { ...one, head: whole, tail: '' };
    if (api === ESTATE_API || api === CHANGES_API) return { ...one, ...getHeadAndTail(whole, MAX_DESCRIPTION_BYTES) };
    const uncut = findUncutText(one, whole, sources);
    if (uncut === null) return one;
    // An object's spec is in its middle, and any line of it may matter.
    const isObject = isKubernetes(call) && !isContainerLog(call) && /^(spec:|\[?\{)/m.test(uncut);
    const maxBytes = isObject ? MAX_DESCRIPTION_BYTES : sources.seenUpTo > 0 ? MAX_REQUESTED_BYTES : MAX_WHOLE_BYTES;
    const fits = (text: string) => Buffer.byteLength(text) <= maxBytes;
    const escaped = isProtocol(call) ? dropCarriageReturns(escapeControls(uncut)) : escapeControls(uncut);
    const collapsed = isObject ? escaped : collapseLines(escaped, call);
    const head = fits(collapsed) ? collapsed : factorSharedFields(splitJsonElements(collapsed));
    if (fits(head)) return { ...one, head, tail: '', ...(uncut === whole && { bytes: Buffer.byteLength(head) }) };
    return { ...one, head: selectLines(head, { maxBytes, names, isNumbered: head === whole }), tail: '' };
  };
  const widened = (await Promise.all(input.evidence.map(widen))).map(normalizeLineEnds);
  const unseen = widened.filter((one) => isUnseen(one, sources));
  const omitRepeats = (one: Evidence) =>
    unseen.includes(one) ? replaceHead(one, omitShownFrames(one.head, unseen.slice(0, unseen.indexOf(one)))) : one;
  return { ...input, evidence: widened.map(omitRepeats) };
}

/** Returns the response or the summary from which an excerpt was cut, or `null` if it is a complete summary. */
function findUncutText({ call, head, tail }: Evidence, whole: string, { condense }: ExcerptSources): string | null {
  const squash = (text: string) => escapeControls(text).replace(/\s+/g, '');
  // A service's summary of a command's output is used, unless it is only the end of a log.
  const summary = call?.kind === 'shell' ? (condense?.(call, whole) ?? '') : '';
  if (!squash(whole).endsWith(squash(summary))) return summary;
  if (tail === '') return call?.kind === 'shell' && squash(whole).endsWith(squash(head)) ? whole : null;
  if (!call || isOutput(call)) return whole;
  return [whole, condense?.(call, whole) ?? ''].find((text) => squash(text).startsWith(squash(head))) ?? null;
}

/** A command may print a file, whose line ends matter. */
const isProtocol = (call: Call | null): boolean => call?.kind === 'http' && !isKubernetes(call);

function normalizeLineEnds(one: Evidence): Evidence {
  if (!isProtocol(one.call)) return one;
  const [head, tail] = [dropCarriageReturns(one.head), dropCarriageReturns(one.tail)];
  const dropped = (one.head.length - head.length) / '\\u000d'.length;
  return { ...one, head, tail, bytes: one.bytes - dropped };
}

/** The logs of several pods are separated by `---`, and a line must stay with its own pod. */
function collapseLines(text: string, call: Call | null): string {
  const shortened = shortenTracebacks(text, TRACEBACK_SEPARATOR);
  if (isContainerLog(call))
    return shortened
      .split('\n---\n')
      .map((log) => collapseLogLines(log, 'log'))
      .join('\n---\n');
  const isData = call?.kind === 'http' && call.api === QUERIES_API;
  const collapsed = collapseLogLines(collapseHealthChecks(shortened), isData ? 'data' : 'output');
  return isTable(text, call) ? removePadding(collapsed) : collapsed;
}

const TABLE_COMMAND =
  /^\s*(?:sudo -n )?(?:ss|netstat|df|ps|top|free|lsof|lslocks|findmnt|ls|systemctl list-\S+)(?: |$)/;
const TABLE_HEADER = /^[A-Z][A-Z ]* {3}[A-Z][A-Z ()/%-]*\n/;

/** The spaces in anything else may be those of a file, which an edit must quote exactly. */
const isTable = (text: string, call: Call | null): boolean =>
  call?.kind === 'shell'
    ? call.command.split(/;|&&|\|\|/).every((command) => TABLE_COMMAND.test(command))
    : isKubernetes(call) && TABLE_HEADER.test(text);

/** A result that was shown whole still counts as whole. */
const replaceHead = (one: Evidence, head: string): Evidence =>
  isWhole(one)
    ? { ...one, head, bytes: one.bytes - Buffer.byteLength(one.head) + Buffer.byteLength(head) }
    : { ...one, head };
