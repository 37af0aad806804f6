import { formatCause } from '../../src/domain/diagnosis/cause.js';
import { getLeadingHypothesis } from '../../src/domain/diagnosis/hypotheses.js';
import { type Instant, msBetween } from '../../src/domain/ids.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { TicketStatus } from '../../workflows/contract.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import { type InjectedFault, NO_TICKET_OUTCOME, type Outcome } from './operator.js';
import type { OperatorClaim } from './scoring/verdict.js';
import { isWaiting } from './tickets.js';

/** The main ticket is the one that ran an action, or else an escalated one, or else the first. */
export async function deriveOutcome(
  tickets: readonly TicketStatus[],
  repository: TicketRepository,
  { since, rightEnd }: InjectedFault,
): Promise<Outcome> {
  const leading =
    tickets.find(({ spent }) => spent.acts > 0) ?? tickets.find(({ phase }) => phase === 'escalated') ?? tickets[0];
  if (!leading) return NO_TICKET_OUTCOME;
  const ids = [leading, ...tickets.filter((ticket) => ticket !== leading)].map(({ ticket }) => ticket);
  const trails = await Promise.all(ids.map((id) => repository.timeline(id)));
  const [events = []] = trails;
  const cause = leading.belief?.cause ?? null;
  const proposedFor = trails
    .flat()
    .flatMap((event) => (event.type === 'proposed' ? formatCause(event.proposal.cause) : []));
  const otherCauses = [...new Set(proposedFor)].filter((other) => other !== cause);
  const sum = (getValue: (status: TicketStatus) => number) =>
    tickets.reduce((total, status) => total + getValue(status), 0);
  return {
    claim: {
      end: classifyTicketEnd(leading),
      cause,
      ...(otherCauses.length > 0 && { otherCauses }),
      ...(trails.flat().some((event) => event.type === 'thought' && event.isFallback) && { usedFallback: true }),
      ...(('patterns' in rightEnd || 'describedAs' in rightEnd) && { diagnosis: describeDiagnosis(events) }),
      symptoms: [...new Set(trails.flatMap(listSymptoms))],
      acts: sum(({ spent }) => spent.acts),
    },
    work: {
      ...measureTimes(events, since),
      queries: sum(({ spent }) => spent.looks),
      tokens: sum(({ spent }) => spent.tokens),
      usd: sum(({ spent }) => spent.usd),
      tickets: ids,
    },
  };
}

/** Returns the times at which a ticket was opened, last acted and was verified, or `null` for a stage not reached. */
export function measureTimes(events: readonly TimelineEvent[], start: Instant) {
  const since = (event: TimelineEvent | undefined) => (event ? Math.max(0, msBetween(start, event.at)) : null);
  return {
    detectMs: since(events.find(({ type }) => type === 'filed')),
    repairMs: since(events.findLast((event) => event.type === 'acted' && event.outcome === 'ok')),
    provenMs: since(events.findLast((event) => event.type === 'proof' && event.result === 'healthy')),
  };
}

/** Returns the text of the last supported diagnosis. One that merely lists several changes does not name a cause. */
function describeDiagnosis(events: readonly TimelineEvent[]): string | null {
  const lastTurn = events.findLast((event) => event.type === 'thought');
  const leading = lastTurn && getLeadingHypothesis(lastTurn.board);
  if (leading?.status !== 'supported' || leading.cause.class === 'several-changes') return null;
  return `${leading.cause.class}: ${leading.claim}. ${leading.because.replace(leading.claim, '')}`;
}

/** Lists a ticket's violations up to its first action. Later ones may have been caused by the action. */
function listSymptoms(events: readonly TimelineEvent[]): readonly string[] {
  const acted = events.findIndex(({ type }) => type === 'acted');
  const broken = (acted < 0 ? events : events.slice(0, acted)).flatMap((event) =>
    event.type === 'filed' || event.type === 'sighted' ? event.violations : [],
  );
  return broken.map(({ invariant, target }) => (target ? `${invariant}/${target}` : invariant));
}

function classifyTicketEnd({ phase, proof, fixedBy }: TicketStatus): OperatorClaim['end'] {
  if (fixedBy) return 'handed-over';
  if (phase === 'resolved') return proof?.result === 'healthy' ? 'repaired' : 'open';
  if (phase === 'self-cleared' || phase === 'no-fault') return 'cleared';
  return isWaiting(phase) ? 'handed-over' : 'open';
}
