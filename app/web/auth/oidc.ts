import { createRemoteJWKSet, jwtVerify } from 'jose';
import type { OidcConfig } from '../../../src/config/web.js';

const CLOCK_TOLERANCE_SECONDS = 30;

/**
 * Returns a function that verifies the JWT that an OIDC proxy adds to each request, and returns the user's name. It
 * returns `null` for an invalid token. Only the provider's public keys are accepted, and they are cached.
 */
export function createOidcVerifier({ issuer, audience, jwks, claim }: OidcConfig) {
  const keys = createRemoteJWKSet(new URL(jwks));
  const options = { issuer, audience, requiredClaims: ['exp'], clockTolerance: CLOCK_TOLERANCE_SECONDS };
  return async (token: string): Promise<string | null> => {
    const verified = await jwtVerify(token, keys, options).catch(() => null);
    const name = verified?.payload[claim];
    return typeof name === 'string' && name !== '' ? name.slice(0, 100) : null;
  };
}
