import { describe, expect, it } from '@jest/globals';
import { redact } from '../../../src/domain/text/redact.js';
import { isSecretName, listEnvSecrets } from '../../../src/evidence/own-secrets.js';

describe("secrets in Medic's own environment", () => {
  it('are the values of variables that are named like secrets', () => {
    const env = {
      ANTHROPIC_API_KEY: 'k-12345678',
      dbPassword: 'p-12345678',
      GH_TOKEN: ' t-12345678\n',
      HOME: '/home/medic',
    };
    expect(listEnvSecrets(env)).toEqual(['k-12345678', 'p-12345678', 't-12345678']);
  });

  it('exclude paths to secret files', () => {
    expect(
      listEnvSecrets({
        TLS_KEY_PATH: '/etc/medic/key.pem',
        TOKEN_FILE: '/run/token',
        EMPTY_SECRET: '',
        NO_TOKEN: undefined,
      }),
    ).toEqual([]);
  });

  it('include the credentials in a list of headers, but not its other values', () => {
    const env = {
      ANTHROPIC_CUSTOM_HEADERS: 'X-Team: payments\nProxy-Authorization: Bearer b-12345678\nX-Api-Key: k-12345678',
      OTEL_EXPORTER_OTLP_HEADERS: 'tenant=shop,authorization=Basic%20YWJjOmRlZg==',
    };
    expect(listEnvSecrets(env)).toEqual(['b-12345678', 'k-12345678', 'YWJjOmRlZg==']);
  });

  it('are masked wherever they appear', () => {
    const known = listEnvSecrets({ MEDIC_SECRET: 'correct horse' });
    expect(redact('the words "correct horse" again', { known }).text).toBe('the words "[redacted]" again');
  });

  it.each(['apiKey', 'MEDIC_TOKEN', 'client-secret', 'credentials'])('include names like %s', (name) => {
    expect(isSecretName(name)).toBe(true);
  });
});
