import { Client } from '@modelcontextprotocol/sdk/client/index.js';
import { getDefaultEnvironment, StdioClientTransport } from '@modelcontextprotocol/sdk/client/stdio.js';
import { StreamableHTTPClientTransport, StreamableHTTPError } from '@modelcontextprotocol/sdk/client/streamableHttp.js';
import type { Transport } from '@modelcontextprotocol/sdk/shared/transport.js';
import {
  ErrorCode,
  LATEST_PROTOCOL_VERSION,
  ListToolsResultSchema,
  McpError,
} from '@modelcontextprotocol/sdk/types.js';
import { HEADER_VALUE_RULE, isHeaderValue, type McpServerConfig } from '../config/mcp-server.js';
import { readSecret } from '../config/secret-source.js';
import type { Env } from '../util/env.js';
import { fetchExternal } from '../util/proxy-fetch.js';
import type { ServerTool } from './mcp-listing.js';

/** Request timeout. Some servers have to query other services before they respond. */
const REQUEST_TIMEOUT_MS = 20_000;
/** Timeout for starting a server, which a package manager may have to download first. */
const START_TIMEOUT_MS = 60_000;
const MAX_PAGES = 10;
const MAX_RESPONSE_BYTES = 1024 * 1024;
const MAX_STDERR_CHARS = 16_000;

/** Its errors may quote the server at any length, and are not masked. */
export interface McpConnection {
  /** The name and version that the server gives. */
  readonly title: string;
  /** Returns the tools as they were last listed. */
  getTools(): ReadonlyMap<string, ServerTool>;
  /** Lists the tools again, which also shows whether the server is still there. */
  refresh(): Promise<void>;
  /** Calls a tool and returns the response text. Rejects with the error from the server or the transport. */
  call(tool: string, input: Record<string, unknown>, signal?: AbortSignal): Promise<string>;
  /** Checks whether a call failed because this connection is no longer usable, so that a new one may succeed. */
  isLost(error: unknown): boolean;
  close(): Promise<void>;
}

interface Lifetime {
  /** Closes the connection, even while it is being opened. */
  readonly signal: AbortSignal;
  /** Called when the connection closes for any reason. */
  readonly onClose: () => void;
}

/** Starts or connects to a server. Its `instructions` are ignored: the operator's `note` takes their place. */
export async function connectMcp(settings: McpServerConfig, env: Env, lifetime: Lifetime): Promise<McpConnection> {
  // Medic offers the server no capabilities: no model, no files and no user prompts.
  const client = new Client({ name: 'medic', version: '1' }, { capabilities: {} });
  client.onclose = lifetime.onClose;
  let stderr = '';
  const transport = settings.url
    ? createHttpTransport(new URL(settings.url), settings, env)
    : await createStdioTransport(settings, env, (text) => (stderr = (stderr + text).slice(-MAX_STDERR_CHARS)));
  lifetime.signal.throwIfAborted();
  lifetime.signal.addEventListener('abort', () => void client.close());
  let tools = await startSession(client, transport, () => stderr);
  const { name = '', version = '' } = client.getServerVersion() ?? {};
  let refreshing: Promise<void> | null = null;
  const refresh = async () => {
    tools = await fetchTools(client);
  };
  return {
    title: `${name} ${version}`,
    getTools: () => tools,
    refresh: () => (refreshing ??= refresh().finally(() => (refreshing = null))),
    isLost,
    async call(name, input, signal) {
      const toolCall = { name, arguments: input };
      const result = await client.callTool(toolCall, undefined, { signal, timeout: REQUEST_TIMEOUT_MS });
      const text = extractText(result.content, result.structuredContent);
      if (result.isError) throw new Error(`the tool returned an error: ${text}`);
      if (Buffer.byteLength(text) <= MAX_RESPONSE_BYTES) return text;
      throw new Error(`the response is larger than ${MAX_RESPONSE_BYTES / 1024 ** 2} MiB: narrow the query`);
    },
    close() {
      // The SDK reports nothing while a wrapper's child still holds the pipes.
      lifetime.onClose();
      return client.close();
    },
  };
}

/**
 * HTTP statuses with which an MCP server rejects a session. The specification requires 404 after a restart, but many
 * servers send 400. A session that was opened with a token that has since been rotated gets 401 or 403.
 */
const SESSION_REJECTED = [400, 401, 403, 404];

const isClosed = (error: unknown): boolean =>
  error instanceof McpError && error.code === Number(ErrorCode.ConnectionClosed);

const isLost = (error: unknown): boolean =>
  (error instanceof StreamableHTTPError && SESSION_REJECTED.includes(error.code ?? 0)) || isClosed(error);

async function startSession(client: Client, transport: Transport, getStderr: () => string) {
  try {
    await client.connect(transport, { timeout: START_TIMEOUT_MS });
    return await fetchTools(client);
  } catch (error) {
    await client.close();
    throw new Error(explainFailedStart(error as Error, getStderr()), { cause: error });
  }
}

function explainFailedStart(error: Error, stderr: string): string {
  const { message } = error;
  if (/protocol.?version/i.test(message))
    return `Medic supports MCP up to version ${LATEST_PROTOCOL_VERSION}: ${message}`;
  if (error instanceof StreamableHTTPError && (error.code ?? 0) > 0)
    return `HTTP ${error.code}: ${message.replace(/^.*?endpoint: /, '')}`;
  const lastLines = stderr.trim().split('\n').slice(-3).join('\n');
  return isClosed(error) && lastLines ? `it exited, after printing: ${lastLines}` : message;
}

/** Avoids `client.listTools`, which compiles and keeps every output schema each time, and fails if one is invalid. */
async function fetchTools(client: Client): Promise<ReadonlyMap<string, ServerTool>> {
  const found = new Map<string, ServerTool>();
  let cursor: string | undefined;
  for (let page = 0; page < MAX_PAGES; page++) {
    const request = { method: 'tools/list', params: { cursor } } as const;
    const { tools, nextCursor } = await client.request(request, ListToolsResultSchema, { timeout: REQUEST_TIMEOUT_MS });
    for (const tool of tools) found.set(tool.name, tool);
    cursor = nextCursor;
    if (!cursor) break;
  }
  return found;
}

function createHttpTransport(url: URL, settings: McpServerConfig, env: Env): Transport {
  const send = async (target: string | URL, init?: RequestInit) => {
    const headers = new Headers(init?.headers);
    for (const [name, value] of await readHeaders(settings, env)) headers.set(name, value);
    const request = { ...init, headers: [...headers], redirect: 'manual' as const };
    const response = await fetchExternal(target, request).catch((error: Error) => {
      // The message of a failed `fetch` is generic, and the details are in its `cause`.
      const { message, code } = (error.cause ?? {}) as Partial<NodeJS.ErrnoException>;
      throw message || code ? new Error(message || code, { cause: error }) : error;
    });
    // The SDK follows the other redirects through this function.
    const location = response.status >= 300 && response.status < 400 ? response.headers.get('location') : null;
    const { origin } = new URL(location ?? target, target);
    if (origin === url.origin) return response;
    await response.body?.cancel();
    throw new Error(`it redirects to another origin, ${origin}, which Medic does not follow; check \`url\``);
  };
  return new StreamableHTTPClientTransport(url, { fetch: send });
}

/** Secrets are read for each request, so that a rotated one takes effect immediately. */
async function readHeaders({ token, headers = {} }: McpServerConfig, env: Env): Promise<[string, string][]> {
  const read: [string, string][] = token ? [['authorization', `Bearer ${await readSecret(token, env)}`]] : [];
  for (const [name, source] of Object.entries(headers)) {
    const value = typeof source === 'string' ? source : await readSecret(source, env);
    if (!isHeaderValue(value)) throw new Error(`the header ${name} must be ${HEADER_VALUE_RULE}`);
    read.push([name, value]);
  }
  return read;
}

async function createStdioTransport(
  { command = [], env: given }: McpServerConfig,
  env: Env,
  onStderr: (text: string) => void,
): Promise<Transport> {
  const [program = '', ...args] = command;
  const own: Record<string, string> = getDefaultEnvironment();
  for (const [name, source] of Object.entries(given)) own[name] = await readSecret(source, env);
  const transport = new StdioClientTransport({ command: program, args, env: own, stderr: 'pipe' });
  transport.stderr?.on('data', (chunk) => onStderr(String(chunk)));
  return transport;
}

/**
 * Extracts the text of a response. Images and audio are replaced by their type name. Structured content is used if
 * there is no text, because servers are not required to repeat it as text.
 */
function extractText(content: unknown, structured: unknown): string {
  const parts = content as readonly { type: string; text?: string; resource?: { text?: string } }[];
  if (structured !== undefined && !parts.some(({ text, resource }) => text || resource?.text))
    return JSON.stringify(structured);
  return parts.map(({ type, text, resource }) => text ?? resource?.text ?? `[${type}]`).join('\n');
}
