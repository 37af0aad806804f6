import { AnthropicBedrock, AnthropicBedrockMantle } from '@anthropic-ai/bedrock-sdk';
import type { PlatformConfigOf } from '../../../config/claude.js';
import { readSecret } from '../../../config/secret-source.js';
import type { Env } from '../../../util/env.js';
import {
  buildClientOptions,
  cancelCustomHeaders,
  type ModelPlatform,
  REGIONAL_PRICE_FACTOR,
  RELEASE_DATES,
} from './platform.js';

type BedrockConfig = PlatformConfigOf<'bedrock'>;

export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  readonly expiration?: Date;
}

const GOV_CLOUD_PRICE_FACTOR = 1.2;
/** Temporary credentials are renewed this long before they expire. */
const RENEWAL_MARGIN_MS = 5 * 60_000;

/** Bedrock supports the SDK's own API version only from Claude 4.7. Medic's requests are valid in both versions. */
const OLDER_API_VERSIONS = { runtime: 'bedrock-2023-05-31', mantle: '2023-06-01' } as const;
const BEFORE_CLAUDE_4_7 = /claude-(3|[a-z]+-4(?!-[7-9]))\b/;

/** `findCredentials` is used if medic.yaml sets no credentials. It defaults to the AWS credential chain. */
export function createBedrockPlatform(
  config: BedrockConfig,
  env: Env,
  findCredentials: (config: BedrockConfig) => Promise<AwsCredentials> = runCredentialChain,
): ModelPlatform {
  const { accessKeyId, secretAccessKey, sessionToken, awsProfile } = config;
  const usesBearerVariable = !accessKeyId && !awsProfile && env.AWS_BEARER_TOKEN_BEDROCK;
  const apiKeySource = config.apiKey ?? (usesBearerVariable ? { env: 'AWS_BEARER_TOKEN_BEDROCK' } : undefined);
  let found: AwsCredentials | undefined;

  async function getCredentials(): Promise<AwsCredentials> {
    if (accessKeyId && secretAccessKey)
      return {
        accessKeyId: await readSecret(accessKeyId, env),
        secretAccessKey: await readSecret(secretAccessKey, env),
        sessionToken: sessionToken && (await readSecret(sessionToken, env)),
      };
    // Reload credentials that expire soon or have no expiry. The latter come from a variable or a file, so reloading
    // them is cheap.
    if (!found?.expiration || found.expiration.getTime() - Date.now() < RENEWAL_MARGIN_MS)
      found = await findCredentials(config);
    return found;
  }

  return {
    getModelId: (model) => getModelId(model, config),
    getPriceFactor(modelId) {
      if (config.region.startsWith('us-gov-')) return GOV_CLOUD_PRICE_FACTOR;
      return /(^|\/)global\./.test(modelId) ? 1 : REGIONAL_PRICE_FACTOR;
    },
    // Bedrock's `mantle` endpoint does not support strict tool use, and its `runtime` endpoint supports it only for
    // some models.
    disabledFeatures: ['strict tools'],
    credentialsAdvice: "Check the AWS credentials, their IAM policy, and the account's access to the model.",
    async connect(timeoutMs, names) {
      const isOlder = names.some((name) => BEFORE_CLAUDE_4_7.test(name));
      const Client = config.endpoint === 'mantle' ? AnthropicBedrockMantle : AnthropicBedrock;
      const options = {
        ...buildClientOptions(timeoutMs),
        awsRegion: config.region,
        baseURL: config.url,
        defaultHeaders: {
          ...cancelCustomHeaders(),
          ...(isOlder && { 'anthropic-version': OLDER_API_VERSIONS[config.endpoint] }),
        },
      };
      if (apiKeySource) {
        const apiKey = await readSecret(apiKeySource, env);
        return { messages: new Client({ ...options, apiKey }).messages, secrets: [apiKey], lacksPings: true };
      }
      const credentials = await getCredentials();
      const providerChainResolver = async () => async () => credentials;
      return {
        messages: new Client({ ...options, apiKey: null, providerChainResolver }).messages,
        secrets: [credentials.secretAccessKey, ...(credentials.sessionToken ? [credentials.sessionToken] : [])],
        lacksPings: true,
      };
    },
  };
}

/** Converts an Anthropic model name to a Bedrock model ID. Any other name is assumed to be a Bedrock ID already. */
function getModelId(model: string, { endpoint, inferenceProfile }: BedrockConfig): string {
  if (!model.startsWith('claude-')) return model;
  const prefix = inferenceProfile ? `${inferenceProfile}.` : '';
  return `${prefix}anthropic.${model}${endpoint === 'runtime' ? getVersionSuffix(model) : ''}`;
}

function getVersionSuffix(model: string): string {
  if (model === 'claude-opus-4-6') return '-v1';
  return RELEASE_DATES.has(model) ? `-${RELEASE_DATES.get(model)}-v1:0` : '';
}

/** Looks in environment variables, profiles, SSO, web identity, and the container's or instance's role. */
async function runCredentialChain({ awsProfile, region }: BedrockConfig): Promise<AwsCredentials> {
  const { fromNodeProviderChain } = await import('@aws-sdk/credential-providers');
  return fromNodeProviderChain({ profile: awsProfile, ignoreCache: true, clientConfig: { region } })();
}
