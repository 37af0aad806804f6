import type { Instant } from '../ids.js';
import { type Cause, causeName } from './cause.js';

/** An earlier incident or a runbook that may be about the same: what a ticket carries of it. */
export interface Hit {
  /** Its file below the folder of knowledge, without the ending; verbs take it. */
  readonly name: string;
  readonly title: string;
  /** `null`: nobody wrote when it was. */
  readonly at: Instant | null;
  /** `4 days ago`, as it was when it was looked up. */
  readonly age: string;
  /** How it ended, as it was written; empty: nobody wrote it. */
  readonly outcome: string;
  /** `process-dead/tikv-2`, or as people wrote it; empty: none is named. */
  readonly cause: string;
  /** Why it was found: `the same symptom on the same node`. */
  readonly because: string;
  /** Who or what speaks against it; absent: nothing does. */
  readonly contradicted?: string;
  /** What Medic had taken for the cause before a person wrote another one. */
  readonly corrected?: string;
  readonly excerpt: string;
}

/** A cause that was proven again and again. */
export interface Recurrence {
  readonly cause: Cause;
  /** Where it was proven within the week, the oldest first. */
  readonly names: readonly string[];
  /** Actions that cured it each time, and did not last. */
  readonly cures: readonly string[];
}

/** A setting that is not as the service is shipped. */
export interface OddSetting {
  readonly name: string;
  readonly value: string;
  readonly shipped: string;
  /** Since when, by whom and why, as far as anybody knows; absent: nobody does. */
  readonly history?: string;
}

/** What was known of a ticket when it was filed; bounded, and data: it proves nothing. */
export interface Recollection {
  /** The most telling first. */
  readonly hits: readonly Hit[];
  /** The class of the cause that incidents with this symptom were proven to have; absent: none, or they differ. */
  readonly likely?: string;
  readonly recurring: readonly Recurrence[];
  readonly settings: readonly OddSetting[];
}

/** What became of the draft of a post-mortem. */
export interface Drafted {
  /** `null`: none was written. */
  readonly file: string | null;
  /** What a person should know of it; empty: nothing. */
  readonly note: string;
}

export const NOTHING_KNOWN: Recollection = { hits: [], recurring: [], settings: [] };

/** So often within {@link RECURRENCE_DAYS} a cause was cured; the next time asks for another cure. */
export const RECURS_AFTER = 3;
export const RECURRENCE_DAYS = 7;

export const knowsNothing = ({ hits, recurring, settings }: Recollection): boolean =>
  hits.length + recurring.length + settings.length === 0;

/** `for the 4th time within 7 days: process-dead/tikv-2 (a, b, c)`; it is the same again only if the evidence says so. */
export const recurrenceWords = ({ cause, names }: Recurrence): string =>
  `${causeName(cause)} was proven ${names.length} times within ${RECURRENCE_DAYS} days (${names.slice(-RECURS_AFTER).join(', ')}): if it is that again, it is number ${names.length + 1}`;

/**
 * Why a person has to decide on a cure that did not last; `null`: it did, or it is another one.
 *
 * @param actions - what the plan consists of; `null` for a call of its own
 */
export function whyAnotherCure(
  memory: Recollection | undefined,
  { cause, actions }: { readonly cause: Cause; readonly actions: readonly (string | null)[] },
): string | null {
  const again = memory?.recurring.find((one) => causeName(one.cause) === causeName(cause));
  const same = actions.filter((action) => action !== null && again?.cures.includes(action));
  if (!again || same.length === 0) return null;
  const words = `${causeName(cause)} for the ${ordinal(again.names.length + 1)} time within ${RECURRENCE_DAYS} days`;
  return `${words}: ${[...new Set(same)].join(', ')} did not last, so a person decides whether another cure is due`;
}

function ordinal(number: number): string {
  const ending = { 1: 'st', 2: 'nd', 3: 'rd' }[number % 10];
  return `${number}${ending && Math.floor(number / 10) % 10 !== 1 ? ending : 'th'}`;
}

/** All of it for a screen, a line each; what recurs first. */
export function memoryLines({ hits, recurring, settings }: Recollection): string[] {
  return [...recurring.map(recurrenceWords), ...hits.map(hitWords), ...settings.map(settingWords)];
}

/** `4 days ago process-dead/tikv-2, resolved: tikv-2 does not answer (the same symptom; post-mortems/2026-12-20-tikv-1)` */
export function hitWords({ title, age, outcome, cause, because, contradicted, corrected, name }: Hit): string {
  const facts = [cause || 'no cause named', outcome, corrected ?? ''].filter((part) => part !== '').join(', ');
  const mark = contradicted === undefined ? '' : `CONTRADICTED by ${contradicted}: `;
  return `${mark}${age} ${facts}: ${title} (${because}; ${name})`;
}

export const settingWords = ({ name, value, shipped, history }: OddSetting): string =>
  `${name} is ${value}, shipped ${shipped}${history === undefined ? '' : `; ${history}`}`;
