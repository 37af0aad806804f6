import { INITIAL_PROGRESS } from './diagnosis/progress.js';
import type { ReasonerInput } from './diagnosis/reasoner-input.js';
import { restoreInputFields } from './stored-text.js';
import { renameKey } from './text/json.js';
import type { PendingProposal, Ticket } from './ticket/ticket.js';

/*
 * Temporal histories, archives and exports use some keys that the code does not. This file translates between the two.
 * See workflows/README.md#names-in-json-and-temporal.
 */

type Renamed<T, From extends keyof T, To extends string> = Omit<T, From> & {
  readonly [K in keyof Pick<T, From> as To]: T[K];
};

export type StoredReasonerInput = Renamed<ReasonerInput, 'hypotheses', 'board'>;
export type StoredPending = Renamed<PendingProposal, 'approvalFacts', 'basis'>;
export type Plan<Stored extends { readonly basis: unknown }> = Renamed<Stored, 'basis', 'approvalFacts'>;
/** Its pending plan, permits and retry record use stored keys too. Pass it to `fromStoredTicket` before reading it. */
export type StoredTicket = Renamed<Renamed<Ticket, 'hypotheses', 'board'>, 'agentRun', 'errand'>;

type Rename = <T>(object: unknown, codeKey: string, storedKey: string) => T;
const store: Rename = renameKey;
const load: Rename = (object, codeKey, storedKey) => renameKey(object, storedKey, codeKey);

function translatePending<T>(pending: PendingProposal, rename: Rename): T {
  const { amends } = pending;
  return rename({ ...pending, ...(amends && { amends: translatePending(amends, rename) }) }, 'approvalFacts', 'basis');
}

function translateTicket<T>(ticket: Partial<Pick<Ticket, 'pending' | 'permits' | 'retry'>>, rename: Rename): T {
  const { pending, permits, retry } = ticket;
  const nested = {
    ...(pending && { pending: translatePending(pending, rename) }),
    ...(permits && { permits: permits.map((permit) => rename(permit, 'approvalFacts', 'basis')) }),
    ...(retry && { retry: rename(retry, 'discardedHypotheses', 'discardedBoard') }),
  };
  return rename(rename({ ...ticket, ...nested }, 'hypotheses', 'board'), 'agentRun', 'errand');
}

export const toStoredTicket = (ticket: Ticket): StoredTicket => translateTicket(ticket, store);
export const fromStoredTicket = (stored: StoredTicket): Ticket => translateTicket(stored, load);
/**
 * Reads the ticket that an earlier workflow run has passed on, which may have run on the frozen code. The oldest have no
 * progress state or list of causes. One of version 0.3 may be waiting for an upstream service, which no ticket does now.
 */
export const resumeTicket = (carried: StoredTicket): Ticket => {
  const { progress = INITIAL_PROGRESS, causes = [], upstream } = carried;
  return {
    ...fromStoredTicket(carried),
    progress,
    causes,
    ...(upstream && { upstream: { ...upstream, state: 'over' } }),
  };
};
export const fromStoredPlan = <T extends { readonly basis: unknown }>(stored: T): Plan<T> =>
  load(stored, 'approvalFacts', 'basis');
export const toStoredPending = (pending: PendingProposal): StoredPending => translatePending(pending, store);
export const toStoredInput = (input: ReasonerInput): StoredReasonerInput => store(input, 'hypotheses', 'board');
export const fromStoredInput = (stored: StoredReasonerInput): ReasonerInput =>
  restoreInputFields(load(stored, 'hypotheses', 'board'));
