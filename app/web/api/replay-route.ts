import * as z from 'zod';
import type { TicketId } from '../../../src/domain/ids.js';
import { SETBACK_KINDS } from '../../../src/domain/replay/setback.js';
import type { ReplaySummary } from '../../../src/domain/replay/summary.js';
import { sanitizeForDisplay } from '../../../src/domain/text/clean.js';
import type { WebDeps } from '../deps.js';
import { defineRoute, getTicketParam, TICKET_PATH } from './route.js';
import { Lines, listOf, named } from './schema-parts.js';

export const ReplayQuery = z.object({
  turn: z.coerce.number().int().min(1).max(10_000).default(1).describe('The first turn that the rules decide again.'),
});

const Ending = named(
  'ReplayEnding',
  z.object({ phase: z.string().nullable().describe('Null if the ending is not known.'), text: z.string() }),
);

const Decision = named(
  'ReplayDecision',
  z.object({
    by: z.string().nullable().describe("`rules` or a model's name. Null if the turn ended without a decision."),
    cause: z.object({ name: z.string(), claim: z.string() }).nullable(),
    decision: z.string(),
    brief: z.string().describe('The decision, without a long list of possible causes.'),
    results: Lines,
  }),
);

const Replay = named(
  'Replay',
  z.object({
    ticket: z.string(),
    from: z.number().int(),
    warning: z.string().nullable(),
    verdict: z.enum(['same', 'different', 'unknown']),
    headline: z.string(),
    recorded: Ending,
    now: Ending,
    setback: z
      .object({
        turn: z.number().int(),
        kind: z.enum(SETBACK_KINDS),
        text: z.string(),
        errors: listOf(z.object({ source: z.string(), text: z.string() })),
      })
      .nullable()
      .describe('Where the recorded investigation first went wrong.'),
    missingTurns: z.string().nullable().describe('Why `turns` does not start at turn 1.'),
    turns: listOf(
      z.object({
        turn: z.number().int(),
        change: z.enum(['kept', 'same', 'different', 'unknown']),
        recorded: Decision.nullable(),
        now: Decision.nullable(),
      }),
    ),
    caveats: Lines,
  }),
);

export interface ReplayView extends ReplaySummary {
  readonly ticket: TicketId;
  readonly from: number;
}

export async function readReplay(
  { replay, secrets }: Pick<WebDeps, 'replay' | 'secrets'>,
  ticket: TicketId,
  { turn }: z.infer<typeof ReplayQuery>,
): Promise<ReplayView> {
  return { ticket, from: turn, ...sanitizeForDisplay(await replay(ticket, turn), { known: secrets }) };
}

export const REPLAY_ROUTE = defineRoute(
  {
    id: 'replayTicket',
    method: 'get',
    path: `${TICKET_PATH}/replay`,
    summary: "Rerun today's rules on a ticket's recorded evidence, without calling a model or touching a host",
    scope: 'read',
    input: ReplayQuery,
    output: Replay,
  },
  ({ c, deps, input }) => readReplay(deps, getTicketParam(c), input),
);
