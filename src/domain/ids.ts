declare const brand: unique symbol;
type Branded<Name extends string> = string & { readonly [brand]: Name };

/** A service name and ticket number, as users type them, such as `tikv/42`. The workflow ID is `ticket/tikv/42`. */
export type TicketId = Branded<'TicketId'>;
/** ID of one observation in a ticket, such as `e12`. The workflow assigns it. */
export type EvidenceId = Branded<'EvidenceId'>;
/** ID of one hypothesis in a ticket, such as `H1`. */
export type HypothesisId = Branded<'HypothesisId'>;
/** A UUID that is never reused, even after a workflow reset. Users see the proposal's number (`#2`). */
export type ProposalId = Branded<'ProposalId'>;
/** A node, another part of a service, or all of it, such as `tikv-2`, `region-14`, `pd` or `cluster`. */
export type Target = string;
/** A UTC timestamp in RFC 3339 format with milliseconds. Sorting these as text sorts them by time. */
export type Instant = string;

export const ticketId = (subject: string, number: number): TicketId => `${subject}/${number}` as TicketId;
export const evidenceId = (number: number): EvidenceId => `e${number}` as EvidenceId;
export const hypothesisId = (number: number): HypothesisId => `H${number}` as HypothesisId;
export const proposalId = (uuid: string): ProposalId => uuid as ProposalId;

export const instant = (epochMs: number): Instant => new Date(epochMs).toISOString();
/** Milliseconds from `from` to `to`; negative when `to` is earlier. */
export const msBetween = (from: Instant, to: Instant): number => Date.parse(to) - Date.parse(from);

export const getLatest = (first: Instant, ...others: readonly (Instant | null | undefined)[]): Instant =>
  others.reduce<Instant>((latest, at) => (at && at > latest ? at : latest), first);

/** Returns the service name in a ticket ID, such as `tikv` for `tikv/42`. */
export const getTicketSubject = (ticket: TicketId): string => ticket.slice(0, ticket.lastIndexOf('/'));

/** Returns the service that an action applies to, which may differ from the ticket's service. */
export const getActionSubject = (action: { readonly ticket: TicketId; readonly subject?: string }): string =>
  action.subject ?? getTicketSubject(action.ticket);

/** Checks for the subject of alerts that belong to no service, such as `host.db-1`. A service's name has no dot. */
export const isImplicitSubject = (subject: string): boolean => /^(host|alerts)\./.test(subject);

export const ticketWorkflowId = (ticket: TicketId): string => `ticket/${ticket}`;

/** Splits an ID such as `tikv/42`. Returns `null` if the text has another form. */
export function parseTicketId(text: string): { subject: string; number: number } | null {
  const match = /^([a-z][a-z0-9-]*(?:\.[a-z0-9-]+)*)\/([1-9][0-9]*)$/.exec(text);
  return match?.[1] && match[2] ? { subject: match[1], number: Number(match[2]) } : null;
}

/** Takes the place of a node name for a check that is evaluated once for the whole cluster. */
export const CLUSTER: Target = 'cluster';
