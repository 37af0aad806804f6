import type { ClientOptions } from '@anthropic-ai/sdk';
import type { Messages } from '@anthropic-ai/sdk/resources/messages';
// Load undici now. Otherwise it would be loaded during the first call, using up part of that call's timeout.
import 'undici';
import { fetchWithoutTimeouts } from '../../../util/proxy-fetch.js';
import type { OptionalFeature } from '../optional-features.js';

/** A service that runs models, such as Anthropic's API, Bedrock or Vertex AI. It hides the differences between them. */
export interface ModelPlatform {
  getModelId(model: string): string;
  /**
   * Returns the multiplier that turns the list prices into the platform's prices for a model ID.
   *
   * @param geography - Where the response says that the model ran: its `usage.inference_geo`.
   */
  getPriceFactor(modelId: string, geography: string | null): number;
  /** Optional API features, such as prompt caching, that Medic never requests from this platform. */
  readonly disabledFeatures: readonly OptionalFeature[];
  readonly credentialsAdvice: string;
  /** Returns advice on a rejected request, if this platform has better advice than the usual. */
  readonly adviseOn?: (status: number, reason: string) => string | undefined;
  /**
   * Obtains the current credentials. It is called before every model call, so that rotation takes effect at once.
   *
   * @param names - The model's name and its ID on the platform. Either may be an alias that does not show the version.
   */
  connect(timeoutMs: number, names: readonly string[]): Promise<ModelConnection>;
}

export interface ModelConnection {
  readonly messages: Pick<Messages, 'create'>;
  /** The credentials in use. A server may quote them in an error message. */
  readonly secrets: readonly string[];
  /** Set if a stream sends nothing while the model thinks, so that its silence does not show a failure. */
  readonly lacksPings?: true;
}

/**
 * Builds the options that all clients share. Retries are left to Temporal, and `sendRequest` times a stream. The
 * SDK's tracing stays at its default, which records neither prompts nor responses.
 */
export const buildClientOptions = (timeoutMs: number) =>
  ({
    maxRetries: 0,
    timeout: timeoutMs,
    fetch: fetchWithoutTimeouts,
    // Do not follow redirects, which would send the credentials and the prompt to another host.
    fetchOptions: { redirect: 'manual' },
  }) satisfies ClientOptions;

/**
 * Returns overrides that unset the headers in ANTHROPIC_CUSTOM_HEADERS. The SDK would otherwise send them to every
 * platform, and they may contain a secret that is meant only for Anthropic's API.
 */
export function cancelCustomHeaders(): Record<string, undefined> {
  const lines = (process.env.ANTHROPIC_CUSTOM_HEADERS ?? '').split('\n').filter((line) => line.includes(':'));
  return Object.fromEntries(lines.map((line) => [line.slice(0, line.indexOf(':')).trim(), undefined]));
}

/** Anthropic, Bedrock and Vertex AI charge 10% more for a call that must stay in one region or geography. */
export const REGIONAL_PRICE_FACTOR = 1.1;

/** The only geography for which Anthropic's API charges more. A workspace can make it the default. */
export const US_ONLY = 'us';

/** Release dates of the models whose cloud IDs contain one. Later models have no date in their ID. */
export const RELEASE_DATES: ReadonlyMap<string, string> = new Map([
  ['claude-haiku-4-5', '20251001'],
  ['claude-sonnet-4-5', '20250929'],
  ['claude-opus-4-5', '20251101'],
]);
