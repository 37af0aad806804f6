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
  const hint = { words: `hint ${id} TEXT`, what: 'say what you know or did; Medic continues from there' };
  const close = { words: `close ${id} --reason TEXT`, what: 'close the ticket' };
  if (isClosed(phase)) return [timeline];
  if (taken) return [hint, close, timeline];
  if (phase === 'escalated')
    return [hint, { words: `take ${id} --reason TEXT`, what: 'take over; Medic only monitors' }, close, timeline];
  if (phase === 'awaiting-approval')
    return [
      { words: `decide ${id}`, what: 'review the facts and decide' },
      { words: `approve ${id} --reason TEXT`, what: 'run the plan' },
      { words: `deny ${id} --reason TEXT`, what: 'Medic tries something else' },
    ];
  return [{ words: `watch ${id}`, what: 'follow its progress' }, hint];
}
