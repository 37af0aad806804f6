/** Request timeout, the same as for a query on a host. */
export const REQUEST_TIMEOUT_MS = 10_000;

/** Lets a server's owner recognise Medic's requests, and leave them out of its access log. */
export const USER_AGENT = { 'user-agent': 'medic' };

export interface WebRequest {
  /** Path and query string, relative to the tool's URL. */
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
  /** Defaults to 10 s. */
  readonly timeoutMs?: number;
  /** The limit on the size of the response, after decompression. @default 1 MiB */
  readonly maxBytes?: number;
}

/** Appends a path to a base URL, which may have its own path prefix when the server is behind a proxy. */
export const joinUrl = (url: string, path: string): string => `${url.replace(/\/+$/, '')}${path}`;

export async function readBody(
  body: AsyncIterable<Uint8Array> | null,
  maxBytes: number,
  onBytes: (count: number) => void,
): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    chunks.push(chunk);
    bytes += chunk.length;
    onBytes(chunk.length);
    if (bytes > maxBytes) throw new Error(`the response is larger than ${maxBytes / 1024 ** 2} MiB: narrow the query`);
  }
  return Buffer.concat(chunks).toString();
}
