import type { McpServerConfig } from '../config/mcp-server.js';
import { readSecret, type SecretSource } from '../config/secret-source.js';
import { isSecretName } from '../evidence/own-secrets.js';
import type { Env } from '../util/env.js';

/**
 * Reads the credentials that a server is given, so that they can be masked by value. One that cannot be read is skipped
 * here, and reported when Medic connects.
 */
export async function readServerSecrets(
  { token, headers = {}, env: given }: McpServerConfig,
  env: Env,
): Promise<string[]> {
  const sources: readonly SecretSource[] = [
    ...(token ? [token] : []),
    ...Object.values(headers).filter((value) => typeof value !== 'string'),
    // A command's other variables are settings, such as the address of the system that it reads.
    ...Object.entries(given).flatMap(([name, source]) => (isSecretName(name) ? source : [])),
  ];
  const read = await Promise.allSettled(sources.map((source) => readSecret(source, env)));
  // A server may repeat a credential without its scheme, such as `Bearer`.
  return read.flatMap((one) => (one.status === 'fulfilled' ? [one.value, one.value.replace(/^[\w-]+ +/, '')] : []));
}

/** Reads the credentials of the MCP servers in the top-level `tools` and in those of each service. */
export async function readMcpSecrets(
  settings: HasTools & { readonly subjects: readonly HasTools[] },
  env: Env,
): Promise<string[]> {
  const servers = [settings, ...settings.subjects].flatMap(({ tools }) => tools?.mcp ?? []);
  const distinct = new Map(servers.map((server) => [JSON.stringify(server), server]));
  const lists = await Promise.all([...distinct.values()].map((server) => readServerSecrets(server, env)));
  return [...new Set(lists.flat())];
}

interface HasTools {
  readonly tools?: { readonly mcp?: readonly McpServerConfig[] };
}
