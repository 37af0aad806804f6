import { Agent, fetch } from 'undici';
import { readSecret } from '../config/secret-source.js';
import { readTls } from '../config/tls-files.js';
import type { WebTool } from '../config/tools.js';
import { oneLine } from '../domain/text/plain-text.js';
import { startTimeout } from '../host/responsive-clock.js';
import type { HttpAnswer } from '../subject/protocol.js';

type Env = Readonly<Record<string, string | undefined>>;

/** The same as of a query on a host. */
const WITHIN_MS = 10_000;
/** A query that is answered with more was too wide, and nobody could read it. */
const MOST_BYTES = 1024 * 1024;

export interface WebAsk {
  /** Path and query, from the address of the tool on. */
  readonly path: string;
  /** Beside those that say who asks. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal;
}

/** Asks a server of medic.yaml once. Secrets are read anew, so that a renewed one is in force at once. Never throws. */
export async function askWeb(tool: WebTool, env: Env, { path, headers, signal }: WebAsk): Promise<HttpAnswer> {
  const timeout = new AbortController();
  const late = timeout.signal;
  const cancelTimeout = startTimeout(() => timeout.abort(), WITHIN_MS);
  let agent: Agent | undefined;
  try {
    const { serverName: servername, ...sources } = tool.tls ?? {};
    agent = new Agent({ connect: { ...(await readTls(sources, env)), ...(servername && { servername }) } });
    const answer = await fetch(addressIn(tool.url, path), {
      headers: { ...(await headersOf(tool, env)), ...headers },
      dispatcher: agent,
      // It may lead to a page for people to sign in, or to somebody else.
      redirect: 'manual',
      signal: signal ? AbortSignal.any([signal, late]) : late,
    });
    return { status: answer.status, body: await textOf(answer.body), node: null };
  } catch (error) {
    const why = late.aborted ? `no answer within ${WITHIN_MS / 1000} s` : wordsOf(error as Error);
    return { status: null, body: '', failure: why, node: null };
  } finally {
    cancelTimeout();
    await agent?.destroy();
  }
}

/** Behind a proxy a server may lie below a path. */
export const addressIn = (url: string, path: string): string => `${url.replace(/\/+$/, '')}${path}`;

async function headersOf({ token, user, password }: WebTool, env: Env): Promise<Record<string, string>> {
  if (token) return { authorization: `Bearer ${await readSecret(token, env)}` };
  if (!password) return {};
  const pair = Buffer.from(`${user}:${await readSecret(password, env)}`);
  return { authorization: `Basic ${pair.toString('base64')}` };
}

async function textOf(body: AsyncIterable<Uint8Array> | null): Promise<string> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes > MOST_BYTES) throw new Error(`the answer has more than ${MOST_BYTES / 1024 ** 2} MiB: ask for less`);
  }
  return Buffer.concat(chunks).toString();
}

/** `fetch` says only that it failed; why stands in its cause. */
const wordsOf = ({ cause, message }: Error): string => {
  const { message: why, code } = (cause ?? {}) as Partial<NodeJS.ErrnoException>;
  return why || code || message;
};

/** Somebody else listens there, or wants to know who asks. */
export const strange = (what: string, { status, body }: HttpAnswer): string =>
  `HTTP ${status}, which is no answer of ${what}: ${oneLine(body, 100) || 'nothing was said'}`;
