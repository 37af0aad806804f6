import { type CollectedOutput, runAndCollect } from './collect.js';
import type { Host } from './host.js';

export interface ReadRequest {
  /** A bash command line that the policy has classified as a read. */
  readonly command: string;
  readonly input?: string;
  readonly timeoutMs: number;
  readonly maxBytes: number;
}

/** Runs a query that nobody has approved. Every command line that a model can choose must run through this function. */
export function runRead(host: Host, request: ReadRequest, signal?: AbortSignal): Promise<CollectedOutput> {
  return runAndCollect(host, { ...request, canShareConnection: true }, signal);
}
