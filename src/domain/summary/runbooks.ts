import type { RunbookUse } from '../diagnosis/runbook.js';
import type { Ticket } from '../ticket/ticket.js';

export interface ShownRunbook {
  readonly name: string;
  /** Only a model gives a verdict. Without one, nothing is known about how the plan relates to the runbook. */
  readonly status: RunbookUse['verdict'] | 'opened' | 'named' | 'missing';
  readonly text: string;
}

const MAX_RUNBOOKS = 3;

const VERDICTS = {
  follows: 'The model says that it follows it',
  departs: 'The model departs from it',
  outdated: 'The model found it out of date',
} as const;

export const describeRunbookUse = (name: string, { evidence, verdict, note }: RunbookUse): string =>
  `${name} (${evidence}). ${VERDICTS[verdict]}: ${note}`;

/** Lists each runbook once, starting with those on which a model gave a verdict. */
export function summariseRunbooks(ticket: Ticket): ShownRunbook[] {
  const isByRules = ticket.trail.events.findLast((event) => event.type === 'thought')?.model === null;
  const opened = ticket.evidence.flatMap(({ id, document: name }): ShownRunbook[] =>
    name && !isByRules
      ? [{ name, status: 'opened', text: `${name} (${id}). Opened, but not compared with a plan.` }]
      : [],
  );
  const named = (ticket.memory?.runbooks ?? []).map(
    ({ name, namedBy, failure }): ShownRunbook => ({
      name,
      status: failure ? 'missing' : 'named',
      text: `${name}, named by the ${namedBy}. ${failure ? `Not read: ${failure}` : isByRules ? 'The rules do not read runbooks' : 'Not read'}.`,
    }),
  );
  return [...listVerdicts(ticket), ...opened, ...named]
    .filter(({ name }, at, all) => all.findIndex((one) => one.name === name) === at)
    .slice(0, MAX_RUNBOOKS);
}

/** A verdict lapses with a later decision or a person's own plan, except that a runbook stays out of date. */
function listVerdicts({ trail: { events }, evidence, proposals }: Ticket): ShownRunbook[] {
  const last = events.findLast(
    (event) =>
      event.type === 'thought' ||
      (event.type === 'proposed' && proposals.some(({ number, by }) => by && number === event.proposal.number)),
  );
  return events
    .flatMap((event): ShownRunbook[] => {
      if (event.type !== 'thought' || !event.runbook) return [];
      const { evidence: id, verdict } = event.runbook;
      const name = evidence.find((one) => one.id === id)?.document;
      if (!name || (event !== last && verdict !== 'outdated')) return [];
      return [{ name, status: verdict, text: describeRunbookUse(name, event.runbook) }];
    })
    .reverse();
}
