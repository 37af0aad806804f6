import { isIP } from 'node:net';
import * as z from 'zod';
import { baseUrlSchema, isBaseUrl, isSecureUrl } from './address.js';
import { crossCheck } from './cross-check.js';
import { Listen } from './intake.js';
import { checkUniqueNames, shortNameSchema } from './name.js';
import { addIssue } from './schema-issues.js';

/** `read` views tickets and clusters, `respond` sends answers and messages, `audit` exports the audit log. */
export const TOKEN_SCOPES = ['read', 'respond', 'audit'] as const;
export type TokenScope = (typeof TOKEN_SCOPES)[number];

/** The path under which the web server decrypts and encrypts payloads for the Temporal UI. */
export const CODEC_PATH = '/codec';

const SecureUrl = z.string().refine((text) => URL.canParse(text) && isSecureUrl(text), {
  error: 'must be an https:// URL',
});

const Oidc = z
  .strictObject({
    issuer: z.string().min(1).describe('The issuer that a token must name.'),
    audience: z.string().min(1).describe('The audience that a token must name.'),
    jwks: SecureUrl.describe("The URL of the provider's keys."),
    header: z
      .string()
      .regex(/^[\w-]+$/, { error: 'must be the name of an HTTP header' })
      .default('authorization')
      .describe('The header in which the proxy sends the token.'),
    claim: z.string().min(1).default('email').describe("The claim that is recorded as the person's name."),
    signOutUrl: z
      .string()
      .max(2_000)
      .refine((text) => /^\/(?![/\\])\S*$/.test(text) || SecureUrl.safeParse(text).success, {
        error: 'must be a path like `/oauth2/sign_out`, or an https:// URL',
      })
      .optional()
      .describe("The proxy's sign-out address. The page links to it when a login is refused."),
  })
  .describe('the OIDC settings');

const Token = z
  .strictObject({
    name: shortNameSchema('dashboard'),
    sha256: z.string().regex(/^[0-9a-f]{64}$/, { error: 'must be a hash written by `./medic auth create-token`' }),
    scopes: z.array(z.enum(TOKEN_SCOPES)).min(1),
    expires: z.iso.datetime({ error: 'must be a time like `2030-01-31T12:00:00Z`' }).optional(),
  })
  .describe('an API token');

/** Checks for a URL on which passkeys work: a host name rather than an IP address, and HTTPS unless it is localhost. */
function isPublicUrl(text: string): boolean {
  if (!isBaseUrl(text)) return false;
  const { protocol, hostname, pathname } = new URL(text);
  const isNamed = !hostname.startsWith('[') && isIP(hostname) === 0;
  return pathname === '/' && isNamed && (protocol === 'https:' || hostname === 'localhost');
}

function isAddressRange(text: string): boolean {
  const [, address = '', bits = '0'] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  return isIP(address) !== 0 && Number(bits) <= (isIP(address) === 4 ? 32 : 128);
}

const WebSection = z.strictObject({
  enabled: z
    .boolean()
    .default(true)
    .describe('Set to false to turn off the page, the API and the links in notifications.'),
  listen: Listen.optional().describe(
    '`ADDRESS:PORT`, or a port on loopback. The default is port 8470, or the next free one.',
  ),
  url: z
    .string()
    .refine(isPublicUrl, { error: 'must be an https:// URL with a host name and no path, or `http://localhost:PORT`' })
    .optional()
    .describe('The address that people open: `https://NAME`, or `http://localhost:PORT` for a tunnel.'),
  auth: z
    .enum(['none', 'passkey', 'oidc'])
    .default('none')
    .describe('How people log in. A non-local address needs a login.'),
  oidc: Oidc.optional().describe('Required for `auth: oidc`.'),
  proxies: z
    .array(z.string().refine(isAddressRange, { error: 'must be an address or a range like `10.0.0.0/24`' }))
    .default([])
    .describe('Addresses or ranges whose `X-Forwarded-For` is trusted, for rate limits only.'),
  temporalUi: baseUrlSchema('must be an http:// or https:// URL')
    .optional()
    .describe('The Temporal UI that tickets link to. The default is the one that Medic started.'),
  tokens: z
    .array(Token)
    .max(100)
    .default([])
    .check(crossCheck(checkUniqueNames))
    .describe('Written by `medic auth create-token`.'),
});

export type WebConfig = z.infer<typeof WebSection>;
export type OidcConfig = z.infer<typeof Oidc>;
export type ApiToken = z.infer<typeof Token>;

export const Web = WebSection.describe('the web section').check(crossCheck(checkExposure)).optional();

/** The defaults used if medic.yaml has no `web` section. The page is served on loopback, with no login. */
export const DEFAULT_WEB_CONFIG: WebConfig = { enabled: true, auth: 'none', proxies: [], tokens: [] };

const LOOPBACK = /^(localhost|127(\.\d+){3}|::1)$/;

/** Rejects settings that would let other machines reach the page without a login, even through a proxy. */
function checkExposure({ enabled, listen, url, auth, oidc }: WebConfig, context: z.RefinementCtx): void {
  if (!enabled) return;
  const reject = (key: string, input: unknown, message: string) => addIssue(context, [key], message, input);
  const needsLogin =
    'is reachable from other machines, so it needs `web.auth: passkey` or `web.auth: oidc`; without a login, use a local address';
  const isListenOpen = listen !== undefined && !LOOPBACK.test(listen.host);
  const isUrlOpen = url !== undefined && URL.canParse(url) && new URL(url).hostname !== 'localhost';
  if (auth === 'none' && isListenOpen) reject('listen', listen.host, needsLogin);
  else if (auth === 'none' && isUrlOpen) reject('url', url, needsLogin);
  else if (isListenOpen && url === undefined)
    reject(
      'listen',
      listen.host,
      'is not a loopback address, so it needs `web.url`, the URL that people open in a browser',
    );
  if (auth === 'oidc' && !oidc) reject('auth', auth, 'must be `none` or `passkey` if there are no `web.oidc` settings');
  if (auth !== 'oidc' && oidc) reject('auth', auth, 'must be `oidc` if there are `web.oidc` settings');
}

/** The settings of a worker's web server, once its port is known. Tokens are read from medic.yaml for each request. */
export const WebSettingsSchema = WebSection.pick({ auth: true, oidc: true, proxies: true, temporalUi: true }).extend({
  listen: z.strictObject({ host: z.string(), port: z.number() }),
  /** The origin (scheme, host and port) that people open in a browser, without a trailing slash. */
  url: z.string(),
});

export type WebSettings = z.infer<typeof WebSettingsSchema>;
