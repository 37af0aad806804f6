import type { ProtocolRequest } from '../../src/checks/definition.js';
import { createRedisConnection } from './observe/connection.js';

/** Reads the `INFO` of any Redis or Valkey server, even one that Medic does not monitor as a Redis service. */
export async function readInfo({ address, login, timeoutMs, signal }: ProtocolRequest): Promise<string> {
  const connection = createRedisConnection({ address, getCredentials: () => [login], timeoutMs });
  const reply = await connection.send(['INFO', 'all'], { signal });
  connection.close();
  if (reply.kind !== 'value') throw new Error(reply.kind === 'error' ? reply.text : reply.why);
  return String(reply.value);
}
