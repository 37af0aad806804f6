import { fetchExternal } from '../util/proxy-fetch.js';
import type { NotifyRequest } from './request.js';

/** `again` means that a retry may succeed. `refused` means that the same request will never be accepted. */
export type Delivery =
  | { readonly outcome: 'delivered'; readonly status: number }
  | { readonly outcome: 'again'; readonly why: string; readonly afterMs: number | null }
  | { readonly outcome: 'skipped'; readonly why: string }
  | { readonly outcome: 'refused'; readonly why: string };

export interface PostOptions {
  /** Without a body, it is a GET request. */
  readonly request: Omit<NotifyRequest, 'body'> & { readonly body?: string };
  readonly withinMs: number;
  readonly signal: AbortSignal;
}

const MAX_RESPONSE_CHARACTERS = 200;
const RETRYABLE_STATUSES = [408, 425, 429];

export const postNotification = async (options: PostOptions): Promise<Delivery> =>
  (await sendRequest(options)).delivery;

/** Sends one request without retrying. Redirects are not followed, because they could leak a secret. */
export async function sendRequest({
  request,
  withinMs,
  signal,
}: PostOptions): Promise<{ delivery: Delivery; text: string }> {
  const { url, headers, body } = request;
  // Do not use `AbortSignal.timeout()` here. Node 20 garbage-collects that signal when it is passed to
  // `AbortSignal.any()`, so the timeout never fires.
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), withinMs);
  try {
    const limit = AbortSignal.any([signal, timeout.signal]);
    const method = body === undefined ? 'GET' : 'POST';
    const answer = await fetchExternal(url, { method, headers, body, redirect: 'manual', signal: limit });
    const text = await answer.text();
    return { delivery: classifyResponse(answer, text.slice(0, MAX_RESPONSE_CHARACTERS)), text };
  } catch (error) {
    const why = timeout.signal.aborted ? 'the request timed out' : describeFailure(error);
    return { delivery: { outcome: 'again', why, afterMs: null }, text: '' };
  } finally {
    clearTimeout(timer);
  }
}

function classifyResponse({ status, headers }: Response, responseText: string): Delivery {
  if (status >= 200 && status < 300) return { outcome: 'delivered', status };
  const why = `the endpoint returned HTTP ${status} ${responseText}`.trim();
  if (status < 500 && !RETRYABLE_STATUSES.includes(status)) return { outcome: 'refused', why };
  const seconds = Number(headers.get('retry-after') ?? Number.NaN);
  return { outcome: 'again', why, afterMs: seconds > 0 ? seconds * 1_000 : null };
}

/** Describes a failure without including the URL, which may itself be the secret. */
function describeFailure(error: unknown): string {
  const { cause } = error as { cause?: { code?: string } };
  return `the endpoint is unreachable (${cause?.code ?? (error as Error).name})`;
}
