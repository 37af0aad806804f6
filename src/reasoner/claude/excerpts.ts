import type { Evidence } from '../../domain/diagnosis/evidence.js';
import { type Call, ESTATE_API, QUERIES_API } from '../../domain/diagnosis/query.js';
import type { ReasonerInput } from '../../domain/diagnosis/reasoner-input.js';
import { isKnowledgeQuery } from '../../domain/diagnosis/runbook.js';
import { getHeadAndTail } from '../../domain/text/plain-text.js';
import type { ReasonerTools } from '../reasoner.js';
import { collapseHealthChecks, collapseLogLines, dropCarriageReturns } from './compact-output.js';
import { getEvidenceNumber } from './input-text.js';

/** Output up to this size is shown in full, because that costs less than an extra model call to read it. */
const MAX_WHOLE_BYTES = 4_096;
/** After its first turn, the model has asked for the output itself, and is more likely to need all of it. */
const MAX_REQUESTED_BYTES = 8_192;
/** A service's description takes the place of its part of the prompt. */
const MAX_DESCRIPTION_BYTES = 16_384;
const MAX_EXCERPT_BYTES = 1_024;
const MAX_COLLAPSED_BYTES = 256 * 1_024;

const isKubernetes = (call: Call | null): boolean => call?.kind === 'http' && call.api === 'kubernetes';

const isOutput = (call: Call | null): boolean =>
  call?.kind === 'shell' || call?.api === QUERIES_API || isKubernetes(call);

function isContainerLog(call: Call | null): boolean {
  if (call?.kind !== 'shell' && !(call && isKubernetes(call))) return false;
  const command = call.kind === 'shell' ? call.command : new URLSearchParams(call.path.split('?')[1]).get('command');
  if (command === null) return call.kind === 'http' && /\/pods\/[^/]+\/log(\?|$)/.test(call.path);
  return /^(sudo )?((docker|podman|kubectl|compose|-n \S+) )*logs /.test(command) && !/[;\n]|&&|\|\|/.test(command);
}

/**
 * Prepares the output of each command, declared query and Kubernetes read that the model has not seen yet. Repeated log lines are
 * collapsed, and what is then short enough is shown in full.
 */
export async function widenExcerpts(
  input: ReasonerInput,
  { seenUpTo, body }: { readonly seenUpTo: number; readonly body: ReasonerTools['body'] },
): Promise<ReasonerInput> {
  // A conversation that is restarted needs its runbook again.
  const runbook = input.evidence.find(({ document }) => document);
  const widen = async (one: Evidence): Promise<Evidence> => {
    if (one === runbook || (isKnowledgeQuery(one.call) && getEvidenceNumber(one) > seenUpTo)) {
      const whole = await body(one.id).catch(() => null);
      return whole === null ? one : { ...one, head: whole, tail: '' };
    }
    if (one.call?.kind === 'http' && one.call.api === ESTATE_API && getEvidenceNumber(one) > seenUpTo) {
      const whole = await body(one.id).catch(() => null);
      return whole === null ? one : { ...one, ...getHeadAndTail(whole, MAX_DESCRIPTION_BYTES) };
    }
    if (!isOutput(one.call) || one.bytes > MAX_COLLAPSED_BYTES || getEvidenceNumber(one) <= seenUpTo) return one;
    const whole = one.tail === '' ? null : await body(one.id).catch(() => null);
    if (whole === null) return one.tail === '' ? collapseExcerpt(one) : one;
    // An object's spec is in its middle, which a short excerpt leaves out.
    if (isKubernetes(one.call) && !isContainerLog(one.call) && /^(spec:|\[?\{)/m.test(whole))
      return { ...one, ...getHeadAndTail(whole, MAX_DESCRIPTION_BYTES) };
    const text = collapseLines(whole, one.call);
    const bytes = Buffer.byteLength(text);
    if (bytes <= (seenUpTo > 0 ? MAX_REQUESTED_BYTES : MAX_WHOLE_BYTES)) return { ...one, head: text, tail: '', bytes };
    return text === whole ? one : { ...one, ...getHeadAndTail(text, MAX_EXCERPT_BYTES) };
  };
  return { ...input, evidence: (await Promise.all(input.evidence.map(widen))).map(normalizeLineEnds) };
}

/** A command may print a file, whose line ends matter. */
function normalizeLineEnds(one: Evidence): Evidence {
  if (one.call?.kind !== 'http' || isKubernetes(one.call)) return one;
  const [head, tail] = [dropCarriageReturns(one.head), dropCarriageReturns(one.tail)];
  const dropped = (one.head.length - head.length) / '\\u000d'.length;
  return { ...one, head, tail, bytes: one.bytes - dropped };
}

/** The logs of several pods are separated by `---`, and a line must stay with its own pod. */
const collapseLines = (text: string, call: Call | null): string =>
  isContainerLog(call)
    ? text
        .split('\n---\n')
        .map((log) => collapseLogLines(log, true))
        .join('\n---\n')
    : collapseLogLines(collapseHealthChecks(text));

function collapseExcerpt(one: Evidence): Evidence {
  const head = collapseLines(one.head, one.call);
  return { ...one, head, bytes: one.bytes - Buffer.byteLength(one.head) + Buffer.byteLength(head) };
}
