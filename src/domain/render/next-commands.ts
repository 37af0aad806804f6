import { isClosed } from '../ticket/phases.js';
import type { Ticket } from '../ticket/ticket.js';

/** A command, as typed after `medic`, and its purpose. */
export interface NextCommand {
  readonly args: string;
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
  const timeline = { args: `timeline ${id}`, what: 'show the full history' };
  const hint = { args: `hint ${id} TEXT`, what: 'add what you know, and let Medic continue' };
  const retry = errand
    ? []
    : [{ args: `retry ${id}`, what: 'say that you fixed or changed something; Medic investigates again' }];
  const plan = errand ? [] : [{ args: `amend ${id} --file PLAN --reason TEXT`, what: 'submit your own plan' }];
  const close = { args: `close ${id} --reason TEXT`, what: 'close the ticket' };
  if (isClosed(phase)) return [timeline];
  if (taken) return [...retry, hint, close, timeline];
  if (phase === 'escalated')
    return [
      ...retry,
      hint,
      ...plan,
      { args: `take ${id} --reason TEXT`, what: 'take over the ticket; Medic keeps monitoring' },
      close,
      timeline,
    ];
  if (phase === 'awaiting-approval')
    return [
      { args: `decide ${id}`, what: 'review the facts and decide' },
      { args: `approve ${id} --reason TEXT`, what: 'run the plan' },
      { args: `deny ${id} --reason TEXT`, what: 'reject the plan; Medic tries another' },
    ];
  return [{ args: `watch ${id}`, what: "follow the ticket's progress" }, hint];
}
