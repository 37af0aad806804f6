import { APIConnectionError, APIConnectionTimeoutError, APIError, APIUserAbortError } from '@anthropic-ai/sdk';
import type { Settlement } from '../../domain/budget/reservation.js';
import { ModelFailure, StaleThinking } from '../model-failure.js';

/** The consequences of a failed call: whether to retry, and how to settle its budget reservation. */
export interface CallFailure {
  readonly failure: ModelFailure;
  readonly owed: Exclude<Settlement['outcome'], { kind: 'used' }>;
}

/** Statuses for an invalid or unauthorized request, which a retry would not fix. 402 is a billing problem. */
const NON_RETRYABLE_STATUSES = [400, 401, 402, 403, 404, 413, 422];

/**
 * Classifies an SDK error. A non-2xx status costs nothing. A timeout, an interrupted response or an abort may have been
 * billed.
 */
export function classifyCallFailure(error: unknown, model: string): CallFailure {
  if (error instanceof APIUserAbortError) return createUnknownCostFailure('the request was aborted', model);
  if (error instanceof APIConnectionTimeoutError) return createUnknownCostFailure('the request timed out', model);
  if (error instanceof APIConnectionError) return classifyConnectionError(error, model);
  if (error instanceof APIError && typeof error.status === 'number')
    return classifyApiError(error, error.status, model);
  return createUnknownCostFailure(
    `the response was interrupted: ${error instanceof Error ? error.message : String(error)}`,
    model,
  );
}

function classifyApiError(error: APIError, status: number, model: string): CallFailure {
  const errorText = `${model}: HTTP ${status}: ${error.apiMessage ?? error.type ?? 'no reason given'}${formatRequestId(error)}`;
  return { failure: toModelFailure(error, status, errorText), owed: { kind: 'released', why: `HTTP ${status}` } };
}

function toModelFailure(error: APIError, status: number, errorText: string): ModelFailure {
  if (!NON_RETRYABLE_STATUSES.includes(status)) return new ModelFailure('retry', errorText, getRetryAfterMs(error));
  if (status === 400 && STALE_THINKING_ERROR.test(errorText)) return new StaleThinking(errorText);
  return new ModelFailure('final', `${errorText}. ${ADVICE[status] ?? ''}`.trim());
}

/**
 * Matches errors for thinking blocks whose preceding content changed or whose signature is invalid. Only the message
 * text identifies them.
 */
const STALE_THINKING_ERROR =
  /bound to a different conversation|Invalid `signature`|blocks in the latest assistant message cannot be/;

const ADVICE: Readonly<Record<number, string>> = {
  401: 'Check ANTHROPIC_API_KEY.',
  402: "Check the API account's billing.",
  403: 'This API key does not have access to the model.',
  404: 'Check the `use` setting in agents/models.yaml, and the ANTHROPIC_BASE_URL environment variable.',
  413: 'Lower `contextTokens` in agents/models.yaml.',
};

/**
 * Error codes, such as those for a refused connection or a DNS failure, that mean the request was never sent. A dropped
 * connection is not listed, because the request may have been delivered.
 */
const NOT_SENT_CODES = ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EHOSTUNREACH', 'ENETUNREACH'];

function classifyConnectionError(error: APIConnectionError, model: string): CallFailure {
  const code = getErrorCode(error);
  const errorText = `the connection failed${code ? ` (${code})` : ''}`;
  if (code === null || !NOT_SENT_CODES.includes(code)) return createUnknownCostFailure(errorText, model);
  return { failure: new ModelFailure('retry', `${model}: ${errorText}`), owed: { kind: 'released', why: code } };
}

function getErrorCode(error: unknown): string | null {
  for (let at: unknown = error; at instanceof Error; at = at.cause) {
    const { code } = at as NodeJS.ErrnoException;
    if (typeof code === 'string') return code;
  }
  return null;
}

const createUnknownCostFailure = (errorText: string, model: string): CallFailure => ({
  failure: new ModelFailure('retry', `${model}: ${errorText}`),
  owed: { kind: 'unknown', why: errorText },
});

const formatRequestId = ({ requestID }: APIError): string => (requestID ? ` (request ${requestID})` : '');

/**
 * Maximum retry delay. A longer wait is not worthwhile, because the ticket can fall back to another model or to the
 * rules.
 */
const MAX_RETRY_AFTER_MS = 60_000;

/** Reads the retry delay from `retry-after-ms`, or from `retry-after` as seconds or a date. */
function getRetryAfterMs({ headers }: APIError): number | undefined {
  const ms = Number(headers?.get('retry-after-ms') ?? Number.NaN);
  if (Number.isFinite(ms)) return clampRetryDelay(ms);
  const after = headers?.get('retry-after');
  if (!after) return undefined;
  const seconds = Number(after);
  return clampRetryDelay(Number.isFinite(seconds) ? seconds * 1000 : Date.parse(after) - Date.now());
}

const clampRetryDelay = (ms: number): number | undefined =>
  Number.isFinite(ms) && ms > 0 ? Math.min(ms, MAX_RETRY_AFTER_MS) : undefined;
