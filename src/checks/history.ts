import { z } from 'zod';
import { CLUSTER, type Target } from '../domain/ids.js';
import { memoizeByObject } from '../domain/memoize.js';
import { hashText } from '../util/hash-text.js';
import type { Check } from './definition.js';
import type { Term } from './expression/scope.js';
import { type HistoryBudget, MAX_HISTORY_SERIES, truncateWindow } from './expression/window.js';
import { comparesWithPast, hasValues } from './references.js';
import { createTermState, type TermState } from './terms.js';

export interface TargetHistory {
  readonly terms: Map<Term, TermState>;
  trueSinceMs: number | null;
  hasPassed: boolean;
  isPending?: boolean;
  /** The latest known value of the condition. */
  isTrue?: boolean;
  lastTrueAtMs?: number;
}

/** The history of one check, keyed by node. The key `null` stands for the whole cluster. */
export type Histories = Map<Target | null, TargetHistory>;

export const createTargetHistory = (): TargetHistory => ({ terms: new Map(), trueSinceMs: null, hasPassed: false });

export function getOrAdd<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  const existing = map.get(key);
  if (existing !== undefined) return existing;
  const value = create();
  map.set(key, value);
  return value;
}

export const listReferenceTerms = memoizeByObject(({ when }: Check): readonly Term[] =>
  [...new Set(when.terms)].filter((term) => comparesWithPast(when, term)),
);

/** Includes a hash of the condition, so that editing the condition resets what is stored about the check. */
export const getCheckKey = memoizeByObject(({ id, when }: Check): string => `${id} ${hashText(when.text)}`);

const Time = z.number().nullable();
const Track = z.object({
  timesMs: z.array(z.number()),
  values: z.array(z.number()),
  last: z.union([z.number(), z.string()]),
  parts: z.number().optional(),
  mostParts: z.number().optional(),
});

/** The past of one call, such as `peak()`, on one node. `term` is the call's position in its condition. */
export const StoredTerm = z.object({
  check: z.string(),
  node: z.string().nullable(),
  term: z.number(),
  isTrue: z.boolean(),
  tracks: z.array(z.tuple([z.string(), Track])),
  sampledAtMs: Time,
  firstAtMs: Time,
  trueSinceMs: Time,
  reference: z.object({ values: z.record(z.string(), z.number()).nullable(), lastTrueAtMs: z.number() }).optional(),
});
type StoredTerm = z.infer<typeof StoredTerm>;

/** Beyond this, a call's reference is still stored, but not the samples of its window. */
const MAX_STORED_SERIES = 5_000;

/** What a service's checks remember of earlier samples. It does no I/O and reads no clock. */
export class CheckHistory {
  readonly budget: HistoryBudget = { seriesLeft: MAX_HISTORY_SERIES };
  /** Increases whenever something changes that has to be stored without delay. */
  version = 0;
  readonly #byCheck = new Map<Check, Histories>();

  of(check: Check): Histories {
    return getOrAdd(this.#byCheck, check, (): Histories => new Map());
  }

  /** Discards the samples before `fromMs`, except for those that the present is compared with. */
  restartWindows(check: Check, target: Target, fromMs: number): void {
    for (const [node, { terms }] of this.of(check))
      if (node === target || check.scope === 'cluster')
        for (const [term, state] of terms) this.#truncate(term, state, fromMs);
    this.version += 1;
  }

  /** Lists the checks and nodes whose reference is held, or has been lost. */
  listReferences(): readonly { readonly check: Check; readonly target: Target; readonly state: TermState }[] {
    return [...this.#byCheck].flatMap(([check, histories]) =>
      listReferenceTerms(check).flatMap((term) =>
        [...histories].flatMap(([node, { terms }]) => {
          const state = terms.get(term);
          const isHeld = state && (hasValues(state.reference) || state.reference?.values === null);
          return isHeld ? { check, target: check.scope === 'cluster' ? CLUSTER : (node ?? CLUSTER), state } : [];
        }),
      ),
    );
  }

  /** Lets the window follow the current values again, although the condition may still be true. */
  releaseReference(state: TermState): void {
    state.reference &&= { ...state.reference, values: {} };
    state.computedForMs = null;
    this.version += 1;
  }

  /** Makes a check unknown on a target for which it has a ticket, unless its past has been restored. */
  requireReference(check: Check, target: Target, nodes: readonly Target[]): void {
    for (const term of listReferenceTerms(check))
      for (const node of !term.isPerNode ? [null] : target === CLUSTER ? nodes : [target]) {
        const { terms } = getOrAdd(this.of(check), node, createTargetHistory);
        if (!terms.has(term)) terms.set(term, { ...createTermState(), reference: { values: null, lastTrueAtMs: 0 } });
      }
  }

  /**
   * Returns what must outlast this process: the past that checks compare with, and every window of a failing check.
   *
   * @param hasAllWindows - Adds the windows of passing checks, as far as there is room.
   */
  save(hasAllWindows = false): readonly StoredTerm[] {
    let seriesLeft = MAX_STORED_SERIES;
    const checks = [...this.#byCheck].map(([check, histories]) => {
      const isAnyTrue = [...histories.values()].some(({ isTrue }) => isTrue);
      const needed = isAnyTrue ? [...new Set(check.when.terms)] : listReferenceTerms(check);
      return { check, histories, isAnyTrue, kept: needed };
    });
    const others = (hasAllWindows ? checks : []).map((one) => ({
      ...one,
      kept: [...new Set(one.check.when.terms)].filter((term) => !one.kept.includes(term)),
    }));
    return [...checks, ...others].flatMap(({ check, histories, isAnyTrue, kept }) => {
      return kept.flatMap((term) =>
        [...histories].flatMap(([node, { terms, isTrue = isAnyTrue }]) => {
          const state = terms.get(term);
          if (!state) return [];
          const fits = state.tracks.size <= seriesLeft;
          if (fits) seriesLeft -= state.tracks.size;
          const { tracks, sampledAtMs, firstAtMs, trueSinceMs, startsAtMs } = fits ? state : createTermState();
          return {
            check: getCheckKey(check),
            node,
            term: check.when.terms.indexOf(term),
            isTrue,
            tracks: [...tracks],
            sampledAtMs,
            firstAtMs: firstAtMs === null || term.kind === 'durationOf' ? firstAtMs : Math.max(firstAtMs, startsAtMs),
            trueSinceMs,
            reference: state.reference,
          };
        }),
      );
    });
  }

  /** Ignores the past of a check whose condition has been edited. */
  restore(checks: readonly Check[], stored: readonly StoredTerm[]): void {
    const byKey = new Map(checks.map((check) => [getCheckKey(check), check]));
    for (const { check: key, node, term: position, isTrue, tracks, ...rest } of stored) {
      const check = byKey.get(key);
      const term = check?.when.terms[position];
      if (!check || !term) continue;
      const history = getOrAdd(this.of(check), node, createTargetHistory);
      const own = history.terms.get(term);
      const state = { ...createTermState(), ...rest, tracks: new Map(tracks) };
      this.budget.seriesLeft -= state.tracks.size - (own?.tracks.size ?? 0);
      if (own) this.#truncate(term, state, own.startsAtMs);
      history.terms.set(term, state);
      if (check.scope === 'cluster') getOrAdd(this.of(check), null, createTargetHistory).isTrue = isTrue;
      else if (node !== null) history.isTrue = isTrue;
    }
  }

  #truncate({ kind }: Term, state: TermState, fromMs: number): void {
    if (kind === 'baseline' || hasValues(state.reference)) return;
    truncateWindow(state, fromMs, this.budget);
    state.computedForMs = null;
  }
}
