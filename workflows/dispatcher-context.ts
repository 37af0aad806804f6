import type { DispatcherState } from '../src/domain/dispatch/dispatcher.js';
import type { Instant } from '../src/domain/ids.js';

export interface DispatcherContext {
  readonly subject: string;
  readonly get: () => DispatcherState;
  readonly update: (change: (dispatcher: DispatcherState) => DispatcherState) => void;
  readonly now: () => Instant;
}
