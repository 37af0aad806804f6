import type { ContentBlockParam, Message, MessageParam } from '@anthropic-ai/sdk/resources/messages';
import type { HypothesisUpdate } from '../../domain/diagnosis/hypothesis.js';
import type { NextStep } from '../../domain/diagnosis/next-step.js';
import { MedicError } from '../../domain/errors.js';
import { toOneLine } from '../../domain/text/plain-text.js';
import { ModelFailure } from '../model-failure.js';
import type { ReasonerTools } from '../reasoner.js';
import { type ParsedResponse, parseModelResponse } from './response.js';
import { splitLines } from './select-lines.js';
import type { EvidenceRead, Toolbox } from './tools.js';
import { EMPTY_RESPONSE_BLOCK } from './transcript.js';
import { markUntrusted } from './untrusted.js';

const MAX_READ_CHARS = 8_000;

/** Returns the requested lines, numbered and marked as untrusted, or explains why there are none. */
export async function readEvidence({ id, range, grep }: EvidenceRead, body: ReasonerTools['body']): Promise<string> {
  const text = await tryReadBody(id, body);
  if (text.kind === 'unreadable') return text.message;
  const all = splitLines(text.body).map((line, index) => ({ number: index + 1, line }));
  const wanted = all
    .filter(({ number }) => range === null || (number >= range.from && number <= range.to))
    .filter(({ line }) => grep === null || line.toLowerCase().includes(grep.toLowerCase()));
  if (wanted.length === 0) return `${id} has ${all.length} lines, and none match your request.`;
  const { shown, left } = truncateLines(wanted.map(({ number, line }) => `${number}: ${line}`));
  const rest = left === 0 ? '' : `\n${left} more lines: narrow the request with a range or a search text.`;
  return `${id}, ${wanted.length} of ${all.length} lines:\n${markUntrusted(shown.join('\n'), id)}${rest}`;
}

export async function tryReadBody(id: EvidenceRead['id'], body: ReasonerTools['body']) {
  try {
    return { kind: 'body', body: await body(id) } as const;
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    return { kind: 'unreadable', message: `${id} cannot be read: ${error.message}` } as const;
  }
}

function truncateLines(lines: readonly string[]): { shown: readonly string[]; left: number } {
  let remainingChars = MAX_READ_CHARS;
  const end = lines.findIndex((line) => {
    remainingChars -= line.length + 1;
    return remainingChars < 0;
  });
  const shown = end === -1 ? lines : lines.slice(0, Math.max(end, 1));
  return { shown, left: lines.length - shown.length };
}

export const MAX_READS = 6;
/** An invalid response is sent back with its error this many times before the ticket is escalated. */
export const MAX_CORRECTIONS = 2;
/** Maximum number of times that a truncated response is continued. The token limit doubles each time. */
export const MAX_CONTINUATIONS = 3;

/** Maximum number of responses in one turn that are discarded and requested again. */
export const MAX_DISCARDS = 2;

/**
 * After any other reason, such as `schema_enforcement_failed`, a tool call may be incomplete and still look valid. Some
 * gateways give no reason.
 */
const USABLE_STOPS: readonly Message['stop_reason'][] = ['tool_use', 'end_turn', 'stop_sequence', 'max_tokens', null];

export interface ExchangeOptions {
  readonly opening: readonly MessageParam[];
  readonly toolbox: Toolbox;
  readonly body: ReasonerTools['body'];
  /** The usual output token limit is multiplied by `tokenMultiplier`. */
  readonly requestResponse: (messages: readonly MessageParam[], tokenMultiplier: number) => Promise<Message>;
}

export interface ExchangeResult {
  readonly step: NextStep;
  readonly updates: readonly HypothesisUpdate[];
  /** All messages of the turn, starting with the opening messages. */
  readonly messages: readonly MessageParam[];
  /** IDs of the tool calls in the last response. The next turn must supply their results. */
  readonly open: readonly string[];
  /** Says which queries of the step were left out. The next turn tells the model. */
  readonly skipped?: string;
}

/** Runs one turn. The model may read evidence and correct invalid responses a limited number of times. */
export async function runExchange({
  opening,
  toolbox,
  body,
  requestResponse,
}: ExchangeOptions): Promise<ExchangeResult> {
  const messages: MessageParam[] = [...opening];
  const updates: HypothesisUpdate[] = [];
  let reads = 0;
  let returns = 0;
  let cuts = 0;
  const requestUsable = discardUnusable(requestResponse);
  for (;;) {
    const message = await requestUsable(messages, 2 ** cuts);
    messages.push({ role: 'assistant', content: toAssistantContent(message) });
    const reading = parseModelResponse(message, toolbox);
    if (reading.kind !== 'invalid') updates.push(...reading.updates);
    if (reading.kind === 'decided')
      return { step: reading.step, skipped: reading.skipped, updates, messages, open: listToolUseIds(message) };

    if (reading.kind === 'cut') {
      if (cuts === MAX_CONTINUATIONS)
        return { step: TRUNCATED_ESCALATION, updates, messages, open: listToolUseIds(message) };
      cuts += 1;
      messages.push({ role: 'user', content: [...reading.results] });
      continue;
    }
    const isReturn = reading.kind !== 'reads' || reads + reading.reads.length > MAX_READS;
    if (isReturn && returns === MAX_CORRECTIONS)
      return { step: buildEscalation(reading), updates, messages, open: listToolUseIds(message) };
    if (isReturn) returns += 1;
    const results = reading.kind === 'reads' ? await answerReads(reading, reads, body) : reading.results;
    if (reading.kind === 'reads') reads += reading.reads.length;
    const hint: ContentBlockParam[] = reading.kind === 'undecided' ? [{ type: 'text', text: NEXT_STEP_REMINDER }] : [];
    messages.push({ role: 'user', content: [...results, ...hint] });
  }
}

function discardUnusable(requestResponse: ExchangeOptions['requestResponse']): ExchangeOptions['requestResponse'] {
  let discards = 0;
  return async (...request) => {
    for (; ; discards += 1) {
      const message = await requestResponse(...request);
      const { model, stop_reason: stop = null } = message;
      if (USABLE_STOPS.includes(stop)) return message;
      if (stop === 'refusal') throw new ModelFailure('refusal', `${model} declined to answer`);
      if (stop === 'model_context_window_exceeded')
        throw new ModelFailure('final', `${model}: the conversation is larger than its context window`);
      if (discards === MAX_DISCARDS)
        throw new ModelFailure(
          'final',
          `${model}: ${discards + 1} responses were unusable; the last stopped with ${toOneLine(String(stop), 60)}`,
        );
    }
  };
}

const NEXT_STEP_REMINDER = 'Now give exactly one next step.';

type ReadRequests = Extract<ParsedResponse, { kind: 'reads' }>;

async function answerReads(
  { reads, results }: ReadRequests,
  read: number,
  body: ReasonerTools['body'],
): Promise<readonly ContentBlockParam[]> {
  const answers = await Promise.all(
    reads.map(async (one, index): Promise<ContentBlockParam> => {
      const isOver = read + index >= MAX_READS;
      const content = isOver ? NO_MORE_READS : await readEvidence(one.read, body);
      return { type: 'tool_result', tool_use_id: one.toolUse, content, is_error: isOver };
    }),
  );
  return [...answers, ...results];
}

const NO_MORE_READS = `You have used all ${MAX_READS} evidence reads for this turn. Decide now.`;

const TRUNCATED_ESCALATION: NextStep = {
  kind: 'escalate',
  why: `the model's response was cut off ${MAX_CONTINUATIONS + 1} times: raise \`maxTokens\` in the models file`,
};

function buildEscalation(reading: Exclude<ParsedResponse, { kind: 'decided' | 'cut' }>): NextStep {
  const failureText =
    reading.kind === 'invalid'
      ? reading.words
      : 'the model kept reading evidence or updating hypotheses and gave no next step';
  return {
    kind: 'escalate',
    why: `the model gave ${MAX_CORRECTIONS + 1} unusable responses; last error: ${failureText}`,
  };
}

/**
 * Prepares a response's content, including thinking blocks, to be sent back to the API as part of the conversation. The
 * API rejects blank text blocks, so they are dropped. It also rejects content that is empty or ends in a thinking
 * block, so placeholder text is appended in those cases.
 */
function toAssistantContent(message: Message): ContentBlockParam[] {
  const content = message.content.filter((block) => block.type !== 'text' || /\S/.test(block.text ?? ''));
  const last = content.at(-1)?.type;
  const isOpen = last === undefined || last === 'thinking' || last === 'redacted_thinking';
  return [...(content as ContentBlockParam[]), ...(isOpen ? [EMPTY_RESPONSE_BLOCK] : [])];
}

const listToolUseIds = ({ content }: Message): string[] =>
  content.flatMap((block) => (block.type === 'tool_use' ? [block.id] : []));
