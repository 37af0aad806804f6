import { maskIds } from '../text/log-ids.js';
import type { FaultComparison } from './state.js';

/** Exit codes, HTTP statuses and the like tell faults apart. Times, sizes, ports and IDs differ even for one fault. */
const NUMBERS =
  /(\b(?:code|status|exit(?:ed with)?|signal|errno|error|HTTP)[ :=]*\d{1,3}\b)|\b(?=[a-f]*\d)[\da-f]{8,}\b|\d+(?:[.:]\d+)*(?: ?(?:ms|s|m|min|h|d|[kMGT]i?B)\b)?/gi;

export const maskNumbers = (text: string): string => text.replace(NUMBERS, (_, code?: string) => code ?? '#');

export interface ErrorSign {
  /** The same for every occurrence of one error. */
  readonly key: string;
  readonly text: string;
  readonly quote: string;
  /** A log keeps its old lines, so one that is `undated` cannot show that an error is back. */
  readonly age: 'current' | 'older' | 'undated';
  readonly isFatal: boolean;
}

/** A difference from the healthy state. */
export interface ChangeSign {
  readonly name: string;
  readonly value: string;
  /** True if the node has been healthy with it. */
  readonly isHarmless: boolean;
}

/** What the logs and the comparisons showed at one time. */
export interface Signs {
  readonly errors: readonly ErrorSign[];
  readonly changes: readonly ChangeSign[];
}

export interface SignComparison {
  readonly before: Signs;
  readonly now: Signs;
  /** The earlier diagnosis in words, and what it quoted from its evidence. */
  readonly cause: { readonly text: string; readonly quotes: readonly string[] };
  /** The result of testing for the earlier cause. It is `changed` if a fault still shows, but with another value. */
  readonly probe: 'same' | 'changed' | 'clear' | 'unknown';
  /** False if the symptom never went away. A stray new error is then no sign of another fault. */
  readonly hasReturned: boolean;
}

/** Decides whether fresh evidence shows the fault that was investigated before. A symptom's name plays no part. */
export function compareSigns(input: SignComparison): FaultComparison {
  const { probe, hasReturned } = input;
  const [errors, changes] = [compareErrors(input), compareChanges(input)];
  const newError = errors.added && `there is a new error: ${errors.added.quote}`;

  if (probe === 'clear') return { likeness: 'different', why: 'the probe for the earlier cause no longer shows it' };
  if (changes.replaced) return { likeness: 'different', why: `${changes.replaced.name} has another value now` };
  const isCauseMissing = errors.cause === 'gone' || (changes.cause === 'gone' && errors.cause !== 'present');
  if (isCauseMissing && newError) return { likeness: 'different', why: newError };

  const proof =
    (probe === 'same' && 'the probe for the earlier cause gives the same result') ||
    (errors.cause === 'present' && 'the same error is being logged') ||
    (changes.cause === 'present' && 'the same change is in place');
  const news =
    newError ??
    (changes.added && `${changes.added.name} has changed`) ??
    (probe === 'changed' ? 'the probe for the earlier cause gives another result' : undefined);
  if (proof) return news ? { likeness: 'similar', why: `${proof}, but ${news}` } : { likeness: 'same', why: proof };

  const hasLostSigns = isCauseMissing || (errors.isAnyGone && (hasReturned || errors.isAnyLeft));
  const doubt = news ?? (hasLostSigns ? 'some of the earlier errors or changes are gone' : undefined);
  if (doubt && !hasReturned) return { likeness: 'similar', why: doubt };
  if (news && !errors.isAnyLeft && !errors.isFamiliar) return { likeness: 'different', why: news };
  if (doubt) return { likeness: 'unknown', why: doubt };
  return errors.isAnyLeft || changes.isAnyLeft
    ? { likeness: 'same', why: 'the errors and changes are the same' }
    : { likeness: 'unknown', why: 'there is no error, change or probe to compare' };
}

/** Whether the signs on which the earlier diagnosis rests are there now. */
type CauseSigns = 'present' | 'gone' | 'unknown';

const judgeCause = (arePresent: readonly boolean[]): CauseSigns =>
  arePresent.length === 0 ? 'unknown' : arePresent.every(Boolean) ? 'present' : 'gone';

/** A quote may end within an ID, which is then not recognised as one. */
const MASKS = [maskNumbers, (text: string) => maskNumbers(maskIds(text))];

function compareErrors({ before, now, cause }: SignComparison) {
  const list = ({ errors }: Signs, ...ages: ErrorSign['age'][]) => errors.filter(({ age }) => ages.includes(age));
  const isIn = (errors: readonly ErrorSign[]) => (one: ErrorSign) => errors.some(({ key }) => key === one.key);
  const isQuoteOf = (errors: readonly ErrorSign[]) => (quote: string) =>
    errors.some(({ text }) => MASKS.some((mask) => mask(text).includes(mask(quote))));
  const [earlier, current] = [list(before, 'current'), list(now, 'current')];

  const quoted = cause.quotes.filter(isQuoteOf(earlier)).map(isQuoteOf(current));
  const fatal = earlier.filter(({ isFatal }) => isFatal).map(isIn(current));
  const hasLeftLog = !cause.quotes.filter(isQuoteOf(before.errors)).every(isQuoteOf(now.errors));
  const wasThere = isIn(list(before, 'current', 'undated'));
  const added = list(now, 'current', 'undated').filter((one) => !wasThere(one));
  return {
    cause: hasLeftLog ? 'gone' : judgeCause(quoted.length > 0 ? quoted : fatal),
    added: added.at(-1),
    /** True if the new errors were also logged before the earlier fault, and so may be background noise. */
    isFamiliar: added.length > 0 && added.every(isIn(before.errors)),
    isAnyLeft: earlier.some(isIn(current)),
    isAnyGone: !earlier.every(isIn(current)),
  };
}

const MIN_NAME_LENGTH = 3;

function compareChanges({ before, now, cause }: SignComparison) {
  const isIn = (signs: Signs) => (one: ChangeSign) =>
    signs.changes.some(({ name, value }) => name === one.name && value === one.value);
  // A diagnosis names a file or a release by the last part of its path.
  const isNamed = (text: string) => {
    const end = text.slice(text.lastIndexOf('/') + 1);
    return end.length >= MIN_NAME_LENGTH && cause.text.includes(end);
  };
  const blamed = before.changes.filter(({ name, value }) => isNamed(name) || isNamed(value));
  const added = now.changes.filter((one) => !isIn(before)(one));
  return {
    cause: judgeCause(blamed.map(isIn(now))),
    replaced: added.find((one) => blamed.some(({ name }) => name === one.name)),
    added: added[0],
    isAnyLeft: now.changes.some((one) => !one.isHarmless && isIn(before)(one)),
  };
}
