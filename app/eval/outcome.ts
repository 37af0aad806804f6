import { type ExpectedOutcome, TYPED_CHANGES } from '../../chaos/protocol.js';
import { formatCause } from '../../src/domain/diagnosis/cause.js';
import { msBetween } from '../../src/domain/ids.js';
import { isClosed, type Phase } from '../../src/domain/ticket/phases.js';
import type { TimelineEvent } from '../../src/domain/ticket/timeline.js';
import type { TicketStatus } from '../../workflows/contract.js';
import type { TicketRepository } from '../client/ticket-repository.js';
import { type InjectedFault, NO_TICKET_OUTCOME, type Outcome } from './operator.js';
import type { OperatorClaim } from './scoring/verdict.js';

const WAITING_PHASES: readonly string[] = ['escalated', 'awaiting-approval'];
export const isClosedOrWaiting = ({ phase }: TicketStatus): boolean =>
  isClosed(phase as Phase) || WAITING_PHASES.includes(phase);

/** Checks whether a ticket's pending plan is the repair that a person is expected to approve for this fault. */
export function isExpectedPlan({ pending }: TicketStatus, rightEnd: ExpectedOutcome): boolean {
  const expected = rightEnd.kind === 'repaired' ? rightEnd.afterApprovalOf : undefined;
  return pending?.proposal.steps.every(({ action, change }) => (change ? TYPED_CHANGES : action) === expected) ?? false;
}

/**
 * Derives a trial's outcome from its tickets. One fault may open several tickets, so a main ticket is chosen. In order
 * of preference, it is the ticket that ran an action, an escalated ticket, or the first ticket.
 */
export async function deriveOutcome(
  tickets: readonly TicketStatus[],
  { repository, about }: { readonly repository: TicketRepository; readonly about: InjectedFault },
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
  const since = (event: TimelineEvent | undefined) => (event ? Math.max(0, msBetween(about.since, event.at)) : null);
  const sum = (getValue: (status: TicketStatus) => number) =>
    tickets.reduce((total, status) => total + getValue(status), 0);
  return {
    claim: {
      end: classifyTicketEnd(leading),
      cause,
      ...(otherCauses.length > 0 && { otherCauses }),
      ...(trails.flat().some((event) => event.type === 'thought' && event.isFallback) && { usedFallback: true }),
      symptoms: [...new Set(trails.flatMap(listSymptoms))],
      acts: sum(({ spent }) => spent.acts),
    },
    work: {
      detectMs: since(events.find(({ type }) => type === 'filed')),
      repairMs: since(events.findLast((event) => event.type === 'acted' && event.outcome === 'ok')),
      provenMs: since(events.findLast((event) => event.type === 'proof' && event.result === 'healthy')),
      queries: sum(({ spent }) => spent.looks),
      tokens: sum(({ spent }) => spent.tokens),
      usd: sum(({ spent }) => spent.usd),
      tickets: ids,
    },
  };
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
  return WAITING_PHASES.includes(phase) ? 'handed-over' : 'open';
}
