import { isClosed } from '../ticket/phases.js';
import type { Ticket } from '../ticket/ticket.js';

/** A command, as typed after `medic`, and its purpose. */
export interface NextCommand {
  readonly words: string;
  readonly what: string;
}

/** Returns the commands that currently apply to a ticket, most likely first. */
export function listNextCommands({ id, phase, taken }: Pick<Ticket, 'id' | 'phase' | 'taken'>): readonly NextCommand[] {
  const timeline = { words: `timeline ${id}`, what: 'all that happened' };
  const hint = { words: `hint ${id} TEXT`, what: 'say what you know or did; Medic goes on from there' };
  const close = { words: `close ${id} --reason TEXT`, what: 'end it' };
  if (isClosed(phase)) return [timeline];
  if (taken) return [hint, close, timeline];
  if (phase === 'escalated')
    return [hint, { words: `take ${id} --reason TEXT`, what: 'do it yourself; Medic only watches' }, close, timeline];
  if (phase === 'awaiting-approval')
    return [
      { words: `decide ${id}`, what: 'all facts, then your answer' },
      { words: `approve ${id} --reason TEXT`, what: 'let it run' },
      { words: `deny ${id} --reason TEXT`, what: 'Medic tries another way' },
    ];
  return [{ words: `watch ${id}`, what: 'follow it' }, hint];
}
