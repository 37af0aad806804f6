import type { Dispatcher } from 'undici';
import { readSecret } from '../config/secret-source.js';
import { readTls } from '../config/tls-files.js';
import type { WebTool } from '../config/tools.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { startTransferTimeout } from '../host/link.js';
import type { HttpResult } from '../subject/observer.js';
import type { Env } from '../util/env.js';
import { joinUrl, REQUEST_TIMEOUT_MS, readBody, USER_AGENT, type WebRequest } from '../util/http-request.js';

/** Maximum response size. A larger response means that the query was too broad to be useful. */
const MAX_RESPONSE_BYTES = 1024 * 1024;

/** Secrets are read on every call, so a rotated secret takes effect immediately. Never throws. */
export async function requestWebTool(
  tool: WebTool,
  env: Env,
  { path, headers, signal, timeoutMs = REQUEST_TIMEOUT_MS, maxBytes = MAX_RESPONSE_BYTES }: WebRequest,
): Promise<HttpResult> {
  // Imported lazily, because many workers never use a web tool.
  const { fetch } = await import('undici');
  const timeout = new AbortController();
  const late = timeout.signal;
  const deadline = startTransferTimeout(() => timeout.abort(), timeoutMs);
  let agent: Dispatcher | undefined;
  try {
    agent = await createAgent(tool, env);
    const tenant = tool.tenant && { 'x-scope-orgid': tool.tenant };
    const answer = await fetch(joinUrl(tool.url, path), {
      headers: { ...USER_AGENT, ...(await buildAuthHeaders(tool, env)), ...tenant, ...headers },
      dispatcher: agent,
      // Do not follow redirects, which may lead to a login page or to a different server.
      redirect: 'manual',
      signal: signal ? AbortSignal.any([signal, late]) : late,
    });
    return { status: answer.status, body: await readBody(answer.body, maxBytes, deadline.noteBytes), node: null };
  } catch (error) {
    const why = late.aborted ? `no response within ${timeoutMs / 1000} s` : describeFetchError(error as Error);
    const code = late.aborted ? 'ETIMEDOUT' : ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code;
    return { status: null, body: '', failure: why, ...(code && { code }), node: null };
  } finally {
    deadline.cancel();
    await agent?.destroy();
  }
}

/** Ignores HTTPS_PROXY, which is usually for internet access and may not reach the monitoring network. */
async function createAgent({ tls = {}, proxy }: WebTool, env: Env): Promise<Dispatcher> {
  const { Agent, ProxyAgent } = await import('undici');
  const { serverName: servername, ...sources } = tls;
  const connect = { ...(await readTls(sources, env)), ...(servername && { servername }) };
  if (!proxy) return new Agent({ connect });
  const uri = typeof proxy === 'string' ? proxy : await readSecret(proxy, env);
  // Send plain HTTP requests through the proxy without a CONNECT tunnel, because proxies commonly allow tunnels only to
  // port 443.
  return new ProxyAgent({ uri, requestTls: connect, proxyTunnel: false });
}

async function buildAuthHeaders({ token, user, password }: WebTool, env: Env): Promise<Record<string, string>> {
  if (token) return { authorization: `Bearer ${await readSecret(token, env)}` };
  if (!password) return {};
  const pair = Buffer.from(`${user}:${await readSecret(password, env)}`);
  return { authorization: `Basic ${pair.toString('base64')}` };
}

/** Extracts the reason for a `fetch` failure. The error message is generic, and the details are in its `cause`. */
const describeFetchError = ({ cause, message }: Error): string => {
  const { message: why, code } = (cause ?? {}) as Partial<NodeJS.ErrnoException>;
  return why || code || message;
};

/** Such a response usually means that another service is listening or that authentication is required. */
export const describeUnexpectedResponse = (what: string, { status, body }: HttpResult): string =>
  `the response (HTTP ${status}) does not look like one from ${what}; check the URL and credentials. Received: ${toOneLine(body, 100) || 'an empty body'}`;
