import type { Payload, PayloadCodec } from '@temporalio/common';
import { Hono } from 'hono';
import { cors } from 'hono/cors';
import * as z from 'zod';
import type { TokenScope, WebSettings } from '../../src/config/web.js';
import { MedicError } from '../../src/domain/errors.js';
import { requireScope } from './auth/callers.js';
import type { Guard, WebContext, WebEnv } from './deps.js';
import { limitBody } from './guards.js';

/** Maximum size of a codec request. Temporal limits a message to 4 MB, and base64 encoding adds a third. */
const MAX_CODEC_BODY_BYTES = 6 * 1024 * 1024;

const Bytes = z.string().transform((text) => Buffer.from(text, 'base64'));
const CodecRequest = z.object({
  // The Temporal CLI omits `payloads` when the list is empty.
  payloads: z.array(z.object({ metadata: z.record(z.string(), Bytes).nullish(), data: Bytes.nullish() })).default([]),
});

/**
 * Creates the endpoint through which the Temporal UI and CLI decrypt and encrypt payloads. It is the only endpoint that
 * accepts cross-origin requests, and it accepts them only from the configured Temporal UI.
 *
 * @param guards - Middleware that identifies the caller and applies rate limits.
 */
export function createCodecRoutes(codec: PayloadCodec, settings: WebSettings, guards: readonly Guard[]): Hono<WebEnv> {
  const origins = listUiOrigins(settings);
  const convert = (scope: TokenScope, direction: keyof PayloadCodec) => async (c: WebContext) => {
    requireScope(c, scope);
    const request = CodecRequest.safeParse(await c.req.json().catch(() => null));
    if (!request.success) throw new MedicError('MEDIC_WEB_REQUEST', 'the body must be `{"payloads": [...]}`');
    const payloads = await codec[direction](request.data.payloads).catch((error: Error) => {
      throw error instanceof SyntaxError ? new MedicError('MEDIC_WEB_REQUEST', 'a payload is not valid JSON') : error;
    });
    return c.json({ payloads: payloads.map(toJson) });
  };
  const allowUi = cors({
    origin: origins,
    credentials: true,
    allowMethods: ['POST'],
    allowHeaders: ['content-type', 'x-namespace', 'authorization', 'authorization-extras'],
    maxAge: 600,
  });
  return new Hono<WebEnv>()
    .use(refuseOtherSites(origins), allowUi, ...guards, limitBody(MAX_CODEC_BODY_BYTES))
    .post('/decode', convert('read', 'decode'))
    .post('/encode', convert('respond', 'encode'));
}

/** Lists the allowed origins of the Temporal UI. A local UI can be opened as either `localhost` or `127.0.0.1`. */
function listUiOrigins({ temporalUi }: WebSettings): string[] {
  if (temporalUi === undefined) return [];
  const { origin, protocol, hostname, port } = new URL(temporalUi);
  const localNames = ['localhost', '127.0.0.1'];
  return localNames.includes(hostname)
    ? localNames.map((name) => new URL(`${protocol}//${name}:${port}`).origin)
    : [origin];
}

/** A request without `Origin` is allowed: browsers send it with every POST, so the caller is a program. */
const refuseOtherSites =
  (origins: readonly string[]): Guard =>
  async (c, next) => {
    const origin = c.req.header('origin');
    if (origin === undefined || origins.includes(origin)) return next();
    throw new MedicError(
      'MEDIC_WEB_ORIGIN',
      'the request did not come from the Temporal UI',
      'Set `web.temporalUi` in medic.yaml to the address of the Temporal UI.',
    );
  };

const toBase64 = (bytes: Uint8Array | null | undefined): string => Buffer.from(bytes ?? []).toString('base64');

const toJson = ({ metadata, data }: Payload) => ({
  metadata: Object.fromEntries(Object.entries(metadata ?? {}).map(([name, value]) => [name, toBase64(value)])),
  data: toBase64(data),
});
