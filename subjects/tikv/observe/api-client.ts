import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { HttpResult } from '../../../src/subject/observer.js';
import type { TikvInventory } from '../inventory.js';
import { describeReachability } from '../state/format.js';
import { getStatusEndpoint, type HttpAccess, type HttpOutcome, sendHttpRequest } from './http.js';
import type { PdClient } from './pd-client.js';
import { toReachability } from './pd-members.js';

export interface ApiClientOptions {
  readonly inventory: TikvInventory;
  readonly pd: PdClient;
  readonly requestMs: number;
  readonly access?: () => HttpAccess;
}

/** Creates the HTTP client for queries and repair steps. Addresses come from the inventory. The client never throws. */
export function createApiClient({ inventory, pd, requestMs, access }: ApiClientOptions) {
  return async function http(call: HttpCall, signal?: AbortSignal): Promise<HttpResult> {
    if (call.api === 'pd') return requestPd(pd, call, signal);
    const { api, node, method, path, body } = call;
    if (api !== 'tikv-status') return buildFailureResult(`unknown API ${api}; TiKV supports pd and tikv-status`);
    if (!node) return buildFailureResult('a request to the tikv-status API must name a store');
    const store = inventory.stores.find(({ name }) => name === node);
    if (!store) return buildFailureResult(`${node} is not a known store in this cluster`);
    const endpoint = getStatusEndpoint(store.statusAddress, access?.());
    return toHttpResult(
      node,
      await sendHttpRequest({ ...endpoint, method, path, body, deadlineMs: requestMs, signal }),
    );
  };
}

async function requestPd(
  pd: PdClient,
  { node, method, path, body }: HttpCall,
  signal?: AbortSignal,
): Promise<HttpResult> {
  const question = { method, path, body, signal };
  if (node !== undefined) return toHttpResult(node, await pd.requestMember(node, question));
  const answer = await pd.request(question);
  if (answer.kind === 'answered') return { status: answer.status, body: answer.body, node: answer.node };
  const last = answer.attempts.findLast(({ outcome }) => outcome.kind === 'answered');
  if (last) return toHttpResult(last.node, last.outcome);
  const isUnsent = answer.attempts.every(({ outcome }) => outcome.kind === 'refused');
  return { ...buildFailureResult(answer.reason), ...(isUnsent ? UNSENT : {}) };
}

function toHttpResult(node: string, outcome: HttpOutcome): HttpResult {
  if (outcome.kind === 'answered') return { status: outcome.status, body: outcome.body, node };
  const reach = toReachability(outcome);
  const connection = reach.kind === 'refused' || reach.kind === 'silent' ? reach : undefined;
  return {
    ...buildFailureResult(describeReachability(reach)),
    connection,
    node,
    ...(reach.kind === 'refused' && UNSENT),
  };
}

const UNSENT = { sent: false } as const;

export const buildFailureResult = (failure: string): HttpResult => ({ status: null, body: '', failure, node: null });
