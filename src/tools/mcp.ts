import type { McpServerConfig } from '../config/mcp-server.js';
import { encodeQueryValues } from '../domain/diagnosis/query.js';
import { escapeRegExp, toOneLine } from '../domain/text/plain-text.js';
import { redact } from '../domain/text/redact.js';
import { READ } from '../policy/classifier.js';
import type { Env } from '../util/env.js';
import { buildToolArguments, findArgumentProblems, formatNames } from './mcp-arguments.js';
import type { McpConnection } from './mcp-connection.js';
import { describeToolInFull, describeTools, type Mask } from './mcp-listing.js';
import { readServerSecrets } from './mcp-secrets.js';
import { joinSession, MCP_WAITS, type McpSession, McpUnavailable, type McpWaits } from './mcp-session.js';
import type { Tool } from './tool.js';

const MAX_SHOWN_CHARS = 200;
const MAX_ERROR_CHARS = 1_000;
const HELP = 'help/';

/**
 * Exposes a Model Context Protocol server as a source of evidence. For example, `mcp-grafana GET /search?query=tikv`
 * calls its `search` tool, and `/help/search` describes that tool.
 *
 * Only medic.yaml is trusted: it says which tools are read-only, and has the note for the model. Everything that the
 * server writes is data, so none of it is in `usage`. The server is started or connected on first use.
 */
export function createMcpTool(settings: McpServerConfig, env: Env, waits: McpWaits = MCP_WAITS): Tool {
  const { name, reads, first, note, see = null } = settings;
  const api = `mcp-${name}`;
  let session: McpSession | null = null;
  const getSession = () => (session ??= joinSession(settings, env, waits));
  // A secret may have been rotated since Medic started, and a command that is running still has the earlier one.
  const ownSecrets = new Set<string>();
  const createMask = async (secrets: readonly string[] = []): Promise<Mask> => {
    for (const secret of await readServerSecrets(settings, env)) ownSecrets.add(secret);
    const known = [...secrets, ...ownSecrets];
    return (text) => redact(text, { known }).text;
  };
  const path = new RegExp(`^/(?:${HELP})?(?:${reads.map(escapeRegExp).join('|')})$`);
  return {
    name: api,
    reads: [{ api, method: 'GET', path, classify: () => READ }],
    first: first.map((call) => encodeQueryValues(`/${call}`)),
    async request(call, signal, secrets) {
      const mask = await createMask(secrets);
      try {
        const body = await getSession().use((connection) => answer(connection, call.path, mask, signal));
        return { status: 200, body: mask(body), node: null };
      } catch (error) {
        const prefix = error instanceof McpUnavailable ? 'the server is unavailable: ' : '';
        return { status: null, body: '', failure: prefix + describeError(error, mask), node: null };
      }
    },
    describe: (_, body) => toOneLine(body, MAX_SHOWN_CHARS),
    getViewLink: () => see,
    async checkStatus() {
      const mask = await createMask();
      try {
        return describeServer(await getSession().connect(), reads, mask);
      } catch (error) {
        throw new Error(describeError(error, mask));
      }
    },
    usage: () =>
      `\`${api}\` supports GET ${reads.map((tool) => `/${tool}`).join(', ')}, each as /TOOL?NAME=VALUE&NAME=VALUE, with arrays and objects as JSON. /${HELP}TOOL describes one in full.${note ? ` The team's note: ${note.replace(/\s+/g, ' ')}` : ''}`,
    async fetchListing(maxChars, secrets) {
      const mask = await createMask(secrets);
      try {
        const tools = await getSession().listTools();
        const allowed = new Map(reads.map((tool) => [tool, tools.get(tool)]));
        return { api, kind: 'listed', text: describeTools(allowed, maxChars, mask) };
      } catch (error) {
        return { api, kind: 'unavailable', reason: describeError(error, mask) };
      }
    },
    async close() {
      const closing = session?.close();
      session = null;
      await closing;
    },
  };
}

const describeError = (error: unknown, mask: Mask): string =>
  toOneLine(mask(String((error as Error).message).slice(0, 64 * MAX_ERROR_CHARS)), MAX_ERROR_CHARS);

async function answer(connection: McpConnection, path: string, mask: Mask, signal?: AbortSignal): Promise<string> {
  const { pathname, searchParams } = new URL(path, 'http://tool');
  const name = pathname.slice(1).replace(HELP, '');
  const tool = connection.getTools().get(name);
  if (!tool) throw new Error(`the server has no tool named ${name}`);
  if (pathname.startsWith(`/${HELP}`)) return describeToolInFull(name, tool, mask);
  const input = buildToolArguments(searchParams, tool.inputSchema);
  const problems = findArgumentProblems(input, tool.inputSchema, mask);
  if (problems.length > 0) throw new Error(`the tool was not called, because ${problems.join('; ')}`);
  return connection.call(name, input, signal);
}

/** Throws if the server lacks a tool. Its own opinion of what only reads is passed on, and decides nothing. */
function describeServer({ title, getTools }: McpConnection, reads: readonly string[], mask: Mask): string {
  const tools = getTools();
  const missing = reads.filter((name) => !tools.has(name));
  if (missing.length > 0)
    throw new Error(
      `the server does not offer ${missing.join(', ')}; available tools: ${formatNames([...tools.keys()], mask)}`,
    );
  const writers = reads.filter((name) => tools.get(name)?.annotations?.readOnlyHint === false);
  const warning =
    writers.length > 0 ? `; check \`reads\`, because it marks as not read-only: ${writers.join(', ')}` : '';
  return `Medic may call ${reads.length} of the ${tools.size} tools of ${toOneLine(mask(title), 60)}${warning}`;
}
