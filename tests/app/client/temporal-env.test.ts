import { describe, expect, it } from '@jest/globals';
import { getTemporalProxy, getTemporalSecurity, readTemporalEndpoint } from '../../../app/client/temporal-env.js';

const CLOUD = { TEMPORAL_ADDRESS: 'medic.example.com:7233', TEMPORAL_API_KEY: 'k' };

describe('an external Temporal server', () => {
  it("is configured by the Temporal CLI's environment variables, without which Medic starts its own", () => {
    expect(readTemporalEndpoint({})).toBeNull();
    expect(readTemporalEndpoint({ TEMPORAL_ADDRESS: '' })).toBeNull();
    expect(readTemporalEndpoint(CLOUD)).toEqual({ address: 'medic.example.com:7233', namespace: 'default' });
    expect(readTemporalEndpoint({ ...CLOUD, TEMPORAL_NAMESPACE: 'medic' })?.namespace).toBe('medic');
  });

  it('uses TLS with an API key or certificates, which are sent to no other server', () => {
    expect(getTemporalSecurity(CLOUD.TEMPORAL_ADDRESS, CLOUD)).toEqual({ tls: true, apiKey: 'k' });
    expect(getTemporalSecurity('127.0.0.1:7233', CLOUD)).toEqual({});
    const { TEMPORAL_ADDRESS } = CLOUD;
    expect(getTemporalSecurity(TEMPORAL_ADDRESS, { TEMPORAL_ADDRESS })).toEqual({});
    const files = (name: string) => `tests/fixtures/tls/${name}`;
    const own = {
      TEMPORAL_ADDRESS,
      TEMPORAL_TLS_SERVER_CA_CERT_PATH: files('ca.pem'),
      TEMPORAL_TLS_CLIENT_CERT_PATH: files('client.pem'),
      TEMPORAL_TLS_CLIENT_KEY_PATH: files('client.key'),
      TEMPORAL_TLS_SERVER_NAME: 'temporal.internal',
    };
    expect(getTemporalSecurity(TEMPORAL_ADDRESS, own)).toEqual({
      tls: {
        serverRootCACertificate: expect.any(Buffer),
        serverNameOverride: 'temporal.internal',
        clientCertPair: { crt: expect.any(Buffer), key: expect.any(Buffer) },
      },
    });
  });

  it('is reached through the configured proxy, unless it is on localhost', () => {
    const env = { https_proxy: 'http://me:s3%40@proxy.corp:3128', no_proxy: '.internal' };
    expect(getTemporalProxy('ns.tmprl.cloud:7233', env)).toEqual({
      proxy: {
        type: 'http-connect',
        targetHost: 'proxy.corp:3128',
        basicAuth: { username: 'me', password: 's3@' },
      },
    });
    expect(getTemporalProxy('127.0.0.1:7233', env)).toEqual({});
    expect(getTemporalProxy('temporal.internal:7233', env)).toEqual({});
    expect(getTemporalProxy('ns.tmprl.cloud:7233', {})).toEqual({});
  });

  it.each([
    ['true', true],
    ['TRUE', true],
    ['1', true],
    ['yes', true],
    ['false', undefined],
    ['0', undefined],
  ])('follows TEMPORAL_TLS=%s', (TEMPORAL_TLS, tls) => {
    const { TEMPORAL_ADDRESS } = CLOUD;
    expect(getTemporalSecurity(TEMPORAL_ADDRESS, { TEMPORAL_ADDRESS, TEMPORAL_TLS }).tls).toBe(tls);
  });

  it('sends an API key without TLS only if TEMPORAL_TLS is false', () => {
    const env = { ...CLOUD, TEMPORAL_TLS: 'false' };
    expect(getTemporalSecurity(CLOUD.TEMPORAL_ADDRESS, env)).toEqual({ tls: false, apiKey: 'k' });
  });

  it('accepts certificates as text', () => {
    const { TEMPORAL_ADDRESS } = CLOUD;
    const env = {
      TEMPORAL_ADDRESS,
      TEMPORAL_TLS_SERVER_CA_CERT_DATA: 'ca',
      TEMPORAL_TLS_CLIENT_CERT_DATA: 'certificate',
      TEMPORAL_TLS_CLIENT_KEY_DATA: 'key',
    };
    expect(getTemporalSecurity(TEMPORAL_ADDRESS, env).tls).toEqual({
      serverRootCACertificate: Buffer.from('ca'),
      clientCertPair: { crt: Buffer.from('certificate'), key: Buffer.from('key') },
    });
  });

  it('rejects an unrecognized TEMPORAL_TLS value instead of disabling TLS', () => {
    const { TEMPORAL_ADDRESS } = CLOUD;
    expect(() => getTemporalSecurity(TEMPORAL_ADDRESS, { TEMPORAL_ADDRESS, TEMPORAL_TLS: 'mtls' })).toThrow(
      expect.objectContaining({
        code: 'MEDIC_CONFIG_INVALID',
        message: 'TEMPORAL_TLS must be `true` or `false`, not `mtls`',
      }),
    );
  });

  it('reports an unreadable TLS file by name', () => {
    const wrong = { ...CLOUD, TEMPORAL_TLS_CLIENT_KEY_PATH: 'nowhere.key' };
    expect(() => getTemporalSecurity(CLOUD.TEMPORAL_ADDRESS, wrong)).toThrow(
      expect.objectContaining({ code: 'MEDIC_SECRET_MISSING', message: 'the file nowhere.key' }),
    );
  });
});
