import { canonical } from '../../../src/domain/canonical.js';
import type { EvidenceId } from '../../../src/domain/ids.js';
import type { TimelineEvent } from '../../../src/domain/ticket/trail.js';
import type { EvidenceStore } from '../../../src/evidence/store.js';
import { type AnswersDeps, createAnswers } from './answers.js';
import type { Answers } from './asked.js';
import { type Played, type PlayOptions, play } from './play.js';
import { type Recording, getServiceType } from './recording.js';
import { replaceEvidence } from './replaced.js';
import type { Sandboxes } from './sandbox.js';
import { createThinker, type ThinkerOptions } from './thinker.js';

export interface WhatIfOptions extends Pick<PlayOptions, 'turn' | 'answer'> {
  readonly sandboxes: Sandboxes;
  readonly recording: Recording;
  /** The ticket's original timeline, or `null` if only its history is available. */
  readonly trail: readonly TimelineEvent[] | null;
  /** Replacement bodies for the ticket's evidence. */
  readonly bodies: ReadonlyMap<EvidenceId, string>;
  /** Store with the ticket's evidence bodies. Replacement bodies are written to it too. */
  readonly evidence: EvidenceStore;
  readonly thinking: Omit<ThinkerOptions, 'evidence' | 'run'>;
  readonly rule: AnswersDeps['rule'];
  /** Values to redact wherever they appear. */
  readonly secrets: readonly string[];
  /** Identifies the caller in budget reservations. */
  readonly run: string;
}

export interface WhatIf extends Played {
  /** Events shared by both timelines, from the start of the turn until they diverge. */
  readonly common: readonly TimelineEvent[];
  /** Recorded events after the divergence. */
  readonly recorded: readonly TimelineEvent[];
  /** Events that would have happened instead. */
  readonly now: readonly TimelineEvent[];
  /** Notes for the user about how the answers were obtained. */
  readonly notes: readonly string[];
  readonly usd: number;
}

/**
 * Reruns a recorded ticket from one of its turns with different inputs, and compares the result with what originally
 * happened.
 */
export async function whatIf(options: WhatIfOptions): Promise<WhatIf> {
  const { recording, turn, evidence } = options;
  const notes = new Set<string>();
  const thinker = createThinker({ ...options.thinking, evidence, run: options.run });
  const { id: ticket } = recording.input.filing;
  const { times } = recording.input;
  const service = getServiceType(recording.input);
  const replaced = await replaceEvidence({ ...options, facts: recording.facts, ticket, times, service });
  const answers = createAnswers({
    ...options,
    facts: recording.facts,
    replaced,
    thinker,
    times,
    service,
    note: (words) => notes.add(words),
  });
  const was = await playAndCollectEvents(options, { answers: AS_RECORDED, answer: null });
  const is = await playAndCollectEvents(options, { answers, answer: options.answer });
  if (was.end.divergence) notes.add(`the present code goes another way by itself, in turn ${was.end.divergence.turn}`);
  const story = was.end.divergence && options.trail ? options.trail : was.events;
  return {
    ...parted(story.filter(isNarrativeEvent), is.events.filter(isNarrativeEvent), turn),
    ...is.end,
    notes: [...notes],
    usd: thinker.spent,
  };
}

const AS_RECORDED: Answers = {
  before: ({ recorded, name }) => recorded ?? missing(name),
  reply: async ({ recorded, name }) =>
    recorded ? { kind: 'resolved', resolution: recorded } : { kind: 'missing', what: name },
};

function missing(name: string): never {
  throw new Error(`${name} stands before the turn and is not recorded`);
}

async function playAndCollectEvents(
  { recording: { scripts }, turn, sandboxes }: WhatIfOptions,
  how: Pick<PlayOptions, 'answers' | 'answer'>,
) {
  const events: TimelineEvent[] = [];
  const end = await play({ ...how, turn, scripts, sandboxes, tell: (event) => events.push(event) });
  return { events, end };
}

/** Excludes events that only say where files were written, which is not part of what happened. */
const isNarrativeEvent = ({ type }: TimelineEvent): boolean => type !== 'archived' && type !== 'drafted';

function parted(was: readonly TimelineEvent[], is: readonly TimelineEvent[], turn: number) {
  const from = Math.max(
    0,
    was.findIndex((event) => event.type === 'turn' && event.turn === turn),
  );
  const differs = is.findIndex((event, i) => canonical(event) !== canonical(was[i] ?? null));
  const end = differs === -1 ? Math.min(is.length, was.length) : differs;
  return { common: is.slice(from, end), recorded: was.slice(Math.max(from, end)), now: is.slice(Math.max(from, end)) };
}
