import { transformJSONSchema } from '@anthropic-ai/sdk/lib/transform-json-schema';
import type { Tool } from '@anthropic-ai/sdk/resources/messages';
import * as z from 'zod';
import { MAX_PATCH_CHARACTERS } from '../../domain/approval/patch.js';
import type { StepDraft } from '../../domain/approval/proposal.js';
import type { HypothesisUpdate } from '../../domain/diagnosis/hypothesis.js';
import { MAX_CALLS_PER_QUERY, MAX_WAIT_MS, type NextStep } from '../../domain/diagnosis/next-step.js';
import { type Call, encodeQueryValues } from '../../domain/diagnosis/query.js';
import { type EvidenceId, parseTicketId, type TicketId } from '../../domain/ids.js';
import { SOURCE_HOST } from '../../policy/readers/git.js';
import type { Catalogue } from './catalogue.js';
import { parseIgnoringCase } from './parse-ignoring-case.js';

/** The request in a model's tool call, after schema validation. */
export type ToolRequest =
  | { readonly kind: 'next'; readonly step: NextStep }
  | { readonly kind: 'update'; readonly updates: readonly HypothesisUpdate[] }
  | { readonly kind: 'read'; readonly read: EvidenceRead };

/** A request to read evidence. `from` and `to` are inclusive, 1-based line numbers. */
export interface EvidenceRead {
  readonly id: EvidenceId;
  readonly range: { readonly from: number; readonly to: number } | null;
  /** Selects only lines that contain this text, ignoring case. */
  readonly grep: string | null;
}

/** The tools available to one agent for one subject. */
export interface Toolbox {
  /** Tool definitions in the API format. They are strict and in a stable order. */
  readonly definitions: readonly Tool[];
  /**
   * Validates input against the schema from which its tool was defined. A `wrong` result contains an error message for
   * the model.
   */
  parseCall(name: string, input: unknown): ToolRequest | { readonly kind: 'wrong'; readonly words: string };
}

interface ToolSpec {
  readonly description: string;
  readonly schema: z.ZodType;
  readonly toRequest: (input: never) => ToolRequest;
}

export function createToolbox(catalogue: Catalogue): Toolbox {
  const specs = new Map<string, ToolSpec>(Object.entries(buildToolSpecs(catalogue)));
  const definitions = [...specs].map(([name, { description, schema }]): Tool => {
    const { type: _, ...json } = transformJSONSchema(z.toJSONSchema(schema, { io: 'input' }) as never);
    return { name, description, strict: true, input_schema: { ...json, type: 'object' } };
  });
  return {
    definitions,
    parseCall(name, input) {
      const spec = specs.get(name);
      if (!spec)
        return { kind: 'wrong', words: `unknown tool ${name}; available tools: ${[...specs.keys()].join(', ')}` };
      const parsed = parseIgnoringCase(spec.schema, input);
      return parsed.success
        ? spec.toRequest(parsed.data as never)
        : { kind: 'wrong', words: `${name}: ${formatValidationErrors(parsed.error)}` };
    },
  };
}

/** Maximum number of locations listed for one validation error. */
const MAX_ERROR_PATHS = 3;

/** Lists each distinct validation error once, with its locations, because many updates often share the same mistake. */
function formatValidationErrors({ issues }: z.ZodError): string {
  const locations = new Map<string, string[]>();
  for (const { message, path } of issues)
    locations.set(message, [...(locations.get(message) ?? []), z.core.toDotPath(path)]);
  return [...locations]
    .map(([message, at]) => {
      const more = at.length > MAX_ERROR_PATHS ? ` and ${at.length - MAX_ERROR_PATHS} more` : '';
      return `${message} (at ${at.slice(0, MAX_ERROR_PATHS).join(', ') || 'the top level'}${more})`;
    })
    .join('; ');
}

const Text = z.string().trim().min(1).max(2_000);
const Line = z.string().trim().min(1).max(400);
const Target = z.string().trim().min(1).max(100);
const EvidenceIdText = z
  .string()
  .regex(/^e[1-9][0-9]*$/)
  .transform((id) => id as EvidenceId);

const TicketIdText = z
  .string()
  .refine((text) => parseTicketId(text) !== null, { error: 'must be a ticket ID such as `tikv/7`' })
  .transform((id) => id as TicketId);

function buildToolSpecs(catalogue: Catalogue) {
  const Cause = z.strictObject({
    class: oneOf([...catalogue.causes.map((cause) => cause.class), 'other']),
    target: Target,
  });
  const Shell = z.strictObject({
    kind: z.literal('shell'),
    host: oneOf(catalogue.hosts),
    command: Text.describe('a single line, as typed in a shell'),
  });
  const Http = z.strictObject({
    kind: z.literal('http'),
    api: oneOf(catalogue.apis),
    node: z.string().nullable().describe('the member to query; null for any member that responds'),
    path: z.string().regex(/^\//).max(1_000),
  });
  const Update = z.strictObject({
    cause: Cause,
    claim: Line,
    status: z.enum(['open', 'supported', 'refuted']),
    confidence: z.number().min(0).max(1),
    for: z.array(EvidenceIdText),
    against: z.array(EvidenceIdText),
    because: Line,
  });
  const actions = catalogue.actions.map((action) => action.name);
  const Command = z.strictObject({
    kind: z.literal('call'),
    describe: Line,
    host: oneOf(catalogue.hosts),
    command: Text,
    target: Target,
  });
  const Patch = z
    .strictObject({
      kind: z.literal('patch'),
      describe: Line,
      revision: z.string().regex(/^[0-9a-f]{7,64}$/),
      diff: z.string().min(1).max(MAX_PATCH_CHARACTERS),
      target: Target,
    })
    .describe('a source change in `git diff` format, against the running revision; must be the only step in its plan');
  const Step = z.discriminatedUnion('kind', [
    Command,
    ...(actions.length > 0
      ? [z.strictObject({ kind: z.literal('action'), action: oneOf(actions), target: Target })]
      : []),
    ...(catalogue.hosts.includes(SOURCE_HOST) ? [Patch] : []),
  ]);
  const Proposal = z.strictObject({
    title: Line,
    cause: Cause,
    evidence: z.array(EvidenceIdText).min(1),
    test: z
      .strictObject({ evidence: EvidenceIdText, wouldHaveRefuted: Line })
      .describe(
        'a completed query (not the cluster state) that the hypothesis cites and that could have shown a different cause',
      ),
    alternative: z
      .strictObject({ cause: Cause, why: Line })
      .describe('another hypothesis on this ticket, with evidence cited for or against it'),
    effect: Line,
    risk: Line,
    steps: z.array(Step).min(1).max(8),
  });
  const Conclude = z.strictObject({
    conclusion: z.enum(['transient', 'expected', 'duplicate', 'monitoring-fault']),
    why: Line,
    evidence: z.array(EvidenceIdText).min(1),
    expectation: z
      .enum(['planned-stop', 'cold-start', 'even-by-score'])
      .nullable()
      .describe('required for `expected`; otherwise null'),
    of: TicketIdText.nullable().describe(
      'for `duplicate`, the other ticket, such as `tikv/7`, which takes over these symptoms. It is either an older ticket about the same target, or about the target of a supported hypothesis of this ticket. Otherwise null',
    ),
  });

  return {
    update_hypotheses: defineTool({
      description: 'Updates the hypotheses. Creates one for any cause that has none yet.',
      schema: z.strictObject({ updates: z.array(Update).min(1).max(12) }),
      toRequest: ({ updates }) => ({ kind: 'update', updates }),
    }),
    read_evidence: defineTool({
      description: 'Shows the text of one piece of evidence: a range of lines, or the lines that contain a given text.',
      schema: z.strictObject({
        id: EvidenceIdText,
        range: z.strictObject({ from: z.int().min(1), to: z.int().min(1) }).nullable(),
        grep: z.string().min(1).max(200).nullable(),
      }),
      toRequest: (read) => ({ kind: 'read', read }),
    }),
    look: defineTool({
      description: `Runs up to ${MAX_CALLS_PER_QUERY} read-only queries in parallel.`,
      schema: z.strictObject({
        why: Line,
        calls: z
          .array(z.discriminatedUnion('kind', [Shell, Http]))
          .min(1)
          .max(MAX_CALLS_PER_QUERY),
      }),
      toRequest: ({ why, calls }) => toStepRequest({ kind: 'look', why, calls: calls.map(toCall) }),
    }),
    wait: defineTool({
      description:
        'Waits, when only time can settle the question. The wait ends early if the violations change or a person responds.',
      schema: z.strictObject({
        why: Line,
        seconds: z
          .int()
          .min(1)
          .max(MAX_WAIT_MS / 1000),
      }),
      toRequest: ({ why, seconds }) => toStepRequest({ kind: 'wait', why, forMs: seconds * 1000 }),
    }),
    propose: defineTool({
      description:
        'Proposes a repair for the leading hypothesis. Policy decides whether it runs, and may require approval from a person.',
      schema: Proposal,
      toRequest: ({ steps, ...proposal }) =>
        toStepRequest({ kind: 'propose', proposal: { ...proposal, steps: steps.map(toStepDraft) } }),
    }),
    ask: defineTool({
      description: 'Asks a person a question that no query can answer. The ticket waits for the reply.',
      schema: z.strictObject({ question: Text }),
      toRequest: ({ question }) => toStepRequest({ kind: 'ask', question }),
    }),
    conclude: defineTool({
      description: 'Closes the ticket because nothing needs repair. Medic checks this claim in code.',
      schema: Conclude,
      toRequest: ({ expectation, of, ...step }) =>
        toStepRequest({
          kind: 'conclude',
          ...step,
          ...(expectation === null ? {} : { expectation }),
          ...(of === null ? {} : { of }),
        }),
    }),
    escalate: defineTool({
      description:
        'Hands the ticket off to a person. State what is wrong, what is ruled out, and what would determine the cause.',
      schema: z.strictObject({ why: Text }),
      toRequest: ({ why }) => toStepRequest({ kind: 'escalate', why }),
    }),
  };
}

/** Ties the handler's input type to its schema. */
function defineTool<S extends z.ZodType>(tool: {
  readonly description: string;
  readonly schema: S;
  readonly toRequest: (input: z.output<S>) => ToolRequest;
}): ToolSpec {
  return tool as ToolSpec;
}

const toStepRequest = (step: NextStep): ToolRequest => ({ kind: 'next', step });

/**
 * Builds an enum of names. An enum cannot be empty, so an empty list, such as a subject without hosts, gets a
 * placeholder that matches nothing.
 */
const oneOf = (names: readonly string[]) => z.enum([...(names.length > 0 ? names : ['none'])] as [string, ...string[]]);

function toCall(
  call:
    | { kind: 'shell'; host: string; command: string }
    | { kind: 'http'; api: string; node: string | null; path: string },
): Call {
  if (call.kind === 'shell') return call;
  const { node, path, ...rest } = call;
  return { ...rest, path: encodeQueryValues(path), method: 'GET', ...(node === null ? {} : { node }) };
}

function toStepDraft(
  step:
    | { kind: 'action'; action: string; target: string }
    | { kind: 'call'; describe: string; host: string; command: string; target: string }
    | { kind: 'patch'; describe: string; revision: string; diff: string; target: string },
): StepDraft {
  if (step.kind === 'action') return step;
  if (step.kind === 'patch') {
    const { revision, diff, ...rest } = step;
    return { ...rest, patch: { revision, diff: diff.endsWith('\n') ? diff : `${diff}\n` } };
  }
  const { describe, host, command, target } = step;
  return { kind: 'call', describe, call: { kind: 'shell', host, command }, target };
}
