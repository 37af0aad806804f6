/** A request from a client or store to a store's port, sent as a JSON frame. The sender chooses the ID. */
export type ClientRequest =
  | { readonly kind: 'get'; readonly id: number; readonly regionId: number; readonly key: string }
  | {
      readonly kind: 'put';
      readonly id: number;
      readonly regionId: number;
      readonly key: string;
      readonly value: string;
    };

/**
 * The store that probably has a region's leader. The hint may be out of date, because a follower may still name a store
 * that is gone.
 */
export interface LeaderHint {
  readonly storeId: number;
  readonly address: string;
}

/**
 * Reason why a request was not served, using TiKV's names. After `StaleCommand` (leadership was lost mid-request), a
 * write may or may not have been applied. After any other error, it was not applied.
 */
export type RegionError =
  | { readonly kind: 'NotLeader'; readonly hint: LeaderHint | null }
  | { readonly kind: 'RegionNotFound' }
  | { readonly kind: 'KeyNotInRegion' }
  | { readonly kind: 'ServerIsBusy'; readonly reason: string }
  | { readonly kind: 'StaleCommand' };

export type ClientReply =
  | { readonly kind: 'value'; readonly id: number; readonly value: string | null }
  | { readonly kind: 'done'; readonly id: number }
  | { readonly kind: 'error'; readonly id: number; readonly error: RegionError };
