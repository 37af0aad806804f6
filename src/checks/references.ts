import type { Expression, Term } from './expression/scope.js';
import { Metric, toSeries, Unknown } from './expression/value.js';

type ValueBySeries = Readonly<Record<string, number>>;

/** What `peak()` or `baseline()` was when a check's condition became true. The fault must not become the new normal. */
export interface Reference {
  /** `null` if a ticket is open for the check, and the values from before its fault were never stored. */
  readonly values: ValueBySeries | null;
  readonly lastTrueAtMs: number;
}

export interface ReferenceState {
  reference?: Reference;
  /** The call's argument in the latest reading, and in the one before it. */
  inputs?: { readonly atMs: number; readonly latest: unknown; readonly previous: unknown };
}

/** A reference outlasts a recovery by this much at most, so that a fault which returns is held to the same standard. */
const MAX_AFTERLIFE_MS = 3_600_000;

const squash = (text: string): string => text.replace(/\s+/g, '');

/**
 * Checks whether a condition compares the present with this call. A `peak()` whose value is not also read outside it
 * only remembers something bad, such as the highest latency, and has to forget that.
 */
export function comparesWithPast(when: Expression, { kind, argument }: Term): boolean {
  if (kind !== 'peak') return kind === 'baseline';
  const value = squash(argument.text);
  return squash(when.text).replaceAll(`peak(${value},`, '').includes(value);
}

const bySeries = (value: unknown): ValueBySeries =>
  value === undefined || value instanceof Unknown
    ? {}
    : Object.fromEntries(toSeries(value).map((one) => [one.key, one.value]));

/**
 * Takes a reference when the condition becomes true, and drops it once the condition has been false for long enough.
 *
 * @param getResult - Returns the call's current value, or an `Unknown`.
 */
export function updateReference(
  term: Term,
  state: ReferenceState,
  sample: { readonly isTrue: boolean; readonly atMs: number },
  getResult: () => unknown,
): void {
  const { reference } = state;
  if (sample.isTrue) {
    state.reference = {
      values: reference ? reference.values : selectValues(term, state, getResult()),
      lastTrueAtMs: sample.atMs,
    };
  } else if (reference?.values) {
    const isOver = sample.atMs - reference.lastTrueAtMs > Math.min(term.windowMs, MAX_AFTERLIFE_MS);
    if (isOver || !hasValues(reference)) state.reference = undefined;
  }
}

export const hasValues = (reference?: Reference): boolean => Object.keys(reference?.values ?? {}).length > 0;

/** A peak is the good past only of a value that has fallen. If the value is rising, it is part of the fault. */
function selectValues({ kind }: Term, { inputs }: ReferenceState, result: unknown): ValueBySeries {
  const values = Object.entries(bySeries(result)).filter(([, value]) => Number.isFinite(value));
  if (kind === 'baseline' || values.length === 0) return Object.fromEntries(values);
  const [latest, previous] = [bySeries(inputs?.latest), bySeries(inputs?.previous)];
  const hasFallen = ([key, peak]: [string, number]) => {
    const now = latest[key] ?? peak;
    return now < peak && now <= (previous[key] ?? now);
  };
  return Object.fromEntries(values.filter(hasFallen));
}

/**
 * Puts the reference in place of what the window gives, which may be an `Unknown`.
 *
 * @param input - The call's argument.
 */
export function applyReference({ kind }: Term, { values }: Reference, input: unknown, windowed: unknown): unknown {
  if (!values)
    return new Unknown(
      'waiting',
      `the ${kind}() from before the fault is not known. Close the ticket to start from the current value`,
    );
  const own = bySeries(windowed);
  const series = toSeries(input).flatMap(({ key, labels }) => {
    const held = values[key];
    const value = kind === 'peak' && held !== undefined ? Math.max(held, own[key] ?? held) : (held ?? own[key]);
    return value === undefined ? [] : { key, labels, value };
  });
  if (!series[0]) return windowed;
  return input instanceof Metric ? new Metric(series) : series[0].value;
}
