import { DEFAULT_WATCH } from '../../../src/domain/profile.js';
import { createRedisConnection, type RedisAccess } from '../observe/connection.js';
import { isResponding } from '../state/lookup.js';
import type { RedisState } from '../state.js';

/**
 * Lists the addresses to write as `endpoints`, with each node once. A node keeps the address that the user gave.
 *
 * The Sentinels are listed because Medic must query them to know that it should wait for an automatic failover. The
 * members of a cluster are not, because they come and go, and Medic never forgets an endpoint.
 */
export async function listEndpoints(
  given: readonly string[],
  { servers, sentinels, cluster }: RedisState,
  access: readonly RedisAccess[],
): Promise<string[]> {
  const found = [...(cluster ? [] : servers.filter(isResponding)), ...sentinels];
  const addresses = [...new Set([...given, ...found.map(({ address }) => address)])];
  const ids = await Promise.all(addresses.map(async (address) => (await readRunId(address, access)) ?? address));
  return addresses.filter((_, index) => ids.indexOf(ids[index] ?? '') === index);
}

/** Only the run ID shows that two addresses, such as a host name and an IP address, lead to the same process. */
async function readRunId(address: string, access: readonly RedisAccess[]): Promise<string | undefined> {
  const timeoutMs = DEFAULT_WATCH.real.requestMs;
  const connection = createRedisConnection({ address, getCredentials: () => access, timeoutMs });
  const reply = await connection.send(['INFO', 'server']);
  connection.close();
  return reply.kind === 'value' ? /^run_id:(\w+)/m.exec(String(reply.value))?.[1] : undefined;
}
