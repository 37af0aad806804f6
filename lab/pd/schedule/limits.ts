import type { StoreLimit } from '../model.js';
import { DEFAULT_LIMIT, type PdState } from '../state.js';
import type { OperatorDraft } from './operator.js';
import type { Step } from './step.js';

export type LimitKind = keyof StoreLimit;

/**
 * Number of rate-limit tokens that a store spends to add or remove one peer (PD: `storelimit`). Regions over 20 MiB
 * cost the full amount, smaller ones cost less, and empty ones are free.
 */
const REGION_COST = 1_000;
const SMALL_REGION_COST = 200;
const SMALL_REGION_MIB = 20;
const EMPTY_REGION_MIB = 1;
/** A limit at or above this value means unlimited (PD: `storelimit.Unlimited`). */
const UNLIMITED = 100_000_000;

interface Bucket {
  readonly perMinute: number;
  readonly tokens: number;
  readonly atMs: number;
}

export interface LimitsOptions {
  readonly minuteMs: number;
  readonly state: () => Pick<PdState, 'limits'>;
  readonly nowMs: () => number;
}

/**
 * Rate-limits the peers added to and removed from each store per minute. There is one token bucket per store and
 * direction, initially full.
 */
export class StoreLimits {
  readonly #options: LimitsOptions;
  readonly #buckets = new Map<string, Bucket>();

  constructor(options: LimitsOptions) {
    this.#options = options;
  }

  /**
   * Checks whether the store's token bucket has enough tokens for a full-size region. If not, the store cannot be the
   * source or target of a move.
   */
  hasCapacity(storeId: number, kind: LimitKind): boolean {
    return this.#hasTokens(storeId, kind, REGION_COST);
  }

  /**
   * Deducts the cost of a proposed operator from the token bucket of every store involved. If any store has too few
   * tokens, nothing is deducted.
   */
  tryCharge({ steps, report }: OperatorDraft): boolean {
    const cost = getTokenCost(report.approximateSize);
    const charges = steps.map(getChargedLimit).filter((charge) => charge !== null);
    if (!charges.every(({ storeId, kind }) => this.#hasTokens(storeId, kind, cost))) return false;
    for (const { storeId, kind } of charges) this.#spend(storeId, kind, cost);
    return true;
  }

  #hasTokens(storeId: number, kind: LimitKind, cost: number): boolean {
    const { perMinute, tokens } = this.#bucket(storeId, kind);
    return cost === 0 || perMinute >= UNLIMITED || tokens >= cost;
  }

  #spend(storeId: number, kind: LimitKind, cost: number): void {
    const bucket = this.#bucket(storeId, kind);
    this.#buckets.set(`${kind}/${storeId}`, { ...bucket, tokens: bucket.tokens - cost });
  }

  /** Returns a store's token bucket, refilled up to the current time. Changing a limit resets its bucket to full. */
  #bucket(storeId: number, kind: LimitKind): Bucket {
    const { minuteMs, state } = this.#options;
    const atMs = this.#options.nowMs();
    const perMinute = { ...DEFAULT_LIMIT, ...state().limits[storeId] }[kind];
    const known = this.#buckets.get(`${kind}/${storeId}`);
    const capacity = getBucketCapacity(perMinute);
    if (known === undefined || known.perMinute !== perMinute) return { perMinute, tokens: capacity, atMs };
    const gained = ((atMs - known.atMs) / minuteMs) * perMinute * REGION_COST;
    return { perMinute, atMs, tokens: Math.min(capacity, known.tokens + gained) };
  }
}

/**
 * Returns the size of a token bucket, which is the cost of one full-size region or one second of refill, whichever is
 * larger.
 */
function getBucketCapacity(perMinute: number): number {
  return Math.max(1, perMinute / 60) * REGION_COST;
}

function getTokenCost(sizeMib: number): number {
  if (sizeMib <= EMPTY_REGION_MIB) return 0;
  return sizeMib <= SMALL_REGION_MIB ? SMALL_REGION_COST : REGION_COST;
}

/** Returns the store limit that a step is charged against, or `null` if the step is free. */
function getChargedLimit(step: Step): { readonly storeId: number; readonly kind: LimitKind } | null {
  if (step.kind === 'add-learner') return { storeId: step.storeId, kind: 'add-peer' };
  return step.kind === 'remove-peer' ? { storeId: step.storeId, kind: 'remove-peer' } : null;
}
