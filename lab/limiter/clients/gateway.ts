import { Agent, request } from 'node:http';
import { LOOPBACK } from '../../labd/topology.js';
import type { Call } from './tally.js';

/**
 * Sends calls to the limiter nodes round-robin. An unresponsive node is skipped for a while, and the call is retried on
 * the next node.
 */
export interface Gateway {
  request(key: string): Promise<Call['end']>;
}

const REQUEST_TIMEOUT_MS = 700;
const NODE_COOLDOWN_MS = 2_000;
/** Maximum number of nodes tried per call. */
const MAX_ATTEMPTS = 2;
const OUTCOME_BY_STATUS: Readonly<Record<number, Call['end']>> = { 200: 'allowed', 429: 'refused' };

export function createGateway(ports: readonly number[]): Gateway {
  const agent = new Agent({ keepAlive: true, maxSockets: 64 });
  const leftOutUntil = new Map<number, number>();
  let turn = 0;

  function nextPort(): number | undefined {
    const usable = ports.filter((port) => (leftOutUntil.get(port) ?? 0) < performance.now());
    turn += 1;
    return usable[turn % Math.max(1, usable.length)];
  }

  return {
    async request(key) {
      for (let tries = 0; tries < MAX_ATTEMPTS; tries += 1) {
        const port = nextPort();
        const status =
          port === undefined ? null : await post({ agent, port, path: `/decide?key=${encodeURIComponent(key)}` });
        if (status !== null) return OUTCOME_BY_STATUS[status] ?? 'failed';
        if (port !== undefined) leftOutUntil.set(port, performance.now() + NODE_COOLDOWN_MS);
      }
      return 'failed';
    },
  };
}

/** Returns the response status, or `null` if there was no response. */
function post({ agent, port, path }: { readonly agent: Agent; readonly port: number; readonly path: string }) {
  return new Promise<number | null>((resolve) => {
    const call = request(
      { host: LOOPBACK, port, path, method: 'POST', agent, timeout: REQUEST_TIMEOUT_MS },
      (answer) => {
        answer.resume().on('end', () => resolve(answer.statusCode ?? null));
        answer.on('error', () => resolve(null));
      },
    );
    call.on('timeout', () => call.destroy()).on('error', () => resolve(null));
    call.end();
  });
}
