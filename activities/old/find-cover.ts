/* How a page is decided for a ticket run that began on version 0.5 or earlier. */
import { type Incident, toSigns } from '../../src/domain/fleet/incident.js';
import { getTicketSubject, type TicketId } from '../../src/domain/ids.js';
import { SIGNS } from '../../src/domain/old/pages.js';
import type { Cover } from '../../src/domain/paging/decide.js';
import { shortHash } from '../../src/domain/text/short-hash.js';
import type { TicketNotice } from '../../workflows/activity-contract.js';
import type { GatePort } from '../../workflows/contract.js';
import { getSubjectContext, type SubjectContexts } from '../subject-context.js';

interface CoverDeps {
  readonly subjectContexts: SubjectContexts;
  readonly gate: Pick<GatePort, 'claimPage'>;
  readonly pagesForAlerts: () => Promise<boolean>;
}

const COVERS = {
  'same-fault': 'page',
  attended: 'answer',
  denied: 'denial',
} as const satisfies Record<NonNullable<TicketNotice['earlierPage']>, Cover['by']>;

export async function findOldCover(deps: CoverDeps, notice: TicketNotice): Promise<Cover> {
  const { incident, alertCover, earlierPage } = notice;
  const isLeftToAlert = alertCover !== undefined && !(await deps.pagesForAlerts());
  // Neither an alert that may have paged no one, nor a page for an earlier episode, may stand for other tickets.
  if (isLeftToAlert && alertCover === 'routed') return { by: 'alert' };
  if (earlierPage && !isLeftToAlert) return { by: COVERS[earlierPage] };
  const other = incident?.page && (await claim(deps, notice, { ...incident, page: incident.page }, isLeftToAlert));
  if (isLeftToAlert) return { by: 'alert' };
  return other ? { by: 'ticket', ticket: other } : { by: 'nobody' };
}

/** Returns the ticket whose page covers this one, or `null` once the gate has recorded that this one pages. */
function claim(
  { gate, subjectContexts }: CoverDeps,
  { ticket }: TicketNotice,
  { since, page }: Incident & Required<Pick<Incident, 'page'>>,
  isLeftToAlert: boolean,
): Promise<TicketId | null> {
  const subject = getTicketSubject(ticket);
  const context = getSubjectContext(subjectContexts, subject);
  const names = [subject, ...page.targets, ...(context.configuredHosts ?? [])];
  const observed = [
    `kind ${context.kind}`,
    ...toSigns(page.observations, names),
    ...(isLeftToAlert ? [SIGNS.leftToAlert] : []),
    ...(page.isAfterRepair ? [SIGNS.afterRepair] : []),
  ];
  return gate.claimPage({ ticket, since, signs: [shortHash(page.audience), ...observed] });
}
