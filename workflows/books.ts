import type { DeskState } from '../src/domain/dispatch/desk.js';
import type { Instant } from '../src/domain/ids.js';

/** The desk as its parts see it. */
export interface Books {
  readonly subject: string;
  readonly get: () => DeskState;
  readonly update: (change: (desk: DeskState) => DeskState) => void;
  readonly now: () => Instant;
}
