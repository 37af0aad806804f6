import type { Ticket } from '../ticket/ticket.js';

/** Who or what goes on with it: `a person`, `the reasoner`, `the gate: frozen by ana`; `-` for a closed one. */
export function waitsFor(ticket: Ticket): string {
  const { phase, pending, taken } = ticket;
  switch (phase) {
    case 'awaiting-approval':
      return `you, until ${pending?.expiresAt ?? 'answered'}`;
    case 'escalated':
      return taken ? `${taken.by}, who took it` : 'a person';
    case 'verifying':
      return 'the proof';
    case 'remediating':
    case 'undoing':
      return shutGate(ticket) ?? 'a command';
    case 'investigating':
      return timeToPass(ticket) ?? 'the reasoner';
    case 'filed':
    case 'proposing':
      return 'the reasoner';
    case 'resolved':
    case 'no-fault':
    case 'self-cleared':
    case 'aborted':
    case 'closed-by-person':
    case 'duplicate':
      return '-';
  }
}

/** Until when the reasoner waits; `null`: it does not. */
function timeToPass({ trail }: Ticket): string | null {
  const last = trail.events.at(-1);
  return last?.type === 'waited' ? `time to pass, until ${last.until}` : null;
}

/** Why the next step may not begin yet; `null`: nothing holds it. */
function shutGate({ trail }: Ticket): string | null {
  const last = trail.events.findLast(({ type }) => type === 'gate' || type === 'moved');
  return last?.type === 'gate' && !last.granted ? `the gate: ${last.reason}` : null;
}
