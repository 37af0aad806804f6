import { Hono, type HonoRequest, type MiddlewareHandler } from 'hono';
import { bodyLimit } from 'hono/body-limit';
import pTimeout from 'p-timeout';
import { parseWebhookInBatches } from '../../src/agents/events/alertmanager.js';
import { decodeText } from '../../src/config/decode-text.js';
import type { Alert } from '../../src/domain/dispatch/alert.js';
import { type ErrorCode, MedicError } from '../../src/domain/errors.js';
import { type ListeningServer, serve } from '../../src/util/http-server.js';
import { RATE_WINDOW_MS } from './changes/receive-report.js';
import { type AlertReceivers, receiveAlerts } from './deliver-alerts.js';
import type { IntakeMessage } from './intake-message.js';
import { hasBearerToken, hasValidSignature, type Signer } from './signature.js';
import type { Spool } from './spool.js';

export interface IntakeOptions extends AlertReceivers {
  readonly host: string;
  /** Port to listen on. 0 selects any free port. */
  readonly port: number;
  /** Reads the expected bearer token, once for each request. Rejects with `MEDIC_SECRET_MISSING`. */
  readonly token: () => Promise<string>;
  readonly known: readonly string[];
  /** Takes the alerts of a webhook. If omitted, this process delivers them. */
  readonly receive?: (alerts: readonly Alert[], receivers: AlertReceivers) => Promise<object>;
  /** Logs a reported change. If omitted, such a request fails. */
  readonly receiveChange?: (body: string) => Promise<object>;
  /** Signing secrets by sender. Endpoints of senders that are not listed are disabled. */
  readonly signers?: Partial<Readonly<Record<Signer, () => Promise<string>>>>;
  /** Stores a GitHub webhook that cannot be delivered now. If omitted, the request fails. */
  readonly spool?: Spool['add'];
  /** How long to wait for a webhook's delivery before storing the webhook for a later retry. */
  readonly spoolAfterMs?: number;
}

const KIB = 1024;
const MIB = 1024 ** 2;
const REQUEST_TIMEOUT_MS = 10_000;
/** Default for `spoolAfterMs`. It must be below the 10 s that GitHub waits for a response. */
const SPOOL_AFTER_MS = 7_000;

/** The endpoints under `/intake/`. Those without a `signer` require the bearer token. */
const ENDPOINTS: readonly {
  readonly path: string;
  readonly maxSize: number;
  readonly tooLargeCode?: ErrorCode;
  readonly signer?: Signer;
  readonly handle: (body: Buffer, options: IntakeOptions, request: HonoRequest) => Promise<Response>;
}[] = [
  // The size limit is high, because Alertmanager sends a whole alert group in one request and does not retry after a
  // 413. The body is read only after the token has been checked.
  { path: '/intake/alertmanager', maxSize: 32 * MIB, handle: handleAlerts },
  { path: '/intake/github', maxSize: MIB, signer: 'github', handle: handleGithub },
  { path: '/intake/pagerduty', maxSize: MIB, signer: 'pagerduty', handle: handlePagerduty },
  { path: '/intake/files', maxSize: 4 * MIB, handle: handleFile },
  { path: '/intake/change', maxSize: 16 * KIB, tooLargeCode: 'MEDIC_REPORT_TOO_LARGE', handle: handleChange },
];

/**
 * Starts the server that accepts alerts, webhooks, files and changes under `/intake/`. It returns 200 only after a
 * Temporal workflow or the change log has received them, so a sender that retries failures loses nothing. Duplicates
 * have no effect. Throws `MEDIC_PORT_TAKEN`.
 */
export function startIntake(options: IntakeOptions): Promise<ListeningServer> {
  const { host, port, signers } = options;
  const app = new Hono();
  const endpoints = ENDPOINTS.filter(({ signer }) => signer === undefined || signers?.[signer]);
  for (const { path, maxSize, tooLargeCode, signer, handle } of endpoints) {
    const onError = () => refuse(413, `the body exceeds the limit of ${maxSize} bytes`, tooLargeCode);
    const limit = bodyLimit({ maxSize, onError });
    const guards = signer ? [limit, authenticate(options, signer)] : [authenticate(options), limit];
    for (const guard of guards) app.post(path, guard);
    app.post(path, async ({ req }) => handle(Buffer.from(await req.arrayBuffer()), options, req));
    app.all(path, () => refuse(405, 'only POST is allowed'));
  }
  app.notFound(() => refuse(404, `unknown path; available paths: ${endpoints.map(({ path }) => path).join(', ')}`));
  app.onError((error) => refuse(500, error.message));
  const timeouts = { requestTimeout: REQUEST_TIMEOUT_MS, headersTimeout: REQUEST_TIMEOUT_MS };
  return serve(app, { host, port, description: `${host}:${port} of \`intake\``, timeouts });
}

const HEADERS_BY_STATUS: Readonly<Record<number, Record<string, string>>> = {
  401: { 'www-authenticate': 'Bearer' },
  429: { 'retry-after': `${RATE_WINDOW_MS / 1_000}` },
};

const reply = (status: number, body: object): Response =>
  new Response(`${JSON.stringify(body)}\n`, {
    status,
    headers: { 'content-type': 'application/json', ...HEADERS_BY_STATUS[status] },
  });

const refuse = (status: number, error: string, code?: ErrorCode): Response => reply(status, { error, code });

const unavailable = (): Response => refuse(503, 'the message cannot be accepted right now; retry the request');

function authenticate({ token, signers, log }: IntakeOptions, signer?: Signer): MiddlewareHandler {
  const readSecret = (signer && signers?.[signer]) ?? token;
  const what = signer ? `${signer} secret` : 'token';
  return async ({ req }, next) => {
    try {
      const [headers, secret] = [req.header(), await readSecret()];
      if (!signer && !hasBearerToken(headers, secret)) return refuse(401, 'the bearer token is missing or invalid');
      if (signer && !hasValidSignature(signer, { headers, secret, body: Buffer.from(await req.arrayBuffer()) }))
        return refuse(401, 'the signature does not match the body');
    } catch (error) {
      if (!(error instanceof MedicError)) throw error;
      log(`cannot read the ${what} for the webhook endpoint`, { error: `${error.code}  ${error.message}` });
      return refuse(503, `the ${what} cannot be verified right now`);
    }
    return next();
  };
}

async function handleAlerts(body: Buffer, options: IntakeOptions): Promise<Response> {
  const read = await parseWebhookInBatches(body.toString('utf8'), options);
  if (!read.ok) return refuse(400, read.why);
  const { alerts, truncated } = read;
  if (truncated > 0) options.log('the sender left alerts out of a webhook because of its `max_alerts`', { truncated });
  try {
    return reply(200, await (options.receive ?? receiveAlerts)(alerts, options));
  } catch (error) {
    options.log('failed to send alerts to the workflow that opens tickets', { error: String(error) });
    return refuse(503, "Medic's workflow for opening tickets is unreachable; retry the request");
  }
}

/** Handles a GitHub webhook. GitHub sends the JSON in a form field unless the webhook is configured for raw JSON. */
async function handleGithub(body: Buffer, options: IntakeOptions, request: HonoRequest): Promise<Response> {
  const text = body.toString('utf8');
  const isForm = request.header('content-type')?.startsWith('application/x-www-form-urlencoded') ?? false;
  const json = isForm ? (new URLSearchParams(text).get('payload') ?? text) : text;
  const message = { from: 'github', name: request.header('x-github-event') ?? 'unknown', text: json } as const;
  const delivery = deliver(message, options);
  if (!options.spool) return delivery;
  // Stop waiting before GitHub times out. The delivery continues, and if it succeeds, the copy that is stored below is
  // a harmless duplicate.
  const response = await pTimeout(delivery, {
    milliseconds: options.spoolAfterMs ?? SPOOL_AFTER_MS,
    fallback: unavailable,
  });
  if (response.status === 200) return response;
  // Store the webhook to retry it later, because GitHub never retries a failed delivery.
  try {
    await options.spool(message);
    return reply(202, { because: 'the webhook cannot be delivered right now; Medic stored it and will retry' });
  } catch (error) {
    options.log('failed to store a GitHub webhook; redeliver it in GitHub', { error: String(error) });
    return response;
  }
}

function handlePagerduty(body: Buffer, options: IntakeOptions): Promise<Response> {
  return deliver({ from: 'pagerduty', name: 'incident', text: body.toString('utf8') }, options);
}

async function handleFile(body: Buffer, options: IntakeOptions, request: HonoRequest): Promise<Response> {
  const text = decodeText(body);
  if (text.trim() === '' || text.includes('\0')) return refuse(400, 'the body is empty or is not text');
  return deliver({ from: 'file', name: request.query('name') ?? 'file', text }, options);
}

const STATUS_BY_CODE: Partial<Record<ErrorCode, number>> = {
  MEDIC_REPORT_INVALID: 400,
  MEDIC_REPORT_TIME: 400,
  MEDIC_REPORT_RATE: 429,
};

async function handleChange(body: Buffer, { receiveChange, log }: IntakeOptions): Promise<Response> {
  try {
    return receiveChange ? reply(200, await receiveChange(decodeText(body))) : unavailable();
  } catch (error) {
    const status = error instanceof MedicError && STATUS_BY_CODE[error.code];
    if (status) return refuse(status, error.message, error.code);
    log('failed to log a reported change', { error: String(error) });
    return unavailable();
  }
}

async function deliver(intakeMessage: IntakeMessage, { deliver: give, log }: IntakeOptions): Promise<Response> {
  try {
    return reply(200, (await give?.(intakeMessage)) ?? {});
  } catch (error) {
    log('failed to deliver a message to an agent', { from: intakeMessage.from, error: String(error) });
    return unavailable();
  }
}
