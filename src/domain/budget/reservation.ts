import type { TicketId } from '../ids.js';
import type { Micros } from './money.js';

/** A request to reserve budget for a model call's worst-case cost. It is made before every paid call. */
export interface Reservation {
  /** Made up of the ticket's workflow run, turn, attempt and call number, such as `<run>.3.1.2`. */
  readonly id: string;
  readonly ticket: TicketId;
  readonly agent: string;
  readonly model: string;
  /** Worst-case cost in millionths of a dollar, as an integer. */
  readonly micros: Micros;
}

export type CeilingKind = 'month' | 'agent' | 'ticket';

export type ReserveResult =
  | { readonly granted: true }
  | { readonly granted: false; readonly ceiling: CeilingKind; readonly reason: string };

/**
 * The outcome of a model call for which budget was reserved.
 *
 * - `used`: the API reported its usage.
 * - `released`: the call was rejected or never reached the API, so it cost nothing.
 * - `unknown`: the call may have been billed, as after a timeout or a truncated response, and is charged at its
 *   worst-case cost.
 */
export interface Settlement {
  readonly id: string;
  readonly outcome:
    | { readonly kind: 'used'; readonly micros: Micros }
    | { readonly kind: 'released'; readonly why: string }
    | { readonly kind: 'unknown'; readonly why: string };
}

/**
 * The interface for reserving budget before a paid model call and recording the actual cost afterwards. Both operations
 * are idempotent, so a repeated request gets the original response. They throw `MEDIC_BUDGET_UNREACHABLE` if the budget
 * ledger cannot be reached, in which case nothing may be spent.
 */
export interface BudgetPort {
  reserve(request: Reservation): Promise<ReserveResult>;
  settle(settlement: Settlement): Promise<void>;
}

/** Pattern for reservation IDs. Their length is limited to keep the budget ledger small. */
const ID = /^[\w.-]{1,64}$/;
const TICKET = /^(?:(?=.{1,40}$)[a-z][a-z0-9-]*|(?=.{1,64}$)(?:host|alerts)\.[a-z0-9.-]+)\/[1-9][0-9]*$/;
export const AGENT_NAME = /^(?=.{1,40}$)[a-z][a-z0-9-]*$/;
export const MODEL_NAME = /^[\w.:@/-]{1,100}$/;
/** Maximum amount. Anything above a million dollars is a caller error. */
const MAX_MICROS = 1e12;

type Fields = Readonly<Record<string, unknown>>;

export function validateReservation(given: unknown): string | null {
  if (!isRecord(given)) return 'a request to reserve budget for a model call must be a JSON object';
  if (!matches(given.id, ID)) return '`id` must be 1 to 64 letters, digits, `.`, `_` or `-`';
  if (!matches(given.ticket, TICKET)) return '`ticket` must be a ticket id of at most 40 characters';
  if (!matches(given.agent, AGENT_NAME)) return '`agent` must be an agent name of at most 40 characters';
  if (!matches(given.model, MODEL_NAME)) return '`model` must be a model name of at most 100 characters';
  return isMoney(given.micros) ? null : '`micros` must be a non-negative integer, in millionths of a dollar';
}

export function validateSettlement(given: unknown): string | null {
  if (!isRecord(given)) return 'the cost report for a model call must be a JSON object';
  if (!matches(given.id, ID)) return '`id` must be 1 to 64 letters, digits, `.`, `_` or `-`';
  const { outcome } = given;
  if (!isRecord(outcome)) return '`outcome` must be a mapping';
  switch (outcome.kind) {
    case 'used':
      return isMoney(outcome.micros) ? null : '`micros` must be a non-negative integer, in millionths of a dollar';
    case 'released':
    case 'unknown':
      return typeof outcome.why === 'string' ? null : '`why` must be a string';
    default:
      return '`outcome.kind` is `used`, `released` or `unknown`';
  }
}

export const isRecord = (given: unknown): given is Fields =>
  typeof given === 'object' && given !== null && !Array.isArray(given);

const matches = (given: unknown, form: RegExp): boolean => typeof given === 'string' && form.test(given);

const isMoney = (given: unknown): boolean =>
  Number.isInteger(given) && Number(given) >= 0 && Number(given) <= MAX_MICROS;
