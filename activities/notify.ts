import { activityInfo } from '@temporalio/activity';
import { viewGate } from '../src/domain/fleet/gate.js';
import { type Incident, toSigns } from '../src/domain/fleet/incident.js';
import { claimPage, type PageClaim } from '../src/domain/fleet/pages.js';
import { EMPTY_GATE } from '../src/domain/fleet/state.js';
import { getTicketSubject, type TicketId } from '../src/domain/ids.js';
import { formatNames } from '../src/domain/monitor/self-monitor.js';
import { formatCountWithNoun } from '../src/domain/render/format-values.js';
import { shortHash } from '../src/domain/text/short-hash.js';
import { isPage } from '../src/domain/ticket/notification.js';
import type { NoticeAnswer, NotifyActivities, TicketNotice } from '../workflows/activity-contract.js';
import type { GatePort } from '../workflows/contract.js';
import { getCurrentEventId } from './run-id.js';
import { getSubjectContext, type SubjectContexts } from './subject-context.js';

type Notice = Omit<TicketNotice, 'incident' | 'isRepeat'>;
type PageGate = Pick<GatePort, 'tell' | 'claimPage' | 'read'>;

export interface NotifyDeps {
  readonly subjectContexts: SubjectContexts;
  readonly gate: PageGate;
  readonly now: () => number;
  /** `event` is the same across all attempts of one activity. */
  readonly sendNotice: (notice: Notice & { readonly event: string }) => Promise<void>;
}

/** After this many attempts and this much time, a notice goes out without the gate. Too many pages are better than none. */
const MAX_GATE_ATTEMPTS = 4;
const GATE_PATIENCE_MS = 90_000;
const MAX_REMEMBERED_PAGES = 100;

export function createNotifyActivities(deps: NotifyDeps): NotifyActivities {
  const { subjectContexts } = deps;
  const { remembering, standIn } = rememberPages(deps.gate);
  return {
    async notify({ incident, isRepeat, ...notice }) {
      const { attempt, scheduledTimestampMs } = activityInfo();
      const isGateLost = attempt > MAX_GATE_ATTEMPTS && deps.now() - scheduledTimestampMs > GATE_PATIENCE_MS;
      const gate = isGateLost ? standIn : remembering;
      const { ticket, kind } = notice;
      const send = (part: Partial<Notice> = {}) => deps.sendNotice({ ...notice, ...part, event: getCurrentEventId() });
      if (!incident || (subjectContexts.size < 2 && !incident.isMember)) {
        await send();
        return undefined;
      }
      const { page, isMember: _isMember, ...facts } = incident;
      await gate.tell(kind === 'closed' ? { kind, ticket } : { kind: 'open', ticket, ...facts });
      const answer = page && (await claim({ gate, subjectContexts }, notice, { ...facts, page }));
      if (answer?.coveredBy) {
        if (!isRepeat)
          await send({ kind: 'filed', text: `${ticket} needs a person too. ${answer.related}\n\n${notice.text}` });
        return answer;
      }
      const others = isPage(kind) || kind === 'reminder' ? await describeOthers(gate, ticket) : [];
      await send({ text: [notice.text, ...others].join('\n\n') });
      return answer;
    },
  };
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

async function claim(
  { gate, subjectContexts }: Pick<NotifyDeps, 'gate' | 'subjectContexts'>,
  { ticket }: Notice,
  { since, page }: Incident & Required<Pick<Incident, 'page'>>,
): Promise<NoticeAnswer> {
  const subject = getTicketSubject(ticket);
  const context = getSubjectContext(subjectContexts, subject);
  const names = [subject, ...page.targets, ...(context.configuredHosts ?? [])];
  const observed = [`kind ${context.kind}`, ...toSigns(page.observations, names)];
  const coveredBy = await gate.claimPage({ ticket, since, signs: [shortHash(page.audience), ...observed] });
  return coveredBy
    ? { coveredBy, related: `${coveredBy} has paged for the same incident, so this ticket pages no one.` }
    : {};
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
