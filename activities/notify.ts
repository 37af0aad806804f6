import { activityInfo } from '@temporalio/activity';
import pTimeout from 'p-timeout';
import { type EarlierPage, FOLLOW_UP_MS } from '../src/domain/episodes/told.js';
import { viewGate } from '../src/domain/fleet/gate.js';
import { type Incident, toSigns } from '../src/domain/fleet/incident.js';
import { claimPage, type PageClaim, SIGNS } from '../src/domain/fleet/pages.js';
import { EMPTY_GATE } from '../src/domain/fleet/state.js';
import { getTicketSubject, type TicketId } from '../src/domain/ids.js';
import { formatNames } from '../src/domain/monitor/self-monitor.js';
import { formatCountWithNoun } from '../src/domain/render/format-values.js';
import { shortHash } from '../src/domain/text/short-hash.js';
import {
  type Findings,
  formatNotificationTitle,
  getTextAfterTitle,
  isPage,
} from '../src/domain/ticket/notification.js';
import { listAlertReferences } from '../src/domain/ticket/second-responder.js';
import type { NotifyActivities, TicketNotice } from '../workflows/activity-contract.js';
import type { DispatcherPort, GatePort } from '../workflows/contract.js';
import { getCurrentEventId } from './run-id.js';
import { getSubjectContext, type SubjectContexts } from './subject-context.js';

type Notice = Omit<TicketNotice, 'incident' | 'isRepeat' | 'alertCover' | 'earlierPage'> & {
  readonly isNoteOnly?: true;
};
type PageGate = Pick<GatePort, 'tell' | 'claimPage' | 'read'>;

export interface NotifyDeps {
  readonly subjectContexts: SubjectContexts;
  readonly gate: PageGate;
  readonly dispatcher: Pick<DispatcherPort, 'read'>;
  readonly pagesForAlerts: () => Promise<boolean>;
  readonly now: () => number;
  /** `event` is the same across all attempts of one activity. */
  readonly sendNotice: (notice: Notice & { readonly event: string }) => Promise<void>;
}

/** After this many attempts and this much time, a notice goes out without the gate. Too many pages are better than none. */
const MAX_GATE_ATTEMPTS = 4;
const GATE_PATIENCE_MS = 90_000;
const MAX_REMEMBERED_PAGES = 100;
const EFFECT_TIMEOUT_MS = 3_000;

const WITHOUT_PAGE: Readonly<Record<EarlierPage, string>> = {
  'same-fault': 'still needs a person, and has paged for this before',
  attended: `needs you again, and pages if nobody responds within ${FOLLOW_UP_MS / 60_000} minutes`,
  denied: 'is left to you, because its plan was denied',
};

export function createNotifyActivities(deps: NotifyDeps): NotifyActivities {
  const { subjectContexts } = deps;
  const { remembering, standIn } = rememberPages(deps.gate);
  return {
    async notify(given) {
      const { incident, isRepeat, alertCover: _alertCover, earlierPage: _earlierPage, ...notice } = given;
      const { attempt, scheduledTimestampMs } = activityInfo();
      const isGateLost = attempt > MAX_GATE_ATTEMPTS && deps.now() - scheduledTimestampMs > GATE_PATIENCE_MS;
      const gate = isGateLost ? standIn : remembering;
      const { ticket, kind } = notice;
      const findings = notice.findings && (await addEffectAlerts(notice.findings, deps));
      const send = (part: Partial<Notice>) =>
        deps.sendNotice({ ...notice, ...(findings && { findings }), ...part, event: getCurrentEventId() });

      const shared = subjectContexts.size > 1 || incident?.isMember ? incident : undefined;
      if (shared) {
        const { page: _page, isMember: _isMember, ...facts } = shared;
        await gate.tell(kind === 'closed' ? { kind, ticket } : { kind: 'open', ticket, ...facts });
      }
      const cover = await findCover({ ...deps, gate }, { ...given, incident: shared });
      switch (cover.by) {
        case 'alert': {
          const text = explainSilence(
            notice,
            'These are findings for an alert, so Medic pages no one.',
            findings?.text,
          );
          await send({ kind: 'filed', text, ...(isRepeat && { isNoteOnly: true }) });
          return { isLeftToAlert: true, related: 'Medic has paged no one, and leaves that to the alert.' };
        }
        case 'earlier-page':
          await send({ kind: 'filed', text: explainSilence(notice, `${ticket} ${WITHOUT_PAGE[cover.why]}.`) });
          return {};
        case 'ticket': {
          const related = `${cover.ticket} has paged for the same incident, so this ticket pages no one.`;
          if (!isRepeat) await send({ kind: 'filed', text: explainSilence(notice, related) });
          return { coveredBy: cover.ticket, related };
        }
        case 'nobody': {
          const others = shared && (isPage(kind) || kind === 'reminder') ? await describeOthers(gate, ticket) : [];
          await send({ text: [notice.text, ...others].join('\n\n') });
          return shared?.page && {};
        }
      }
    },
  };
}

/** A notice that replaces a page keeps the page's title, which gives the cause. */
function explainSilence(notice: Notice, why: string, details?: string): string {
  const title = formatNotificationTitle(notice);
  return [title, why, details ?? getTextAfterTitle({ title, text: notice.text })].join('\n\n');
}

type Cover =
  | { readonly by: 'alert' | 'nobody' }
  | { readonly by: 'earlier-page'; readonly why: EarlierPage }
  | { readonly by: 'ticket'; readonly ticket: TicketId };

/** Decides whether someone has already been told of this failure. Nothing else withholds a page. */
async function findCover(deps: NotifyDeps, notice: TicketNotice): Promise<Cover> {
  const { incident, alertCover, earlierPage } = notice;
  const isLeftToAlert = alertCover !== undefined && !(await deps.pagesForAlerts());
  // Neither an alert that may have paged no one, nor a page for an earlier episode, may stand for other tickets.
  if (isLeftToAlert && alertCover === 'routed') return { by: 'alert' };
  if (earlierPage && !isLeftToAlert) return { by: 'earlier-page', why: earlierPage };
  const other = incident?.page && (await claim(deps, notice, { ...incident, page: incident.page }, isLeftToAlert));
  if (isLeftToAlert) return { by: 'alert' };
  return other ? { by: 'ticket', ticket: other } : { by: 'nobody' };
}

/** The alert that paged is often an effect's. A page does not wait long for it. */
async function addEffectAlerts(findings: Findings, { dispatcher }: NotifyDeps): Promise<Findings> {
  const symptoms = findings.effects.map(async (ticket) => {
    const reading = pTimeout(dispatcher.read(getTicketSubject(ticket)), { milliseconds: EFFECT_TIMEOUT_MS });
    return (await reading.catch(() => null))?.tickets.find(({ id }) => id === ticket)?.active ?? [];
  });
  return { ...findings, alerts: [...findings.alerts, ...listAlertReferences((await Promise.all(symptoms)).flat())] };
}

/**
 * The gate is slowest to answer during a mass failure. The stand-in then decides by the pages that this worker knows of,
 * so that one fault pages at most once more for each worker.
 */
function rememberPages(gate: PageGate): Record<'remembering' | 'standIn', PageGate> {
  let state = EMPTY_GATE;
  const decide = (claimed: PageClaim) => {
    const decided = claimPage(state, claimed);
    state = { ...state, pages: decided.state.pages.slice(-MAX_REMEMBERED_PAGES) };
    return decided.coveredBy;
  };
  return {
    remembering: {
      ...gate,
      async claimPage(claimed) {
        const coveredBy = await gate.claimPage(claimed);
        decide({ ...claimed, ticket: coveredBy ?? claimed.ticket });
        return coveredBy;
      },
    },
    standIn: {
      tell: async () => {},
      claimPage: async (claimed) => decide(claimed),
      read: async () => viewGate(EMPTY_GATE, ''),
    },
  };
}

/** Returns the ticket whose page covers this one, or `null` once the gate has recorded that this one pages. */
function claim(
  { gate, subjectContexts }: Pick<NotifyDeps, 'gate' | 'subjectContexts'>,
  { ticket }: Notice,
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

/** Says what else a page stands for. The first page of a wide failure goes out before the other tickets are diagnosed. */
async function describeOthers(gate: PageGate, ticket: TicketId): Promise<readonly string[]> {
  const view = await gate.read().catch(() => null);
  const covered = view?.groups.find((group) => group.ticket === ticket)?.covers ?? [];
  const failing = view?.failing.filter((service) => service !== getTicketSubject(ticket)) ?? [];
  return [
    ...(covered.length > 0
      ? [`This also stands for ${formatCountWithNoun(covered.length, 'ticket')}: ${formatNames(covered)}.`]
      : []),
    ...(failing.length > 0
      ? [
          `Also failing: ${formatNames(failing)}. A ticket with the same symptoms and diagnosis does not page again; \`./medic status\` lists them.`,
        ]
      : []),
  ];
}
