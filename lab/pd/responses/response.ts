import { stringify } from 'lossless-json';

/** A complete HTTP response. */
export interface PdResponse {
  readonly status: number;
  /** The `Content-Type` header, which is omitted if the body is empty. */
  readonly contentType?: string;
  /** Disables content sniffing, as Go's `http.Error` and its 404 handler do. */
  readonly noSniff?: true;
  readonly body: string;
}

/** Content type of most v1 API responses. The charset is upper case, unlike in the v2 API. */
export const JSON_V1 = 'application/json; charset=UTF-8';
export const JSON_V2 = 'application/json; charset=utf-8';
/** Content type of region lists. PD encodes them as JSON with custom code and does not label them as JSON. */
export const OCTET_STREAM = 'application/octet-stream';
const TEXT = 'text/plain; charset=utf-8';

/** Builds a JSON response. A `bigint` is written as a plain number, as PD does for 64-bit IDs. */
export function json(value: unknown, status = 200): PdResponse {
  return { status, contentType: JSON_V1, body: `${toJson(value, 2)}\n` };
}

/**
 * Builds a response in the format that PD uses for regions, which is compact JSON sent as `application/octet-stream`.
 */
export function octetStreamResponse(value: unknown): PdResponse {
  return { status: 200, contentType: OCTET_STREAM, body: toJson(value) };
}

/** Builds a v2 JSON response, indented by four spaces. */
export function jsonV2(value: unknown, status = 200): PdResponse {
  return { status, contentType: JSON_V2, body: toJson(value, 4) };
}

/** Builds a plain-text error like those from Go's standard library or PD's forwarding layer. */
export function plainError(status: number, line: string): PdResponse {
  return { status, contentType: TEXT, noSniff: true, body: `${line}\n` };
}

/** Builds a plain-text 200 response. */
export function text(body: string): PdResponse {
  return { status: 200, contentType: TEXT, body };
}

/** Builds a response with no body and no content type. */
export function empty(status = 200): PdResponse {
  return { status, body: '' };
}

export const NOT_FOUND = plainError(404, '404 page not found');
/**
 * The 404 response under `/pd/api/v2`. It comes from the Gin web framework, so it has no trailing newline and no
 * charset.
 */
export const NOT_FOUND_V2: PdResponse = { status: 404, contentType: 'text/plain', body: '404 page not found' };
export const METHOD_NOT_ALLOWED = empty(405);

/** PD's error message until the first store joins. */
export const NOT_BOOTSTRAPPED_TEXT =
  '[PD:cluster:ErrNotBootstrapped]TiKV cluster not bootstrapped, please start TiKV first';

/**
 * Response to any query about stores, regions or schedulers that arrives before the first store joins, or is served by
 * a follower.
 */
export const NOT_BOOTSTRAPPED = json(NOT_BOOTSTRAPPED_TEXT, 500);

/** Builds PD's error object for a malformed request (`apiutil.ErrorResp` in PD). `data` is the Go error as JSON. */
export function inputError(msg: string, data: object = {}): PdResponse {
  return json({ code: 'input', msg, data }, 400);
}

/**
 * The v2 API's error message when no leader is known. The v1 API uses a different message, which comes from the request
 * forwarding code.
 */
export const LEADER_NIL_TEXT = '[PD:server:ErrLeaderNil]leader is nil';

/** Returns Go's `strconv` error message for an invalid number. */
export function formatStrconvError(call: 'Atoi' | 'ParseInt' | 'ParseUint', input: string): string {
  return `strconv.${call}: parsing ${JSON.stringify(input)}: invalid syntax`;
}

function toJson(value: unknown, indent?: number): string {
  return stringify(value, undefined, indent) ?? 'null';
}
