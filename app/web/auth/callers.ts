import type { MiddlewareHandler } from 'hono';
import { TOKEN_SCOPES, type TokenScope } from '../../../src/config/web.js';
import { MedicError } from '../../../src/domain/errors.js';
import type { Caller, WebContext, WebDeps, WebEnv } from '../deps.js';
import type { Sessions } from './sessions.js';
import { findToken, TOKEN_PREFIX } from './tokens.js';

const LOCAL_CALLER: Caller = { kind: 'local', name: 'web', scopes: TOKEN_SCOPES };

const withoutScheme = (header = ''): string => header.replace(/^bearer\s+/i, '');

/** Sets `caller`, which is `null` if the request has no valid credentials. Each route then checks the scope it needs. */
export async function identifyCaller(deps: WebDeps, sessions: Sessions): Promise<MiddlewareHandler<WebEnv>> {
  const { auth, oidc } = deps.settings;
  const verifyJwt = oidc && (await import('./oidc.js')).createOidcVerifier(oidc);

  async function identify(c: WebContext): Promise<Caller | null> {
    const bearer = withoutScheme(c.req.header('authorization'));
    if (bearer.startsWith(TOKEN_PREFIX)) {
      const token = findToken((await deps.readAccess()).tokens, bearer, deps.now());
      return token ? { kind: 'token', name: `${token.name} (API token)`, scopes: token.scopes } : null;
    }
    if (auth === 'none') return LOCAL_CALLER;
    const name =
      auth === 'passkey'
        ? await sessions.identify(c)
        : oidc && (await verifyJwt?.(withoutScheme(c.req.header(oidc.header))));
    return name ? { kind: auth, name, scopes: TOKEN_SCOPES } : null;
  }

  return async (c, next) => {
    c.set('caller', await identify(c));
    return next();
  };
}

/** Returns the caller. Throws `MEDIC_WEB_LOGIN` if there is none, or `MEDIC_WEB_SCOPE` if it lacks the scope. */
export function requireScope(c: WebContext, scope: TokenScope): Caller {
  const caller = c.get('caller');
  if (!caller) throw new MedicError('MEDIC_WEB_LOGIN', 'the request has no valid login or API token');
  if (!caller.scopes.includes(scope))
    throw new MedicError('MEDIC_WEB_SCOPE', `this token does not have the \`${scope}\` scope`);
  return caller;
}
