/** Result of a request: a response with any HTTP status, a refused connection or a timeout. */
export type ProbeResult<T> =
  | { readonly kind: 'answer'; readonly status: number; readonly body: T; readonly ms: number }
  | { readonly kind: 'refused' }
  | { readonly kind: 'timeout' };

/**
 * Sends a GET request with a timeout on the whole response, and passes the body to `read`. A dropped connection counts
 * as a timeout.
 */
export async function probe<T>(url: string, limitMs: number, read: (text: string) => T): Promise<ProbeResult<T>> {
  const began = performance.now();
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(limitMs) });
    const body = read(await response.text());
    return { kind: 'answer', status: response.status, body, ms: performance.now() - began };
  } catch (error) {
    const { cause } = error as { cause?: { code?: string } };
    return { kind: cause?.code === 'ECONNREFUSED' ? 'refused' : 'timeout' };
  }
}
