import { describePortFailure, probePort } from '../../../src/host/probe-port.js';
import type { Connection } from '../state.js';

export async function probeConnection(host: string, port: number, timeoutMs: number): Promise<Connection> {
  const result = await probePort({ host, port }, { timeoutMs });
  if (result.kind === 'open') return result;
  if (result.kind === 'silent') return { kind: 'failed', reason: `no response within ${timeoutMs} ms` };
  if (result.kind === 'broken') return { kind: 'failed', reason: result.code ?? result.why };
  return { kind: 'refused', reason: describePortFailure(result) };
}
