import { isClosed } from '../ticket/phases.js';
import type { Ticket } from '../ticket/ticket.js';

/** A command, as typed after `medic`, and its purpose. */
export interface NextCommand {
  readonly words: string;
  readonly what: string;
}

export const formatRetryPrompt = (id: Ticket['id']): string => `Fixed it yourself? ./medic retry ${id}`;

/** Returns the commands that currently apply to a ticket, most likely first. */
export function listNextCommands({
  id,
  phase,
  taken,
  errand,
}: Pick<Ticket, 'id' | 'phase' | 'taken' | 'errand'>): readonly NextCommand[] {
  const timeline = { words: `timeline ${id}`, what: 'show the full history' };
  const hint = { words: `hint ${id} TEXT`, what: 'add what you know, and let Medic continue' };
  const retry = errand
    ? []
    : [{ words: `retry ${id}`, what: 'say that you fixed or changed something; Medic investigates again' }];
  const plan = errand ? [] : [{ words: `amend ${id} --file PLAN --reason TEXT`, what: 'submit your own plan' }];
  const close = { words: `close ${id} --reason TEXT`, what: 'close the ticket' };
  if (isClosed(phase)) return [timeline];
  if (taken) return [...retry, hint, close, timeline];
  if (phase === 'escalated')
    return [
      ...retry,
      hint,
      ...plan,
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
