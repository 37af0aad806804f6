import type { McpServerConfig } from '../config/mcp-server.js';
import { encodeQueryValues } from '../domain/diagnosis/query.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { READ } from '../policy/classifier.js';
import type { HttpResult } from '../subject/observer.js';
import type { Env } from '../util/env.js';
import { buildToolArguments, describeToolArguments } from './mcp-arguments.js';
import type { McpConnection } from './mcp-connection.js';
import type { Tool } from './tool.js';

/**
 * Exposes a Model Context Protocol server as a source of evidence. For example, `mcp-grafana GET /search?query=tikv`
 * calls its `search` tool.
 *
 * medic.yaml declares which tools are read-only. The server's own descriptions are untrusted data, like its responses.
 * The server is started or connected on first use.
 */
export function createMcpTool(settings: McpServerConfig, env: Env): Tool {
  const { name, reads, first, see = null } = settings;
  const api = `mcp-${name}`;
  const server = createSharedConnection(settings, env);
  return {
    name: api,
    reads: reads.map((tool) => ({ api, method: 'GET', path: buildToolPathPattern(tool), classify: () => READ })),
    first: first.map((path) => encodeQueryValues(`/${path}`)),
    request: ({ path }, signal) => callServerTool(server, path, signal).then(buildSuccessResult, buildFailureResult),
    describe: (_, body) => toOneLine(body, MAX_SHOWN_CHARS),
    getViewLink: () => see,
    async checkStatus() {
      const { schemas } = await server.connect();
      const missing = reads.filter((tool) => !schemas.has(tool));
      if (missing.length === 0) return `Medic may call ${reads.length} of the server's ${schemas.size} tools`;
      throw new Error(
        `the server does not offer ${missing.join(', ')}; available tools: ${[...schemas.keys()].slice(0, 20).join(', ')}`,
      );
    },
    usage() {
      // The tools' parameters are known only once the server is connected. Until the first query opens that connection,
      // the tools are listed without parameters.
      const schemas = server.getIfConnected()?.schemas;
      return `\`${api}\` supports GET ${reads.map((tool) => `/${tool}${describeToolArguments(schemas?.get(tool))}`).join(', ')}.`;
    },
    close: async () => server.getIfConnected()?.close(),
  };
}

const MAX_SHOWN_CHARS = 200;

const buildToolPathPattern = (tool: string): RegExp => new RegExp(`^/${tool.replaceAll('.', '\\.')}$`);

const buildSuccessResult = (body: string): HttpResult => ({ status: 200, body, node: null });
const buildFailureResult = ({ message }: Error): HttpResult => ({
  status: null,
  body: '',
  failure: message,
  node: null,
});

/** Retries once if the connection was lost. That is safe, because only read-only tools are called. */
async function callServerTool(server: SharedConnection, path: string, signal?: AbortSignal): Promise<string> {
  const connection = await server.connect();
  try {
    return await callTool(connection, path, signal);
  } catch (error) {
    if (!connection.isLost(error)) throw error;
    await connection.close();
    return callTool(await server.connect(), path, signal);
  }
}

async function callTool({ schemas, call: ask }: McpConnection, path: string, signal?: AbortSignal): Promise<string> {
  const { pathname, searchParams } = new URL(path, 'http://tool');
  const tool = pathname.slice(1);
  const schema = schemas.get(tool);
  if (!schema) throw new Error(`the server has no tool named ${tool}`);
  return ask(tool, buildToolArguments(searchParams, schema), signal);
}

interface SharedConnection {
  getIfConnected(): McpConnection | null;
  connect(): Promise<McpConnection>;
}

function createSharedConnection(settings: McpServerConfig, env: Env): SharedConnection {
  let known: McpConnection | null = null;
  let coming: Promise<McpConnection> | null = null;
  const connect = async () => {
    let isForgotten = false;
    // Clear the shared connection only once. This connection may report closing again after a new one has replaced it.
    const forget = () => {
      if (!isForgotten) [known, coming] = [null, null];
      isForgotten = true;
    };
    try {
      // Load the MCP client lazily, so that setups without an MCP server do not wait for it.
      const { connectMcp } = await import('./mcp-connection.js');
      known = await connectMcp(settings, env, forget);
      return known;
    } catch (error) {
      forget();
      throw error;
    }
  };
  return {
    getIfConnected: () => known,
    connect() {
      coming ??= connect();
      return coming;
    },
  };
}
