import pTimeout from 'p-timeout';
import { MedicError } from '../domain/errors.js';
import { toOneLine } from '../domain/text/plain-text.js';
import type { Env } from '../util/env.js';

/** The SDK's default chain is not used, because it silently falls back to the machine's own role. */
export const CREDENTIAL_SOURCES = ['profile', 'web-identity', 'container', 'instance'] as const;
export type CredentialSource = (typeof CREDENTIAL_SOURCES)[number];

interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

export interface CredentialCache {
  /** Returns current credentials. Rejects with `MEDIC_SECRET_MISSING`. */
  get(): Promise<Credentials>;
  /** Makes the next `get` ask the source again. */
  forget(): void;
}

/** Credentials are renewed this long before they expire, as the AWS SDKs do. */
const RENEW_BEFORE_MS = 5 * 60_000;
/** Credentials without an expiry time, such as those in a file, are read again after this time. */
const REREAD_MS = 60_000;
/** Timeout for container and instance credentials. The SDK's default of 1 s is too short on a busy machine. */
const SOURCE_TIMEOUT_MS = 5_000;
/** Overall timeout for fetching credentials, because calls to AWS STS have no timeout of their own. */
const LOOKUP_TIMEOUT_MS = 30_000;

export function openCredentials(source: CredentialSource | undefined, region: string, env: Env): CredentialCache {
  if (source === undefined) return { get: async () => readVariables(env), forget: () => {} };
  let current: Promise<Credentials> | null = null;
  let last: Credentials | null = null;
  let renewAtMs = 0;
  const renew = async () => {
    renewAtMs = Number.POSITIVE_INFINITY;
    try {
      const provider = await createProvider(source, region, env);
      const credentials = await pTimeout(provider(), { milliseconds: LOOKUP_TIMEOUT_MS });
      last = credentials;
      renewAtMs = credentials.expiration ? credentials.expiration.getTime() - RENEW_BEFORE_MS : Date.now() + REREAD_MS;
      return credentials;
    } catch (error) {
      if (last?.expiration && last.expiration.getTime() > Date.now()) {
        renewAtMs = Math.min(Date.now() + REREAD_MS, last.expiration.getTime());
        return last;
      }
      renewAtMs = 0;
      const why = toOneLine((error as Error).message, 300);
      throw new MedicError('MEDIC_SECRET_MISSING', `the AWS credentials from \`${source}\`: ${why}`);
    }
  };
  return {
    get() {
      if (current === null || Date.now() >= renewAtMs) current = renew();
      return current;
    },
    forget() {
      [current, last] = [null, null];
    },
  };
}

async function createProvider(source: CredentialSource, region: string, env: Env): Promise<() => Promise<Credentials>> {
  // Imported lazily, because the SDK is large and most installations do not need it.
  const aws = await import('@aws-sdk/credential-providers');
  const clientConfig = { region, ...(env.AWS_ENDPOINT_URL_STS && { endpoint: env.AWS_ENDPOINT_URL_STS }) };
  switch (source) {
    case 'profile':
      return aws.fromIni({
        profile: env.AWS_PROFILE,
        filepath: env.AWS_SHARED_CREDENTIALS_FILE,
        configFilepath: env.AWS_CONFIG_FILE,
        ignoreCache: true,
        clientConfig,
      });
    case 'web-identity':
      return aws.fromTokenFile({
        webIdentityTokenFile: env.AWS_WEB_IDENTITY_TOKEN_FILE,
        roleArn: env.AWS_ROLE_ARN,
        clientConfig,
      });
    case 'container':
      return aws.fromHttp({
        awsContainerCredentialsFullUri: env.AWS_CONTAINER_CREDENTIALS_FULL_URI,
        awsContainerAuthorizationTokenFile: env.AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE,
        timeout: SOURCE_TIMEOUT_MS,
      });
    case 'instance':
      return aws.fromInstanceMetadata({ timeout: SOURCE_TIMEOUT_MS, maxRetries: 1 });
  }
}

function readVariables({ AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN }: Env): Credentials {
  const missing = Object.entries({ AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY }).find(([, value]) => !value);
  if (missing) throw new MedicError('MEDIC_SECRET_MISSING', `the variable ${missing[0]}`);
  return {
    accessKeyId: AWS_ACCESS_KEY_ID ?? '',
    secretAccessKey: AWS_SECRET_ACCESS_KEY ?? '',
    ...(AWS_SESSION_TOKEN ? { sessionToken: AWS_SESSION_TOKEN } : {}),
  };
}
