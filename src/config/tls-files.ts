import { createPrivateKey, X509Certificate } from 'node:crypto';
import { MedicError } from '../domain/errors.js';
import type { Env } from '../util/env.js';
import { readSecret, type SecretSource } from './secret-source.js';

export interface TlsSources {
  readonly ca?: SecretSource;
  readonly cert?: SecretSource;
  readonly key?: SecretSource;
}

/** The CA certificate, client certificate and private key in PEM format, after validation. */
export type TlsTexts = Readonly<Partial<Record<keyof TlsSources, string>>>;

const CERTIFICATE = /-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----[^-]+-----END [^-]+-----/;
const PRIVATE_KEY = /-----BEGIN [A-Z0-9 ]*PRIVATE KEY-----/;

/**
 * Reads a service's certificates and key. Nothing is cached between calls.
 *
 * @throws MedicError `MEDIC_SECRET_MISSING`, or `MEDIC_TLS_UNUSABLE` if a source does not contain the expected
 *   certificate or key. Both errors name the source's location but never include its content.
 */
export async function readTls(sources: TlsSources, env: Env): Promise<TlsTexts> {
  const read = (source: SecretSource | undefined) => (source ? readSecret(source, env) : undefined);
  const [ca, cert, key] = await Promise.all([read(sources.ca), read(sources.cert), read(sources.key)]);
  if (ca !== undefined) parseCertificate(ca, describeSource(sources.ca), 'the CA certificate');
  if (cert !== undefined && key !== undefined) {
    const own = parseCertificate(cert, describeSource(sources.cert), 'a certificate');
    if (!own.checkPrivateKey(parsePrivateKey(key, describeSource(sources.key))))
      throwTlsError(describeSource(sources.key), `does not match the certificate in ${describeSource(sources.cert)}`);
  }
  return { ca, cert, key };
}

const describeSource = ({ env, file }: SecretSource = {}): string => file ?? `the variable ${env}`;

function parseCertificate(text: string, location: string, due: string): X509Certificate {
  const pem = CERTIFICATE.exec(text)?.[0];
  if (!pem)
    return throwTlsError(
      location,
      `contains ${PRIVATE_KEY.test(text) ? 'a private key' : 'no PEM data'}, but must contain ${due}`,
    );
  try {
    return new X509Certificate(pem);
  } catch {
    return throwTlsError(location, 'contains a certificate that cannot be parsed');
  }
}

function parsePrivateKey(text: string, location: string) {
  if (!PRIVATE_KEY.test(text)) return throwTlsError(location, 'contains no private key in PEM format');
  try {
    return createPrivateKey(text);
  } catch {
    return throwTlsError(
      location,
      'contains a private key that cannot be parsed; if the key has a passphrase, save it without one',
    );
  }
}

function throwTlsError(location: string, why: string): never {
  throw new MedicError('MEDIC_TLS_UNUSABLE', `${location} ${why}`);
}
