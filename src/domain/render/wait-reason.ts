import { getGapEnd, isBetweenEpisodes } from '../episodes/gaps.js';
import { isAwaitingAlerts } from '../ticket/alerts.js';
import type { Ticket } from '../ticket/ticket.js';

/** Such as `a person` or `clearance to run the next step: frozen by ana`, or `-` for a closed ticket. */
export function describeWaitReason(ticket: Ticket): string {
  const { phase, pending, taken } = ticket;
  switch (phase) {
    case 'awaiting-approval':
      return `your decision, until ${pending?.expiresAt ?? 'answered'}`;
    case 'escalated':
      return taken ? `${taken.by}, who took over` : 'a person';
    case 'verifying':
      if (ticket.gitWait) return `the ${ticket.gitWait.awaits} of the published repair, until ${ticket.gitWait.until}`;
      return isAwaitingAlerts(ticket) ? 'an alert to resolve' : 'verification';
    case 'remediating':
    case 'undoing':
      return describeClosedGate(ticket) ?? 'a command to finish';
    case 'investigating':
      if (isBetweenEpisodes(ticket)) return `the symptoms to stay away, until ${getGapEnd(ticket)}`;
      if (ticket.incident?.isQueued) return 'its turn, while other alerts are investigated';
      return (
        ticket.incident?.lead?.ticket ?? describeUpstreamWait(ticket) ?? describeReasonerWait(ticket) ?? 'a diagnosis'
      );
    case 'filed':
    case 'proposing':
      return 'a diagnosis';
    case 'resolved':
    case 'no-fault':
    case 'self-cleared':
    case 'aborted':
    case 'closed-by-person':
    case 'duplicate':
      return '-';
  }
}

function describeUpstreamWait({ upstream, subject }: Ticket): string | null {
  if (upstream?.state === 'down') return `${upstream.service} to recover`;
  return upstream?.state === 'recovering' ? `${subject} to recover after ${upstream.service}` : null;
}

function describeReasonerWait({ trail }: Ticket): string | null {
  const last = trail.events.at(-1);
  return last?.type === 'waited' ? `a timer, until ${last.until}` : null;
}

/** Returns the reason that the next step cannot start yet, or `null` if nothing blocks it. */
function describeClosedGate({ trail }: Ticket): string | null {
  const last = trail.events.findLast(({ type }) => type === 'gate' || type === 'moved');
  return last?.type === 'gate' && !last.granted ? `clearance to run the next step: ${last.reason}` : null;
}
