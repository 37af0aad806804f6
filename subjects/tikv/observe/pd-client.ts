import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import { responsiveNow } from '../../../src/host/responsive-clock.js';
import type { TikvInventory } from '../inventory.js';
import { type HttpAccess, type HttpOutcome, sendHttpRequest } from './http.js';

export interface PdEndpoint {
  /** Name of the member behind the endpoint, or the endpoint's address if no member advertises it. */
  readonly name: string;
  readonly clientUrl: string;
  /** Set if PD advertised the endpoint and no operator configured it. */
  readonly isAdvertised?: true;
}

/**
 * Lists the configured endpoints first, followed by the advertised ones. Configured endpoints are always kept, because
 * members can be reachable through a forwarded port, load balancer or proxy when their own addresses are not.
 */
export function listPdEndpoints(members: TikvInventory['pd'], given: readonly string[]): readonly PdEndpoint[] {
  const isMembers = (origin: string) => members.find(({ clientUrl }) => clientUrl === origin);
  return [
    ...given.map((origin) => ({ name: isMembers(origin)?.name ?? new URL(origin).host, clientUrl: origin })),
    ...members
      .filter(({ clientUrl }) => !given.includes(clientUrl))
      .map(({ name, clientUrl }) => ({ name, clientUrl, isAdvertised: true as const })),
  ];
}

/** With a token, advertised endpoints are dropped, so that all traffic uses the authenticating proxy. */
export const filterUsableEndpoints = (
  endpoints: readonly PdEndpoint[],
  access: HttpAccess | undefined,
): readonly PdEndpoint[] =>
  access?.token === undefined ? endpoints : endpoints.filter(({ isAdvertised }) => !isAdvertised);

export interface PdClientOptions {
  readonly endpoints: readonly PdEndpoint[];
  /** Timeout for one query, across all the members that are tried. */
  readonly requestMs: number;
  /** Timeout for one write request. It defaults to 10 s and is never less than the query timeout. */
  readonly changeMs?: number;
  /** Called for each request, so that renewed certificates take effect immediately. */
  readonly access?: () => HttpAccess;
}

/**
 * Default timeout for a request that changes something. It is longer than the query timeout, because such a request is
 * never sent twice. PD waits up to 3 s for a leader before it responds, and a late response is better than an unknown
 * outcome.
 */
const MUTATION_TIMEOUT_MS = 10_000;

export interface PdRequest {
  readonly method: HttpCall['method'];
  readonly path: string;
  readonly body?: string;
  readonly signal?: AbortSignal;
}

export interface Attempt {
  readonly node: string;
  readonly outcome: HttpOutcome;
}

export type PdResponse =
  | { readonly kind: 'answered'; readonly node: string; readonly status: number; readonly body: string }
  /** Each attempt is kept, because a refused connection and a missing leader are different problems. */
  | { readonly kind: 'unanswered'; readonly reason: string; readonly attempts: readonly Attempt[] };

/** PD client that fails over between members. */
export interface PdClient {
  /** Tries the member that responded last, then the others. */
  request(question: PdRequest): Promise<PdResponse>;
  /** Sends the request to this member only. Use it for endpoints that each member serves itself. */
  requestMember(node: string, question: PdRequest): Promise<HttpOutcome>;
}

/** Creates the client. It keeps no connections open. */
export function createPdClient({
  endpoints,
  requestMs,
  changeMs = MUTATION_TIMEOUT_MS,
  access,
}: PdClientOptions): PdClient {
  let preferred: string | null = null;

  const getDeadlineMs = ({ method }: PdRequest) => (method === 'GET' ? requestMs : Math.max(requestMs, changeMs));

  async function attempt(node: string, question: PdRequest, deadlineMs: number): Promise<Attempt> {
    const present = access?.();
    const origin = filterUsableEndpoints(endpoints, present).find(({ name }) => name === node)?.clientUrl;
    if (origin === undefined)
      return { node, outcome: { kind: 'broken', why: `Medic has no direct access to ${node}` } };
    const httpRequest = { origin, deadlineMs: Math.max(1, deadlineMs), access: present, ...question };
    return { node, outcome: await sendHttpRequest(httpRequest) };
  }

  return {
    async request(question) {
      const nodes = filterUsableEndpoints(endpoints, access?.()).map(({ name }) => name);
      const order = [...nodes.filter((node) => node === preferred), ...nodes.filter((node) => node !== preferred)];
      const round = { order, question, requestMs: getDeadlineMs(question), attempt };
      const answer = await (question.method === 'GET' && order.length > 1 ? sendHedged : sendSequentially)(round);
      if (answer.kind === 'answered') preferred = answer.node;
      return answer;
    },
    async requestMember(node, question) {
      return (await attempt(node, question, getDeadlineMs(question))).outcome;
    },
  };
}

interface AttemptPlan {
  readonly order: readonly string[];
  readonly question: PdRequest;
  readonly requestMs: number;
  readonly attempt: (node: string, question: PdRequest, deadlineMs: number) => Promise<Attempt>;
}

/**
 * Sends a hedged read. A frozen member accepts connections but does not respond, so the next member is tried in
 * parallel once the previous one has used its share of the timeout. The first good response wins and cancels the other
 * attempts.
 */
async function sendHedged({ order, question, requestMs, attempt }: AttemptPlan): Promise<PdResponse> {
  const startedAt = responsiveNow();
  // Not `AbortSignal.any`: Node 20 may collect a signal that only the combined one references, which then never fires.
  const losers = new AbortController();
  const cancel = () => losers.abort();
  if (question.signal?.aborted) cancel();
  question.signal?.addEventListener('abort', cancel, { once: true });
  const running: Promise<Attempt>[] = [];
  try {
    for (const [turn, node] of order.entries()) {
      const leftMs = requestMs - (responsiveNow() - startedAt);
      running.push(attempt(node, { ...question, signal: losers.signal }, leftMs));
      const isLast = turn === order.length - 1;
      const good = await waitForFirstSuccess(running, isLast ? null : requestMs / order.length);
      if (good) return good;
    }
    return buildNoResponse(await Promise.all(running));
  } finally {
    if (running.length > 1) cancel();
    question.signal?.removeEventListener('abort', cancel);
  }
}

/** Tries the next member only after a refused connection, which alone proves that the write did not arrive. */
async function sendSequentially({ order, question, requestMs, attempt }: AttemptPlan): Promise<PdResponse> {
  const attempts: Attempt[] = [];
  for (const node of order) {
    const tried = await attempt(node, question, requestMs);
    attempts.push(tried);
    if (tried.outcome.kind !== 'refused') return toUsableResponse(tried) ?? buildNoResponse(attempts);
  }
  return buildNoResponse(attempts);
}

async function waitForFirstSuccess(
  running: readonly Promise<Attempt>[],
  withinMs: number | null,
): Promise<PdResponse | null> {
  const good = Promise.any(
    running.map((attempt) => attempt.then((tried) => toUsableResponse(tried) ?? Promise.reject(tried))),
  ).catch(() => null);
  if (withinMs === null) return good;
  let timer: NodeJS.Timeout | undefined;
  const over = new Promise<null>((resolve) => {
    timer = setTimeout(() => resolve(null), withinMs);
  });
  return Promise.race([good, over]).finally(() => clearTimeout(timer));
}

/** A 5xx means that the member has no leader or is still starting, and another may be able to respond. */
function toUsableResponse({ node, outcome }: Attempt): PdResponse | null {
  if (outcome.kind !== 'answered' || outcome.status >= 500) return null;
  return { kind: 'answered', node, status: outcome.status, body: outcome.body };
}

function buildNoResponse(attempts: readonly Attempt[]): PdResponse {
  return {
    kind: 'unanswered',
    reason: attempts.map(({ node, outcome }) => `${node}: ${describeOutcome(outcome)}`).join('; '),
    attempts,
  };
}

/** Describes an outcome, for example `connection refused` or `500 [PD:apiutil:ErrRedirect]redirect failed`. */
export function describeOutcome(outcome: HttpOutcome): string {
  return outcome.kind === 'answered' ? `${outcome.status} ${outcome.body.trim().slice(0, 120)}`.trim() : outcome.why;
}
