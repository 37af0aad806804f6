import { UNAVAILABLE_LABEL } from '../diagnosis/evidence.js';
import type { Instant } from '../ids.js';

/** A missing response is an explicit unknown rather than an empty result, so callers have to handle it. */
export type Reading<T> = Known<T> | Gap;

export interface Known<T> {
  readonly known: true;
  readonly value: T;
  readonly observedAt: Instant;
  /** The source of the value, such as `pd-1 GET /pd/api/v1/stores`, `labctl` or `probe`. */
  readonly source: string;
}

export interface Gap {
  readonly known: false;
  /** A readable reason that the value is unknown, such as `pd-1: connect ECONNREFUSED`. */
  readonly reason: string;
  readonly unavailable?: true;
  readonly observedAt: Instant;
  readonly source: string;
}

/** A three-valued result. `unknown` never counts as `yes` or `no`. */
export type Verdict = 'yes' | 'no' | 'unknown';

export const negateVerdict = <J extends { readonly verdict: Verdict }>(verdict: J): J => ({
  ...verdict,
  verdict: ({ yes: 'no', no: 'yes', unknown: 'unknown' } as const)[verdict.verdict],
});

export interface ReadingOrigin {
  readonly at: Instant;
  readonly source: string;
}

export const known = <T>(value: T, { at, source }: ReadingOrigin): Known<T> => ({
  known: true,
  value,
  observedAt: at,
  source,
});

export const gap = (reason: string, { at, source }: ReadingOrigin): Gap => ({
  known: false,
  reason,
  observedAt: at,
  source,
});

export const unavailableGap = (why: string, origin: ReadingOrigin): Gap => ({
  ...gap(`${UNAVAILABLE_LABEL}${why}`, origin),
  unavailable: true,
});

/** Use this only where the resulting message does not need to distinguish "unknown" from "false". */
export const getValueOrNull = <T>(reading: Reading<T>): T | null => (reading.known ? reading.value : null);

export function mapReading<A, B>(reading: Reading<A>, draw: (value: A) => B): Reading<B> {
  return reading.known ? { ...reading, value: draw(reading.value) } : reading;
}

/** Checks whether a fact is missing because Medic has no access to its source, rather than because the source failed. */
export const isUnavailable = (reading: Reading<unknown>): boolean => !reading.known && reading.unavailable === true;
