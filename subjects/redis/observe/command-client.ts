import type { HttpCall } from '../../../src/domain/diagnosis/query.js';
import type { HttpResult } from '../../../src/subject/observer.js';
import { parseCommandPath } from '../commands.js';
import type { RedisState } from '../state.js';
import type { Connection } from './connection.js';

export interface CommandClientOptions {
  /** Returns the latest cluster state, or `null` if there is none yet. */
  readonly getState: () => RedisState | null;
  readonly getConnection: (address: string) => Connection | undefined;
}

/**
 * Creates a client that runs query and repair commands on the named server, or on any responding server if none is
 * named. The client never throws.
 */
export function createCommandClient({ getState, getConnection }: CommandClientOptions) {
  return async ({ api, node, path }: HttpCall, signal?: AbortSignal): Promise<HttpResult> => {
    if (api !== 'redis') return buildFailureResult(`unknown API ${api}; the only API is redis`);
    const seen = getState();
    const all = seen ? [...seen.servers, ...seen.sentinels] : [];
    const targetNode = all.find(({ name, reach }) =>
      node ? name === node : reach.known && reach.value.kind === 'answers',
    );
    const connection = targetNode && getConnection(targetNode.address);
    if (!connection)
      return buildFailureResult(node ? `${node} is not a server in this Redis deployment` : 'no server is responding');
    const reply = await connection.send(parseCommandPath(path), { signal });
    if (reply.kind === 'value') return { status: 200, body: formatReply(reply.value), node: targetNode.name };
    if (reply.kind === 'error') return { status: 400, body: reply.text, node: targetNode.name };
    return { ...buildFailureResult(reply.why), node: targetNode.name, ...(reply.sent ? {} : { sent: false }) };
  };
}

const formatReply = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

const buildFailureResult = (failure: string): HttpResult => ({ status: null, body: '', failure, node: null });
