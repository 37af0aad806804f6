import pTimeout from 'p-timeout';
import type { ChangeList, LoggedChange } from '../src/domain/change-log/logged-change.js';
import { LOOK_BACK_MS, type RelatedChanges, selectChanges } from '../src/domain/change-log/related-changes.js';
import { describeUnreadableLog } from '../src/domain/change-log/ticket-changes.js';
import { getTicketSubject } from '../src/domain/ids.js';
import { formatCountWithNoun } from '../src/domain/render/format-values.js';
import { toOneLine } from '../src/domain/text/plain-text.js';
import { redact } from '../src/domain/text/redact.js';
import type { ChangeLog } from '../src/evidence/change-log.js';
import type { ChangesQuestion } from '../workflows/activity-contract.js';
import { findChangeScope, openChangeSight } from './change-sight.js';
import { getSubjectContext, type SubjectContext, type SubjectContexts } from './subject-context.js';

export interface ChangeLogDeps {
  readonly subjectContexts: SubjectContexts;
  readonly changeLog: Pick<ChangeLog, 'list'>;
  readonly secrets: readonly string[];
  readonly now: () => number;
}

type Question = Pick<ChangesQuestion, 'ticket' | 'symptomAt' | 'violations'>;

/** The model's first request waits for the log. */
const READ_TIMEOUT_MS = 1_500;
/** A slow API server must leave time for the log. */
const WORKLOAD_TIMEOUT_MS = 1_000;
/** A reporter's clock may be ahead of Medic's. */
export const CLOCK_SKEW_MS = 5 * 60_000;
/** Each entry costs a read, and each name a listing. */
const LIMITS = { environment: 100, before: 100, after: 20, names: 30 };

/** Gathers the recent changes that concern a ticket and that it may see. A log that fails or is slow becomes a `gap`. */
export async function gatherTicketChanges(deps: ChangeLogDeps, question: Question): Promise<RelatedChanges> {
  try {
    const message = `there was no answer within ${READ_TIMEOUT_MS / 1_000} s`;
    return await pTimeout(readRelated(deps, question), { milliseconds: READ_TIMEOUT_MS, message });
  } catch (error) {
    const why = redact((error as Error).message, { known: deps.secrets }).text;
    return { list: [], omitted: 0, gap: describeUnreadableLog(toOneLine(why, 200)) };
  }
}

async function readRelated(deps: ChangeLogDeps, { ticket, symptomAt, violations }: Question): Promise<RelatedChanges> {
  const { subjectContexts: contexts, changeLog } = deps;
  const own = getSubjectContext(contexts, getTicketSubject(ticket));
  const symptomMs = Date.parse(symptomAt);
  const period = {
    environment: own.environment,
    sinceMs: symptomMs - LOOK_BACK_MS,
    untilMs: deps.now() + CLOCK_SKEW_MS,
  };
  const [all, { unlogged, ...unread }] = await Promise.all([
    changeLog.list({ ...period, limit: LIMITS.environment }),
    readUnlogged(own, violations),
  ]);
  if (all.changes.length + unlogged.length === 0) return { list: [], omitted: 0, ...unread, ...describeDamage([all]) };

  const { services, hosts, relate } = await findChangeScope(contexts, own, violations);
  const named = { ...period, services: services.slice(0, LIMITS.names), hosts: hosts.slice(0, LIMITS.names) };
  // The two sides are read apart, so that a crash loop cannot hide the deploy that started it.
  const nearest = all.isCut
    ? await Promise.all([
        changeLog.list({ ...named, untilMs: symptomMs, limit: LIMITS.before }),
        changeLog.list({ ...named, sinceMs: symptomMs + 1, limit: LIMITS.after }),
      ])
    : [];
  const hasMoreNames = Math.max(services.length, hosts.length) > LIMITS.names;
  const lists = [all, ...nearest];
  const changes = new Map(lists.flatMap((one) => one.changes.map((change) => [change.id, change] as const)));
  // The ticket shows its own repairs already.
  const leads = [...changes.values(), ...unlogged].filter((change) => change.ticket !== ticket);
  return {
    ...selectChanges(leads.flatMap(openChangeSight(contexts, own)), symptomAt, relate),
    ...((nearest.some(({ isCut }) => isCut) || (all.isCut && hasMoreNames)) && { isCut: true }),
    ...unread,
    ...describeDamage(lists),
  };
}

async function readUnlogged(
  own: SubjectContext,
  violations: Question['violations'],
): Promise<{ readonly unlogged: readonly LoggedChange[] } & Pick<RelatedChanges, 'gap'>> {
  const reading = own.readAlertChanges?.(violations);
  try {
    return { unlogged: reading ? await pTimeout(reading, { milliseconds: WORKLOAD_TIMEOUT_MS }) : [] };
  } catch {
    return { unlogged: [], gap: "the workload's rollouts could not be read" };
  }
}

export function describeDamage(lists: readonly ChangeList[]): Pick<RelatedChanges, 'gap'> {
  const count = Math.max(...lists.map(({ unreadable = 0 }) => unreadable));
  return count > 0 ? { gap: `${formatCountWithNoun(count, 'logged change')} could not be read` } : {};
}
