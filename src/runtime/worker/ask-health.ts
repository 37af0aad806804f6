import { get, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import type { WellWorker } from '../../telemetry/server.js';

const WITHIN_MS = 1_000;

/** What a worker says of itself beside its metrics; `null`: it does not answer, or is not well. */
export async function askHealth(metricsUrl: string): Promise<WellWorker | null> {
  try {
    // The first `fetch` of a process takes a tenth of a second, and `medic status` needs no other.
    const options = { agent: false, signal: AbortSignal.timeout(WITHIN_MS) };
    const answer = await new Promise<IncomingMessage>((resolve, reject) => {
      get(new URL('/healthz', metricsUrl), options, resolve).on('error', reject);
    });
    const said = (await json(answer)) as WellWorker;
    return answer.statusCode === 200 ? said : null;
  } catch {
    return null;
  }
}
