import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { getDefaultEnvironment, StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { StreamableHTTPClientTransport } from '@modelcontextprotocol/sdk/client/streamableHttp.js';
import type { Transport } from '@modelcontextprotocol/sdk/shared/transport.js';
import type { McpServerConfig } from '../config/mcp-server.js';
import { readSecret } from '../config/secret-source.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { fetchExternal } from '../host/proxy-fetch.js';
import type { Env } from '../util/env.js';
import type { InputSchema } from './mcp-arguments.js';

/** Request timeout. Some servers have to query other services before they respond. */
const REQUEST_TIMEOUT_MS = 20_000;
/** Timeout for starting a server, which a package manager may have to download first. */
const START_TIMEOUT_MS = 60_000;
const MAX_PAGES = 10;
const MAX_RESPONSE_BYTES = 1024 * 1024;

/** A live connection to an MCP server. */
export interface McpConnection {
  /** The input schema of each tool. */
  readonly schemas: ReadonlyMap<string, InputSchema>;
  /** Calls a tool and returns the response text. Rejects with the error from the server or the transport. */
  call(tool: string, input: Record<string, unknown>, signal?: AbortSignal): Promise<string>;
  close(): Promise<void>;
}

/** Starts or connects to a server. `onClose` is called when the connection closes for any reason. */
export async function connectMcp(settings: McpServerConfig, env: Env, onClose: () => void): Promise<McpConnection> {
  // Medic offers the server no capabilities: no model, no files and no user prompts.
  const client = new Client({ name: 'medic', version: '1' }, { capabilities: {} });
  client.onclose = onClose;
  await client.connect(await createTransport(settings, env), { timeout: START_TIMEOUT_MS });
  return {
    schemas: await fetchToolSchemas(client),
    async call(name, input, signal) {
      const toolCall = { name, arguments: input };
      const { content, isError } = await client.callTool(toolCall, undefined, { signal, timeout: REQUEST_TIMEOUT_MS });
      const text = extractText(content);
      if (isError) throw new Error(`the tool returned an error: ${toOneLine(text, 300)}`);
      if (Buffer.byteLength(text) <= MAX_RESPONSE_BYTES) return text;
      throw new Error(`the response is larger than ${MAX_RESPONSE_BYTES / 1024 ** 2} MiB: narrow the query`);
    },
    close: () => client.close(),
  };
}

async function fetchToolSchemas(client: Client): Promise<McpConnection['schemas']> {
  const schemas = new Map<string, InputSchema>();
  let cursor: string | undefined;
  for (let page = 0; page < MAX_PAGES; page++) {
    const { tools, nextCursor } = await client.listTools({ cursor }, { timeout: REQUEST_TIMEOUT_MS });
    for (const { name, inputSchema } of tools) schemas.set(name, inputSchema as InputSchema);
    cursor = nextCursor;
    if (!cursor) break;
  }
  return schemas;
}

async function createTransport({ command, env: given, url, token }: McpServerConfig, env: Env): Promise<Transport> {
  if (url) {
    const headers = token && { authorization: `Bearer ${await readSecret(token, env)}` };
    return new StreamableHTTPClientTransport(new URL(url), { fetch: fetchExternal, requestInit: { headers } });
  }
  const [program = '', ...args] = command ?? [];
  const own: Record<string, string> = getDefaultEnvironment();
  for (const [name, source] of Object.entries(given)) own[name] = await readSecret(source, env);
  return new StdioClientTransport({ command: program, args, env: own, stderr: 'ignore' });
}

/** Extracts the text of a response. Images and audio are replaced by their type name. */
function extractText(content: unknown): string {
  const parts = content as readonly { type: string; text?: string; resource?: { text?: string } }[];
  return parts.map(({ type, text, resource }) => text ?? resource?.text ?? `[${type}]`).join('\n');
}
