import { hasPassedEverywhere, isCheckQuery } from '../../checks/query.js';
import { isAlertQuery } from '../../domain/diagnosis/alert-reading.js';
import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { type Call, decodeQueryValues, describeAnsweredCall, serializeCall } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { isKnowledgeQuery } from '../../domain/diagnosis/runbook.js';
import { indentLogLines, isIndentedJson, joinJsonLines } from './compact-output.js';
import { isUnseen, type Seen } from './transcript.js';
import { markUntrusted, markUntrustedLine } from './untrusted.js';

/**
 * The level of detail with which evidence is shown to the model.
 *
 * - `excerpts`: one line and an excerpt per item.
 * - `lines`: one line per item.
 * - `cited`: lines only for items that a hypothesis cites and for the newest response to each call. The other items are
 *   shown only as a count.
 */
export type DetailLevel = 'excerpts' | 'lines' | 'cited';

/** Detail levels, from most to least. All of them include the hypotheses in full. */
export const DETAIL_LEVELS: readonly DetailLevel[] = ['excerpts', 'lines', 'cited'];

export interface EvidenceOptions extends Seen {
  readonly detail: DetailLevel;
  /** Checks whether the conversation already contains a text. */
  readonly wasShown?: (text: string) => boolean;
}

/** Renders the results that the model has not seen. The others are still in its conversation. */
export function renderEvidence(input: ReasonerInput, options: EvidenceOptions) {
  const { running = [] } = input;
  const unseen = input.evidence.filter((one) => one.call !== null && isUnseen(one, options));
  const listed = options.detail === 'cited' ? selectCited(unseen, input) : unseen;
  const excerpted = options.detail === 'excerpts' ? selectExcerpts(unseen, options.seenUpTo) : [];
  const formatCall = createCallFormatter(
    [...input.evidence, ...running].flatMap(({ call }) => call ?? []),
    options,
  );
  const lines = listed.map((one) => {
    const { id, at, call, service, line, failure } = excerpted.includes(one) ? withoutFirstLine(one) : one;
    return `${id} ${at.slice(11, 19)} ${call && formatCall(call, service)} -> ${markUntrustedLine(failure ?? line)}`;
  });
  const dropped = unseen.length - listed.length;
  return {
    lines: [...lines, ...(dropped > 0 ? [`${dropped} older results of the same queries are omitted`] : [])],
    running: running.map(({ id, call }) => `${id} ${formatCall(call)}`),
    excerpts: formatExcerpts(excerpted, input.evidence, options),
  };
}

function selectCited(evidence: readonly Evidence[], { hypotheses }: ReasonerInput): Evidence[] {
  const cited = new Set(hypotheses.flatMap((h) => [...h.for, ...h.against]));
  const newest = new Map(evidence.map((one) => [one.call ? serializeCall(one.call) : one.id, one.id]));
  return evidence.filter(({ id }) => cited.has(id) || [...newest.values()].includes(id));
}

const getRequest = (call: Call): string => (call.kind === 'shell' ? call.command : decodeQueryValues(call.path));

const abbreviate = (text: string): string =>
  text.length > 130 ? `${text.slice(0, 70)} [as above] ${text.slice(-30)}` : text;

/** Medic reads a host's state with one long list of commands, whose options tell the model nothing. */
const isCollector = (command: string): boolean => command.length > 300 && command.split('; ').length > 5;

function listPrograms(command: string): string {
  const programs = command.split('; ').map((part) => /^(?:sudo -n )?(?:\S*\/)?(\S*)/.exec(part)?.[1]);
  return `[Medic's own read, with ${[...new Set(programs)].join(' ')}]`;
}

/** Spells out a long command or path only once, unless its short form could also stand for another of `calls`. */
function createCallFormatter(calls: readonly Call[], { wasShown }: EvidenceOptions) {
  const requests = calls.map(getRequest);
  const spelled = new Set<string>();
  return (call: Call, service?: string): string => {
    const text = describeAnsweredCall(call, service);
    // The parameter is the whole alert, which has its own section.
    if (isAlertQuery(call)) return text.replace(/\?.*/s, '?…');
    const request = getRequest(call);
    if (call.kind === 'shell' && isCollector(request) && !wasShown?.(request))
      return text.replace(request, () => listPrograms(request));
    const short = abbreviate(request);
    const isKnown = spelled.has(request) || wasShown?.(request);
    spelled.add(request);
    const isAmbiguous = requests.some((other) => other !== request && abbreviate(other) === short);
    return isKnown && !isAmbiguous ? text.replace(request, () => short) : text;
  };
}

/** An excerpt repeats the first line of a result that no service summarised, and some summaries are only its last line. */
function withoutFirstLine(one: Evidence): Evidence {
  const isRepeated = one.line.length > 40 && one.head.includes(one.line);
  return { ...one, line: isRepeated ? 'see below' : one.line.replace(/^(exit 0|HTTP 200): .*/, '$1') };
}

/** Of the standard queries, a check that passed needs neither its condition nor its advice. */
function selectExcerpts(evidence: readonly Evidence[], seenUpTo: number): Evidence[] {
  const isPassed = ({ call, head }: Evidence) => call !== null && isCheckQuery(call) && hasPassedEverywhere(head);
  return evidence.filter((one) => hasMoreThanLine(one) && !(seenUpTo === 0 && isPassed(one)));
}

/** A shorter output is easier to read again than to look up. */
const MIN_REPEAT_CHARS = 100;

/** Refers to an earlier result only if the model can still read the very same text under that ID. */
function formatExcerpts(
  excerpted: readonly Evidence[],
  all: readonly Evidence[],
  { wasShown }: EvidenceOptions,
): string {
  const texts: string[] = [];
  for (const one of excerpted) {
    const excerpt = formatExcerpt(one);
    const isShownAs = ({ id }: Evidence) => {
      const text = markUntrusted(excerpt, id);
      return texts.includes(text) || wasShown?.(text);
    };
    // A verdict on a runbook must cite an ID under which its text was shown.
    const first = excerpt.length >= MIN_REPEAT_CHARS && !one.document && all.find(isShownAs);
    const part = isWhole(one) || (first && first.sha256 === one.sha256) ? 'output' : 'excerpt';
    if (first) texts.push(`${one.id} has the same ${part} as ${first.id}`);
    else texts.push(markUntrusted(excerpt, one.id), ...describeRest(one));
  }
  return texts.length === 0 ? '' : ['NEW', ...texts].join('\n');
}

/** With an empty `tail`, `head` may still be a summary. Escaped control characters can make it longer than the response. */
export const isWhole = ({ head, tail, bytes }: Evidence): boolean => tail === '' && Buffer.byteLength(head) >= bytes;

function hasMoreThanLine({ call, head, tail, line }: Evidence): boolean {
  if (call === null || head.trim() === '') return false;
  return tail !== '' || call.kind === 'shell' || line !== `HTTP 200: ${head.trim().replace(/\s+/g, ' ')}`;
}

function formatExcerpt({ call, head, tail }: Evidence): string {
  if (isKnowledgeQuery(call) && tail === '') return head;
  const compact = call?.kind === 'http' && isIndentedJson(head) ? joinJsonLines : indentLogLines;
  return tail === '' ? compact(head.trimEnd()) : `${compact(head.trimEnd())}\n[...]\n${compact(tail.trimEnd())}`;
}

function describeRest(one: Evidence): string[] {
  const { id, call, tail, bytes } = one;
  if (tail !== '') return [`(truncated; read_evidence has all ${bytes} bytes of ${id})`];
  return isWhole(one) || isKnowledgeQuery(call) ? [] : ['(a summary)'];
}
