import { type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KubernetesAccess } from '../config/kubernetes.js';
import { toOneLine } from '../domain/text/plain-text.js';
import { startTransferTimeout } from '../host/link.js';
import type { HttpResult } from '../subject/observer.js';
import type { Env } from '../util/env.js';
import { joinUrl, REQUEST_TIMEOUT_MS, readBody, type WebRequest } from '../util/http-request.js';
import { type Credentials, createCredentialSource, loadClientLibrary, withInClusterDefaults } from './credentials.js';
import { getThrottle } from './throttle.js';

/** A request to the API server. The only object that Medic deletes is a volume claim that was never bound. */
export interface KubernetesRequest extends WebRequest {
  /** @default 'GET' */
  readonly method?: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** An object to create, the operations of a JSON patch, or the options of a deletion. */
  readonly body?: object;
  /** Takes the body of a successful response as it arrives, in place of the result. The timeout ends the stream. */
  readonly consume?: (body: AsyncIterable<Uint8Array>) => Promise<unknown>;
}

export interface KubernetesClient {
  /** The server's URL or the kubeconfig's path, for messages. */
  readonly location: string;
  /** The server's `host:port`, if it is known without reading a kubeconfig. */
  readonly endpoint?: string;
  /** Sends one request. Its timeout does not run while it waits for its turn. Never throws. */
  request(request: KubernetesRequest): Promise<HttpResult>;
}

const MAX_RESPONSE_BYTES = 1024 ** 2;
const CONTENT_TYPES = {
  GET: undefined,
  POST: 'application/json',
  PATCH: 'application/json-patch+json',
  DELETE: 'application/json',
} as const;

const MAX_RETRY_AFTER_SECONDS = 60;
const CANCELED_IN_QUEUE = "not sent: the request was still waiting for Medic's own rate limit";

const sharedClients = new WeakMap<Env, Map<string, KubernetesClient>>();

/** Returns one client for all services that reach a cluster with the same credentials. */
export function getSharedClient({ kubeconfig, url, token, tls, proxy }: KubernetesAccess, env: Env): KubernetesClient {
  const access = { kubeconfig, url, token, tls, proxy };
  const key = JSON.stringify(access);
  const clients = sharedClients.get(env) ?? new Map<string, KubernetesClient>();
  const client = clients.get(key) ?? createKubernetesClient(access, env);
  sharedClients.set(env, clients.set(key, client));
  return client;
}

/**
 * Creates a client. The official library reads the kubeconfig, runs exec plugins, and sets up TLS and proxies. Its
 * generated API classes are not used, because they drop the fields that they do not know, and a rollback must restore a
 * pod template exactly.
 */
export function createKubernetesClient(settings: KubernetesAccess, env: Env): KubernetesClient {
  const access = withInClusterDefaults(settings, env);
  const source = createCredentialSource(access, env);
  let throttled: { readonly untilMs: number; readonly result: HttpResult } | undefined;

  /**
   * After a 429, no read is sent until its `Retry-After` has passed. A read that cannot wait so long gets that 429.
   * Writes are neither held nor repeated: a 429 is also how a disruption budget refuses an eviction.
   */
  async function readPatiently({ waitForTurn, sendOnce }: Attempt, timeoutMs: number, signal: AbortSignal) {
    let deadlineMs = performance.now() + timeoutMs;
    for (;;) {
      while (throttled && throttled.untilMs > performance.now()) {
        if (throttled.untilMs >= deadlineMs) return throttled.result;
        await sleep(Math.max(1, throttled.untilMs - performance.now()), undefined, { signal });
      }
      deadlineMs += await waitForTurn();
      if (throttled && throttled.untilMs > performance.now()) continue;
      const { result, retryAfter } = await sendOnce();
      if (result.status !== 429) return result;
      const seconds = Math.min(Math.max(1, Number(retryAfter) || 1), MAX_RETRY_AFTER_SECONDS);
      throttled = { untilMs: Math.max(throttled?.untilMs ?? 0, performance.now() + 1_000 * seconds), result };
    }
  }

  return {
    location: access.url ?? access.kubeconfig?.file ?? '',
    ...(access.url && { endpoint: new URL(access.url).host }),
    async request({ signal, timeoutMs = REQUEST_TIMEOUT_MS, maxBytes = MAX_RESPONSE_BYTES, ...request }) {
      await loadClientLibrary();
      const timeout = new AbortController();
      let deadline = startTransferTimeout(() => timeout.abort(), timeoutMs);
      const stop = signal ? AbortSignal.any([signal, timeout.signal]) : timeout.signal;
      let credentials: Credentials | undefined;
      let isQueued = false;
      try {
        const current = await untilAborted(source.get(), stop);
        credentials = current;
        const waitForTurn = async () => {
          const queuedMs = performance.now();
          deadline.cancel();
          isQueued = true;
          await untilAborted(getThrottle(current.server)(stop), stop);
          isQueued = false;
          deadline = startTransferTimeout(() => timeout.abort(), timeoutMs);
          return performance.now() - queuedMs;
        };
        const sendOnce = async (): Promise<Answer> => {
          const response = await send(current, { ...request, signal: stop });
          if (response.statusCode === 401) source.reset();
          if (response.statusCode === 200 && request.consume) {
            await request.consume(response);
            return { result: { status: 200, body: '', node: null } };
          }
          const result = {
            status: response.statusCode ?? null,
            body: await readBody(response, maxBytes, deadline.noteBytes),
            node: null,
          };
          return { result, retryAfter: response.headers['retry-after'] };
        };
        const isRead = (request.method ?? 'GET') === 'GET';
        if (isRead) return await readPatiently({ waitForTurn, sendOnce }, timeoutMs, stop);
        await waitForTurn();
        return (await sendOnce()).result;
      } catch (error) {
        if (isQueued) return { status: null, body: '', failure: CANCELED_IN_QUEUE, sent: false, node: null };
        const why = timeout.signal.aborted ? `no response within ${timeoutMs / 1000} s` : describeError(error);
        if (credentials) return { status: null, body: '', failure: why, node: null };
        return { status: null, body: '', failure: `no Kubernetes credentials: ${why}`, sent: false, node: null };
      } finally {
        deadline.cancel();
      }
    },
  };
}

interface Attempt {
  /** Returns how many milliseconds it waited. */
  waitForTurn(): Promise<number>;
  sendOnce(): Promise<Answer>;
}

interface Answer {
  readonly result: HttpResult;
  readonly retryAfter?: string;
}

const send = (
  { server, options }: Credentials,
  { method = 'GET', path, headers, body, signal }: KubernetesRequest,
): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const contentType = CONTENT_TYPES[method];
    const text = body && JSON.stringify(body);
    // Node states no length for a DELETE. The server would then ignore its body, with the dry run and the preconditions.
    const length = text && { 'content-length': String(Buffer.byteLength(text)) };
    const all = { accept: 'application/json', ...options.headers, ...headers, ...length };
    const request = server.startsWith('http:') ? requestHttp : requestHttps;
    request(
      joinUrl(server, path),
      { ...options, method, signal, headers: { ...all, ...(contentType && { 'content-type': contentType }) } },
      resolve,
    )
      .on('error', reject)
      .end(text);
  });

/** A kubeconfig exec plugin that prompts for a login, for example, may never finish. */
const untilAborted = <T>(promise: Promise<T>, signal: AbortSignal): Promise<T> =>
  new Promise((resolve, reject) => {
    const abort = () => reject(signal.reason);
    if (signal.aborted) abort();
    signal.addEventListener('abort', abort, { once: true });
    void promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });

function describeError(error: unknown): string {
  // Do not pass on the JSON parser's message, because it quotes the plugin's output, which may contain a token.
  if (error instanceof SyntaxError) return 'the exec plugin did not print an ExecCredential in JSON';
  const { message, code } = error as NodeJS.ErrnoException;
  return toOneLine(message || code || 'the exec plugin failed without a message', 300);
}
