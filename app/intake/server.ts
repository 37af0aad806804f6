import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import pTimeout from 'p-timeout';
import { parseWebhookInBatches } from '../../src/agents/events/alertmanager.js';
import { decodeText } from '../../src/config/decode-text.js';
import type { Alert } from '../../src/domain/dispatch/alert.js';
import { MedicError } from '../../src/domain/errors.js';
import { type ListeningServer, listen } from '../../src/telemetry/listen.js';
import type { AlertExpiry } from './alert-expiry.js';
import { type AlertReceivers, deliverAlerts } from './deliver-alerts.js';
import type { IntakeMessage } from './intake-message.js';
import { hasBearerToken, hasValidSignature, type Signer } from './signature.js';
import type { Spool } from './spool.js';

export interface IntakeOptions extends AlertReceivers {
  readonly host: string;
  /** Port to listen on. 0 selects any free port. */
  readonly port: number;
  /** Reads the expected bearer token, once for each request. Rejects with `MEDIC_SECRET_MISSING`. */
  readonly token: () => Promise<string>;
  /** Secret values to mask wherever they appear. */
  readonly known: readonly string[];
  /** Signing secrets by sender. Endpoints of senders that are not listed are disabled. */
  readonly signers?: Partial<Readonly<Record<Signer, () => Promise<string>>>>;
  /**
   * Records which alerts are firing, so that they can expire. If omitted, an alert keeps firing until its sender
   * resolves it.
   */
  readonly recordAlerts?: AlertExpiry['record'];
  /** Stores a GitHub webhook that cannot be delivered now. If omitted, the request fails. */
  readonly spool?: Spool['add'];
  /** How long to wait for a webhook's delivery before storing the webhook for a later retry. */
  readonly spoolAfterMs?: number;
}

const MIB = 1024 ** 2;
const REQUEST_TIMEOUT_MS = 10_000;
/** Default for `spoolAfterMs`. It must be below the 10 s that GitHub waits for a response. */
const SPOOL_AFTER_MS = 7_000;

/** An intake endpoint: its size limit, authentication and handler. */
interface IntakeEndpoint {
  readonly maxBytes: number;
  /** The sender whose signature is required. If omitted, the bearer token is required. */
  readonly signer?: Signer;
  readonly handle: (sent: IntakeRequest, options: IntakeOptions) => Promise<Reply>;
}

interface IntakeRequest {
  readonly url: URL;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

const ENDPOINTS: Readonly<Record<string, IntakeEndpoint>> = {
  // The size limit is high, because Alertmanager sends a whole alert group in one request and does not retry after a
  // 413. The body is read only after the token has been checked.
  '/intake/alertmanager': { maxBytes: 32 * MIB, handle: handleAlerts },
  '/intake/github': { maxBytes: MIB, signer: 'github', handle: handleGithub },
  '/intake/pagerduty': { maxBytes: MIB, signer: 'pagerduty', handle: handlePagerduty },
  '/intake/files': { maxBytes: 4 * MIB, handle: handleFile },
};

/**
 * Starts the server that accepts alerts, webhooks and files under `/intake/`. It returns 200 only after a Temporal
 * workflow has received them, so a sender that retries failures loses nothing. Duplicates have no effect. Throws
 * `MEDIC_PORT_TAKEN`.
 */
export async function startIntake(options: IntakeOptions): Promise<ListeningServer> {
  const server = createServer((request, response) => {
    handleRequest(request, options).then(
      (reply) => send(request, response, reply),
      (failure: Error) => send(request, response, { status: 500, body: { error: failure.message } }),
    );
  });
  server.requestTimeout = REQUEST_TIMEOUT_MS;
  const { host, port } = options;
  return listen(server, { host, port, words: `${host}:${port} of \`intake\`` });
}

interface Reply {
  readonly status: number;
  readonly body: object;
}

const errorReply = (status: number, error: string): Reply => ({ status, body: { error } });

const UNAVAILABLE = errorReply(503, 'the message cannot be accepted right now; retry the request');

async function handleRequest(request: IncomingMessage, options: IntakeOptions): Promise<Reply> {
  const url = new URL(request.url ?? '/', 'http://intake');
  const open = Object.entries(ENDPOINTS).filter(([, { signer }]) => signer === undefined || options.signers?.[signer]);
  const endpoint = open.find(([path]) => path === url.pathname)?.[1];
  if (!endpoint) return errorReply(404, `unknown path; available paths: ${open.map(([path]) => path).join(', ')}`);
  if (request.method !== 'POST') return errorReply(405, 'only POST is allowed');
  const authFailure = endpoint.signer === undefined ? await checkBearerToken(request, options) : null;
  if (authFailure) return authFailure;
  const body = await readBody(request, endpoint.maxBytes);
  if (body === null) return errorReply(413, `the body exceeds the limit of ${endpoint.maxBytes} bytes`);
  const sent = { url, headers: request.headers, body };
  return (endpoint.signer && (await checkSignature(endpoint.signer, sent, options))) ?? endpoint.handle(sent, options);
}

async function handleAlerts({ body }: IntakeRequest, options: IntakeOptions): Promise<Reply> {
  const read = await parseWebhookInBatches(body.toString('utf8'), options);
  if (!read.ok) return errorReply(400, read.why);
  const { alerts, truncated } = read;
  if (truncated > 0) options.log('the sender left alerts out of a webhook because of its `max_alerts`', { truncated });
  // If recording the alerts fails, log the error and continue, so that alerts still open tickets when the disk is full.
  const record = (wanted: Alert['status']) =>
    options
      .recordAlerts?.(alerts.filter(({ status }) => status === wanted))
      .catch((error: unknown) =>
        options.log('failed to record alerts, so they might not expire automatically', { error: String(error) }),
      );
  try {
    // An alert can expire only while it is recorded as firing. So record firing alerts before delivery, and remove
    // resolved ones only after delivery. If this request fails partway, no alert is left firing forever in a ticket.
    await record('firing');
    const summary = await deliverAlerts(alerts, options);
    await record('resolved');
    return { status: 200, body: summary };
  } catch (error) {
    options.log('failed to send alerts to the workflow that opens tickets', { error: String(error) });
    return errorReply(503, "Medic's workflow for opening tickets is unreachable; retry the request");
  }
}

/** Handles a GitHub webhook. GitHub sends the JSON in a form field unless the webhook is configured for raw JSON. */
async function handleGithub({ headers, body }: IntakeRequest, options: IntakeOptions): Promise<Reply> {
  const text = body.toString('utf8');
  const isForm = headers['content-type']?.startsWith('application/x-www-form-urlencoded') ?? false;
  const json = isForm ? (new URLSearchParams(text).get('payload') ?? text) : text;
  const message = { from: 'github', name: `${headers['x-github-event'] ?? 'unknown'}`, text: json } as const;
  const delivery = deliver(message, options);
  if (!options.spool) return delivery;
  // Stop waiting before GitHub times out. The delivery continues, and if it succeeds, the copy that is stored below is
  // a harmless duplicate.
  const reply = await pTimeout(delivery, {
    milliseconds: options.spoolAfterMs ?? SPOOL_AFTER_MS,
    fallback: () => UNAVAILABLE,
  });
  if (reply.status === 200) return reply;
  // Store the webhook to retry it later, because GitHub never retries a failed delivery.
  try {
    await options.spool(message);
    return {
      status: 202,
      body: { because: 'the webhook cannot be delivered right now; Medic stored it and will retry' },
    };
  } catch (error) {
    options.log('failed to store a GitHub webhook; redeliver it in GitHub', { error: String(error) });
    return reply;
  }
}

function handlePagerduty({ body }: IntakeRequest, options: IntakeOptions): Promise<Reply> {
  return deliver({ from: 'pagerduty', name: 'incident', text: body.toString('utf8') }, options);
}

function handleFile({ url, body }: IntakeRequest, options: IntakeOptions): Promise<Reply> {
  const text = decodeText(body);
  if (text.trim() === '' || text.includes('\0'))
    return Promise.resolve(errorReply(400, 'the body is empty or is not text'));
  return deliver({ from: 'file', name: url.searchParams.get('name') ?? 'file', text }, options);
}

async function deliver(intakeMessage: IntakeMessage, { deliver: give, log }: IntakeOptions): Promise<Reply> {
  try {
    return { status: 200, body: (await give?.(intakeMessage)) ?? {} };
  } catch (error) {
    log('failed to deliver a message to an agent', { from: intakeMessage.from, error: String(error) });
    return UNAVAILABLE;
  }
}

function checkBearerToken({ headers }: IncomingMessage, { token, log }: IntakeOptions): Promise<Reply | null> {
  const check = (expected: string) => hasBearerToken(headers, expected);
  return authenticate({
    secret: token,
    check,
    log,
    what: 'token',
    needs: 'the bearer token is missing or invalid',
  });
}

async function checkSignature(
  signer: Signer,
  sent: IntakeRequest,
  { signers, log }: IntakeOptions,
): Promise<Reply | null> {
  const secret = signers?.[signer];
  if (!secret) return errorReply(404, `no webhook secret is configured for ${signer}`);
  const check = (known: string) => hasValidSignature(signer, { ...sent, secret: known });
  return authenticate({
    secret,
    check,
    log,
    what: `${signer} secret`,
    needs: 'the signature does not match the body',
  });
}

/** Returns the error reply if authentication fails, or `null` if it succeeds. */
async function authenticate({
  secret,
  check,
  log,
  what,
  needs,
}: Pick<IntakeOptions, 'log'> & {
  readonly secret: () => Promise<string>;
  readonly check: (secret: string) => boolean;
  readonly what: string;
  readonly needs: string;
}): Promise<Reply | null> {
  try {
    return check(await secret()) ? null : errorReply(401, needs);
  } catch (error) {
    if (!(error instanceof MedicError)) throw error;
    log(`cannot read the ${what} for the webhook endpoint`, { error: `${error.code}  ${error.message}` });
    return errorReply(503, `the ${what} cannot be verified right now`);
  }
}

/** Reads the request body. Returns `null` without reading the rest if it is too large. */
async function readBody(request: IncomingMessage, maxBytes: number): Promise<Buffer | null> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function send(request: IncomingMessage, response: ServerResponse, { status, body }: Reply): void {
  const text = `${JSON.stringify(body)}\n`;
  response.writeHead(status, {
    'content-type': 'application/json',
    'content-length': Buffer.byteLength(text),
    ...(status === 401 ? { 'www-authenticate': 'Bearer' } : {}),
    // Close the connection if the body was not fully read, because the rest would be parsed as the next request.
    ...(request.complete ? {} : { connection: 'close' }),
  });
  response.end(text);
}
