import * as z from 'zod';
import { isBaseUrl, isSecureUrl } from './address.js';
import { addIssue } from './schema-issues.js';
import { SecretSource } from './secret-source.js';

const BaseUrl = z.string().refine(isBaseUrl, { error: 'must be an http or https URL without credentials or a query' });
const Region = z.string().regex(/^[a-z][a-z0-9-]{1,40}$/, { error: 'must be the name of a region' });
const HeaderName = z.string().regex(/^[\w-]+$/, { error: 'must be the name of an HTTP header' });

const COMMON_FIELDS = {
  /** Maps each model name in the models file to the platform's ID for that model. */
  modelIds: z.record(z.string(), z.string().min(1).max(2_048)).optional(),
  /** Multiplier for every price in the models file. */
  priceFactor: z.number().positive().max(100).optional(),
  strictTools: z.boolean().optional(),
  promptCaching: z.boolean().optional(),
};

const KEY_FIELDS = { apiKey: SecretSource.optional(), authToken: SecretSource.optional() };

const Anthropic = z
  .strictObject({ type: z.literal('anthropic'), ...KEY_FIELDS, ...COMMON_FIELDS })
  .describe('the Anthropic API');

const Gateway = z
  .strictObject({
    type: z.literal('gateway'),
    url: BaseUrl.refine((url) => !/\/v1(\/messages)?\/?$/.test(url), {
      error: 'must end before `/v1/messages`, which Medic appends',
    }),
    ...KEY_FIELDS,
    headers: z.record(HeaderName, z.union([z.string(), SecretSource])).optional(),
    ...COMMON_FIELDS,
  })
  .describe('a gateway');

const Bedrock = z
  .strictObject({
    type: z.literal('bedrock'),
    region: Region,
    endpoint: z.enum(['runtime', 'mantle']).default('runtime'),
    /** The prefix of a cross-region inference profile, such as `eu` or `global`. */
    inferenceProfile: z
      .string()
      .regex(/^[a-z][a-z-]{1,15}$/, { error: 'must be a prefix such as `us`, `eu` or `global`' })
      .optional(),
    url: BaseUrl.optional(),
    apiKey: SecretSource.optional(),
    accessKeyId: SecretSource.optional(),
    secretAccessKey: SecretSource.optional(),
    sessionToken: SecretSource.optional(),
    awsProfile: z.string().min(1).optional(),
    ...COMMON_FIELDS,
  })
  .describe('Amazon Bedrock');

const Vertex = z
  .strictObject({
    type: z.literal('vertex'),
    project: z.string().regex(/^[a-z0-9][a-z0-9.:-]{0,99}$/, { error: 'must be a Google Cloud project ID' }),
    region: Region,
    url: BaseUrl.optional(),
    accessToken: SecretSource.optional(),
    ...COMMON_FIELDS,
  })
  .describe('Vertex AI');

const Platform = z.discriminatedUnion('type', [Anthropic, Bedrock, Vertex, Gateway]);

/** Contains the locations of secrets, never the secrets themselves. */
export type PlatformConfig = z.infer<typeof Platform>;
export type PlatformConfigOf<T extends PlatformConfig['type']> = Extract<PlatformConfig, { type: T }>;

export const ClaudeSection = z
  .strictObject({
    platform: Platform.superRefine(checkPlatform).optional(),
    /** Path of a file with settings and prices that override those in the bundled models file. */
    modelsFile: z.string().min(1).optional(),
    /** Path of a budget file to use instead of the bundled one. */
    budgetFile: z.string().min(1).optional(),
    /** Path of a file whose text is appended to the system prompt. */
    promptFile: z.string().min(1).optional(),
  })
  .describe('the Claude settings');

export type ClaudeConfig = z.infer<typeof ClaudeSection>;

const CREDENTIAL_KEYS = ['apiKey', 'authToken', 'accessKeyId', 'awsProfile'];

function checkPlatform(platform: PlatformConfig, context: z.RefinementCtx): void {
  const refuse = (message: string) => addIssue(context, [], message, platform);
  const credentials = CREDENTIAL_KEYS.filter((key) => key in platform);
  if (credentials.length > 1) refuse(`must set only one of \`${credentials.join('` and `')}\``);
  const sendsSecret = platform.type !== 'gateway' || listSecretSources(platform).length > 0;
  if ('url' in platform && platform.url && sendsSecret && !isSecureUrl(platform.url))
    refuse('must have an `https:` URL, because a secret is sent');
  if (platform.type !== 'bedrock') return;
  const { accessKeyId, secretAccessKey, sessionToken, endpoint, inferenceProfile, modelIds } = platform;
  if ((accessKeyId ?? secretAccessKey ?? sessionToken) && !(accessKeyId && secretAccessKey))
    refuse('needs `accessKeyId` and `secretAccessKey` together');
  // `inferenceProfile` has no default, because it determines the countries in which prompts are processed.
  if (endpoint === 'runtime' && !inferenceProfile && !modelIds)
    refuse('needs `inferenceProfile`, such as `us`, `eu` or `global`, or `modelIds`');
}

const SECRET_KEYS = ['apiKey', 'authToken', 'accessToken', 'accessKeyId', 'secretAccessKey', 'sessionToken'] as const;

export function listSecretSources(platform: PlatformConfig | undefined): SecretSource[] {
  if (!platform) return [];
  const secrets: Partial<Record<(typeof SECRET_KEYS)[number], SecretSource>> & Pick<PlatformConfig, 'type'> = platform;
  const headers = platform.type === 'gateway' ? Object.values(platform.headers ?? {}) : [];
  return [...SECRET_KEYS.map((key) => secrets[key]), ...headers].filter((value) => typeof value === 'object');
}
