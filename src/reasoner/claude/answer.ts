import type { ContentBlock, ContentBlockParam, Message } from '@anthropic-ai/sdk/resources/messages';
import type { HypothesisUpdate } from '../../domain/diagnosis/hypothesis.js';
import { MAX_CALLS_PER_LOOK, type NextStep } from '../../domain/diagnosis/next-step.js';
import type { EvidenceRead, Toolbox } from './tools.js';

/** What one answer of the model comes to. `updates` hold whatever else it asks for. */
export type Reading =
  | { readonly kind: 'decided'; readonly step: NextStep; readonly updates: readonly HypothesisUpdate[] }
  | {
      readonly kind: 'reads';
      readonly reads: readonly { readonly toolUse: string; readonly read: EvidenceRead }[];
      readonly updates: readonly HypothesisUpdate[];
      /** Results for the other tools of the same answer. */
      readonly results: readonly ContentBlockParam[];
    }
  /** Only beliefs were updated: the step is still to come. */
  | {
      readonly kind: 'undecided';
      readonly updates: readonly HypothesisUpdate[];
      readonly results: readonly ContentBlockParam[];
    }
  /** It ended at the limit of one answer before the next step: what was whole is taken, the rest is still to come. */
  | {
      readonly kind: 'cut';
      readonly updates: readonly HypothesisUpdate[];
      readonly results: readonly ContentBlockParam[];
    }
  /** Nothing of it is taken. `words` tell a person, `results` tell the model. */
  | { readonly kind: 'invalid'; readonly words: string; readonly results: readonly ContentBlockParam[] };

/** Reads one answer against the tools that were offered. */
export function readAnswer(message: Message, toolbox: Toolbox): Reading {
  const uses = message.content.filter((block) => block.type === 'tool_use');
  const isCut = message.stop_reason === 'max_tokens';
  if (isCut && (uses.length === 0 || message.content.at(-1)?.type === 'tool_use')) return cut(message, uses, toolbox);
  if (uses.length === 0)
    return invalid(uses, { wrong: [], also: 'no tool was called: answer with tools only, and end in one next step' });
  const asked = uses.map((use) => ({ use, asked: toolbox.read(use.name, use.input) }));
  const wrong = asked.flatMap((one) =>
    one.asked.kind === 'wrong' ? [{ id: one.use.id, words: one.asked.words }] : [],
  );
  const steps = asOneLook(asked.flatMap((one) => (one.asked.kind === 'next' ? [one.asked.step] : [])));
  const tooMany = steps.length > 1 ? `${steps.length} next steps in one answer: give exactly one` : null;
  if (wrong.length > 0) return invalid(uses, { wrong, also: tooMany });

  const reads = asked.flatMap((one) =>
    one.asked.kind === 'read' ? [{ toolUse: one.use.id, read: one.asked.read }] : [],
  );
  const updates = asked.flatMap((one) => (one.asked.kind === 'update' ? one.asked.updates : []));
  const others = asked
    .filter((one) => one.asked.kind !== 'read')
    .map((one) => acknowledged(one.use.id, one.asked.kind));
  if (reads.length > 0) return { kind: 'reads', reads, updates, results: others };
  if (tooMany) return invalid(uses, { wrong: [], also: tooMany });
  const [step] = steps;
  if (step) return { kind: 'decided', step, updates };
  return { kind: 'undecided', updates, results: others };
}

/** Tools are often called side by side: looks that fit into one are one. */
function asOneLook(steps: readonly NextStep[]): readonly NextStep[] {
  const looks = steps.filter((step) => step.kind === 'look');
  const calls = looks.flatMap((look) => look.calls);
  if (looks.length < 2 || looks.length < steps.length || calls.length > MAX_CALLS_PER_LOOK) return steps;
  return [{ kind: 'look', why: looks.map(({ why }) => why).join('; '), calls }];
}

type ToolUse = Extract<ContentBlock, { type: 'tool_use' }>;

/** The last tool call may be half: it is asked for again, as is a step before it, which may depend on it. */
function cut({ usage }: Message, uses: readonly ToolUse[], toolbox: Toolbox): Reading {
  const words = `Your answer was cut at ${usage.output_tokens} tokens.`;
  if (uses.length === 0) {
    const goOn = `${words} What you thought stands: go on from there, and end in one next step.`;
    return { kind: 'cut', updates: [], results: [{ type: 'text', text: goOn }] };
  }
  const read = uses.slice(0, -1).map((use) => ({ use, asked: toolbox.read(use.name, use.input) }));
  const whole = new Set(read.flatMap(({ use, asked }) => (asked.kind === 'update' ? [use.id] : [])));
  const results = uses.map((use) =>
    whole.has(use.id)
      ? acknowledged(use.id, 'update')
      : failed(use.id, `${words} Not taken: send this one again, whole.`),
  );
  return { kind: 'cut', updates: read.flatMap(({ asked }) => (asked.kind === 'update' ? asked.updates : [])), results };
}

interface Faults {
  /** Of single tool calls. */
  readonly wrong: readonly { readonly id: string; readonly words: string }[];
  /** Of the answer as a whole. */
  readonly also: string | null;
}

/** Every tool call has to be answered, so the good ones of a wrong answer are told that they were not taken. */
function invalid(uses: readonly ToolUse[], { wrong, also }: Faults): Reading {
  const own = new Map(wrong.map((one) => [one.id, one.words]));
  const words = [...own.values(), ...(also ? [also] : [])].join('; ');
  const others = own.size > 0 ? `Not taken: this answer was wrong (${words}). Send all again.` : words;
  const results = uses.map((use) => failed(use.id, own.get(use.id) ?? others));
  return { kind: 'invalid', words, results: results.length > 0 ? results : [{ type: 'text', text: words }] };
}

const failed = (id: string, words: string): ContentBlockParam => ({
  type: 'tool_result',
  tool_use_id: id,
  is_error: true,
  content: words,
});

const acknowledged = (id: string, kind: string): ContentBlockParam => ({
  type: 'tool_result',
  tool_use_id: id,
  content: kind === 'update' ? 'Noted.' : 'Not taken: you asked to read in the same answer. Decide when you have read.',
});
