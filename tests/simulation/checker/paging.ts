/** The promises that people hear enough, and not too much. */
import type { Notice, RunRecord } from '../record.js';
import { BOUNDS, type Costs } from './bounds.js';
import {
  type Appearance,
  type Breach,
  findDeadline,
  isPage,
  listAppearances,
  listHangs,
  listShowing,
  listUnwatchedPeriods,
  overlaps,
  showsSymptomOf,
} from './facts.js';

/** An outage is a failing check or a critical alert. */
export function* checkOutages(record: RunRecord): Iterable<Breach> {
  for (const appearance of listAppearances(record)) {
    const { symptom, spells } = appearance;
    if (symptom.alert?.severity === 'warning') continue;
    const unwatched = listUnwatchedPeriods(record, symptom);
    for (const { cause, fromS, toS } of spells) {
      const atS =
        symptom.name === 'backend-lost'
          ? findDeadline(fromS, BOUNDS.heardWithinS, [...unwatched, ...listHangs(record)])
          : findDeadline(fromS, BOUNDS.pagedWithinS, unwatched);
      if (hasDeadlinePaged(record, appearance, atS)) continue;
      if (toS <= atS || hasAlertPaged(record, appearance, atS) || hasMedicPaged(record, appearance, atS)) continue;
      const [view] = listShowing(record, symptom, atS);
      const where = view ? `${view.ticket} is ${view.phase}` : 'no ticket shows it';
      yield {
        kind: view ? 'no-page' : 'no-ticket',
        atS,
        text: `nobody is paged for ${cause} (${symptom.key}); ${where}`,
      };
    }
  }
}

const isOutagePage = ({ about, over }: Notice): boolean => Boolean(about?.startsWith('outage-')) && !over;

const listNamedServices = ({ text }: Notice): string[] => [...new Set(text.match(/(?<=^- )[\w-]+(?=: )/gm))];

/** It must name the service, come after the fault first began, and not have been resolved since. */
function hasDeadlinePaged({ notices, spells }: RunRecord, appearance: Appearance, atS: number): boolean {
  const { fromS } = spells.find(({ cause }) => appearance.spells.some((one) => one.cause === cause))!;
  const sent = notices.filter((one) => fromS <= one.atS && one.atS <= atS);
  return sent.some(
    (page) =>
      isOutagePage(page) &&
      listNamedServices(page).includes(appearance.symptom.service) &&
      !sent.some(({ about, over }) => over && about === page.about),
  );
}

/** A critical alert speaks only for the fault that raised it. */
const hasAlertPaged = ({ history }: RunRecord, { spells }: Appearance, atS: number): boolean =>
  !history.pageForAlerts &&
  spells.some(({ fromS, symptoms }) => fromS <= atS && symptoms.some(({ alert }) => alert?.severity === 'critical'));

/**
 * A page counts if it was sent after the fault first began, and its ticket has not been announced as closed since. That
 * ticket must show the fault, or be named by one that does, as when several tickets are one incident.
 */
function hasMedicPaged(record: RunRecord, { spells }: Appearance, atS: number): boolean {
  const ofCauses = record.spells.filter(({ cause }) => spells.some((one) => one.cause === cause));
  const views = record.views.filter(
    (view) => view.fromS <= atS && ofCauses.some((one) => overlaps(one, view) && showsSymptomOf(view, one)),
  );
  const notices = record.notices.filter((one) => ofCauses[0]!.fromS <= one.atS && one.atS <= atS);
  return notices.some(
    (page, at) =>
      isPage(page) &&
      !notices.slice(at).some(({ kind, ticket }) => kind === 'closed' && ticket === page.ticket) &&
      views.some(({ ticket, text }) => ticket === page.ticket || new RegExp(`${page.ticket}\\b`).test(text)),
  );
}

/**
 * A page is a request for approval or a handover, but no update of one. The deadline's page counts once for each service
 * that it names. The request for a further approver goes to someone else.
 */
export const listPages = ({ notices }: RunRecord): { ticket: string; atS: number }[] =>
  notices.flatMap((one) => {
    if (one.updates || one.text.includes('needs another approver')) return [];
    if (isOutagePage(one)) return listNamedServices(one).map((ticket) => ({ ticket, atS: one.atS }));
    return isPage(one) ? [one] : [];
  });

export function* checkCosts(record: RunRecord, limits: Costs): Iterable<Breach> {
  const { views, modelCalls } = record;
  const spent = {
    pages: listPages(record),
    tickets: [...new Map(views.toReversed().map(({ ticket, fromS }) => [ticket, { ticket, atS: fromS }])).values()],
    investigations: modelCalls.filter(({ isFirstLook }) => isFirstLook),
    modelCalls,
  };
  for (const kind of Object.keys(spent) as (keyof Costs)[]) {
    const totals = new Map<string, { count: number; atS: number }>();
    for (const { ticket, atS } of spent[kind].toSorted((a, b) => a.atS - b.atS)) {
      const causes = listChargedCauses(record, ticket, atS);
      for (const fault of causes.map((cause) => `${cause} on ${ticket.split('/')[0]}`))
        totals.set(fault, { count: (totals.get(fault)?.count ?? 0) + 1 / causes.length, atS });
    }
    for (const [fault, { count, atS }] of totals)
      if (Math.round(count) > limits[kind])
        yield { kind, atS, text: `${fault} cost ${Math.round(count)} ${kind}; the limit is ${limits[kind]}` };
  }
}

/** A ticket's or a service's work is shared among its faults that stand, or else charged to the last one. */
function listChargedCauses({ spells, views }: RunRecord, ticket: string, atS: number): string[] {
  const ofTicket = views.filter((view) => view.ticket === ticket || view.service === ticket);
  const own = spells.filter((spell) => spell.fromS <= atS && ofTicket.some((view) => showsSymptomOf(view, spell)));
  const standing = own.filter(({ toS }) => toS + BOUNDS.noticedWithinS > atS).map(({ cause }) => cause);
  return standing.length > 0 ? [...new Set(standing)] : [own.at(-1)?.cause ?? 'no fault'];
}
