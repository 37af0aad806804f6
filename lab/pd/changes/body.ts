import { type Answer, inputError } from '../answers/answer.js';
import { goKind, syntaxFault } from '../go-json.js';

/** A parsed request body, or the error response for an invalid one. */
export type Read<Value> =
  | { readonly ok: true; readonly value: Value }
  | { readonly ok: false; readonly answer: Answer };

export type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Parses a body as a JSON object. PD decodes most bodies into Go's `map[string]any`, so type errors are detected per
 * key.
 */
export function readObject(body: string, goType = 'map[string]interface {}'): Read<JsonObject> {
  const read = readJson(body);
  if (!read.ok) return read;
  if (goKind(read.value) === 'object') return { ok: true, value: read.value as JsonObject };
  if (read.value === null) return { ok: true, value: {} };
  return { ok: false, answer: wrongType({ got: goKind(read.value), goType, offset: startOffset(read.value, body) }) };
}

/** Parses a body as any JSON value. */
export function readJson(body: string): Read<unknown> {
  const fault = syntaxFault(body);
  if (fault === null) return { ok: true, value: JSON.parse(body) as unknown };
  return { ok: false, answer: inputError(fault.message, { Offset: fault.offset }) };
}

export interface WrongType {
  /** Go's name for the type received, including the number itself if it is out of range. */
  readonly got: string;
  readonly goType: string;
  readonly offset: number;
}

/** Builds Go's error response for a value of the wrong type, with the error details as JSON. */
export function wrongType({ got, goType, offset }: WrongType): Answer {
  const data = { Value: got, Type: {}, Offset: offset, Struct: '', Field: '' };
  return inputError(`json: cannot unmarshal ${got} into Go value of type ${goType}`, data);
}

/** Returns the offset that Go reports, which is the first byte of an array or the last byte of a scalar. */
function startOffset(value: unknown, body: string): number {
  return Array.isArray(value) ? 1 : body.trimEnd().length;
}
