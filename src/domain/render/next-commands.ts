import { isClosed } from '../ticket/phases.js';
import type { Ticket } from '../ticket/ticket.js';

/** A command, as typed after `medic`, and its purpose. */
export interface NextCommand {
  readonly words: string;
  readonly what: string;
}

/** Returns the commands that currently apply to a ticket, most likely first. */
export function listNextCommands({ id, phase, taken }: Pick<Ticket, 'id' | 'phase' | 'taken'>): readonly NextCommand[] {
  const timeline = { words: `timeline ${id}`, what: 'show the full history' };
  const hint = { words: `hint ${id} TEXT`, what: 'add what you know or did, and let Medic continue' };
  const close = { words: `close ${id} --reason TEXT`, what: 'close the ticket' };
  if (isClosed(phase)) return [timeline];
  if (taken) return [hint, close, timeline];
  if (phase === 'escalated')
    return [
      hint,
      { words: `take ${id} --reason TEXT`, what: 'take over the ticket; Medic keeps monitoring' },
      close,
      timeline,
    ];
  if (phase === 'awaiting-approval')
    return [
      { words: `decide ${id}`, what: 'review the facts and decide' },
      { words: `approve ${id} --reason TEXT`, what: 'run the plan' },
      { words: `deny ${id} --reason TEXT`, what: 'reject the plan; Medic tries another' },
    ];
  return [{ words: `watch ${id}`, what: "follow the ticket's progress" }, hint];
}
