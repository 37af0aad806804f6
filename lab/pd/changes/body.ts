import { findSyntaxError, getGoKind } from '../go-json.js';
import { inputError, type PdResponse } from '../responses/response.js';

/** A parsed request body, or the error response for an invalid one. */
export type BodyParseResult<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly answer: PdResponse };

export type JsonObject = Readonly<Record<string, unknown>>;

/** Parses a request body as a JSON object. As in PD, each route handler must check the types of the values itself. */
export function parseObjectBody(body: string, goType = 'map[string]interface {}'): BodyParseResult<JsonObject> {
  const read = parseJsonBody(body);
  if (!read.ok) return read;
  if (getGoKind(read.value) === 'object') return { ok: true, value: read.value as JsonObject };
  if (read.value === null) return { ok: true, value: {} };
  return {
    ok: false,
    answer: buildTypeErrorResponse({
      got: getGoKind(read.value),
      goType,
      offset: getTypeErrorOffset(read.value, body),
    }),
  };
}

/** Parses a body as any JSON value. */
export function parseJsonBody(body: string): BodyParseResult<unknown> {
  const fault = findSyntaxError(body);
  if (fault === null) return { ok: true, value: JSON.parse(body) as unknown };
  return { ok: false, answer: inputError(fault.message, { Offset: fault.offset }) };
}

export interface TypeMismatch {
  /**
   * The JSON type received, as named in Go's error messages, such as `string`. An invalid number includes its value.
   */
  readonly got: string;
  readonly goType: string;
  readonly offset: number;
}

/** Builds the error response that a real PD sends for a JSON value of the wrong type. The wording is from Go. */
export function buildTypeErrorResponse({ got, goType, offset }: TypeMismatch): PdResponse {
  const data = { Value: got, Type: {}, Offset: offset, Struct: '', Field: '' };
  return inputError(`json: cannot unmarshal ${got} into Go value of type ${goType}`, data);
}

/**
 * Returns the byte offset that Go reports when a JSON body has the wrong type. The offset is that of the first byte for
 * an array, and of the last byte for a scalar.
 */
function getTypeErrorOffset(value: unknown, body: string): number {
  return Array.isArray(value) ? 1 : body.trimEnd().length;
}
